/**
 * Finds the log with the most committed records. The highest epoch does not decide that (figure 8 of the Raft paper): broker 2 writes a
 * record in epoch 2 and crashes, and broker 1 then commits its own record of epoch 1 at that offset, without writing one in epoch 3.
 *
 * So the search begins with the replica that was complete last. Its log may have lost its end, but a record that contradicts the rest
 * was never committed. Another log replaces it only if it continues it, or if it knows that it has committed records beyond the common part.
 */
import { completeReplicas, type PartitionState, type ReportedLog } from '../state/partition.ts';

/** Visits the logs from the most to the least recently complete one, and keeps the best so far. Undefined if there is no log. */
export function mostComplete(state: PartitionState, logs: readonly ReportedLog[]): ReportedLog | undefined {
  const departures = (state.formerMembers ?? []).map(({ brokerId }) => brokerId);
  // Prefer the replicas that a standby has cut back. The others may still have the discarded writes of a drill, with the highest epoch.
  const cut = logs.filter(({ brokerId }) => state.uncutReplicas?.includes(brokerId) !== true);
  const ordered = (cut.length > 0 ? cut : [...logs]).sort(
    (one, other) =>
      agreedUntil(state, other) - agreedUntil(state, one) ||
      departures.indexOf(other.brokerId) - departures.indexOf(one.brokerId) ||
      lastEpochOf(other) - lastEpochOf(one) ||
      state.replicas.indexOf(one.brokerId) - state.replicas.indexOf(other.brokerId),
  );
  let best: ReportedLog | undefined;
  for (const log of ordered) if (best === undefined || replaces(state, log, best)) best = log;
  return best;
}

/** The offset up to which two logs have the same records. Those before the first reported epoch of either log count as equal. */
export function commonEnd(one: ReportedLog, other: ReportedLog): number {
  let end = Math.max(...[one, other].map(({ epochs, endOffset }) => epochs[0]?.startOffset ?? endOffset));
  for (const [index, { leaderEpoch }] of one.epochs.entries()) {
    const match = other.epochs.findIndex((epoch) => epoch.leaderEpoch === leaderEpoch);
    if (match >= 0) end = Math.max(end, Math.min(endOfEpoch(one, index), endOfEpoch(other, match)));
  }
  return Math.min(end, one.endOffset, other.endOffset);
}

/** Whether `log` is better than `best`: it continues it, is an undamaged equal, or has committed records after the two diverge. */
function replaces({ uncleanEpoch = 0 }: PartitionState, log: ReportedLog, best: ReportedLog): boolean {
  const common = commonEnd(log, best);
  if (common === best.endOffset) return log.endOffset > common || (best.isDamaged && !log.isDamaged);
  // An unclean election has given up the committed records that only logs from before it have.
  if (log.highWatermark <= common || lastEpochOf(log) < uncleanEpoch) return false;
  return best.highWatermark <= common || lastEpochOf(log) > lastEpochOf(best);
}

/** Up to this leader epoch, no committed record contradicts the log. A record of an epoch proves more than leaving the ISR during it. */
function agreedUntil(state: PartitionState, log: ReportedLog): number {
  if (completeReplicas(state).includes(log.brokerId)) return Number.MAX_SAFE_INTEGER;
  const left = state.formerMembers?.find(({ brokerId }) => brokerId === log.brokerId)?.leaderEpoch ?? -1;
  return Math.max(left, lastEpochOf(log) + 0.5);
}

function lastEpochOf({ epochs }: ReportedLog): number {
  return epochs.at(-1)?.leaderEpoch ?? -1;
}

function endOfEpoch({ epochs, endOffset }: ReportedLog, index: number): number {
  return epochs[index + 1]?.startOffset ?? endOffset;
}
