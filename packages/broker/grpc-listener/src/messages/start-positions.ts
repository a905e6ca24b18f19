/** The start of a subscription: the first offset for each partition, and the end offset at that moment. */
import { ErrorCode } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { type IsolationLevel, topicNamed } from '@ottla/partitions';
import type { SubscribeRequest } from '@ottla/rpc';
import type { OffsetQuestion, OffsetsPartition } from '@ottla/services';
import { lacking } from '../lacking.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf } from '../proto-values.ts';

/** Start and end offsets by partition. */
export interface StartPositions {
  readonly positions: Map<number, number>;
  readonly ends: ReadonlyMap<number, number>;
}

/** Reads the offsets from the logs. Throws an `RpcError` if the topic or a partition does not exist. */
export async function startPositions(
  parts: GrpcListenerParts,
  caller: Caller,
  request: SubscribeRequest,
): Promise<StartPositions> {
  const partitions = chosenPartitions(parts, request);
  const isolation: IsolationLevel = request.readCommitted ? 'readCommitted' : 'readUncommitted';
  const ask = async (at: OffsetQuestion): Promise<Map<number, number>> => {
    const requested: OffsetsPartition[] = partitions.map((partition) => ({
      topic: topicNamed(request.topic),
      partition,
      currentLeaderEpoch: -1,
      at,
    }));
    const results = await parts.services.offsets.listOffsets(caller, isolation, requested);
    const found = new Map<number, number>();
    for (const [slot, partition] of partitions.entries()) {
      const result = results[slot];
      if (result !== undefined && result.error !== ErrorCode.NONE)
        throw failureOf(...lacking(parts, caller, result.error, {}));
      found.set(partition, result?.offset ?? -1);
    }
    return found;
  };
  const ends = await ask({ kind: 'latest' });
  return { positions: await firstPositions(request, ends, ask), ends };
}

async function firstPositions(
  request: SubscribeRequest,
  ends: ReadonlyMap<number, number>,
  ask: (at: OffsetQuestion) => Promise<Map<number, number>>,
): Promise<Map<number, number>> {
  const at = request.start?.at;
  switch (at?.kind) {
    case 'earliest':
      return ask({ kind: 'earliest' });
    case 'timestampMs': {
      const found = await ask({ kind: 'timestamp', timestampMs: at.value });
      for (const [partition, offset] of found) if (offset < 0) found.set(partition, ends.get(partition) ?? 0);
      return found;
    }
    case 'offsets': {
      const found = await ask({ kind: 'earliest' });
      for (const { partition, offset } of at.value.partitions) if (found.has(partition)) found.set(partition, offset);
      return found;
    }
    default:
      return new Map(ends);
  }
}

function chosenPartitions(parts: GrpcListenerParts, request: SubscribeRequest): readonly number[] {
  const count = parts.partitionCount(request.topic);
  if (count === undefined) throw failureOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (request.partitions.length === 0) return Array.from({ length: count }, (_, partition) => partition);
  const wrong = request.partitions.find((partition) => partition < 0 || partition >= count);
  if (wrong !== undefined) {
    throw failureOf(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      `partition ${wrong} does not exist; the topic has the partitions 0 to ${count - 1}`,
    );
  }
  return [...new Set(request.partitions)];
}
