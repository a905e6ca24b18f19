import { pendingRewind, type Site, wholeMetadata } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { judgePoint, type OfferedPoint, type PointDecision } from '../../src/core/judge-point.ts';
import { isOlderCopy, phaseAfterReport, whyEraIsLost } from '../../src/core/roles.ts';
import { cutAt, orders, point, siteWith, topicsWith } from './sites.ts';

function judged(offered: Partial<OfferedPoint>, site: Partial<Site> = {}, partitions = 1): PointDecision {
  const next = {
    serial: 51,
    generation: 0,
    unknownTopicIds: [],
    mayHaveForgottenDeletions: false,
    cuts: [cutAt(10, 100)],
    ...offered,
  };
  return judgePoint(siteWith(site), topicsWith(partitions), next);
}

const paired = { point: { ...point, generation: -1 } };
const returned = { point: { ...point, generation: -1, incomplete: [wholeMetadata] } };

test.each<[string, Partial<OfferedPoint>]>([
  ['has not changed', { serial: 50 }],
  ['has more records and partitions', { cuts: [cutAt(10, 200), cutAt(0, 5, 1)] }],
  ['has deleted records', { cuts: [cutAt(150, 150)] }],
  ['has deleted the topic', { cuts: [] }],
])('a standby follows a primary that %s', (_, offered) => {
  expect(judged(offered)).toEqual({ kind: 'follow' });
});

test.each<[string, Partial<OfferedPoint>, number]>([
  ['older copy of its data', { serial: 49, cuts: [cutAt(10, 5000)] }, 1],
  ['older copy of its data', { serial: 0 }, 1],
  ['restored or recovered', { generation: 7 }, 1],
  ['vanished without a deletion, such as orders', { unknownTopicIds: [orders], cuts: [] }, 1],
  ['orders-0 ends at offset 99 there, and at 100', { cuts: [cutAt(10, 99)] }, 1],
  ['orders has 1 partition there, and 2', {}, 2],
])('a standby stops with both ways out: %s', (reason, offered, partitions) => {
  const message = expect.stringMatching(`${reason}.*promote --force" .*standby rewind"`) as string;

  expect(judged(offered, {}, partitions)).toEqual({ kind: 'stop', message });
});

test('below the level with serials, a restore and a vanished topic still stop a standby', () => {
  expect(judged({ serial: 0 }, { seen: undefined }).kind).toBe('follow');
  expect(judged({ serial: 0, generation: 7 }, { seen: undefined }).kind).toBe('stop');
  expect(judged({ serial: 0, unknownTopicIds: [orders] }, { seen: undefined }).kind).toBe('stop');
});

test('a deletion that the primary has forgotten stops a standby only if no serial rules out a revert', () => {
  const forgotten = { unknownTopicIds: [orders], cuts: [], mayHaveForgottenDeletions: true };
  const withoutSerials = judged({ ...forgotten, serial: 0 }, { seen: undefined });

  expect(judged(forgotten).kind).toBe('follow');
  expect(judged({ ...forgotten, serial: 49 }).kind).toBe('stop');
  expect(judged(forgotten, returned).kind).toBe('rewind');
  expect(JSON.stringify(withoutSerials)).toMatch(/may have gone backwards, or have deleted them.*standby rewind/);
});

test('the advice for an incomplete point has the flag that its promotion needs', () => {
  const decision = judged({ serial: 49 }, { point: { ...point, incomplete: ['orders'] } });

  expect(JSON.stringify(decision)).toContain('promote --force --accept-incomplete');
});

test('a repeated pair accepts a restore, but neither a revert nor lost records', () => {
  expect(judged({ serial: 49, generation: 7 }, paired).kind).toBe('rewind');
  expect(judged({ serial: 49 }, paired).kind).toBe('stop');
  expect(judged({ cuts: [cutAt(10, 99)] }, paired).kind).toBe('stop');
});

test('a returned site sets aside what its successor lacks, unless that was reverted since', () => {
  expect(judged({ cuts: [cutAt(10, 99)] }, returned).kind).toBe('rewind');
  expect(judged({ serial: 49 }, returned).kind).toBe('stop');
});

test('a rewind goes on until its end, and a standby without a point needs no decision', () => {
  expect(judged({}, { point: { ...point, incomplete: [pendingRewind] } }).kind).toBe('rewind');
  expect(judged({ serial: 49 }, { point: undefined }).kind).toBe('rewind');
});

test('a replaced primary is an older copy if its successor has seen a higher serial or another generation', () => {
  const site = siteWith({ phase: 'replaced', pointSerial: 50 });

  expect(isOlderCopy(site, {})).toBe(false);
  expect(isOlderCopy(site, { seenSerial: 50, seenGeneration: 0 })).toBe(false);
  expect(isOlderCopy(site, { seenSerial: 51, seenGeneration: 0 })).toBe(true);
  expect(isOlderCopy(site, { seenSerial: 50, seenGeneration: 7 })).toBe(true);
});

test('a later era replaces a primary, and only a hand-over after the final point opens a standby', () => {
  const report = (phase: string, era: number) => ({ clusterId: 'east', phase, era, settings: [] });
  const hasFinal = siteWith({ point: { ...point, isFinal: true } });

  expect(phaseAfterReport(siteWith({ phase: 'primary' }), report('primary', 2))).toBe('replaced');
  expect(phaseAfterReport(siteWith({ phase: 'primary' }), report('primary', 0))).toBeUndefined();
  expect(phaseAfterReport(hasFinal, report('replaced', 1))).toBe('promoting');
  expect(phaseAfterReport(hasFinal, report('closing', 1))).toBeUndefined();
  expect(phaseAfterReport(hasFinal, report('replaced', 0))).toBeUndefined();
  expect(phaseAfterReport(siteWith(), report('replaced', 1))).toBeUndefined();
  expect(whyEraIsLost(siteWith(), report('following', 0))).toContain('it is in era 0');
  expect(whyEraIsLost(siteWith(), report('primary', 1))).toBeUndefined();
});
