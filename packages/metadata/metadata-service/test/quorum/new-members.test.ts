/**
 * New members: they are probed before anything is written, catch up, and are removed again if they make no progress.
 */
import { ErrorCode, type ProtocolOutcome } from '@ottla/base';
import type { MemberChange } from '@ottla/metadata-core';
import { emptyMembership, membershipOf, type NodeId, type RaftStatus } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { introductionServer } from '../../src/index.ts';
import { ForwardedQuorum } from '../../src/quorum/forwarded-quorum.ts';
import { ServiceCluster } from './service-cluster.ts';

const three = [1, 2, 3];
const at = (id: number): { readonly id: number; readonly address: string } => ({ id, address: `n${id}:9094` });

async function begun(): Promise<{ cluster: ServiceCluster; leader: number }> {
  const cluster = await ServiceCluster.started({ initialVoters: three });
  return { cluster, leader: await cluster.leader() };
}

function begin(cluster: ServiceCluster, id: number, { add = [], remove = [] }: Partial<MemberChange>) {
  return cluster.service(id).quorum.changeMembers({ add, remove });
}

function membersOn(cluster: ServiceCluster, id: number): RaftStatus['membership'] {
  return cluster.log(id).node.status().membership;
}

/** A listener at the peer port of `n4` with another identity than the node's. */
async function otherNode(cluster: ServiceCluster, response: 'nothing' | Parameters<typeof introductionServer>[0]) {
  return await cluster.wires.of('n4').listen(
    {
      host: 'n4',
      port: 9094,
      messageBytesMax: 65_536,
      streamsPerConnectionMax: 8,
      connectionsMax: 8,
      healthAndReflection: false,
    },
    response === 'nothing' ? [] : [introductionServer(response)],
  );
}

const expectRefused = (outcome: ProtocolOutcome, sentence: RegExp): void => {
  expect(outcome.code).toBe(ErrorCode.INVALID_REQUEST);
  expect(outcome.message).toMatch(sentence);
  expect(outcome.message).toMatch(/Nothing was changed/);
};

test('a node whose address does not respond is not added, and does not block the next change', async () => {
  const { cluster, leader } = await begun();
  const beganMs = cluster.time.elapsedMs;
  const outcome = await cluster.time.settle(begin(cluster, leader, { add: [at(4)] }));
  const tookMs = cluster.time.elapsedMs - beganMs;
  const members = membersOn(cluster, leader);
  await cluster.start(5);
  const next = await cluster.time.settle(begin(cluster, leader, { add: [at(5)] }));

  expectRefused(outcome, /Node 4 cannot be added: nothing listens at n4:9094: start node 4 there, or correct/);
  expect(tookMs).toBeLessThan(6_000);
  expect(members).toMatchObject({ voters: three, learners: [] });
  expect(next.code).toBe(ErrorCode.NONE);
});

test('a new member that starts while it is probed is added', async () => {
  const { cluster, leader } = await begun();
  const change = begin(cluster, leader, { add: [at(4)] });
  await cluster.time.advance(3_000);
  await cluster.start(4);

  expect((await cluster.time.settle(change)).code).toBe(ErrorCode.NONE);
});

