/**
 * Adds end offsets and lags to the committed offsets of a group, by asking the leader of each partition. The lag starts at the next record
 * that exists. If the group has committed 10, retention has deleted the records below 100, and the log ends at 120, the lag is 20,
 * and 90 offsets have expired.
 */
import { messageOf } from '@ottla/base';
import { errorOfItem } from '@ottla/client-core';
import { IsolationLevel, type ListOffsetsPartition, logService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { sizesTimeoutMsMax } from '../limits.ts';
import type { GroupOffset } from './group-types.ts';

/** An offset of a group, as its coordinator knows it. */
export type CommittedOffset = Pick<GroupOffset, 'topic' | 'partition' | 'offset' | 'metadata'>;

type Lag = Pick<GroupOffset, 'endOffset' | 'lag' | 'lagMs' | 'expired'>;

const about = 'end offset';
const unknown: Lag = { endOffset: -1, lag: -1, lagMs: -1 };

/** Completes the offsets with their lags, or with the reason why these are unknown. */
export async function addLags(
  context: AdminContext,
  offsets: readonly CommittedOffset[],
): Promise<readonly GroupOffset[]> {
  const lags = context.leaders.each<CommittedOffset, Lag>(offsets, {
    about,
    timeoutMs: sizesTimeoutMsMax,
    ask: async (leader, requested) => {
      const request = {
        isolationLevel: IsolationLevel.readUncommitted,
        partitions: requested.flatMap(offsetQueries),
        timeoutMs: 0,
      };
      const { partitions } = await context.connection.callAt(
        leader,
        logService.listOffsets,
        request,
        about,
        sizesTimeoutMsMax,
      );
      return requested.map(({ topic, partition, offset }, index) => {
        const [end, next, start] = partitions.slice(3 * index, 3 * index + 3);
        const error = end?.error ?? next?.error;
        if (error !== undefined) return { ok: false, error: errorOfItem(error, `${about} of ${topic}-${partition}`) };
        const expired = offset < 0 ? 0 : (start?.offset ?? 0) - offset;
        return {
          ok: true,
          result: { ...lagOf(context, offset, end?.offset ?? -1, next), ...(expired > 0 && { expired }) },
        };
      });
    },
  });
  const outcomes = await Promise.allSettled(lags);
  return offsets.map((offset, index) => {
    const outcome = outcomes[index];
    if (outcome?.status === 'fulfilled') return { ...offset, ...outcome.value };
    return { ...offset, ...unknown, unknownBecause: messageOf(outcome?.reason) };
  });
}

/** Deleted and compacted records before the next one do not count. `next` has the offset -1 if there is no record. */
function lagOf(
  context: AdminContext,
  offset: number,
  endOffset: number,
  next: { readonly offset: number; readonly timestampMs: number } = { offset: -1, timestampMs: -1 },
): Lag {
  if (offset < 0) return { ...unknown, endOffset };
  const lag = next.offset < 0 ? 0 : Math.max(0, endOffset - next.offset);
  if (lag === 0) return { endOffset, lag, lagMs: 0 };
  const ageMs = context.connection.platform.clock.wallMs() - next.timestampMs;
  return { endOffset, lag, lagMs: next.timestampMs < 0 ? -1 : Math.max(0, ageMs) };
}

/** The lookups for a partition: its end offset, the first record that the group has not consumed, and its start offset. */
function offsetQueries({ topic, partition, offset }: CommittedOffset): ListOffsetsPartition[] {
  const topicPartition = { topic, partition, currentLeaderEpoch: -1 };
  return [
    { ...topicPartition, at: { kind: 'latest' } },
    { ...topicPartition, at: { kind: 'fromOffset', value: Math.max(0, offset) } },
    { ...topicPartition, at: { kind: 'earliest' } },
  ];
}
