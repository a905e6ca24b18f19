import { emptyImage, noBroker } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { retentionPauseOf } from '../src/restore/retention-pause.ts';

const dayMs = 86_400_000;
const paused = { 'retention.paused': 'true' };

test.each([
  { recordDays: 5, expected: undefined },
  { recordDays: 6.5, expected: paused },
  { recordDays: 2, pointDays: 2, expected: paused },
  { recordDays: -Infinity, pointDays: 30, expected: undefined },
  { recordDays: 30, configs: { 'cleanup.policy': 'compact' }, expected: undefined },
  { recordDays: 30, configs: { 'retention.ms': '-1' }, expected: undefined },
  { recordDays: 30, level: 10, expected: { 'retention.ms': '-1' } },
  {
    recordDays: 30,
    level: 10,
    configs: { 'remote.storage.enable': 'true' },
    expected: { 'retention.ms': '-1', 'local.retention.ms': String(7 * dayMs) },
  },
])(
  'with a default retention of seven days: %j',
  ({ recordDays, pointDays = 0, level = 11, configs = {}, expected }) => {
    const image = { ...emptyImage, cluster: { ...emptyImage.cluster, metadataLevel: level } };
    const nowMs = 100 * dayMs;
    const times = { nowMs, takenAtMs: nowMs - pointDays * dayMs, oldestMs: nowMs - recordDays * dayMs };

    const pause = retentionPauseOf(
      image,
      new Map(Object.entries(configs)),
      { brokerId: noBroker, texts: new Map() },
      times,
    );

    expect(pause?.configs).toEqual(expected);
  },
);
