import type { StandbyPoint } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { decodeSyncState, pointAfterReturn, pointAfterRewind, pointDuringRewind } from '../../src/core/sync-state.ts';
import { point, siteWith } from './sites.ts';

test.each<[string, number, string[]]>([
  ['tracking', 7, []],
  ['tracking', 7, ['orders', '(metadata)']],
  ['rejoined', -1, []],
  ['rejoined', -1, ['orders']],
  ['resyncing', -1, ['(metadata)', 'orders']],
  ['rewinding', 7, ['(rewind)']],
  ['rewinding', -1, ['(metadata)', '(rewind)']],
])('a standby is %s if its point has the generation %i and the incomplete parts %j', (kind, generation, incomplete) => {
  expect(decodeSyncState(siteWith({ point: { ...point, generation, incomplete } })).kind).toBe(kind);
});

test('a standby without a point is in its initial sync', () => {
  expect(decodeSyncState(siteWith({ point: undefined })).kind).toBe('initialSync');
});

test.each<[string, StandbyPoint, number, string[]]>([
  ['the start of a rewind', pointDuringRewind({ ...point, incomplete: ['orders'] }), 0, ['orders', '(rewind)']],
  ['the end of a rewind', pointAfterRewind(pointDuringRewind({ ...point, isFinal: true })), -1, ['(metadata)']],
  ['a return after a switch', pointAfterReturn(1, true), -1, []],
  ['a return after a failover', pointAfterReturn(1, false), -1, ['(metadata)']],
])('%s is stored as released versions read it', (_, stored, generation, incomplete) => {
  expect(stored).toEqual({ takenAtMs: 1, isFinal: false, generation, incomplete });
});
