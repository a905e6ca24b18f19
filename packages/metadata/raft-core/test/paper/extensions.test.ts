/**
 * The additions of the dissertation to Figure 2 (pre-vote, check-quorum, leadership transfer, reads), and sections 6 to
 * 8 of the paper.
 */
import { describe, expect, it } from 'vitest';
import { Cluster, target } from '../cluster/cluster.ts';
import { entries, entryId, indexOf, LoneNode } from '../cluster/lone-node.ts';

describe('pre-vote (dissertation 9.6)', () => {
  it('a pre-candidate does not change its own term', () => {
    const lone = new LoneNode({ term: 4 });
    for (let tick = 0; tick < 20 && lone.status.role === 'follower'; tick += 1) lone.tick();

    expect(lone.status).toMatchObject({ role: 'preCandidate', term: 4, vote: undefined });
  });

  it('a follower with a leader refuses a pre-vote', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });

    expect(lone.receive(3, 2, 'preVote', { last: entryId(5, 1) })).toMatchObject([{ granted: false, term: 1 }]);
  });

  it('a follower does not refuse the pre-vote of its leader, which may have stepped down (FAULT-4)', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });

    expect(lone.receive(2, 2, 'preVote', { last: entryId(5, 1) })).toMatchObject([{ granted: true, term: 2 }]);
  });

  it('a granted pre-vote does not reset the election timer (FAULT-5)', () => {
    const requested = new LoneNode({ preVote: false });
    const left = new LoneNode({ preVote: false });
    const ticksUntilCandidate = (lone: LoneNode, ask: boolean) => {
      for (let tick = 1; tick < 40; tick += 1) {
        if (ask) lone.receive(2, 9, 'preVote', { last: entryId(5, 1) });
        lone.tick();
        if (lone.status.role === 'candidate') return tick;
      }
      return undefined;
    };

    expect(ticksUntilCandidate(requested, true)).toBe(ticksUntilCandidate(left, false));
  });

  it('a granted pre-vote changes neither the term nor the vote (FAULT-6)', () => {
    const lone = new LoneNode({ term: 3, vote: 2 });

    expect(lone.receive(3, 4, 'preVote', { last: entryId(5, 3) })).toMatchObject([{ granted: true }]);

    expect(lone.status).toMatchObject({ term: 3, vote: 2 });
  });

  it('a pre-vote response is not a vote, and one of another term is ignored (FAULT-6)', () => {
    const lone = new LoneNode();
    lone.campaign(2);
    expect(lone.status.role).toBe('candidate');

    lone.receive(3, 1, 'preVoteReply', { granted: true });
    lone.receive(3, 2, 'preVoteReply', { granted: true });

    expect(lone.status.role).toBe('candidate');
  });

  it('a refusal has the term of its sender, which the pre-candidate adopts (FAULT-1, FAULT-3)', () => {
    const ahead = new LoneNode({ term: 7, log: [1] });
    const [refusal] = ahead.receive(2, 6, 'preVote', { last: entryId(9, 5) });
    expect(refusal).toMatchObject({ kind: 'preVoteReply', granted: false, term: 7 });

    const behind = new LoneNode({ log: [5, 5, 5] });
    for (let tick = 0; tick < 20 && behind.status.role === 'follower'; tick += 1) behind.tick();
    behind.receive(2, 7, 'preVoteReply', { granted: false });

    expect(behind.status).toMatchObject({ role: 'follower', term: 7 });
  });
});

describe('leader stickiness (dissertation 4.2.3) and check-quorum (6.2)', () => {
  it('a vote request within an election timeout of the last heartbeat has no effect, not even on the term', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });

    expect(lone.receive(3, 9, 'vote', { last: entryId(5, 1), transfer: false })).toEqual([]);

    expect(lone.status).toMatchObject({ term: 1, leader: 2 });
  });

  it('a vote request of a leadership transfer gets a response immediately', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });

    expect(lone.receive(3, 2, 'vote', { last: entryId(5, 1), transfer: true })).toMatchObject([{ granted: true }]);
  });

  it('a leader without contact to a quorum steps down within an election timeout (FAULT-8)', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.tick(5);
    lone.receive(2, 1, 'heartbeatReply', { round: 1 });

    lone.tick(9);
    expect(lone.status.role).toBe('leader');
    lone.tick(1);

    expect(lone.status).toMatchObject({ role: 'follower', term: 1, leader: undefined });
    expect(lone.node.propose(new Uint8Array(1))).toEqual({ kind: 'refused', reason: 'notLeader' });
  });

  it('a follower with a newer term reports it to a returning leader (stuck followers)', () => {
    const lone = new LoneNode({ term: 9 });

    expect(lone.receive(2, 3, 'heartbeat', { commit: indexOf(0), round: 1 })).toMatchObject([
      { kind: 'newerTerm', term: 9 },
    ]);
  });
});

