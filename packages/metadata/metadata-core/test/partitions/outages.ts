/** Clusters that lose brokers, and a slow but exact reference for the best choice of leaders. */
import type { BrokerEpoch, BrokerId, PartitionIndex } from '@ottla/base';
import type { MetadataImage, PartitionState, PlanContext } from '../../src/index.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';
import { handedOver } from './handed-over.ts';

export interface ClusterShape {
  readonly racks: readonly (string | undefined)[];
  /** The number of partitions of each topic. */
  readonly topics: readonly number[];
  /** `adjacent`: as version 0.6.0 placed replicas. The followers of a small topic are on the brokers after its leader. */
  readonly placement: 'adjacent' | 'spread';
  readonly seed: number;
  readonly replicationFactor?: number;
}

export function clusterWith({ racks, topics, placement, seed, replicationFactor = 3 }: ClusterShape): MetadataImage {
  let random = seed;
  const placementStart = (): number => {
    random = (Math.imul(random, 1_664_525) + 1_013_904_223) >>> 0;
    return placement === 'adjacent' ? (random >>> 8) % racks.length : random >>> 8;
  };
  const using = { ...context(), placementStart };
  return topics.reduce(
    (image, partitions, index) =>
      run(image, createTopics(newTopic(`t${index}`, { partitions, replicationFactor })), using).image,
    clusterOf(racks),
  );
}

export type Failure = 'crash' | 'silence' | 'clean stop';

export interface Outage {
  readonly image: MetadataImage;
  readonly using: PlanContext;
}

/** The brokers fail one after another, and the elections after each failure are completed. */
export function lose(before: MetadataImage, lost: readonly number[], failure: Failure = 'crash'): Outage {
  const silent: BrokerId[] = [];
  const using = { ...context(), isSilent: (id: BrokerId) => silent.includes(id) };
  let image = before;
  for (const id of lost as BrokerId[]) {
    if (failure === 'silence') silent.push(id);
    else image = withBrokerState(image, id, { fenced: failure === 'crash', shuttingDown: failure === 'clean stop' });
    for (let changed = 1; changed > 0;) {
      const result = run(image, { kind: 'continueElections', leaving: silent }, using);
      image = result.image;
      changed = result.reply.changed;
    }
  }
  return { image, using };
}

export function withBrokerState(
  image: MetadataImage,
  id: number,
  state = { fenced: false, shuttingDown: false },
): MetadataImage {
  const { id: brokerId, epoch: brokerEpoch } = image.brokers.get(id as BrokerId)!;
  return run(image, { kind: 'setBrokerState', brokerId, brokerEpoch, ...state }).image;
}

/** The image after all replicas have joined their ISRs. */
export function caughtUp(before: MetadataImage): MetadataImage {
  let image = before;
  for (const { id: topicId, partitions } of before.topics.values())
    for (const [index, { leader, leaderEpoch, partitionEpoch, replicas }] of partitions.entries())
      image = run(image, {
        kind: 'changePartition',
        topicId,
        partition: index as PartitionIndex,
        brokerId: leader,
        brokerEpoch: image.brokers.get(leader)!.epoch,
        leaderEpoch,
        partitionEpoch,
        isr: replicas.map((brokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
        recovering: false,
      }).image;
  return image;
}

/** Balances until nothing is elected. `batches` has the number of elections of each earlier command. */
export function balanced(before: MetadataImage, using = context()): { image: MetadataImage; batches: number[] } {
  const batches: number[] = [];
  let image = before;
  while (batches.length < 10) {
    const result = run(image, { kind: 'balanceLeaders' }, using);
    if (result.reply.elected === 0) return { image, batches };
    batches.push(result.reply.elected);
    image = handedOver(result.image);
  }
  throw new Error(`the balance does not come to rest: ${batches.join(', ')}`);
}

export function partitionsOf(image: MetadataImage): PartitionState[] {
  return [...image.topics.values()].flatMap(({ partitions }) => partitions);
}

/** The most partitions that one broker leads. */
export function busiest(partitions: readonly PartitionState[]): number {
  const counts = new Map<BrokerId, number>();
  for (const { leader } of partitions) if (leader >= 0) counts.set(leader, (counts.get(leader) ?? 0) + 1);
  return Math.max(0, ...counts.values());
}

/** The lowest possible result of `busiest` if each partition is led by one of its candidates. It tries each capacity with a matching. */
export function optimum(candidates: readonly (readonly number[])[]): number {
  for (let capacity = 0; ; capacity += 1) {
    const led = new Map<number, (readonly number[])[]>();
    const seat = (partition: readonly number[], visited: Set<number>): boolean =>
      partition.some((id) => {
        if (visited.has(id)) return false;
        visited.add(id);
        const own = led.get(id) ?? [];
        led.set(id, own);
        const free = own.length < capacity ? own.length : own.findIndex((other) => seat(other, visited));
        if (free >= 0) own[free] = partition;
        return free >= 0;
      });
    if (candidates.every((partition) => partition.length === 0 || seat(partition, new Set()))) return capacity;
  }
}
