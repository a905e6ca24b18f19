/** How the REST API of a worker differs from Kafka Connect's. The suite `connect-rest` fails for any other difference. */

export interface RestDifference {
  /** The end of the path; empty for all routes. */
  readonly route: string;
  /** The ends of the paths of JSON fields. Empty if no compared response shows the difference. */
  readonly fields: readonly string[];
  readonly reason: string;
}

export const restDifferences: readonly RestDifference[] = [
  { route: '', fields: ['version', 'commit', 'worker_id'], reason: 'These fields describe Ottla and its workers.' },
  {
    route: '',
    fields: ['message'],
    reason: 'Errors have the same status and `error_code` as in Kafka Connect, but different message text.',
  },
  { route: '/tasks', fields: ['config'], reason: "A task's config is the same as its connector's." },
  {
    route: '/connector-plugins',
    fields: ['[]'],
    reason: 'Plug-ins are listed by their Ottla names, with a `doc` field. Java class names work in configs and paths.',
  },
  {
    route: '/validate',
    fields: ['groups', 'configs'],
    reason:
      'The settings are those on this page, and unknown keys are errors. `?check=true` adds the `findings` of `ottla connect check`.',
  },
  {
    route: '/config',
    fields: [],
    reason: 'Secrets are masked as `********`. If a request sends the mask back, the stored secret is kept.',
  },
  { route: '/status', fields: [], reason: 'A task reports `warnings` while there is data that it cannot transfer.' },
  {
    route: '/status',
    fields: [],
    reason:
      'A failed task restarts automatically. `trace` contains the cause without a stack trace, and is also set while a running task retries a call.',
  },
  {
    route: '/group',
    fields: [],
    reason: 'This route exists only in Ottla. `group_id` is the consumer group of a sink, and null for a source.',
  },
  {
    route: '/slot',
    fields: [],
    reason:
      "This route exists only in Ottla. `GET` returns the name of a source's replication `slot`, or null. `DELETE` drops the slot of a stopped source. As with Debezium, deleting the connector itself keeps the slot.",
  },
  {
    route: '/restart',
    fields: [],
    reason: 'A connector has no running instance apart from its tasks, so a plain restart restarts the tasks.',
  },
  {
    route: '/offsets',
    fields: ['line', 'unterminated', 'fingerprint'],
    reason: 'A file position has additional fields, which are used to detect a replaced file.',
  },
  {
    route: '/connectors',
    fields: [],
    reason: 'A request body that cannot be parsed gets a 400 response, where Kafka Connect returns 500.',
  },
  { route: '/admin/loggers', fields: [], reason: 'This route is not available. Use `--log-level` instead.' },
];
