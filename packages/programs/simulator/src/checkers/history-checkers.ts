/** All rules for the history of the clients, and the function that checks them. */
import type { History } from '../history/history.ts';
import { acknowledgedRecordsMin, polledRecordsMin } from '../limits.ts';
import * as order from './order-rules.ts';
import * as records from './record-rules.ts';
import type { Violation } from './violation.ts';

/** By the name of the invariant, in the order in which their violations are reported. */
export const historyCheckers: Readonly<Record<string, (history: History) => Iterable<string>>> = {
  'inconsistent-offsets': records.inconsistentOffsets,
  duplicate: records.duplicates,
  'lost-write': records.lostWrites,
  unseen: records.unseenWrites,
  vanished: records.vanishedRecords,
  invented: records.inventedRecords,
  'failed-write': records.failedWrites,
  'nonmonotonic-send': order.nonmonotonicSends,
  'poll-skip': order.pollSkips,
  'nonmonotonic-poll': order.nonmonotonicPolls,
  'log-start-back': order.logStartsBack,
  'high-watermark-back': order.highWatermarksBack,
  'outside-of-log': order.outsideOfLog,
  'sequence-refused': order.refusedSequences,
  'producer-id-twice': order.repeatedProducerIds,
  'committed-offset-back': order.committedOffsetsBack,
  'skipped-by-group': records.skippedByGroup,
  'recreated-topic': records.recreatedTopics,
};

/** Returns all violations. `checkTraffic` is separate, because tests use small histories. */
export function checkHistory(history: History): readonly Violation[] {
  return Object.entries(historyCheckers).flatMap(([invariant, check]) =>
    Array.from(check(history), (message) => ({ invariant, message })),
  );
}

/** Like `checkHistory`, for a whole run. */
export function checkRun(history: History): readonly Violation[] {
  return [...checkHistory(history), ...checkTraffic(history)];
}

/** Fails a run that has acknowledged or polled too few records, because the other checkers then prove nothing. */
export function checkTraffic(history: History): readonly Violation[] {
  const demand = (name: string, count: number, least: number): Violation[] =>
    count >= least
      ? []
      : [{ invariant: 'minimum-traffic', message: `${count} records were ${name}; ${least} are the least` }];
  let polled = 0;
  for (const poll of history.polls) if (poll.finalRead === 0) polled += poll.records.length;
  return [
    ...demand('acknowledged', history.acknowledgedRecords, acknowledgedRecordsMin),
    ...demand('polled', polled, polledRecordsMin),
  ];
}