test('the refusal names the node at the address, and is immediate if that is another node', async () => {
  const { cluster, leader } = await begun();
  const like = cluster.log(leader).node.status();
  const status = (change: Partial<RaftStatus>) => () => ({ ...like, id: 4 as NodeId, ...change });
  const cases: [Parameters<typeof otherNode>[1], RegExp][] = [
    ['nothing', /n4:9094 is not the peer port of a node/],
    [
      { clusterId: 'cluster-b', nodeId: 4, status: () => undefined },
      /at n4:9094 is node 4 of cluster cluster-b, and this is cluster cluster-a/,
    ],
    // The id of an unknown cluster is printed in a terminal.
    [{ clusterId: `\u001b[2J${'x'.repeat(100)}`, nodeId: 4, status: () => undefined }, / of cluster \?\[2Jx{60}, and/],
    [{ clusterId: 'cluster-a', nodeId: 7, status: status({ membership: emptyMembership }) }, /is node 7, not node 4/],
    [
      { clusterId: 'cluster-a', nodeId: 4, status: () => 'alone' },
      /is a cluster of its own.*started without metadata\.nodes.*empty its data directory.*--metadata-nodes 1@n1:9094,2@n2:9094,3@n3:9094/,
    ],
    [
      {
        clusterId: 'cluster-a',
        nodeId: 4,
        status: status({ membership: membershipOf({ voters: [4, 5] as NodeId[], learners: [] }) }),
      },
      /already belongs to a quorum \(its voters are 4, 5\).*empty data directory, under an id that was never used/,
    ],
    [
      { clusterId: 'cluster-a', nodeId: 4, status: status({ membership: like.membership, commit: 9_999 as never }) },
      /has a longer log \(9999 entries\)/,
    ],
  ];
  for (const [response, sentence] of cases) {
    const listener = await otherNode(cluster, response);
    const beganMs = cluster.time.elapsedMs;
    const outcome = await cluster.time.settle(begin(cluster, leader, { add: [at(4)] }));
    expectRefused(outcome, sentence);
    expect(cluster.time.elapsedMs - beganMs).toBeLessThan(1_000);
    await cluster.time.settle(listener.close(0));
  }
  expect(membersOn(cluster, leader)).toMatchObject({ voters: three, learners: [] });
});

test('a voter does not get an address at which it does not respond', async () => {
  const { cluster, leader } = await begun();
  const other = three.find((id) => id !== leader) ?? 0;
  const before = membersOn(cluster, leader);
  const outcome = await cluster.time.settle(
    begin(cluster, leader, { add: [{ id: other, address: 'elsewhere:9094' }] }),
  );

  expectRefused(outcome, new RegExp(`Node ${other} cannot be added: .*elsewhere:9094.*correct the address`));
  expect(membersOn(cluster, leader)).toEqual(before);
});

test('a node with the id of a voter but with other members is refused', async () => {
  const { cluster, leader } = await begun();
  const other = three.find((id) => id !== leader) ?? 0;
  const like = cluster.log(leader).node.status();
  const membership = membershipOf({ voters: [other as NodeId, 9 as NodeId], learners: [] });
  await otherNode(cluster, {
    clusterId: 'cluster-a',
    nodeId: other,
    status: () => ({ ...like, id: other as NodeId, commit: 1 as never, membership }),
  });
  const outcome = await cluster.time.settle(begin(cluster, leader, { add: [{ id: other, address: at(4).address }] }));

  expectRefused(outcome, /is not the voter with that id: it is not a member of this cluster/);
});

test('an initial voter that waits for others is not added', async () => {
  const { cluster, leader } = await begun();
  await otherNode(cluster, { clusterId: 'cluster-a', nodeId: 4, status: () => undefined });
  const outcome = await cluster.time.settle(begin(cluster, leader, { add: [at(4)] }));

  expectRefused(outcome, /node 4 at n4:9094 is still starting, or waits for other initial voters/);
});

test('the request of a node to join does not wait for the change that waits for that node', async () => {
  const { cluster, leader } = await begun();
  const listener = await otherNode(cluster, { clusterId: 'cluster-a', nodeId: 4, status: () => undefined });
  const change = begin(cluster, leader, { add: [at(4)] });
  await cluster.time.advance(500);
  const { quorum } = cluster.service(leader);
  if (!(quorum instanceof ForwardedQuorum)) throw new Error('the node has no peers');
  const request = await cluster.time.settle(quorum.admit({ ...at(4), isNew: true }));
  await cluster.time.settle(listener.close(0));
  await cluster.start(4);

  expect(await cluster.time.settle(change)).toMatchObject({ code: ErrorCode.NONE, message: '' });
  expect(request.code).toBe(ErrorCode.OPERATION_NOT_ATTEMPTED);
  expect(membersOn(cluster, leader).voters).toEqual([1, 2, 3, 4]);
});

test('a new member that stops responding is removed again, with the reason, and can be added later', async () => {
  const { cluster, leader } = await begun();
  await cluster.start(4);
  await cluster.start(5);
  // It is probed successfully, but receives nothing of the log.
  const change = begin(cluster, leader, { add: [at(4), at(5)] });
  await cluster.until(() => membersOn(cluster, leader).learners.includes(4 as NodeId));
  cluster.isolate(4);
  const outcome = await cluster.time.settle(change);
  const after = membersOn(cluster, leader);
  cluster.heal();
  const again = await cluster.time.settle(begin(cluster, leader, { add: [at(4), at(5)] }));

  expect(outcome.code).toBe(ErrorCode.POLICY_VIOLATION);
  expect(outcome.message).toMatch(
    /node 4 at n4:9094 does not respond\. The change was rolled back: nodes 4, 5 are no members/,
  );
  expect(after).toMatchObject({ voters: three, learners: [] });
  expect(again.code).toBe(ErrorCode.NONE);
  expect(membersOn(cluster, leader).voters).toEqual([1, 2, 3, 4, 5]);
});

test('another change is refused with the current one; a change of the same node takes it over', async () => {
  const { cluster, leader } = await begun();
  await cluster.start(4);
  const first = begin(cluster, leader, { add: [at(4)] });
  await cluster.until(() => membersOn(cluster, leader).learners.includes(4 as NodeId));
  cluster.isolate(4);
  await cluster.time.advance(1_000);
  const other = await cluster.time.settle(begin(cluster, leader, { remove: [2] }));
  const beganMs = cluster.time.elapsedMs;
  const taken = await cluster.time.settle(begin(cluster, leader, { remove: [4] }));
  const tookMs = cluster.time.elapsedMs - beganMs;

  expect(other.code).toBe(ErrorCode.OPERATION_NOT_ATTEMPTED);
  expect(other.message).toMatch(
    /add node 4 at n4:9094; since 1\.\d s; node 4 has \d+ of \d+ entries.*`ottla cluster members remove 4`/,
  );
  expect([taken.code, (await first).code]).toEqual([ErrorCode.NONE, ErrorCode.OPERATION_NOT_ATTEMPTED]);
  expect((await first).message).toMatch(/has taken over this change/);
  expect(tookMs).toBeLessThan(1_000);
  expect(membersOn(cluster, leader)).toMatchObject({ voters: three, learners: [] });
});

test('the removal of a node that is still being probed prevents its addition', async () => {
  const { cluster, leader } = await begun();
  const first = begin(cluster, leader, { add: [at(4)] });
  await cluster.time.advance(1_000);
  const taken = await cluster.time.settle(begin(cluster, leader, { remove: [4] }));
  await cluster.start(4);
  await cluster.time.advance(10_000);

  expect([taken.code, (await first).code]).toEqual([ErrorCode.VOTER_NOT_FOUND, ErrorCode.OPERATION_NOT_ATTEMPTED]);
  expect(membersOn(cluster, leader)).toMatchObject({ voters: three, learners: [] });
});

test('an invalid request does not end the current change', async () => {
  const { cluster, leader } = await begun();
  const first = begin(cluster, leader, { add: [at(4)] });
  const nonsense = await cluster.time.settle(begin(cluster, leader, { add: [at(4)], remove: [4] }));
  await cluster.start(4);

  expect(nonsense.code).toBe(ErrorCode.INVALID_REQUEST);
  expect((await cluster.time.settle(first)).code).toBe(ErrorCode.NONE);
});
