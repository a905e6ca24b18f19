/** The metrics of a Connect process. */
import type { Counter, Metrics } from '@ottla/base';

export interface ConnectMetrics {
  readonly records: Counter<'connector'>;
  readonly bytes: Counter<'connector'>;
  readonly skipped: Counter<'connector'>;
  readonly missed: Counter<'connector'>;
  readonly failures: Counter<'connector'>;
  /** The tasks of this process. Each adds and removes itself. */
  readonly tasks: Set<{ readonly connector: string; readonly status: { readonly state: string } }>;
}

export function connectMetrics(metrics: Metrics): ConnectMetrics {
  const counter = (name: string, help: string): Counter<'connector'> =>
    metrics.counter({ name: `ottla_connect_${name}_total`, help, labels: ['connector'] });
  const tasks: ConnectMetrics['tasks'] = new Set();
  const help = 'Tasks of this worker, by their state.';
  metrics.reading({ name: 'ottla_connect_tasks', help, labels: ['connector', 'state'] }, (report) => {
    for (const connector of new Set([...tasks].map((task) => task.connector))) {
      const states = [...tasks].filter((task) => task.connector === connector).map(({ status }) => status.state);
      for (const state of new Set(states))
        report(states.filter((one) => one === state).length, connector, state.toLowerCase());
    }
  });
  return {
    records: counter('records', 'Records that a source has committed, or that a sink has been given.'),
    bytes: counter('bytes', 'Bytes of the keys and values of these records.'),
    skipped: counter('skipped_records', 'Bad records that were skipped or sent to the dead-letter topic.'),
    missed: counter('missed_records', 'Offsets that were deleted from their topic before a sink had read them.'),
    failures: counter('task_failures', 'Failures of tasks. Each is followed by a restart.'),
    tasks,
  };
}
