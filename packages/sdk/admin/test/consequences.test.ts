import { expect, test } from 'vitest';
import { checkUses } from '../src/doctor/check-uses.ts';
import { consequencesOf, type TopicOperation, type TopicUse } from '../src/index.ts';

const use = (kind: TopicUse['kind'], role: TopicUse['role']): TopicUse => ({ topic: 't', kind, role, name: 'n' });
const [state, jobs, index] = [use('streams', 'owns'), use('queue', 'reads'), use('keyIndex', 'reads')];
const changelog = { 'cleanup.policy': 'compact' };
const keeping = { 'retention.keep.unfinished': 'true' };

function verdict(operation: TopicOperation, one: TopicUse): string {
  return consequencesOf(operation, [one])
    .map(({ needsForce }) => (needsForce ? 'force' : 'note'))
    .join();
}

test.each([
  [state, changelog, { 'cleanup.policy': 'compact,delete' }, 'force'],
  [state, changelog, { 'cleanup.policy': null }, 'force'],
  [state, changelog, { 'retention.ms': '1', 'max.compaction.lag.ms': '1' }, ''],
  [state, {}, changelog, ''],
  [state, { ...changelog, 'retention.ms': '-1' }, { 'cleanup.policy': 'delete' }, ''],
  [state, { 'retention.ms': '-1' }, { 'retention.bytes': '1000' }, 'force'],
  [jobs, keeping, { 'retention.ms': '1' }, ''],
  [jobs, {}, { 'retention.ms': '1' }, 'note'],
  [jobs, keeping, { 'retention.keep.unfinished': null }, 'note'],
  [index, { 'retention.ms': '-1' }, { 'retention.ms': null }, 'note'],
  [index, { 'retention.ms': '5' }, { 'retention.ms': '-1' }, ''],
  [index, { 'retention.paused': 'true' }, { 'retention.paused': null }, 'note'],
  [index, { 'key.index.enable': 'TRUE' }, { 'key.index.enable': 'false' }, 'note'],
])('%j with %j gets %j: %s', (one, current, configs, expected) => {
  expect(verdict({ kind: 'configure', current, configs }, one)).toBe(expected);
});

test('a deletion concerns every use, and needs force only for the state of an application', () => {
  const later = use('later' as never, 'reads');
  const others = [jobs, index, later, use('schedule', 'writes'), use('link', 'owns'), use('streams', 'reads')];

  expect(others.map((one) => verdict({ kind: 'delete' }, one))).toEqual(others.map(() => 'note'));
  expect([state, use('connector', 'owns')].map((one) => verdict({ kind: 'delete' }, one))).toEqual(['force', 'force']);
});

test('the doctor does not take hidden configs for a retention', () => {
  expect(checkUses([{ name: 't', configs: new Map() }], [state])).toEqual([]);
});

test.each([jobs, use('schedule', 'writes')])('only a cluster below feature level 11 is warned of it: $kind', (one) => {
  const messageAt = (level: number) => consequencesOf({ kind: 'replace' }, [one], level)[0]?.message;

  expect(messageAt(10)).toContain('below feature level 11');
  expect(messageAt(11)).not.toContain('feature level');
});
