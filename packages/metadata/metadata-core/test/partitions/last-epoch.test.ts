import type { LeaderEpoch, PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  leaderEpochMax,
  type MetadataImage,
  metadataLimitUsage,
  noBroker,
  replayAll,
  topicByName,
} from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, node, run } from '../cluster-of-tests.ts';

function atEpoch(leaderEpoch: number): MetadataImage {
  const { image } = run(
    clusterOf(['a', 'b', 'c']),
    createTopics(newTopic('t', { partitions: 1, replicationFactor: 3 })),
  );
  const state = { ...stateOf(image), leaderEpoch: leaderEpoch as LeaderEpoch };
  return replayAll(image, [
    { kind: 'partitionSet', topicId: topicByName(image, 't')!.id, index: 0 as PartitionIndex, state },
  ]);
}

const stateOf = (image: MetadataImage) => topicByName(image, 't')!.partitions[0]!;
const withoutReplica = (image: MetadataImage): MetadataImage => {
  const { leader, isr } = stateOf(image);
  return run(image, { kind: 'unregisterBroker', brokerId: leader === noBroker ? isr[0]! : leader }).image;
};
const ended = { leader: noBroker, leaderEpoch: leaderEpochMax };

test('elections end at the last leader epoch, which has no leader', () => {
  const before = withoutReplica(atEpoch(leaderEpochMax - 2));

  const last = withoutReplica(before);

  expect(stateOf(before).leader).not.toBe(noBroker);
  expect([last, withoutReplica(last)].map(stateOf)).toMatchObject([ended, ended]);
  expect(metadataLimitUsage(before, { node }).find(({ limit }) => limit === 'leader_epochs')?.used).toBe(
    leaderEpochMax - 1,
  );
});

test('a restore does not pass the last leader epoch', () => {
  const restored = run(atEpoch(leaderEpochMax - 1_000), { kind: 'beginGeneration', generation: 1, nowMs: 1 }).image;

  expect(stateOf(restored)).toMatchObject(ended);
});
