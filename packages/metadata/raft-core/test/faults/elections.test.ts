/** FAULT-1 to FAULT-9, FAULT-14, FAULT-17: elections without an end, unnecessary elections, and stale leaders. */
import { runsOneSeed, withSeeds } from '@ottla/testing';
import { expect, it } from 'vitest';
import type { RaftRules } from '../../src/index.ts';
import { campaignSpacingTicks, suspicionTicks } from '../../src/limits.ts';
import { Cluster } from '../cluster/cluster.ts';
import { entryId, indexOf, LoneNode, nodeId, termOf } from '../cluster/lone-node.ts';
import { withPast } from '../cluster/past.ts';

/** The number of ticks until the newest term has a leader. */
function ticksToElect(cluster: Cluster, most: number): number {
  for (let tick = 1; tick <= most; tick += 1) {
    cluster.pass(1);
    const terms = cluster.up.map((host) => host.node.status().term);
    const newest = Math.max(...terms);
    if (cluster.leaders.some((id) => cluster.node(id).status().term === newest)) return tick;
  }
  return Infinity;
}

it('FAULT-1: a node with an older term and the better log is elected, for any node that knows the newer term', async () => {
  await withSeeds(50, (seed) => {
    const cluster = withPast(
      { voters: [1, 2, 3], seed },
      {
        1: { log: [1, 1], term: 6 },
        2: { log: [1, 1], term: 6 },
        3: { log: [1, 1, 2], term: 2 },
      },
    );
    cluster.host(1).crash();

    expect(ticksToElect(cluster, 100)).toBeLessThan(100);
    expect(cluster.leader).toBe(3);
  });
});

it('FAULT-2: with pre-vote enabled on any of the nodes, a leader is elected for any terms and logs', async () => {
  await withSeeds(8, (seed) => {
    for (let mixture = 0; mixture < 8; mixture += 1) {
      const preVoteOf = (id: number) => (mixture >> (id - 1)) % 2 === 1;
      const cluster = withPast(
        { voters: [1, 2, 3], seed, preVoteOf },
        {
          1: { log: [1, 2], term: 3 },
          2: { log: [1, 1, 1], term: 9 },
          3: { log: [1], term: 5 },
        },
      );

      expect(ticksToElect(cluster, 150)).toBeLessThan(150);
    }
  });
});

it('FAULT-3: nodes with long logs and an old term elect a leader together with nodes with short logs and a new term', async () => {
  await withSeeds(20, (seed) => {
    const cluster = withPast(
      { voters: [1, 2, 3, 4, 5], seed },
      {
        1: { log: [1, 1, 2, 2], term: 2 },
        2: { log: [1, 1, 2, 2], term: 2 },
        3: { log: [1, 1], term: 8 },
        4: { log: [1, 1], term: 8 },
        5: { log: [1], term: 8 },
      },
    );

    cluster.host(5).crash();

    expect(ticksToElect(cluster, 100)).toBeLessThan(100);
    expect([1, 2]).toContain(cluster.leader);
  });
});

it('FAULT-4: a leader that stepped down gets pre-votes of followers that still know it as the leader', () => {
  const grants = (rules: Partial<RaftRules> = {}) =>
    [1, 3].map((candidate) => {
      const lone = new LoneNode({ id: 2, log: [1], rules });
      lone.receive(1, 1, 'heartbeat', { commit: indexOf(0), round: 1 });
      const [response] = lone.receive(candidate, 2, 'preVote', { last: entryId(2, 1) });
      return response?.kind === 'preVoteReply' && response.granted;
    });

  expect(grants()).toEqual([true, false]);
  const refusesEveryCandidate: RaftRules['ignoresVoteRequest'] = (leader, _candidate, silent, electionTicks) =>
    leader !== undefined && silent < electionTicks;
  expect(grants({ ignoresVoteRequest: refusesEveryCandidate })).toEqual([false, false]);
});

it('FAULT-4: with two of three nodes, a leader with the better log that lost its quorum is elected again', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.host(3).crash();
  // Node 2 receives heartbeats but no appends, and its responses are lost.
  cluster.isCut = ({ kind, to }) => kind === 'append' || to === 1;
  cluster.propose(1, 'only here');
  cluster.pass(11, [1]);
  expect(cluster.node(1).status().role).toBe('follower');
  expect(cluster.node(2).status()).toMatchObject({ leader: 1, lastIndex: 1 });

  cluster.heal();

  expect(ticksToElect(cluster, 21)).toBeLessThanOrEqual(21);
  expect(cluster.leader).toBe(1);
});

it('FAULT-5: a node that requests pre-votes continuously without getting responses does not prevent an election', () => {
  const cluster = new Cluster({ voters: [1, 2, 3, 4, 5] });
  cluster.elect(1);
  cluster.pass(2);
  cluster.host(1).crash();
  cluster.host(5).crash();
  cluster.host(5).start({ electionTicks: 1 });
  cluster.isCut = ({ to }) => to === 5;
  const requested = () => cluster.sent.filter(({ from, kind }) => from === 5 && kind === 'preVote').length;
  const before = requested();

  const ticks = ticksToElect(cluster, 60);

  expect(requested() - before).toBeGreaterThan(3 * 10);
  expect(ticks).toBeLessThan(60);
  expect([2, 3, 4]).toContain(cluster.leader);
});

