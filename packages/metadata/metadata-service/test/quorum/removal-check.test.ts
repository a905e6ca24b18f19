/** A removed node detects its removal, also if it was down at that time, and does not disrupt the cluster. */
import type { NodeId, RaftStatus } from '@ottla/raft-core';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { isKeptByMajority, provesRemoval } from '../../src/probes/removal.ts';
import { create, ServiceCluster } from './service-cluster.ts';
import { watched } from './watched-member.ts';

const initialVoters = [1, 2, 3, 4];

async function without4(): Promise<{ cluster: ServiceCluster; leader: number }> {
  // Node 4 has a long election timeout, so that it does not become the leader.
  const cluster = await ServiceCluster.started({ initialVoters, electionTicks: (id) => (id === 4 ? 30 : 10) });
  return { cluster, leader: await cluster.leader([1, 2, 3]) };
}

const remove4 = (cluster: ServiceCluster, leader: number) =>
  cluster.time.settle(cluster.service(leader).quorum.changeMembers({ add: [], remove: [4] }));

test('a running member detects its removal within a second', async () => {
  const { cluster, leader } = await without4();
  const { loop } = watched(cluster);
  await cluster.time.advance(3_000);
  const before = loop.removal;
  await remove4(cluster, leader);
  await cluster.time.advance(1_000);

  expect(before).toBeUndefined();
  expect(loop.removal).toEqual({ members: [1, 2, 3] });
  loop.close();
});

test('a member that was down during its removal learns it from the others, and the leader remains', async () => {
  const { cluster, leader } = await without4();
  await cluster.stop(4);
  await remove4(cluster, leader);
  await cluster.submit(leader, create('t'));
  const { term } = cluster.service(leader).quorum.local();
  await cluster.start(4);
  const { loop, reported } = watched(cluster);
  await cluster.time.advance(5_000);
  const itself = cluster.log(4).node.status().membership.voters;

  expect(itself).toEqual(initialVoters);
  expect(reported).toEqual([{ members: [1, 2, 3] }]);
  expect(loop.removal).toEqual({ members: [1, 2, 3] });
  expect(cluster.service(leader).quorum.local()).toMatchObject({ role: 'leader', term });
  loop.close();
});

test('a node that is partitioned, or whose cluster has no leader, does not conclude that it was removed', async () => {
  const { cluster, leader } = await without4();
  const { loop, reported } = watched(cluster);
  cluster.isolate(4);
  await cluster.time.advance(5_000);
  cluster.heal();
  for (const id of [1, 2, 3].filter((one) => one !== leader)) await cluster.crash(id);
  await cluster.time.advance(10_000);

  expect(cluster.service(4).quorum.local().leaderId).toBe(-1);
  expect([loop.removal, reported]).toEqual([undefined, []]);
  loop.close();
});

test('a node that was never a member was not removed', async () => {
  const cluster = await ServiceCluster.started({ initialVoters: [1, 2, 3] });
  await cluster.start(4);
  const { loop } = watched(cluster);
  await cluster.time.advance(5_000);

  expect(loop.removal).toBeUndefined();
  loop.close();
});

test('the response of a node that may lag behind, or belongs to another cluster, does not count', () => {
  const membership = { voters: [1, 2, 3], outgoing: [], learners: [4] };
  const own = {
    id: 4 as NodeId,
    membership,
    commitTerm: 1,
    isMembershipCommitted: true,
    commit: 90,
    lastIndex: 95,
  } as unknown as RaftStatus;
  const word: IntroduceResponse = {
    clusterId: 'cluster-a',
    nodeId: 1,
    standing: PeerStanding.member,
    voters: [1, 2, 3],
    members: [1, 2, 3],
    settled: true,
    commit: 90,
    leaderId: 1,
    onlyBroker: false,
    commitTerm: 1,
    metadataLevelMax: 4,
    generation: 0,
    processId: '',
    lastCommitTerm: 1,
  };
  const confirmsRemoval = (change: Partial<IntroduceResponse>, of: Partial<RaftStatus> = {}): boolean =>
    provesRemoval({ ...own, ...of }, 'cluster-a', { ...word, ...change });

  expect(confirmsRemoval({})).toBe(true);
  // The cluster was restored from a copy that is older than this node.
  expect(confirmsRemoval({ commitTerm: 100_000 })).toBe(false);
  expect(confirmsRemoval({ commit: 89 })).toBe(false);
  expect(confirmsRemoval({}, { isMembershipCommitted: false })).toBe(false);
  expect(confirmsRemoval({ commit: 95 }, { isMembershipCommitted: false })).toBe(true);
  expect(confirmsRemoval({ clusterId: 'cluster-b' })).toBe(false);
  expect(confirmsRemoval({ standing: PeerStanding.left })).toBe(false);
  expect(confirmsRemoval({ settled: false })).toBe(false);
  expect(confirmsRemoval({ leaderId: -1 })).toBe(false);
  expect(confirmsRemoval({ members: [1, 2, 3, 4] })).toBe(false);
});

test('a majority of the voters that still has a node outweighs the response of any other', () => {
  const membership = { voters: [1, 2, 3], outgoing: [], learners: [4] };
  const own = (id: number) => ({ id, membership, isMembershipCommitted: true }) as unknown as RaftStatus;
  const alone = { nodeId: 1, voters: [1], members: [1] };
  const intact = (nodeId: number) => ({ nodeId, voters: [1, 2, 3], members: [1, 2, 3, 4] });

  expect(isKeptByMajority(own(3), [alone, intact(2)])).toBe(true);
  expect(isKeptByMajority(own(4), [alone, intact(2), intact(3)])).toBe(true);
  expect(isKeptByMajority(own(3), [alone])).toBe(false);
  expect(isKeptByMajority(own(4), [alone, intact(2), intact(2)])).toBe(false);
  expect(isKeptByMajority(own(3), [{ ...intact(2), voters: [2, 3, 4] }])).toBe(false);
});
