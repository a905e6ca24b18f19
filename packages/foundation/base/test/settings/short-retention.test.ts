import { expect, test } from 'vitest';
import { shortRetentionWarning } from '../../src/settings/short-retention.ts';

test.each([
  ['retention.ms', '2'],
  ['retention.ms', ' +365 '],
  ['log.retention.ms', '999'],
  ['local.retention.ms', '7'],
  ['backup.retention.ms', '30'],
])('%s=%s lacks its unit', (name, text) => {
  expect(shortRetentionWarning(name, text)).toContain(`write ${Number(text)}d for days`);
});

test.each(['-1', '0', '1', '1000', '365ms', '365d', ''])('retention.ms=%s is taken as it is', (text) => {
  expect(shortRetentionWarning('retention.ms', text)).toBeUndefined();
});

test('other times may be short', () => {
  expect(shortRetentionWarning('log.retention.check.interval.ms', '100')).toBeUndefined();
});
