/** The reasons for which a node waits, as operators see them. */
import type { LocalQuorum, TopicState } from '@ottla/metadata-core';
import { emptyMembership, membershipOf, type NodeId } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { joiningText, outOfSyncText, removedText, takenOutText } from '../../src/node/not-ready-text.ts';

const initialVoters = [1, 2].map((id) => ({ id: id as NodeId, address: `h${id}:9094` }));
const node = { nodeId: 4, clusterId: 'c', address: '[::1]:9394', initialVoters };

function local(change: Partial<LocalQuorum>): LocalQuorum {
  return { nodeId: 4, role: 'follower', leaderId: -1, ...change } as LocalQuorum;
}

test('a new member names the nodes that it queries, and the complete command to add it', () => {
  const text = joiningText(local({ role: 'outsider' }), emptyMembership, node);

  expect(text).toContain('node 4 is no member of cluster c yet');
  expect(text).toContain('1@h1:9094,2@h2:9094');
  expect(text).toContain('`ottla cluster members add 4@[::1]:9394`');
  expect(text).not.toMatch(/[<>]/);
});

test('a replica that a move still adds does not keep its broker from being ready', () => {
  const topics = [
    {
      partitions: [{ leader: 1, isr: [1], replicas: [1, 2, 3], reassignment: { adding: [3] } }],
    } as unknown as TopicState,
  ];

  expect(outOfSyncText(topics, 3)).toBeUndefined();
  expect(outOfSyncText(topics, 2)).toContain('not in sync');
});

test('a member without a leader names the voters of which a majority must run', () => {
  const labels = new Map(initialVoters.map(({ id, address }) => [id, address]));
  const membership = membershipOf({ voters: initialVoters.map(({ id }) => id), learners: [], labels });

  expect(joiningText(local({}), membership, node)).toContain('more than half of 1@h1:9094,2@h2:9094');
  expect(joiningText(local({ leaderId: 2 }), membership, node)).toContain('node 2, has not answered');
});

test('a node that is only a broker gets no command to add it', () => {
  const broker = { ...node, onlyBroker: true };

  expect(joiningText(local({ role: 'outsider' }), emptyMembership, broker)).toContain('has not sent the metadata yet');
  expect(removedText({ members: [1, 2] }, broker)).toMatch(/empty data directory, and it joins again$/);
});

test('a removed node should be stopped; a node that was removed before it became a voter can be added again', () => {
  const removal = { members: [1, 2] };

  expect(removedText(removal, node)).toMatch(
    /^node 4 was removed from cluster c .*stop it.*empty data directory and with --join/,
  );
  expect(takenOutText(removal, node)).toMatch(
    /removed from cluster c before .*`ottla cluster members add 4@\[::1\]:9394`/,
  );
});

test('replicas of a broker that are not in sync are counted, except in partitions without a leader', () => {
  const partition = (leader: number, isr: readonly number[]) => ({ leader, isr, replicas: [1, 2, 3] });
  const partitions = [partition(1, [1, 3]), partition(3, [3]), partition(1, [1, 2]), partition(-1, [1])];
  const topics = [{ partitions } as unknown as TopicState];

  expect(outOfSyncText(topics, 2)).toBe('2 replicas on this broker are not in sync with their leaders');
  expect(outOfSyncText(topics, 4)).toBeUndefined();
});

test('a member without a leader names its own address, and a peer port that differs from it', () => {
  const membership = membershipOf({ voters: [1, 2, 4] as NodeId[], learners: [] });
  const textWith = (peerPort: number): string => joiningText(local({}), membership, { ...node, peerPort });

  expect(textWith(9394)).toContain('does not reach this node at [::1]:9394: check firewalls');
  expect(textWith(9399)).toContain('at [::1]:9394: its peer.port is 9399');
});
