/** Consumers get no batch that compaction has emptied, except at the end of the readable range. Followers get all. */
import type { Offset } from '@ottla/base';
import { batchBaseOffset, batchRecordCount, forEachBatch } from '@ottla/record-batch';
import { expect, it } from 'vitest';
import type { PartitionLog, ReadRequest } from '../src/index.ts';
import { compact, compactedSettings, keyedBatch, storeAll } from './compacted.ts';
import { copyLog } from './replicas.ts';
import { Rig } from './rig.ts';

/** The batches of one read: their base offsets, with a mark for those without records. */
async function readOnce(rig: Rig, log: PartitionLog, from: number, more: Partial<ReadRequest> = {}): Promise<string[]> {
  const request = { startOffset: from as Offset, endOffsetMax: log.endOffset, bytesMax: 1 << 20, minOneBatch: true };
  const outcome = await rig.run(Promise.resolve(log.read({ ...request, hidesEmptyBatches: true, ...more })));
  if (outcome.kind !== 'batches') throw new Error(outcome.kind);
  const found: string[] = [];
  for (const chunk of outcome.chunks)
    forEachBatch(chunk, (at) => {
      found.push(`${batchBaseOffset(chunk, at)}${batchRecordCount(chunk, at) === 0 ? ' empty' : ''}`);
    });
  return found;
}

/** One idempotent producer writes a batch for each letter, which is its key. All but the last one are compacted. */
async function compacted(keys: string, { inOneSegment }: { readonly inOneSegment: boolean }) {
  const rig = new Rig(undefined, { ...compactedSettings, ...(inOneSegment && { segmentBytes: 1 << 20 }) });
  const { manager, log } = await rig.withManager();
  const batches = Array.from(keys, (key, sequence) =>
    keyedBatch({ records: [[key, 'v'.repeat(60)]], producer: { id: 1, sequence } }),
  );
  await storeAll(rig, log, batches);
  await rig.time.advance(10);
  await storeAll(rig, log, [keyedBatch({ records: [['end', 'v']] })]);
  await compact(rig, manager, log);
  return { rig, log };
}

it('a read passes over segments that have lost all records, with any limit and from any offset', async () => {
  const { rig, log } = await compacted('aaaaaaaa', { inOneSegment: false });

  expect(await readOnce(rig, log, 0, { hidesEmptyBatches: false })).toEqual(['0 empty']);
  for (const bytesMax of [1, 61, 150, 1 << 20])
    for (let from = 0; from <= 7; from += 1) expect((await readOnce(rig, log, from, { bytesMax }))[0]).toBe('7');
  expect(await readOnce(rig, log, 0, { bytesMax: 100, minOneBatch: false })).toEqual([]);
});

it('the emptied last batches of a producer are left out between other batches', async () => {
  const { rig, log } = await compacted('baaaa', { inOneSegment: true });

  expect(await readOnce(rig, log, 0, { hidesEmptyBatches: false })).toEqual([
    '0',
    '1 empty',
    '2 empty',
    '3 empty',
    '4',
  ]);
  expect(await readOnce(rig, log, 0)).toEqual(['0', '4']);
  expect(await readOnce(rig, log, 1)).toEqual(['4']);
});

it('one empty batch moves a reader to the end of its range', async () => {
  const { rig, log } = await compacted('baaaa', { inOneSegment: true });
  const endOffsetMax = 4 as Offset;

  expect(await readOnce(rig, log, 0, { endOffsetMax })).toEqual(['0', '3 empty']);
  expect(await readOnce(rig, log, 1, { endOffsetMax })).toEqual(['3 empty']);
  expect(await readOnce(rig, log, 1, { endOffsetMax, bytesMax: 1 })).toEqual(['3 empty']);
});

it('a follower hides the empty batches that it has copied, from memory and after a restart', async () => {
  const leader = await compacted('baaaa', { inOneSegment: true });
  const rig = new Rig();
  const log = await rig.log();
  await copyLog(leader, { rig, log });
  const fromMemory = await readOnce(rig, log, 0);

  const again = rig.after(rig.disk.killProcess());

  expect(fromMemory).toEqual(['0', '4', '5']);
  expect(await readOnce(again, await again.log(), 0)).toEqual(['0', '4', '5']);
});
