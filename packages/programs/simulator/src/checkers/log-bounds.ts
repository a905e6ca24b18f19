/** For one reader, the start and the end of a partition never decrease, and all records are between them. */
import type { History } from '../history/history.ts';
import type { PollOperation } from '../history/operations.ts';
import type { HistoryChecker, Violation } from './violation.ts';

export const logStartBack: HistoryChecker = {
  invariant: 'log-start-back',
  rule: 'the log start offset in fetch responses never decreases; a new leader may not know a deletion that was not acknowledged',
  check: (history) => {
    const mayHaveMissedDeletion = ({ key, logStart }: PollOperation, index: number): boolean =>
      history.leadersChange &&
      history.recordDeletions.every((one) => one.key !== key || one.polls > index || one.logStart <= logStart);
    return backSteps(history, 'log-start-back', (poll) => poll.logStart, mayHaveMissedDeletion);
  },
};

export const highWatermarkBack: HistoryChecker = {
  invariant: 'high-watermark-back',
  rule: 'the high watermark in fetch responses never decreases while the leader is the same',
  check: (history) =>
    history.leadersChange ? [] : backSteps(history, 'high-watermark-back', (poll) => poll.highWatermark),
};

export const outsideOfLog: HistoryChecker = {
  invariant: 'outside-of-log',
  rule: 'INV-HW-1 as readers see it: log start <= offset < high watermark',
  check: (history) => history.polls.flatMap(checkWithinBounds),
};

function backSteps(
  history: History,
  invariant: string,
  read: (poll: PollOperation) => number,
  mayDecrease: (poll: PollOperation, index: number) => boolean = () => false,
): Violation[] {
  const last = new Map<string, number>();
  const violations: Violation[] = [];
  for (const [index, poll] of history.polls.entries()) {
    const stream = `${poll.consumer} ${poll.key}`;
    const now = read(poll);
    // Old versions of Fetch do not return the log start.
    if (now < 0) continue;
    const before = last.get(stream) ?? 0;
    if (now < before && !mayDecrease(poll, index))
      violations.push({ invariant, message: `${stream} got ${before} and then ${now}` });
    last.set(stream, now);
  }
  return violations;
}

function checkWithinBounds(poll: PollOperation): Violation[] {
  const { logStart, highWatermark, key } = poll;
  const outside = poll.records.find(({ offset }) => offset < logStart || offset >= highWatermark);
  const areBoundsReversed = logStart > highWatermark;
  if (outside === undefined && !areBoundsReversed) return [];
  const what = outside === undefined ? 'nothing' : `offset ${outside.offset}`;
  const message = `${poll.consumer} got ${what} of ${key}, whose bounds were ${logStart} and ${highWatermark}`;
  return [{ invariant: 'outside-of-log', message }];
}
