/**
 * Repeats in `ottla doctor` the log events that report a loss. These losses leave no state that a later check could find: a group
 * whose offsets have expired looks like a new group. The events are kept in memory, so after a restart only the log has them.
 */
import type { Clock, LogFields, Logger } from '@ottla/base';
import type { MayDescribe, NodeFinding } from '@ottla/broker';
import { lossNamesMax, lossNamesShownMax, lossShownMs } from '../limits.ts';

interface Loss {
  /** The event names its subject in the field `topic` or `group`, or several in `topics`. */
  readonly kind: 'topic' | 'group';
  /** The names of the subjects complete this sentence. */
  readonly found: string;
  readonly remedy: string;
  /** The names for which the event is no loss. */
  readonly ignored?: RegExp;
}

const lossesByEvent: Readonly<Record<string, Loss>> = {
  'group.offsets.expired': {
    kind: 'group',
    // Tools and services that generate a group for each run abandon some every day, so the warning would never end.
    ignored: /^(console|perf)-consumer-\d+$|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i,
    found: 'committed offsets have expired for',
    remedy:
      'such a group may skip or repeat records when it reads again, so set its offsets first with "ottla group reset-offsets"; offsets.retention.minutes keeps offsets longer',
  },
  'partitions.unclean_election': {
    kind: 'topic',
    found: 'an unclean election may have lost records of',
    remedy:
      'start the other replicas if they still exist, which then set aside the records that the leader lacks; check the offsets of consumers with "ottla group describe"',
  },
  'log.only_replica.missing': {
    kind: 'topic',
    found: 'the only replica had no files at the start, and began without records, in partitions of',
    remedy: 'if these partitions had records, check that the right volume is mounted, or restore them from a backup',
  },
  'log.older_copy': {
    kind: 'topic',
    found: 'the node runs on an older copy of its directory, and no other replica was known to have all records of',
    remedy:
      'if the newer directory exists, stop this node and start that one; otherwise check the offsets of consumers with "ottla group describe"',
  },
  'remote.records.missing': {
    kind: 'topic',
    found: 'readers skip offsets that are neither in the bucket nor in the log of',
    remedy: 'see "ottla manual when-objects-are-lost"',
  },
  'remote.archive.truncated': {
    kind: 'topic',
    found: 'after a take-over, the bucket keeps records that clients cannot read in',
    remedy: 'see "ottla manual take-the-bucket-over"',
  },
};

export class RecentLosses {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** For each event, the time of its last occurrence by subject. The oldest comes first; at most `lossNamesMax`. */
  readonly #times = new Map<string, Map<string, number>>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** A logger that passes all events to `logger`, and remembers the losses among them. */
  watching(logger: Logger): Logger {
    const remembering = (level: 'warn' | 'error') => (event: string, fields?: LogFields) => {
      this.#remember(event, fields);
      logger[level](event, fields);
    };
    return {
      debug: (event, fields) => logger.debug(event, fields),
      info: (event, fields) => logger.info(event, fields),
      warn: remembering('warn'),
      error: remembering('error'),
      child: (fields) => this.watching(logger.child(fields)),
    };
  }

  /** One row for each kind of loss. They are warnings, because the cluster works, and scripts stop at a problem. */
  findings(mayDescribe: MayDescribe): NodeFinding[] {
    const sinceMs = this.#clock.monotonicMs() - lossShownMs;
    return Object.entries(lossesByEvent).flatMap(([event, { kind, found, remedy }]): NodeFinding | [] => {
      const names = [...(this.#times.get(event) ?? [])]
        .filter(([name, atMs]) => atMs > sinceMs && mayDescribe({ kind, name }))
        .map(([name]) => name);
      if (names.length === 0) return [];
      const more = names.length > lossNamesShownMax ? ' and others' : '';
      return {
        level: 'warning',
        check: 'recent losses',
        found: `${found} ${kind}${names.length === 1 ? '' : 's'} ${names.slice(-lossNamesShownMax).join(', ')}${more}`,
        remedy: `${remedy}. The event ${event} in the log of the node has the details. This warning ends after a week`,
      };
    });
  }

  #remember(event: string, fields: LogFields = {}): void {
    const loss = lossesByEvent[event];
    if (loss === undefined) return;
    const times = this.#times.getOrInsertComputed(event, () => new Map());
    for (const name of [fields['topics'] ?? fields[loss.kind]].flat()) {
      if (typeof name !== 'string' || loss.ignored?.test(name) === true) continue;
      times.delete(name);
      times.set(name, this.#clock.monotonicMs());
      const [oldest = name] = times.keys();
      if (times.size > lossNamesMax) times.delete(oldest);
    }
  }
}
