/** A transaction does not stay open on a replica because its marker has left the log. */
import type { Offset } from '@ottla/base';
import { expect, it } from 'vitest';
import { compact, compactedSettings, endTransaction, keyedBatch, storeAll } from './compacted.ts';
import { baseOffsetsOf, batch, Rig, read } from './rig.ts';

it('a marker that compaction removes counts as a tombstone, so that followers without it copy the log again', async () => {
  const rig = new Rig(undefined, { ...compactedSettings, segmentBytes: 1 << 20 });
  const { manager, log } = await rig.withManager();
  await storeAll(rig, log, [
    keyedBatch({ records: [['a', 'aborted']], producer: { id: 1, sequence: 0 }, transactional: true }),
    endTransaction(1, 'abort'),
    keyedBatch({ records: [['b', 'v']], producer: { id: 1, epoch: 1, sequence: 0 } }),
  ]);

  for (let run = 0; run < 5; run += 1) {
    await storeAll(rig, log, [keyedBatch({ records: [['c', 'v']] })]);
    await compact(rig, manager, log);
    await rig.time.advance(2000);
  }

  const first = await read(rig, log, 0);
  expect(first.kind === 'batches' && baseOffsetsOf(first.chunks)[0]).toBe(2);
  expect(log.removedTombstonesEnd).toBe(2);
});

it('a truncation does not reopen a transaction whose marker was deleted after the last snapshot before it', async () => {
  const rig = new Rig(undefined, { segmentBytes: 200 });
  const log = await rig.log();
  // The second segment begins at offset 2. The snapshot at offset 3 has the open transaction.
  await storeAll(rig, log, [
    batch({ producer: { id: 1, epoch: 0, sequence: 0 }, transactional: true }),
    batch(),
    batch(),
  ]);
  await rig.time.advance(10);
  await storeAll(rig, log, [endTransaction(1, 'commit')]);
  // The next snapshot is at offset 7.
  for (let more = 3; more > 0; more -= 1) rig.append(log, batch());
  await rig.time.advance(10);
  log.noteHighWatermark(4 as Offset);
  await rig.run(log.deleteRecordsBefore(4 as Offset));

  await rig.run(log.truncateTo(5 as Offset));

  expect([log.startOffset, log.endOffset, log.firstUnstableOffset]).toEqual([4, 5, undefined]);
});
