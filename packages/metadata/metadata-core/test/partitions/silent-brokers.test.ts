/** Elections while the node of a broker does not respond to the metadata leader. The broker is not fenced. */
import type { BrokerEpoch, BrokerId, PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { type MetadataCommand, type MetadataImage, type PartitionState, topicByName } from '../../src/index.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';
import { handedOver } from './handed-over.ts';

const ids = (...numbers: number[]): BrokerId[] => numbers as BrokerId[];

/** A partition with replicas on these brokers. */
function replicated(replicas: readonly BrokerId[], minInsyncReplicas = '2'): MetadataImage {
  const assignments = [{ partition: 0 as PartitionIndex, replicas }];
  const configs = new Map([['min.insync.replicas', minInsyncReplicas]]);
  const topic = newTopic('t', { partitions: -1, replicationFactor: -1, assignments, configs });
  return run(clusterOf([undefined, undefined, undefined]), createTopics(topic)).image;
}

function partition(image: MetadataImage): PartitionState {
  const state = topicByName(image, 't')?.partitions[0];
  if (state === undefined) throw new Error('there is no partition');
  return state;
}

/** Runs a command while these brokers are silent. */
function whileSilent<Command extends MetadataCommand>(
  image: MetadataImage,
  silent: readonly BrokerId[],
  command: Command,
) {
  return run(image, command, { ...context(), isSilent: (id) => silent.includes(id) });
}

/** The elections when these brokers have become silent. */
const without = (image: MetadataImage, ...silent: number[]) =>
  whileSilent(image, ids(...silent), { kind: 'continueElections', leaving: ids(...silent) });

/** The leader requests this ISR. */
function isrOf(image: MetadataImage, isr: readonly BrokerId[]): MetadataCommand & { readonly kind: 'changePartition' } {
  const { leader, leaderEpoch, partitionEpoch } = partition(image);
  return {
    kind: 'changePartition',
    topicId: topicByName(image, 't')!.id,
    partition: 0 as PartitionIndex,
    brokerId: leader,
    brokerEpoch: image.brokers.get(leader)!.epoch,
    leaderEpoch,
    partitionEpoch,
    isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
    recovering: false,
  };
}

test('an in-sync replica leads instead of a silent leader, which leaves the ISR and is not fenced', () => {
  const { image } = without(replicated(ids(1, 2, 3)), 1);

  expect(partition(image)).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 1, eligibleLeaders: [] });
  expect(image.brokers.get(ids(1)[0]!)?.fenced).toBe(false);
  expect(without(image, 1).records).toEqual([]);
});

test('a silent follower leaves the ISR, so that producers do not wait for it', () => {
  const { image } = without(replicated(ids(1, 2, 3)), 3);

  expect(partition(image)).toMatchObject({ leader: 1, isr: [1, 2], leaderEpoch: 0 });
});

test('a silent broker stays in an ISR that commits no records without it, or that would have one member', () => {
  const three = without(replicated(ids(1, 2, 3), '3'), 1).image;
  const two = without(replicated(ids(1, 2), '1'), 1).image;

  expect(partition(three)).toMatchObject({ leader: 2, isr: [1, 2, 3] });
  expect(partition(two)).toMatchObject({ leader: 2, isr: [1, 2] });
});

test('a partition keeps its leader if all its replicas are silent', () => {
  expect(without(replicated(ids(1, 2)), 1, 2).records).toEqual([]);
});

test('a silent leader that has left the ISR to itself is replaced by an eligible leader', () => {
  const three = replicated(ids(1, 2, 3));
  const alone = run(three, isrOf(three, ids(1))).image;

  const { image } = without(alone, 1);

  expect(partition(alone)).toMatchObject({ leader: 1, isr: [1], eligibleLeaders: [2, 3] });
  expect(partition(image)).toMatchObject({ leader: 2, isr: [2], eligibleLeaders: [1, 3] });
});

test('a silent follower that acknowledges records returns to the ISR, and leads when it responds to the metadata leader', () => {
  const { image } = without(replicated(ids(1, 2, 3)), 1);

  const joined = run(image, isrOf(image, ids(1, 2, 3))).image;
  const preferred = { kind: 'electLeaders', election: 'preferred', partitions: undefined } as const;
  const later = whileSilent(joined, ids(1), { kind: 'continueElections' });

  expect(partition(joined)).toMatchObject({ leader: 2, isr: [1, 2, 3] });
  expect(later.records).toEqual([]);
  expect(partition(whileSilent(joined, ids(1), preferred).image).leader).toBe(2);
  expect(whileSilent(joined, ids(1), { kind: 'balanceLeaders' }).reply.elected).toBe(0);
  expect(partition(handedOver(run(joined, { kind: 'balanceLeaders' }).image)).leader).toBe(1);
});

test('a new partition of a silent leader gets another one with the next elections', () => {
  const { image } = whileSilent(replicated(ids(1, 2, 3)), ids(1), { kind: 'continueElections' });

  expect(partition(image)).toMatchObject({ leader: 2, isr: [2, 3] });
});

test('another broker takes over from a fenced one, not a silent one', () => {
  const image = replicated(ids(1, 2, 3));
  const fence = { kind: 'setBrokerState', brokerId: ids(1)[0]!, brokerEpoch: 1 as BrokerEpoch } as const;

  const fenced = whileSilent(image, ids(2), { ...fence, fenced: true, shuttingDown: false }).image;

  expect(partition(fenced)).toMatchObject({ leader: 3, isr: [2, 3] });
});
