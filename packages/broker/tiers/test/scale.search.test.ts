import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type ObjectStore, silentMetrics } from '@ottla/base';
import { nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import { VirtualObjectStore, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Archive } from '../src/archive/archive.ts';
import type { SegmentEntry } from '../src/archive/manifest.ts';
import { Bucket } from '../src/bucket/bucket.ts';
import { nonceOf, objectName } from '../src/bucket/layout.ts';

test('the lists of a million segments need a fraction of a heap of 256 MiB, also with the marks of a sweep', {
  timeout: 120_000,
}, async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const heapBytes = (): number => (collect(), process.memoryUsage().heapUsed);
  // The objects of this store are outside of the heap.
  const store: ObjectStore = new VirtualObjectStore({
    ...nodeTimers,
    after: (_, fire) => (queueMicrotask(fire), { cancel: () => undefined }),
  });
  const location = {
    bucket: new Bucket(
      store,
      { clock: new VirtualTime().clock, timers: nodeTimers, crc32c: nodeCrc32c, metrics: silentMetrics },
      60_000,
    ),
    folder: 'topics/t/0/',
  };
  let names = 0;
  const newName = (): string =>
    objectName({ era: 0, leaderEpoch: 0, version: 1 }, (2 ** 51 + (names += 1)).toString(16));
  const segment = (offset: number): SegmentEntry => ({
    ...{
      name: newName(),
      startOffset: offset,
      endOffset: offset + 1,
      maxTimestampMs: 1.8e12 + offset,
      uploadedAtMs: 1.8e12,
    },
    ...{ abortedOffset: offset + 1, openOffset: offset + 1, batchBytes: 2 ** 24, indexBytes: 900, producerBytes: 300 },
  });
  const before = heapBytes();
  let archive = Archive.empty(location, 0);
  for (let endOffset = 100_000; endOffset <= 1_000_000; endOffset += 100_000) {
    const segments = [
      ...archive.manifest.segments,
      ...Array.from({ length: 100_000 }, (_, index) => segment(endOffset - 100_000 + index)),
    ];
    const commit = { topic: 't', version: 1, era: 0, isTiered: true, startOffset: 0, uploadedAtMs: 0, newName };
    archive = await Archive.open(
      location,
      await archive.with({ segments, endOffset, segmentCount: endOffset }).save(commit),
    );
  }

  const marks = new Set<number>();
  for await (const { name } of archive.segments(0)) marks.add(nonceOf(name));

  const usedMebibytes = (heapBytes() - before) / 2 ** 20;
  expect([marks.size, (await archive.segmentAt(654_321)).startOffset]).toEqual([1_000_000, 654_321]);
  expect(usedMebibytes).toBeLessThan(100);
});
