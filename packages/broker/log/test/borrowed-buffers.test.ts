/** Batches wait for their segments and readers in the buffer of their request. */
import { BufferRef, type Offset, releaseAll } from '@ottla/base';
import { assert, expect, it } from 'vitest';
import { JOURNAL_AGE_MS, TAIL_UNREAD_BYTES } from '../src/index.ts';
import { isSegment, Story } from './journaled.ts';
import { batch } from './rig.ts';

const requestBytes = 10_000;

/** Two logs that may borrow two requests. */
async function unread(): Promise<Story> {
  const story = await Story.begin({
    partitions: 2,
    journal: { bytes: 65_536, heldBytesMax: 2 * requestBytes },
    manager: { tailCacheBytesMax: requestBytes / 2 },
  });
  await story.store([0, 1], TAIL_UNREAD_BYTES);
  return story;
}

/** Appends the value to both logs from one buffer. `live` has the value until that buffer is released and overwritten. */
function request(story: Story, value: string, live: Set<string>): void {
  const bufferRef = new BufferRef(new Uint8Array(requestBytes), requestBytes, (memory) => {
    live.delete(value);
    memory.fill(0xdb);
  });
  live.add(value);
  const bytes = batch({ values: [value] });
  for (const partition of [0, 1]) {
    const part = bufferRef.bytes.subarray(partition * bytes.length, (partition + 1) * bytes.length);
    part.set(bytes);
    story.rig.append(story.log(partition), part, { bufferRef });
  }
  bufferRef.release();
}

it('requests are kept up to the limit, and until the segments have their batches', async () => {
  const story = await unread();
  const live = new Set<string>();

  for (const value of ['a', 'b', 'c']) request(story, value, live);
  await story.rig.time.advance(100);
  expect([...live]).toEqual(['a', 'b']);
  await story.rig.time.advance(JOURNAL_AGE_MS + 2000);
  request(story, 'd', live);
  await story.rig.time.advance(100);

  expect([...live]).toEqual(['d']);
  for (const records of [...(await story.read()), ...(await story.afterPowerLoss())])
    expect(records.slice(-4).map((record) => record.at(-1))).toEqual(['a', 'b', 'c', 'd']);
});

it('a response keeps the request alive after the segments and the tail caches have given it back', async () => {
  const story = await unread();
  const live = new Set<string>();
  await story.read();

  request(story, 'a', live);
  await story.rig.run(story.log().sync());
  const endOffsetMax = story.log().endOffset;
  const startOffset = (endOffsetMax - 1) as Offset;
  const read = story.log().read({ startOffset, endOffsetMax, bytesMax: requestBytes, minOneBatch: true });
  assert('bufferRefs' in read, 'the tail cache has the batch');
  await story.rig.time.advance(JOURNAL_AGE_MS + 2000);
  expect([...live]).toEqual(['a']);
  releaseAll(read.bufferRefs);

  expect(live.size).toBe(0);
  for (const records of await story.read()) expect(records.at(-1)).toMatch(/=a$/);
});

it('failed logs give back the requests that were queued or in flight', async () => {
  const story = await unread();
  const live = new Set<string>();
  for (const partition of [0, 1]) story.log(partition).configure({ ...story.rig.settings, flushPolicy: 'os' });
  request(story, 'a', live);
  for (const partition of [0, 1]) story.log(partition).configure({ ...story.log().settings, segmentBytes: 1000 });
  request(story, 'b', live);
  expect(live.size).toBe(2);

  story.disk.faults.add({ operation: 'write', effect: { kind: 'error', code: 'io' }, on: isSegment, times: 2 });
  await story.rig.time.advance(100);

  expect([story.log().state, live.size]).toEqual(['failed', 0]);
});
