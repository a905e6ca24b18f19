import { expect, test } from 'vitest';
import { arrivalOf } from '../src/archive/archive.ts';
import type { SegmentEntry } from '../src/archive/manifest.ts';

test('retention counts from the upload of an import whose arrival the feature level has not stored', () => {
  const imported = { maxTimestampMs: 1000, uploadedAtMs: 9000 } as SegmentEntry;

  expect([arrivalOf(imported), arrivalOf({ ...imported, arrivedMs: 5000 })]).toEqual([9000, 5000]);
});
