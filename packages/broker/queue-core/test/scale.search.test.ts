import { expect, it } from 'vitest';
import { Queue } from '../src/index.ts';
import { keyWindowsMax } from '../src/limits.ts';
import { offsetsOf, plainRules, Rig } from './rig.ts';

it('five million delayed records need less than 128 MiB, and delay no new record after a failover (FAULT-213)', () => {
  const count = 5_000_000;
  const memory = {
    bytesMax: 128 * 2 ** 20,
    usedBytes: 0,
    deadBytes: 0,
    historyBytes: 0,
    takenIdBytes: 0,
    moveBytes: 0,
  };
  const now = { monotonicMs: 0, wallMs: 0 };
  const options = { rules: { ...plainRules, readsOptions: true }, memory, random: () => 0 };
  const readOnce = (queue: Queue, logEnd: number): boolean => {
    const wanted = queue.nextRead(logEnd);
    if (wanted === undefined) return false;
    const { startOffset } = wanted;
    const endOffset = Math.min(startOffset + 5_000, startOffset < count ? count : logEnd);
    const dueMs = startOffset < count ? 1_000_000 + startOffset : undefined;
    queue.admit({ ...wanted, endOffset, runs: [{ startOffset, endOffset, dueMs }] }, now);
    return true;
  };
  const first = new Queue(0, options);
  while (readOnce(first, count));
  expect([first.counts.delayed, first.isFull]).toEqual([count, false]);
  const writes = [first.takeWrite()];
  while (writes.at(-1)?.isComplete === false) writes.push(first.takeWrite());
  const pages = writes.flatMap((write) => write.pages);
  expect(pages.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(150_000);
  first.close();

  const second = new Queue(count, options);
  second.restore(pages, now);
  readOnce(second, count + 1);
  readOnce(second, count + 1);

  expect(second.acquire(1, 10, now)).toEqual([{ startOffset: count, endOffset: count + 1, deliveries: 1 }]);
  while (readOnce(second, count + 1));
  expect([second.counts.delayed, second.nextRead(count + 1)]).toEqual([count, undefined]);
  expect(second.acquire(1, 10, { monotonicMs: 0, wallMs: 999_999 })).toEqual([]);
  expect(second.acquire(1, 1, { monotonicMs: 0, wallMs: 1_000_000 })).toHaveLength(1);
});

it('an urgent record passes a backlog of two million, and reading ahead leaves half of the memory free', () => {
  const rig = new Rig({ readsOptions: true });
  rig.memory.bytesMax = 128 * 2 ** 20;
  const urgent = { startOffset: 2_000_000, endOffset: 2_000_001, options: { priority: 2 } };

  for (let wanted = rig.queue.nextRead(1e9); wanted !== undefined; wanted = rig.queue.nextRead(1e9)) {
    const { startOffset } = wanted;
    const run = startOffset === urgent.startOffset ? urgent : { startOffset, endOffset: startOffset + 10_000 };
    rig.queue.admit({ ...wanted, endOffset: run.endOffset, runs: [run] }, rig.now);
  }

  expect([1, 2].map((holder) => offsetsOf(rig.queue.acquire(holder, 2, rig.now)))).toEqual([[2_000_000], [0, 1]]);
  expect(rig.queue.nextOffset).toBeGreaterThan(3_000_000);
  expect(rig.memory.usedBytes).toBeLessThan(65 * 2 ** 20);
});

it('with too many keys in their windows, only the records of further keys wait', () => {
  const rig = new Rig({ keyRate: { max: 2, windowMs: 1_000 }, locksMax: 1e6 });
  rig.readOffsets = 10_000;
  for (let key = 0; key < keyWindowsMax + 3; key += 1) rig.append(1, { key });
  expect(rig.take(1, 2)).toHaveLength(2);
  rig.nowMs += 500;
  expect(rig.take(1, 1e6)).toHaveLength(keyWindowsMax - 2);
  const take = (): number[] => rig.take(1).map((offset) => offset - keyWindowsMax);

  rig.append(1);
  rig.append(1, { key: 7 });

  expect(take()).toEqual([3, 4]);
  expect(rig.queue.jobs.status(keyWindowsMax)).toMatchObject({ state: 'blocked', waitsFor: 'keyWindows' });
  rig.nowMs += 500;
  expect([take(), rig.queue.jobs.hasTooManyKeys]).toEqual([[0, 1], true]);
  rig.nowMs += 500;
  expect([take(), rig.queue.jobs.hasTooManyKeys]).toEqual([[2], false]);
});