it('FAULT-7: a node that was partitioned for a long time returns without a leader change', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  const { term } = cluster.node(1).status();
  cluster.isolate(3);
  cluster.pass(300);

  cluster.heal();
  cluster.pass(50);

  expect(cluster.node(1).status()).toMatchObject({ role: 'leader', term });
  expect(cluster.node(3).status()).toMatchObject({ leader: 1, term });
});

it('FAULT-8: a leader that can send but not receive steps down, and none of its proposals is acknowledged', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.isCut = ({ to }) => to === 1;
  const { commit } = cluster.node(1).status();
  cluster.propose(1, 'nobody responds');

  cluster.pass(10);

  expect(cluster.node(1).status()).toMatchObject({ role: 'follower', commit });
  expect(ticksToElect(cluster, 40)).toBeLessThan(40);
  expect(cluster.leader).not.toBe(1);
});

it('FAULT-9: with identical seeds and a common start, a leader is elected within 50 ticks in 99 of 100 cases', async () => {
  const ticks: number[] = [];
  await withSeeds(100, (seed) => {
    ticks.push(ticksToElect(new Cluster({ voters: [1, 2, 3, 4, 5], seed }), 200));
  });

  if (runsOneSeed()) return;
  ticks.sort((one, other) => one - other);
  expect(ticks[Math.floor(ticks.length * 0.99) - 1]).toBeLessThanOrEqual(50);
});

it('FAULT-14: after any power loss, a node votes for one candidate in a term', () => {
  for (const kept of [0, 1]) {
    const cluster = new Cluster({ voters: [1, 2, 3] });
    const host = cluster.host(3);
    const ask = (from: number) =>
      host.node.step({
        kind: 'vote',
        from: nodeId(from),
        to: host.id,
        term: termOf(1),
        last: entryId(0, 0),
        transfer: false,
      });
    ask(1);
    cluster.turns();
    host.crash(kept);
    host.start();

    ask(2);
    cluster.turns();
    host.sync();
    cluster.turns();

    const granted = cluster.sent.filter((message) => message.kind === 'voteReply' && message.granted);
    expect(granted.map(({ to }) => to)).toEqual(kept === 0 ? [2] : []);
  }
});

it('FAULT-17: a leader whose disk hangs transfers the leadership, and the new leader commits its entries', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.pass(2);
  cluster.host(1).diskStandsStill = true;
  cluster.propose(1, 'a');
  cluster.pass(59);
  expect(cluster.leaders).toEqual([1]);
  expect(cluster.host(1).commands).toEqual([]);

  cluster.pass(10);
  const { leader } = cluster;
  cluster.propose(leader, 'b');
  cluster.pass(5);

  expect(leader).not.toBe(1);
  for (const id of [2, 3]) expect(cluster.host(id).commands).toEqual(['a', 'b']);
});

it('FAULT-17: a leader whose disk hangs remains the leader if no other node has a longer log', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.pass(2);
  for (const host of cluster.up) host.diskStandsStill = true;
  cluster.propose(1, 'a');

  cluster.pass(100);

  expect(cluster.leaders).toEqual([1]);
});

it('followers whose leader seems to have ended elect another one in less than an election timeout, without split votes', async () => {
  await withSeeds(50, (seed) => {
    const cluster = new Cluster({ voters: [1, 2, 3, 4, 5], seed });
    cluster.elect(1);
    cluster.pass(2);
    cluster.host(1).crash();
    for (const { node } of cluster.up) node.suspect(nodeId(1));

    expect(ticksToElect(cluster, 100)).toBeLessThanOrEqual(suspicionTicks);
    expect(cluster.leader).toBe(2);
  });
});

it('the voter with the longest log follows soon if the first one cannot be elected', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.isCut = ({ to, from }) => to === 2 || from === 2;
  cluster.propose(1, 'only on 1 and 3');
  cluster.settle();
  cluster.heal();
  cluster.host(1).crash();
  for (const { node } of cluster.up) node.suspect(nodeId(1));

  expect(ticksToElect(cluster, 100)).toBeLessThanOrEqual(suspicionTicks + campaignSpacingTicks);
  expect(cluster.leader).toBe(3);
});

it('a leader that is suspected by mistake stays the leader in the same term', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.pass(2);
  const { term } = cluster.node(1).status();
  cluster.node(2).suspect(nodeId(1));
  cluster.pass(1, [2]);
  cluster.pass(1, [2]);
  cluster.pass(30);

  expect(cluster.leaders).toEqual([1]);
  expect(cluster.node(2).status()).toMatchObject({ term, leader: 1, role: 'follower' });
});

it('a request for a vote that the transport has dropped is sent again', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.isCut = () => true;
  cluster.node(1).campaign();
  cluster.settle();
  cluster.heal();
  cluster.node(1).unreachable(nodeId(2));
  cluster.settle();

  expect(cluster.leaders).toEqual([1]);
});
