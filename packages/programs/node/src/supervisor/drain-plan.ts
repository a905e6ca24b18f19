/**
 * Plans the moves of a leaving broker's replicas to other brokers of its host. Pure. A replica stays on its host and rack, so every
 * rule of placement holds as before.
 */
import { assert, type BrokerId, type TopicId } from '@ottla/base';
import type { PartitionState, ReassignedPartition } from '@ottla/metadata-core';
import { drainMovesMax } from './limits.ts';

export interface DrainInput {
  readonly topics: readonly {
    readonly id: TopicId;
    readonly name: string;
    readonly partitions: readonly Pick<PartitionState, 'replicas' | 'reassignment' | 'partitionEpoch'>[];
  }[];
  readonly leaving: BrokerId;
  readonly targets: readonly BrokerId[];
  /** The size of a replica on the leaving broker. */
  readonly bytesOf: (topicId: TopicId, partition: number) => number;
  /** Free space above the reserve. A replica is twice on the volume until its move has ended. */
  readonly spareBytes: number;
}

interface DrainPlan {
  readonly moves: readonly ReassignedPartition[];
  /** Set if replicas are left, and no move runs or can begin. */
  readonly obstacle: string | undefined;
}

export function planDrain(input: DrainInput): DrainPlan {
  const { topics, leaving, targets, bytesOf } = input;
  assert(targets.length > 0 && !targets.includes(leaving), 'replicas move to other brokers');
  const running = runningMoveSizes(input);
  let spareBytes = running.reduce((rest, bytes) => rest - bytes, input.spareBytes);
  let obstacle: string | undefined;
  const moves: ReassignedPartition[] = [];
  const inAll = replicaCounts(topics);
  for (const topic of topics) {
    const inTopic = replicaCounts([topic]);
    for (const [partition, { replicas, reassignment, partitionEpoch }] of topic.partitions.entries()) {
      if (running.length + moves.length >= drainMovesMax) return { moves, obstacle: undefined };
      if (!replicas.includes(leaving) || reassignment !== undefined) continue;
      const bytes = bytesOf(topic.id, partition);
      if (bytes > spareBytes) {
        obstacle ??= `the volume lacks ${Math.ceil((bytes - spareBytes) / 2 ** 20)} MiB for a copy of partition ${partition} of ${topic.name}; free some space`;
        continue;
      }
      const target = targets.reduce((best, id) =>
        (difference(inTopic, id, best) || difference(inAll, id, best)) < 0 ? id : best,
      );
      for (const counts of [inTopic, inAll]) addOne(counts, target);
      spareBytes -= bytes;
      moves.push({
        topic: topic.name,
        partition,
        replicas: replicas.map((id) => (id === leaving ? target : id)),
        basedOn: { topicId: topic.id, partitionEpoch },
      });
    }
  }
  return { moves, obstacle: running.length + moves.length === 0 ? obstacle : undefined };
}

function runningMoveSizes({ topics, leaving, bytesOf }: DrainInput): readonly number[] {
  return topics.flatMap(({ id, partitions }) =>
    partitions.flatMap(({ replicas, reassignment }, partition) =>
      reassignment !== undefined && replicas.includes(leaving) ? [bytesOf(id, partition)] : [],
    ),
  );
}

export function replicaCounts(topics: DrainInput['topics']): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { partitions } of topics)
    for (const { replicas } of partitions) for (const id of replicas) addOne(counts, id);
  return counts;
}

function addOne(counts: Map<number, number>, id: number): void {
  counts.set(id, (counts.get(id) ?? 0) + 1);
}

function difference(counts: ReadonlyMap<number, number>, one: number, other: number): number {
  return (counts.get(one) ?? 0) - (counts.get(other) ?? 0);
}
