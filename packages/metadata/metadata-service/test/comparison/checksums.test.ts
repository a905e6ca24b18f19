import type { MetadataOffset, TopicId } from '@ottla/base';
import { ConfigResourceType, encodeRecords, type MetadataRecord, snapshotRecords } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import type { Term } from '../../src/index.ts';
import { CommittedState } from '../../src/service/committed-state.ts';
import { create, register, ServiceCluster } from '../quorum/service-cluster.ts';

const term = 1 as Term;
const atLevel10: MetadataRecord = { kind: 'clusterInitialised', clusterId: 'a', metadataLevel: 10 };
const raise: MetadataRecord = { kind: 'featureLevelSet', name: 'metadata.version', level: 11 };
const topic = (name: string): MetadataRecord => ({ kind: 'topicCreated', topicId: name.repeat(32) as TopicId, name });

function applied(records: readonly MetadataRecord[], state = new CommittedState()): CommittedState {
  for (const record of records) state.apply([{ position: state.position, term, bytes: encodeRecords([record]) }]);
  return state;
}

test('the checksums are those that released versions compute', () => {
  const resource = { type: ConfigResourceType.topic, name: 'a' };
  const config: MetadataRecord = { kind: 'configSet', resource, name: 'retention.ms', value: '1' };

  const { checksums } = applied([atLevel10, topic('a'), config, raise, topic('b')]);

  expect([3, 4, 5].map((position) => checksums.at(position))).toMatchInlineSnapshot(`
    [
      135946922681034,
      139383878849943,
      14949347492267,
    ]
  `);
});

test('a node with a snapshot from before the level has the checksums of one that replayed the log', () => {
  const replayed = applied([atLevel10, topic('b'), topic('a')]);
  const installed = new CommittedState();
  installed.install({ position: 3 as MetadataOffset, term, pieces: [encodeRecords(snapshotRecords(replayed.image))] });

  for (const state of [replayed, installed]) applied([raise, topic('c')], state);

  for (const position of [3, 4, 5]) expect(installed.checksums.at(position)).toBe(replayed.checksums.at(position));
});

test('a fork from before the level shows when the level is raised, and equal entries do not hide it', () => {
  const [one, other] = ['a', 'b'].map((name) => applied([atLevel10, topic(name), raise, topic('c')]).checksums);

  for (const position of [3, 4]) expect(one?.at(position)).not.toBe(other?.at(position));
});

test('a node keeps its checksum through a snapshot and a restart', async () => {
  const cluster = await ServiceCluster.started({ initialVoters: [1, 2, 3] });
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  await cluster.submit(3, register());
  await cluster.submit(3, create('orders'));

  await cluster.time.settle(cluster.service(3).quorum.takeSnapshot());
  await cluster.stop(3);
  await cluster.start(3);
  await cluster.agreed();

  expect(cluster.service(3).checksums.latest).toEqual(cluster.service(1).checksums.latest);
});
