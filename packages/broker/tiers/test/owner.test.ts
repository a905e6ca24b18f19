import { noBucket } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import type { Claim, Claims, Point } from '../src/bucket/catalog.ts';
import { judgeOwner, type OwnerFacts } from '../src/core/owner.ts';

const state = {
  ...noBucket,
  version: 9,
  owner: 'us',
  claim: 7,
  points: [{ id: 8, takenAtMs: 0, snapshot: 'ours', isComplete: true }],
};
const claim = (number: number, owner = 'us', clusterId = 'c'): Claim => ({
  number,
  owner,
  clusterId,
  nonce: '',
  writtenAtMs: 0,
});
const point = (snapshot: string): Point => ({
  id: 8,
  takenAtMs: 0,
  clusterId: 'c',
  position: 0,
  snapshot,
  metadataCrc: 0,
  metadataBytes: 0,
  intervalMs: 0,
  keptUntilMs: 0,
});

test.each<[string, string, Partial<Claims>, Partial<OwnerFacts>?]>([
  ['its own claim', 'owner', { newestNumber: 7, readable: claim(7) }],
  ['its previous claim, while the next is being written', 'owner', { newestNumber: 6, readable: claim(6) }],
  ['the claim of a copy that has gone ahead', 'foreign', { newestNumber: 8, readable: claim(8) }],
  ['the claim of another owner', 'foreign', { newestNumber: 7, readable: claim(7, 'them') }],
  ['the claim of another cluster', 'foreign', { newestNumber: 7, readable: claim(7, 'us', 'other') }],
  ['an unused bucket instead of its own', 'foreign', { isUnused: true }, { wasOwner: true }],
  ['an unused bucket at its first start', 'unclaimed', { isUnused: true }, { state: noBucket }],
  ['a damaged claim at its first start', 'foreign', { newestNumber: 1 }, { state: noBucket }],
  ['objects without a claim at its first start', 'foreign', {}, { state: noBucket }],
  ['a damaged claim after its own', 'owner', { newestNumber: 7, readable: claim(6) }],
  ['a damaged claim that it has not committed', 'foreign', { newestNumber: 8, readable: claim(7) }, { wasOwner: true }],
  ['a damaged claim after that of another owner', 'foreign', { newestNumber: 7, readable: claim(6, 'them') }],
  [
    'the damaged claim of its own take-over',
    'owner',
    { newestNumber: 1007, readable: claim(7, 'them') },
    { state: { ...state, claim: 1007, era: 1007 } },
  ],
  [
    'the damaged claim of a take-over during its own failed attempts',
    'foreign',
    { newestNumber: 1007, readable: claim(7) },
    { state: { ...state, claim: 2000 } },
  ],
  [
    'a damaged claim in a new generation',
    'foreign',
    { newestNumber: 7, newestPoint: point('ours') },
    { state: { ...state, owner: '' } },
  ],
  ['only a damaged claim, and its own point', 'owner', { newestNumber: 7, newestPoint: point('ours') }],
  ['only a damaged claim, which it has seen whole', 'owner', { newestNumber: 7 }, { wasOwner: true }],
  ['only a damaged claim, and an unknown point', 'foreign', { newestNumber: 7, newestPoint: point('theirs') }],
])('a cluster that finds %s: %s', (_, kind, found, more) => {
  const claims = { newestNumber: 0, readable: undefined, isUnused: false, ...found };

  expect(
    judgeOwner({ url: 'u', clusterId: 'c', state, hasArchives: false, wasOwner: false, claims, ...more }).kind,
  ).toBe(kind);
});