describe('leadership transfer (dissertation 3.10)', () => {
  it('the target first gets the whole log, and no new proposals are accepted in the meantime', () => {
    const lone = new LoneNode();
    lone.lead(2);

    expect(lone.node.transferTo(2 as never)).toEqual({ kind: 'accepted' });
    expect(lone.node.propose(new Uint8Array(1))).toEqual({ kind: 'refused', reason: 'transferring' });
    expect(lone.drain().some(({ kind }) => kind === 'timeoutNow')).toBe(false);

    expect(lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) })).toContainEqual(
      expect.objectContaining({ kind: 'timeoutNow', to: 2 }),
    );
  });

  it('after an election timeout without success, the leader continues', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.node.transferTo(2 as never);

    for (let tick = 0; tick < 10; tick += 1) {
      lone.tick();
      lone.receive(3, 1, 'heartbeatReply', { round: tick });
    }

    expect(lone.status.transferTarget).toBeUndefined();
    expect(lone.node.propose(new Uint8Array(1)).kind).toBe('accepted');
  });

  it('the target starts its election immediately, without a pre-vote', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });

    expect(lone.receive(2, 1, 'timeoutNow', {})).toMatchObject([
      { kind: 'vote', transfer: true, term: 2 },
      { kind: 'vote', transfer: true, term: 2 },
    ]);
  });

  it('the target must be a voter', () => {
    const lone = new LoneNode({ learners: [4] });
    lone.lead(2);

    expect(lone.node.transferTo(4 as never)).toEqual({ kind: 'refused', reason: 'notVoter' });
    expect(lone.node.transferTo(1 as never)).toEqual({ kind: 'refused', reason: 'notVoter' });
  });
});

describe('reads (dissertation 6.4)', () => {
  it('wait until the leader has committed an entry of its term (FAULT-22)', () => {
    const lone = new LoneNode({ log: [1, 1], commit: 2 });
    lone.lead(2);

    lone.node.read();
    expect(lone.drain().filter(({ kind }) => kind === 'heartbeat')).toEqual([]);
    const beat = lone.receive(2, 2, 'appendAccepted', { match: indexOf(3) }).find(({ kind }) => kind === 'heartbeat');
    expect(beat).toMatchObject({ round: 1 });
    lone.receive(2, 2, 'heartbeatReply', { round: 1 });

    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([{ kind: 'readable', read: 1, index: 3 }]);
  });

  it('wait for the responses of a quorum to a heartbeat round that started after them (FAULT-23)', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) });
    lone.tick();
    const round = 1;

    lone.node.read();
    lone.drain();
    lone.receive(2, 1, 'heartbeatReply', { round });
    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([]);
    lone.receive(2, 1, 'heartbeatReply', { round: round + 1 });

    expect(lone.readies.flatMap(({ reads }) => reads)).toMatchObject([{ kind: 'readable' }]);
  });

  it('share one heartbeat round if they start in the same turn', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) });

    for (let count = 0; count < 50; count += 1) lone.node.read();

    expect(lone.drain().filter(({ kind }) => kind === 'heartbeat')).toHaveLength(2);
  });

  it('are refused when the leadership is lost, on the leader and on followers', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) });
    lone.node.read();
    lone.receive(3, 1, 'readRequest', { life: 77, read: 5 });

    const sent = lone.receive(3, 2, 'newerTerm', {});

    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([{ kind: 'refused', read: 1 }]);
    expect(sent).toContainEqual(expect.objectContaining({ kind: 'readReply', to: 3, read: 5, index: undefined }));
  });

  it('ignore replies to an earlier start of the node and to unknown requests (FAULT-23)', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });
    lone.node.read();
    const request = lone.drain()[0]!;
    if (request.kind !== 'readRequest') throw new Error('it asks its leader');

    lone.receive(2, 1, 'readReply', { life: request.life + 1, read: request.read, index: indexOf(3) });
    lone.receive(2, 1, 'readReply', { life: request.life, read: 99, index: indexOf(3) });
    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([]);
    lone.receive(2, 1, 'readReply', { life: request.life, read: request.read, index: indexOf(3) });

    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([{ kind: 'readable', read: 1, index: 3 }]);
  });

  it('time out if no leader responds', () => {
    const lone = new LoneNode();
    lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });
    lone.node.read();

    for (let tick = 0; tick < 10; tick += 1) {
      lone.tick();
      lone.receive(2, 1, 'heartbeat', { commit: indexOf(0), round: 1 });
    }

    expect(lone.readies.flatMap(({ reads }) => reads)).toEqual([{ kind: 'refused', read: 1 }]);
  });
});

