/** FAULT-34: disks that have lost synced data. The log is shorter than confirmed, or an older one. */
import { expect, it } from 'vitest';
import type { Entry } from '../../src/index.ts';
import { Cluster } from '../cluster/cluster.ts';
import { entries, entryId, indexOf, LoneNode, nodeId } from '../cluster/lone-node.ts';
import { withPast } from '../cluster/past.ts';

/** Restarts the node with this log, and without its commit index. */
function comeBackWith(cluster: Cluster, id: number, log: readonly Entry[]): void {
  const host = cluster.host(id);
  host.crash();
  for (const content of [host.disk.synced, host.disk.written])
    Object.assign(content, { entries: [...log], hardState: { ...content.hardState, commit: indexOf(0) } });
  host.start();
}

it('FAULT-34: a follower that has lost the end of its log receives it again', () => {
  const cluster = new Cluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  for (const text of ['a', 'b', 'c']) cluster.propose(1, text);
  cluster.pass(2);

  comeBackWith(cluster, 3, cluster.host(3).disk.synced.entries.slice(0, 2));
  cluster.pass(5);

  expect(cluster.host(3).commands).toEqual(['a', 'b', 'c']);
});

it.each([
  { lost: 'shorter than its confirmed entries', log: [1, 1, 2] },
  { lost: 'as long as its confirmed entries', log: [1, 1, 2, 2, 2] },
  { lost: 'longer than its confirmed entries', log: [1, 1, 2, 2, 2, 2, 2] },
])('FAULT-34: a follower that returns with an older, diverged log, $lost, receives the right one', ({ log }) => {
  const cluster = withPast(
    { voters: [1, 2, 3] },
    { 1: { log: [1, 1, 3, 3], term: 3 }, 2: { log: [1, 1, 3, 3], term: 3 }, 3: { log: [1, 1, 3, 3], term: 3 } },
  );
  cluster.elect(1);
  cluster.pass(2);
  const { term } = cluster.node(1).status();

  comeBackWith(cluster, 3, entries(1, ...log));
  cluster.pass(8);

  expect(cluster.node(1).status()).toMatchObject({ role: 'leader', term });
  expect(cluster.host(3).commands).toEqual(['1:1', '2:1', '3:3', '4:3']);
  expect(cluster.node(3).status()).toMatchObject({ commit: 5, lastIndex: 5 });
});

it('FAULT-34: a heartbeat does not commit entries that were not compared with the log of its leader', () => {
  for (const commit of [3, 9]) {
    const lone = new LoneNode({ log: [1, 1, 2, 2] });
    const reported = lone.receive(2, 3, 'heartbeat', { commit: indexOf(commit), round: 1 });

    expect(reported).toMatchObject([
      { kind: 'heartbeatReply', round: 1 },
      { kind: 'appendRejected', rejected: commit, hint: entryId(4, 2) },
    ]);
    expect(lone.status.commit).toBe(0);
    lone.receive(2, 3, 'append', { previous: entryId(4, 2), entries: [], commit: indexOf(0) });
    lone.receive(2, 3, 'heartbeat', { commit: indexOf(4), round: 2 });
    expect(lone.status.commit).toBe(4);
  }
});

it('FAULT-34: a commit notice does not either, and the matches of an earlier leader do not count', () => {
  const lone = new LoneNode({ log: [1, 1, 2, 2] });
  lone.receive(2, 3, 'append', { previous: entryId(4, 2), entries: [], commit: indexOf(1) });
  expect(lone.receive(3, 4, 'commitNotice', { commit: indexOf(3) })).toEqual([]);
  expect(lone.status.commit).toBe(1);

  lone.receive(3, 4, 'append', { previous: entryId(2, 1), entries: entries(3, 2), commit: indexOf(1) });
  lone.receive(3, 4, 'commitNotice', { commit: indexOf(4) });

  expect(lone.status.commit).toBe(3);
});

it('FAULT-34: a leader accepts a match index only if its own log has that entry', () => {
  const matchOf = (lone: LoneNode) => lone.status.followers.find(({ id }) => id === nodeId(2))?.match;
  const lone = new LoneNode({ log: [1, 1, 3, 3] });
  lone.lead(2, 3);
  const { term } = lone.status;
  lone.receive(2, term, 'appendAccepted', { match: indexOf(4) });

  lone.receive(2, term, 'appendRejected', { rejected: indexOf(4), hint: entryId(4, 2) });
  expect(matchOf(lone)).toBe(0);
  const probes = lone.receive(2, term, 'heartbeatReply', { round: 1 });

  expect(probes).toMatchObject([{ kind: 'append', to: 2, previous: entryId(2, 1) }]);
  lone.receive(2, term, 'appendAccepted', { match: indexOf(4) });
  lone.receive(2, term, 'appendRejected', { rejected: indexOf(4), hint: entryId(3, 3) });
  expect(matchOf(lone)).toBe(3);
});
