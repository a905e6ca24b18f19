import { pendingRewind, pointEndsOf, sitePhases, wholeMetadata } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { decideCutBack, decideStart, endsAtCut, isCopiedAgain, type LogFacts } from '../../src/core/log-rules.ts';
import { cutAt, orders, point, siteWith } from './sites.ts';

function logOf(startOffset: number, endOffset: number, change: Partial<LogFacts> = {}): LogFacts {
  const rest = { lastEpoch: 3, sizeBytes: 1000, uploadedEndOffset: undefined };
  return { startOffset, localStartOffset: startOffset, highWatermark: endOffset, endOffset, ...rest, ...change };
}

test.each([
  ['promoting', true],
  ['returning', true],
  ['drillStarting', false],
  ['drillEnding', false],
] as const)('a site that is %s truncates the records after its point; it sets them aside: %s', (phase, setsAside) => {
  expect(decideCutBack(siteWith({ phase }), cutAt(10, 100), logOf(10, 101))).toEqual({
    setsAside,
    removal: 'truncate',
  });
  expect(decideCutBack(siteWith({ phase }), cutAt(10, 100), logOf(10, 100)).removal).toBe('none');
});

test('a repeated cut-back keeps the records that have ended the former clients', () => {
  const log = logOf(10, 101, { lastEpoch: 9 });

  expect(decideCutBack(siteWith({ phase: 'promoting' }), cutAt(10, 100), log).removal).toBe('none');
});

test('a returning site drops a new tiered partition only if its disk has all records', () => {
  const removal = (localStartOffset: number) =>
    decideCutBack(
      siteWith({ phase: 'returning' }),
      cutAt(0, 0, 1),
      logOf(0, 9, { localStartOffset, uploadedEndOffset: 5 }),
    ).removal;

  expect([removal(0), removal(5)]).toEqual(['drop', 'truncate']);
});

test('a log starts where its complete point does, and only a full volume follows the next point', () => {
  const next = cutAt(60, 200);

  expect(decideStart(siteWith(), next, logOf(0, 100), false)).toEqual({ offset: 10, breaksPoint: false });
  expect(decideStart(siteWith(), next, logOf(10, 100), false)).toBeUndefined();
  expect(decideStart(siteWith(), next, logOf(10, 100), true)).toEqual({ offset: 60, breaksPoint: true });
  expect(decideStart(siteWith(), cutAt(60, 200, 1), logOf(0, 40), true)).toEqual({ offset: 40, breaksPoint: false });
});

test('a log that awaits a rewind deletes nothing', () => {
  const site = siteWith({ phase: 'returning', point: { ...point, incomplete: [pendingRewind] } });

  expect(decideStart(site, cutAt(10, 100), logOf(0, 100), false)).toBeUndefined();
});

test('only an empty log, or a small one of a returned site, is copied again for its oldest records', () => {
  const returned = siteWith({ point: { ...point, generation: -1, incomplete: [wholeMetadata] } });

  expect(isCopiedAgain(siteWith(), cutAt(10, 100), logOf(100, 100))).toBe(true);
  expect(isCopiedAgain(siteWith(), cutAt(10, 100), logOf(20, 100))).toBe(false);
  expect(isCopiedAgain(returned, cutAt(10, 100), logOf(20, 100))).toBe(true);
  expect(isCopiedAgain(returned, cutAt(10, 100), logOf(20, 100, { sizeBytes: 2 ** 30 }))).toBe(false);
});

test('a log with the end of its cut in another leader epoch is still compared', () => {
  expect(endsAtCut({ ...cutAt(10, 100), lastEpoch: 3 }, logOf(10, 100))).toBe(true);
  expect(endsAtCut({ ...cutAt(10, 100), lastEpoch: 4 }, logOf(10, 100))).toBe(false);
});

test('the point bounds compaction from the phase `following` until the site is the primary', () => {
  const bounded = sitePhases.filter((phase) => pointEndsOf(siteWith({ phase }), orders) !== undefined);

  expect(new Set(bounded)).toEqual(new Set(['following', 'promoting', 'drillStarting', 'drill', 'drillEnding']));
});