describe('membership (section 6)', () => {
  it('a server uses the latest membership in its log, committed or not, until it is truncated', () => {
    const lone = new LoneNode();
    const membership = { voters: [1, 2] as never, outgoing: [], learners: [], labels: new Map() };
    const entry = { ...entryId(1, 1), kind: 'membership', membership } as const;

    lone.receive(2, 1, 'append', { previous: entryId(0, 0), entries: [entry], commit: indexOf(0) });
    expect(lone.status.membership.voters).toEqual([1, 2]);
    lone.receive(3, 2, 'append', { previous: entryId(0, 0), entries: entries(1, 2), commit: indexOf(0) });

    expect(lone.status.membership.voters).toEqual([1, 2, 3]);
  });

  it('other voters are introduced through a joint configuration, in which both majorities must agree', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], joiners: [4, 5] });
    cluster.elect(1);
    cluster.node(1).changeMembership(target([1, 2, 3], [4, 5]));
    cluster.settle();
    cluster.isCut = ({ from, to }) => [2, 3].includes(from) || [2, 3].includes(to);

    cluster.node(1).changeMembership(target([1, 4, 5]));
    cluster.settle();

    expect(cluster.node(1).status()).toMatchObject({
      isMembershipCommitted: false,
      membership: { voters: [1, 4, 5], outgoing: [1, 2, 3] },
    });
    cluster.heal();
    cluster.pass(3);
    expect(cluster.node(1).status().membership).toMatchObject({ voters: [1, 4, 5], outgoing: [] });
  });

  it('a leader that is not in the new configuration leads until it is committed, then steps down (FAULT-11)', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] });
    cluster.elect(1);

    cluster.node(1).changeMembership(target([2, 3]));
    cluster.settle();
    cluster.pass(3);

    expect(cluster.node(1).status().role).toBe('follower');
    expect([2, 3]).toContain(cluster.leader);
    cluster.propose(cluster.leader, 'on');
    cluster.settle();
    cluster.pass(1);
    expect(cluster.host(3).commands).toEqual(['on']);
    expect(cluster.host(1).commands).toEqual([]);
  });

  it('a removed member learns of its removal', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] });
    cluster.elect(1);

    cluster.node(1).changeMembership(target([1, 2]));
    cluster.settle();
    const sent = cluster.sent.length;
    cluster.pass(30);

    expect(cluster.node(3).status()).toMatchObject({
      membership: { voters: [1, 2], outgoing: [] },
      isMembershipCommitted: true,
    });
    expect(cluster.sent.slice(sent).filter(({ from, to }) => from === 3 || to === 3)).toEqual([]);
  });

  it("a change must wait for the previous one and for an entry of the leader's own term (FAULT-10, FAULT-12)", () => {
    const lone = new LoneNode({ learners: [4] });
    lone.lead(2);
    expect(lone.node.changeMembership(target([1, 2]))).toEqual({ kind: 'refused', reason: 'changePending' });
    lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) });

    expect(lone.node.changeMembership(target([1, 2, 4])).kind).toBe('accepted');
    expect(lone.node.changeMembership(target([1, 2]))).toEqual({ kind: 'refused', reason: 'changePending' });
  });

  it('a new voter must be a learner first, and there must be a voter', () => {
    const lone = new LoneNode();
    lone.lead(2);
    lone.receive(2, 1, 'appendAccepted', { match: indexOf(1) });

    expect(lone.node.changeMembership(target([1, 2, 9]))).toEqual({ kind: 'refused', reason: 'notLearner' });
    expect(lone.node.changeMembership(target([]))).toEqual({ kind: 'refused', reason: 'invalid' });
  });

  it('a learner receives the log, but neither counts for the quorum nor campaigns', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], learners: [4] });
    cluster.elect(1);
    cluster.isolate(1, 4);

    cluster.propose(1, 'alone');
    cluster.settle();
    for (let tick = 0; tick < 60; tick += 1) cluster.node(4).tick();
    cluster.settle();

    expect(cluster.host(4).disk.synced.entries.length).toBeGreaterThan(1);
    expect(cluster.host(1).commands).toEqual([]);
    expect(cluster.node(4).status()).toMatchObject({ role: 'follower', term: 1 });
  });
});

