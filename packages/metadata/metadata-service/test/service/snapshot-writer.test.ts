/** How much of a snapshot is encoded in one turn of the event loop. Each turn makes one piece. */
import { decodeRecords, emptyImage, type MetadataRecord, replayAll, snapshotRecords } from '@ottla/metadata-core';
import { nodeTimers } from '@ottla/platform-node';
import { expect, test } from 'vitest';
import { snapshotBytesPerTurn, snapshotRecordsPerTurn } from '../../src/limits.ts';
import { writeSnapshot } from '../../src/service/snapshot-writer.ts';

test.each([
  { what: 'no record', count: 0, letters: 1, inPieces: [0] },
  { what: 'many small records', count: snapshotRecordsPerTurn + 1, letters: 1, inPieces: [snapshotRecordsPerTurn, 1] },
  { what: 'a few large records', count: 5, letters: snapshotBytesPerTurn / 2, inPieces: [2, 2, 1] },
])('a snapshot with $what has all of them in bounded pieces', async ({ count, letters, inPieces }) => {
  const records = Array.from(
    { length: count },
    (_, index): MetadataRecord => ({ kind: 'featureLevelSet', name: `${'x'.repeat(letters)}${index}`, level: 1 }),
  );
  const image = replayAll(emptyImage, records);

  const pieces = (await writeSnapshot(image, nodeTimers, () => false))!.map(decodeRecords);

  expect(pieces.map(({ length }) => length)).toEqual(inPieces);
  expect(pieces.flat()).toEqual([...snapshotRecords(image)]);
});
