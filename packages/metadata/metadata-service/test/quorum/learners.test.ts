/** Nodes that are only brokers: they join the quorum by themselves as learners, and stay learners. */
import { type BrokerId, ErrorCode, type PartitionIndex, type ProtocolOutcome } from '@ottla/base';
import {
  type CreateTopics,
  type JoiningNode,
  type MemberChange,
  noBroker,
  type PartitionState,
  type SessionId,
} from '@ottla/metadata-core';
import type { NodeId, RaftStatus } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { ForwardedQuorum } from '../../src/quorum/forwarded-quorum.ts';
import { create, register, ServiceCluster, type ServiceClusterOptions } from './service-cluster.ts';

const three = [1, 2, 3];
const raise = {
  kind: 'updateFeatures',
  updates: [{ name: 'metadata.version', level: 4 }],
  validateOnly: false,
} as const;

async function begun(
  onlyBrokers: readonly number[],
  options: Partial<ServiceClusterOptions> = {},
): Promise<{ cluster: ServiceCluster; leader: number }> {
  const cluster = await ServiceCluster.started({ initialVoters: three, onlyBrokers, ...options });
  const leader = await cluster.leader();
  await cluster.submit(leader, { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  await cluster.submit(leader, raise);
  for (const id of onlyBrokers) await cluster.start(id);
  await cluster.agreed();
  return { cluster, leader };
}

const statusOf = (cluster: ServiceCluster, id: number): RaftStatus => cluster.log(id).node.status();

const change = (cluster: ServiceCluster, through: number, { add = [], remove = [] }: Partial<MemberChange>) =>
  cluster.time.settle(cluster.service(through).quorum.changeMembers({ add, remove }));

/** The request of a node to join, as the server of the peer port passes it on. */
async function admit(cluster: ServiceCluster, through: number, node: JoiningNode): Promise<ProtocolOutcome> {
  const { quorum } = cluster.service(through);
  if (!(quorum instanceof ForwardedQuorum)) throw new Error('the node has no peers');
  return await cluster.time.settle(quorum.admit(node));
}

/** A registered broker. Its node keeps the session open. */
async function broker(cluster: ServiceCluster, id: number): Promise<SessionId> {
  const opened = await cluster.submit(id, { kind: 'openSession', owner: `broker ${id}`, timeoutMs: 9_000 });
  if (opened.kind !== 'committed' || opened.reply.outcome.code !== 0) throw new Error('no session');
  const { sessionId } = opened.reply;
  await cluster.submit(id, { ...register(id), incarnationId: sessionId.toString(16).padStart(32, '0'), sessionId });
  const beat = (): void => {
    cluster.time.timers.after(500, () => {
      if (cluster.member(id).service === undefined) return;
      void cluster.service(id).keepAlive(sessionId);
      beat();
    });
  };
  beat();
  return sessionId;
}

function assigned(name: string, ...replicas: readonly number[]): CreateTopics {
  const assignment = { partition: 0 as PartitionIndex, replicas: replicas as readonly BrokerId[] };
  const topic = { name, partitions: -1, replicationFactor: -1, assignments: [assignment], configs: new Map() };
  return { kind: 'createTopics', topics: [topic], validateOnly: false };
}

function partitionOf(cluster: ServiceCluster, through: number, name: string): PartitionState {
  const topic = [...cluster.service(through).image().topics.values()].find((one) => one.name === name);
  for (const partition of topic?.partitions ?? []) return partition;
  throw new Error(`there is no topic ${name}`);
}

test('a node that is only a broker joins without a command, sees all metadata, and accepts commands', async () => {
  const { cluster, leader } = await begun([4, 5]);
  await broker(cluster, 4);
  const made = await cluster.submit(4, create('through-4'));
  await cluster.agreed();

  expect(statusOf(cluster, leader).membership).toMatchObject({ voters: three, learners: [4, 5] });
  expect(made.kind).toBe('committed');
  expect([...cluster.service(5).image().topics.values()].map(({ name }) => name)).toEqual(['through-4']);
});

test('learners are no part of a majority, never campaign, and follow the next leader', async () => {
  const { cluster, leader } = await begun([4, 5]);
  const others = three.filter((id) => id !== leader);
  for (const id of others) await cluster.stop(id);
  const { term } = statusOf(cluster, 4);
  await cluster.time.advance(10_000);
  const alone = [leader, 4, 5].map((id) => cluster.log(id).leadership().kind);
  const termAlone = statusOf(cluster, 4).term;
  for (const id of others) await cluster.start(id);
  const next = await cluster.leader(three);
  await cluster.submit(next, register(9));
  await cluster.agreed();

  expect(alone).toEqual(['follower', 'follower', 'follower']);
  expect(termAlone).toBe(term);
  expect([...cluster.service(5).image().brokers.keys()]).toEqual([9]);
});

test('changes of voters keep the learners, and a learner can be removed', async () => {
  const { cluster, leader } = await begun([4]);
  const session = await broker(cluster, 4);
  await cluster.start(6);
  const added = await change(cluster, leader, { add: [{ id: 6, address: 'n6:9094' }] });
  const afterwards = statusOf(cluster, leader).membership;
  await cluster.time.advance(10_000);
  const isKept = cluster.service(leader).image().coordination.sessions.has(session);
  const removed = await change(cluster, leader, { remove: [4] });
  await cluster.time.advance(1_000);

  expect([added.code, removed.code]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  expect(afterwards).toMatchObject({ voters: [1, 2, 3, 6], learners: [4] });
  expect(isKept).toBe(true);
  expect(statusOf(cluster, leader).membership.learners).toEqual([]);
  expect(
    cluster
      .service(leader)
      .image()
      .brokers.get(4 as BrokerId)?.fenced,
  ).toBe(true);
});

test('a node that is only a broker is not made a voter', async () => {
  const { cluster, leader } = await begun([4]);
  const refused = await change(cluster, leader, { add: [{ id: 4, address: 'n4:9094' }] });

  expect(refused.message).toMatch(/node 4 at n4:9094 has only the role broker.*--roles metadata,broker/);
  expect(statusOf(cluster, leader).membership).toMatchObject({ voters: three, learners: [4] });
});

test('FAULT-27: a broker with a new disk joins again under its id, and does not lead with its empty replicas', async () => {
  const { cluster, leader } = await begun([4, 5]);
  for (const id of [4, 5]) await broker(cluster, id);
  await cluster.submit(leader, assigned('shared', 4, 5));
  await cluster.wipe(4);
  await cluster.start(4);
  await broker(cluster, 4);
  await cluster.agreed();

  expect(statusOf(cluster, leader).membership).toMatchObject({ voters: three, learners: [4, 5] });
  expect(partitionOf(cluster, leader, 'shared')).toMatchObject({ replicas: [4, 5], isr: [5], leader: 5 });
});

test('FAULT-27: a broker with a new disk does not join if no other replica has all records of a partition', async () => {
  const { cluster, leader } = await begun([4, 5]);
  for (const id of [4, 5]) await broker(cluster, id);
  await cluster.submit(leader, assigned('sole', 4, 5));
  await cluster.stop(5);
  await cluster.until(() => partitionOf(cluster, leader, 'sole').isr.length === 1);
  await cluster.wipe(4);
  await cluster.until(() => partitionOf(cluster, leader, 'sole').leader === noBroker);
  const refused = await admit(cluster, leader, { id: 4, address: 'n4:9094', isNew: true });

  expect(refused.message).toMatch(/Only broker 4 had all records of sole-0.*under another id.*--unclean/);
  expect(cluster.service(leader).image().brokers.size).toBe(2);
});

test('a second process with the id of a running broker does not join', async () => {
  const { cluster, leader } = await begun([4]);
  const session = await broker(cluster, 4);
  const refused = await admit(cluster, leader, { id: 4, address: 'n7:9094', isNew: true });

  expect(refused.code).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
  expect(refused.message).toContain('Node 4 already runs at n4:9094');
  const atSameAddress = await admit(cluster, leader, { id: 4, address: 'n4:9094', isNew: true });
  expect(atSameAddress.message).toContain(`open session ${session}`);
  expect(cluster.service(leader).image().brokers.size).toBe(1);
});

test('a voter that is restarted as only a broker becomes a learner and keeps its log', async () => {
  const onlyBrokers: number[] = [];
  const { cluster } = await begun(onlyBrokers, { onlyBrokers });
  const former = three.find((id) => cluster.log(id).leadership().kind !== 'leader') ?? 0;
  await cluster.stop(former);
  onlyBrokers.push(former);
  await cluster.start(former);
  const rest = three.filter((id) => id !== former);
  await cluster.until(() => statusOf(cluster, former).membership.learners.includes(former as NodeId));
  const leader = await cluster.leader();
  const made = await cluster.submit(former, create('through-the-learner'));

  expect(statusOf(cluster, leader).membership).toMatchObject({ voters: rest, learners: [former] });
  expect(made.kind).toBe('committed');
});

test('FAULT-906: a request to join that arrives after its node has become a voter does not take the vote away', async () => {
  const { cluster, leader } = await begun([]);
  const id = three.find((one) => one !== leader) ?? 0;

  const late = await admit(cluster, leader, { id, address: `n${id}:9094`, isNew: false });

  expect(statusOf(cluster, leader).membership).toMatchObject({ voters: three, learners: [] });
  expect(late.code).toBe(ErrorCode.DUPLICATE_VOTER);
});
