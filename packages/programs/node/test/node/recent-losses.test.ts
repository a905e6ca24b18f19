import { silentLogger } from '@ottla/base';
import { expect, test } from 'vitest';
import { lossNamesMax, lossShownMs } from '../../src/limits.ts';
import { RecentLosses } from '../../src/node/recent-losses.ts';

function watched() {
  const time = { nowMs: 0 };
  const losses = new RecentLosses({ monotonicMs: () => time.nowMs });
  const found = (only?: string) =>
    losses.findings(({ name }) => only === undefined || name === only).map((finding) => finding.found);
  return { time, logger: losses.watching(silentLogger).child({}), found };
}

test('a loss is shown for a week after its last occurrence', () => {
  const { time, logger, found } = watched();

  logger.warn('partitions.unclean_election', { topics: ['a', 'b'] });
  logger.warn('peer.unreachable', { topic: 'c' });
  time.nowMs = 1;
  logger.warn('partitions.unclean_election', { topics: ['a'] });

  expect(found()).toEqual(['an unclean election may have lost records of topics b, a']);
  time.nowMs = lossShownMs;
  expect(found()).toEqual(['an unclean election may have lost records of topic a']);
  time.nowMs += 1;
  expect(found()).toEqual([]);
});

test('a user sees only the names that it may describe', () => {
  const { logger, found } = watched();

  logger.error('remote.records.missing', { topic: 'clicks' });
  logger.error('remote.records.missing', { topic: 'payroll' });
  logger.warn('remote.archive.truncated', { topic: 'payroll' });

  expect(found()).toHaveLength(2);
  expect(found('clicks')).toEqual([expect.stringMatching(/ of topic clicks$/)]);
});

test('many expired groups displace the oldest group, and no loss of another kind', () => {
  const { logger, found } = watched();

  logger.error('remote.records.missing', { topic: 'clicks' });
  for (let index = 0; index <= lossNamesMax; index += 1) logger.warn('group.offsets.expired', { group: `g${index}` });

  expect(['g0', 'g1', 'clicks'].map((name) => found(name).length)).toEqual([0, 1, 1]);
  expect(found()[0]).toContain(`g${lossNamesMax} and others`);
});

test('the expiry of a group with a generated name is no loss', () => {
  const { logger, found } = watched();

  for (const group of ['perf-consumer-4711', 'billing-2', 'anonymous.3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c'])
    logger.warn('group.offsets.expired', { group });

  expect(found()).toEqual(['committed offsets have expired for group billing-2']);
});
