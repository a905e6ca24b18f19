import { keyAt, type Transact } from '@ottla/metadata-core';
import type { NodeId } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { ServiceCluster } from './service-cluster.ts';

const transaction = (operation: Transact['operations'][number]): Transact => ({
  kind: 'transact',
  conditions: [],
  operations: [operation],
  otherwise: [],
});
const put = (path: string): Transact =>
  transaction({ kind: 'put', path, sequential: false, value: new Uint8Array(1), session: undefined });

test('a deposed leader whose last change commits late answers no read from its old state (FAULT-912)', async () => {
  // Like a paused process, node 1 does not notice that time passes.
  const electionTicks = (id: number): number => (id === 1 ? 1_000 : 10);
  const cluster = await ServiceCluster.started({ initialVoters: [1, 2, 3], electionTicks });
  const first = await cluster.leader();
  await cluster.submit(first, { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  const updates = [{ name: 'metadata.version', level: 2 }];
  await cluster.submit(first, { kind: 'updateFeatures', updates, validateOnly: false });
  cluster.log(first).node.transferTo(1 as NodeId);
  await cluster.leader([1]);
  await cluster.agreed();
  const delayMs = 4_000;
  cluster.wires.delayMs = (_from, to) => (to === 'n1' ? delayMs : 0);
  const late = cluster.service(1).submit(put('/late'));
  await cluster.time.advance(10);
  cluster.wires.delayMs = (from, to) => (from === 'n1' || to === 'n1' ? delayMs : 0);
  const successor = await cluster.leader([2, 3]);
  await cluster.submit(successor, put('/new'));
  expect([cluster.log(1).leadership().kind, keyAt(cluster.service(1).image(), '/late')]).toEqual(['leader', undefined]);

  const get = transaction({ kind: 'get', path: '/new' });
  const reading = cluster.service(1).submit(get);

  expect(await cluster.time.settle(late)).toMatchObject({ kind: 'committed' });
  cluster.wires.delayMs = () => 0;
  expect(await cluster.time.settle(reading)).toMatchObject({ kind: 'refused' });
  expect(await cluster.submit(1, get)).toMatchObject({ reply: { results: [{ key: { version: 1 } }] } });
});
