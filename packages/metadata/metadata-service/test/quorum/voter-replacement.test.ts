/** Which learner gets the vote of a lost voter, and when none does. The simulator's scenario `voters` has the faults. */
import type { BrokerId } from '@ottla/base';
import { emptyImage, replayAll, snapshotRecords, voterAwayMs } from '@ottla/metadata-core';
import { membershipOf, type NodeId, type RaftStatus } from '@ottla/raft-core';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { nextStalls, planReplacement, type ReplacementInput } from '../../src/quorum/voter-replacement.ts';
import { ServiceCluster } from './service-cluster.ts';

interface Situation {
  readonly silentMs?: Readonly<Record<number, number>>;
  readonly match?: Readonly<Record<number, number>>;
  /** The positions five seconds ago, of the members that lagged then. */
  readonly matchBefore?: Readonly<Record<number, number>>;
  readonly racks?: string;
  /** The response of node 4. */
  readonly found?: Partial<IntroduceResponse>;
  readonly isMembershipCommitted?: boolean;
}

/** Node 1 leads, voter 3 is lost, and 4 and 5 are learners. */
function planFor({ silentMs, match, matchBefore, racks = '', found, isMembershipCommitted = true }: Situation) {
  const membership = membershipOf({ voters: [1, 2, 3] as NodeId[], learners: [4, 5] as NodeId[] });
  const followers = [2, 3, 4, 5].map((id) => ({
    id,
    match: match?.[id] ?? 1000,
    ticksSinceContact: silentMs?.[id] ?? (id === 3 ? 5000 : 0),
  }));
  const status = { id: 1, term: 7, commit: 1000, membership, followers, isMembershipCommitted };
  const earlier = { ...status, followers: followers.map(({ id }) => ({ id, match: matchBefore?.[id] ?? 1000 })) };
  const stallsBefore = nextStalls(new Map(), earlier as unknown as RaftStatus, 0);
  const stalls = nextStalls(stallsBefore, status as unknown as RaftStatus, 5000);
  const image = {
    cluster: { clusterId: 'a' },
    brokers: new Map(racks.split('').map((rack, at) => [at + 1, { rack }])),
  };
  const member = { clusterId: 'a', standing: PeerStanding.member, commitTerm: 7, onlyBroker: false };
  const responses = [
    { ...member, nodeId: 4, ...found },
    { ...member, nodeId: 5 },
  ];
  return planReplacement(
    { status, image, stalls, tickMs: 1, awayMs: 5000 } as unknown as ReplacementInput,
    responses as IntroduceResponse[],
  );
}

test('the lost voter and its successor swap roles', () => {
  expect(planFor({})?.target).toEqual({ voters: [1, 2, 4], learners: [5, 3] });
});

test('a voter that responds and stores nothing is replaced', () => {
  expect(planFor({ silentMs: { 3: 0 }, match: { 3: 999 }, matchBefore: { 3: 999 } })?.lost).toBe(3);
});

test.each<[string, Situation]>([
  ['is only a broker', { found: { onlyBroker: true } }],
  ['has lost its log', { found: { standing: PeerStanding.waiting } }],
  ['is silent', { silentMs: { 4: 500 } }],
  ['lags', { match: { 4: 899 } }],
  ['stores nothing', { match: { 4: 999 }, matchBefore: { 4: 999 } }],
  ['shares a rack with a voter', { racks: 'abcac' }],
])('a learner that %s is passed over', (_, situation) => {
  expect(planFor(situation)?.successor).toBe(5);
});

test.each<[string, Situation]>([
  ['before its time', { silentMs: { 3: 4999 } }],
  ['without a majority of the present voters', { silentMs: { 2: 500 } }],
  ['while it catches up', { silentMs: { 3: 0 }, match: { 3: 11 }, matchBefore: { 3: 10 } }],
  ['during another change', { isMembershipCommitted: false }],
])('no voter is replaced %s', (_, situation) => {
  expect(planFor(situation)).toBeUndefined();
});

test('a new cluster replaces voters; an upgraded one needs the level and the setting', async () => {
  const cluster = await ServiceCluster.started({ initialVoters: [1] });
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  await cluster.stop(1);
  await cluster.start(1);
  await cluster.leader();
  const created = replayAll(emptyImage, [...snapshotRecords(cluster.service(1).image())]);
  const upgraded = (metadataLevel: number) =>
    replayAll(emptyImage, [{ kind: 'clusterInitialised', clusterId: 'a', metadataLevel }]);
  const plain = { brokerId: 1 as BrokerId, texts: new Map<string, string>() };
  const optedIn = { ...plain, texts: new Map([['metadata.voter.replacement.enable', 'true']]) };

  expect(voterAwayMs(created, plain)).toBe(300_000);
  expect(voterAwayMs(upgraded(10), plain)).toBeUndefined();
  expect(voterAwayMs(upgraded(9), optedIn)).toBeUndefined();
  expect(voterAwayMs(upgraded(10), optedIn)).toBe(300_000);
});
