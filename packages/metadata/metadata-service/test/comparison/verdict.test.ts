import { membershipOf, type NodeId } from '@ottla/raft-core';
import type { CompareMetadataResponse } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { judge, type OwnView, type PeerView } from '../../src/comparison/verdict.ts';

const voters = [1, 2, 3] as NodeId[];

/** Node 3 follows node 1. Its checksum at each position is that position. */
function own(change: object = {}): OwnView {
  const membership = membershipOf({ voters, learners: [] });
  const status = { id: 3, term: 2, leader: 1, commit: 9, commitTerm: 2, hasForked: false, membership, ...change };
  return {
    position: 10,
    checksum: 10,
    status: { isMembershipCommitted: true, ...status } as OwnView['status'],
    checksumAt: (at) => (at <= 10 ? at : undefined),
  };
}

function peer(nodeId: number, change: Partial<CompareMetadataResponse> = {}): PeerView {
  const equal = { position: 10, checksum: 10, requestedChecksum: 10, lastIndex: 9, forkedTerm: 0, difference: '' };
  const compared = { ...equal, hasCaughtUp: false, ledTerm: nodeId === 1 ? 2 : 0, ...change };
  return { nodeId, leaderId: 1, voters, members: voters, commitTerm: 2, compared };
}

const other = { checksum: 77, requestedChecksum: 77 };
const behind = { position: 5, checksum: 5, requestedChecksum: undefined };
const restored = { ...behind, lastIndex: 4 };
const copying = { ...restored, ledTerm: 0 };
const continued = { ...copying, hasCaughtUp: true };
const recovered = { ...peer(2, other), leaderId: 2, voters: [2], members: [2] };
const alone = { membership: membershipOf({ voters: [3 as NodeId], learners: [] }) };

test.each<[string, string, OwnView, PeerView[], number[]]>([
  ['accepted', 'the leader has its checksum', own(), [peer(1)], []],
  ['accepted', 'only the leader differs', own(), [peer(1, other), peer(2)], [1]],
  ['accepted', 'it leads and another voter has become a cluster of its own', own({ leader: 3 }), [recovered], [2]],
  ['accepted', 'it follows and another voter has become a cluster of its own', own(), [recovered, peer(1)], [2]],
  [
    'unknown',
    'only a voter responds that has become a cluster of its own',
    own({ leader: undefined }),
    [recovered],
    [2],
  ],
  ['accepted', 'it was recovered and the old voters return', own({ ...alone, leader: 3 }), [peer(1, other)], [1, 2]],
  ['overruled', 'its leader has other voters, which confirm it', own(alone), [peer(1, other)], [1, 2]],
  ['unknown', 'nobody responds', own(), [], []],
  ['unknown', 'the leader has not applied its entries yet', own(), [peer(1, behind)], []],
  ['unknown', 'a deposed leader lacks its entries', own(), [peer(1, { ...restored, ledTerm: 1 })], []],
  ['disputed', 'the leader differs and the third voter is down', own(), [peer(1, other)], [1]],
  ['disputed', 'all three differ', own(), [peer(1, other), peer(2, { requestedChecksum: 78 })], [1]],
  ['overruled', 'both others agree on other metadata', own(), [peer(1, other), peer(2, other)], [1, 2]],
  ['overruled', 'both others have continued without its entries', own(), [peer(1, continued), peer(2, continued)], []],
  ['unknown', 'one voter lags and the other has just been restored', own(), [peer(1, continued), peer(2, copying)], []],
  ['unknown', 'new voters lag', own({ isMembershipCommitted: false }), [peer(1, continued), peer(2, continued)], []],
  ['overruled', 'both others were restored', own(), [peer(1, restored), peer(2, restored)], [1, 2]],
  [
    'overruled',
    'it leads and the others refuse its log',
    own({ leader: 3 }),
    [peer(2, { ...behind, forkedTerm: 2 })],
    [1, 2],
  ],
  [
    'accepted',
    'it is the first leader of a generation, and the voters that differ will give up their stores',
    own({ leader: 3, term: 100_000 }),
    [1, 2].map((id) => ({ ...peer(id, { ...other, ledTerm: 0, forkedTerm: 100_000 }), leaderId: 3 })),
    [1, 2],
  ],
  ['overruled', 'its log has forked from a later generation', own({ hasForked: true, term: 100_000 }), [], []],
  [
    'overruled',
    'a later generation does not know it',
    own(),
    [{ ...peer(1), members: [1, 2], commitTerm: 100_000 }],
    [],
  ],
  [
    'unknown',
    'an old copy of one voter leads a later generation alone, and the majority still has it',
    own({ leader: undefined }),
    [{ ...peer(1), voters: [1], members: [1], commitTerm: 100_000 }, peer(2)],
    [],
  ],
])('a node is %s if %s', (kind, _, view, peers, supporters) => {
  expect(judge(view, peers, supporters).kind).toBe(kind);
});
