/** The metrics of a Connect process. */
import type { Counter, Metrics } from '@ottla/base';

export interface ConnectMetrics {
  readonly records: Counter<'connector'>;
  readonly bytes: Counter<'connector'>;
  readonly skipped: Counter<'connector'>;
  readonly missed: Counter<'connector'>;
  readonly failures: Counter<'connector'>;
  /** The tasks of this process. Each adds and removes itself. */
  readonly tasks: Set<{
    readonly connector: string;
    readonly status: { readonly state: string };
    readonly originsRatio?: number | undefined;
  }>;
  /** Removes the series of deleted connectors whose tasks have stopped. They would otherwise use up the limit of series. */
  forgetDeleted(isDeleted: (connector: string) => boolean): void;
}

export function connectMetrics(metrics: Metrics): ConnectMetrics {
  const counter = (name: string, help: string): Counter<'connector'> =>
    metrics.counter({ name: `ottla_connect_${name}_total`, help, labels: ['connector'] });
  const tasks: ConnectMetrics['tasks'] = new Set();
  const help = 'Tasks on this worker, by state.';
  metrics.reading({ name: 'ottla_connect_tasks', help, labels: ['connector', 'state'] }, (report) => {
    for (const [connector, own] of Map.groupBy(tasks, (task) => task.connector))
      for (const [state, { length }] of Map.groupBy(own, ({ status }) => status.state))
        report(length, connector, state.toLowerCase());
  });
  metrics.reading(
    {
      name: 'ottla_connect_topic_origins_used_ratio',
      help: 'How close the tables that a source routes to one topic are to topicOriginsMax, from 0 to 1, for its fullest topic.',
      labels: ['connector'],
    },
    (report) => {
      const ratios = new Map<string, number>();
      for (const { connector, originsRatio } of tasks)
        if (originsRatio !== undefined) ratios.set(connector, Math.max(ratios.get(connector) ?? 0, originsRatio));
      for (const [connector, ratio] of ratios) report(ratio, connector);
    },
  );
  const counters = {
    records: counter('records', 'Records committed by a source or delivered to a sink.'),
    bytes: counter('bytes', 'Key and value bytes committed by a source or delivered to a sink.'),
    skipped: counter('skipped_records', 'Bad records that were skipped or sent to the dead-letter topic.'),
    missed: counter('missed_records', 'Offsets that were deleted from their topic before a sink had read them.'),
    failures: counter('task_failures', 'Task failures. Each is followed by a restart.'),
  };
  const known = new Set<string>();
  const forgetDeleted: ConnectMetrics['forgetDeleted'] = (isDeleted) => {
    const running = new Set([...tasks].map(({ connector }) => connector));
    for (const connector of running) known.add(connector);
    for (const connector of known) {
      if (running.has(connector) || !isDeleted(connector)) continue;
      for (const one of Object.values(counters)) one.remove({ connector });
      known.delete(connector);
    }
  };
  return { ...counters, tasks, forgetDeleted };
}