describe('snapshots (section 7)', () => {
  it("if an existing entry has the same index and term as the snapshot's last entry, the entries after it are retained", () => {
    const lone = new LoneNode({ log: [1, 1, 1] });
    const membership = lone.status.membership;
    const snapshot = { ...entryId(2, 1), membership, bytes: 4 };

    const sent = lone.receive(2, 1, 'snapshotChunk', { snapshot, offset: 0, bytes: new Uint8Array(4) });

    expect(sent).toMatchObject([{ kind: 'appendAccepted', match: 2 }]);
    expect(lone.status).toMatchObject({ lastIndex: 3, commit: 2 });
  });

  it('otherwise the entire log is discarded, and the state is that of the snapshot', () => {
    const lone = new LoneNode({ log: [1, 1, 1] });
    const membership = { ...lone.status.membership, learners: [4] as never };
    const snapshot = { ...entryId(9, 2), membership, bytes: 6 };

    expect(lone.receive(2, 2, 'snapshotChunk', { snapshot, offset: 0, bytes: new Uint8Array(4) })).toMatchObject([
      { kind: 'snapshotReply', received: 4 },
    ]);
    const sent = lone.receive(2, 2, 'snapshotChunk', { snapshot, offset: 4, bytes: new Uint8Array(2) });

    expect(sent.at(-1)).toMatchObject({ kind: 'appendAccepted', match: 9 });
    expect(lone.status).toMatchObject({ lastIndex: 9, firstIndex: 10, commit: 9, applying: 9 });
    expect(lone.status.membership.learners).toEqual([4]);
    expect(lone.readies.find(({ restore }) => restore !== undefined)?.restore).toMatchObject({ index: 9 });
  });

  it('chunks that are out of order, repeated, or of another leader do not complete a snapshot', () => {
    const lone = new LoneNode();
    const { membership } = lone.status;
    const snapshot = { ...entryId(9, 1), membership, bytes: 4 };
    const chunk = (from: number, term: number, offset: number) =>
      lone.receive(from, term, 'snapshotChunk', { snapshot, offset, bytes: new Uint8Array(2) });

    expect(chunk(2, 1, 2)).toMatchObject([{ received: 0 }]);
    expect(chunk(2, 1, 0)).toMatchObject([{ received: 2 }]);
    expect(chunk(2, 1, 0)).toMatchObject([{ received: 2 }]);
    expect(chunk(3, 2, 2)).toMatchObject([{ received: 0 }]);
    expect(chunk(3, 2, 0)).toMatchObject([{ received: 2 }]);

    expect(lone.status.lastIndex).toBe(0);
  });

  it('a snapshot that cannot be read has no effect and is requested again', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], limits: { retainedEntries: 0, snapshotChunkBytes: 3 } });
    cluster.elect(1);
    cluster.isolate(3);
    for (const text of ['a', 'b', 'c']) cluster.propose(1, text);
    cluster.pass(12);
    cluster.host(1).snapshot();
    cluster.host(3).findsSnapshotsSound = false;
    cluster.heal();

    cluster.pass(5);
    expect(cluster.node(3).status()).toMatchObject({ commit: 1, snapshotIndex: 0, lastIndex: 1 });
    cluster.host(3).findsSnapshotsSound = true;
    cluster.pass(30);

    expect(cluster.host(3).commands).toEqual(['a', 'b', 'c']);
  });
});

describe('section 8', () => {
  it('a leader starts its term with a no-op entry', () => {
    const lone = new LoneNode({ log: [1, 1] });

    const sent = lone.lead(2);

    const append = sent.find(({ kind }) => kind === 'append');
    expect(append).toMatchObject({ previous: { index: 2, term: 1 }, entries: [{ kind: 'noop', index: 3, term: 2 }] });
  });
});
