/** FAULT-138, FAULT-145: the memory for frames that are never completed is limited. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameMemory } from '../src/frame-memory.ts';
import { MemoryBudget } from '../src/memory-budget.ts';

const mebibyte = 1024 * 1024;

test('incomplete frames of each size class use at most their share of the memory and do not block complete ones', () => {
  const budget = new MemoryBudget(300 * mebibyte);
  const frames = new FrameMemory(budget);

  const large = [frames.tryTake(100 * mebibyte), frames.tryTake(3 * mebibyte)];
  const ordinary = Array.from({ length: 200 }, () => frames.tryTake(mebibyte)).filter((granted) => granted).length;
  const small = frames.tryTake(60_000);

  expect([large, ordinary, small]).toEqual([[true, false], 135, true]);
  expect(budget.usedBytes).toBe(235 * mebibyte + 60_000);
});

test('waiting frames get memory in order, when a frame of their size class is complete or dropped', () => {
  const frames = new FrameMemory(new MemoryBudget(300 * mebibyte));
  const granted: string[] = [];
  frames.tryTake(90 * mebibyte);
  frames.wait(80 * mebibyte, () => granted.push('first'));
  frames.wait(20 * mebibyte, () => granted.push('second'));

  frames.finished(90 * mebibyte);
  const before = [...granted];
  frames.dropped(80 * mebibyte);

  expect([before, granted]).toEqual([
    ['first', 'second'],
    ['first', 'second'],
  ]);
  expect(frames.isShort).toBe(false);
});

test('for any sequence of events, no memory is lost and no limit is exceeded', async () => {
  const step = fc.record({
    kind: fc.constantFrom('ask', 'finish', 'drop', 'leave'),
    bytes: fc.constantFrom(1000, 70_000, mebibyte, 2 * mebibyte, 9 * mebibyte),
    pick: fc.nat(20),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const budget = new MemoryBudget(30 * mebibyte);
      const frames = new FrameMemory(budget);
      const open: number[] = [];
      let finishedBytes = 0;
      const waiting = new Map<object, () => void>();
      for (const { kind, bytes, pick } of steps) {
        const frame = open[pick % Math.max(1, open.length)];
        if (kind === 'ask') {
          if (frames.tryTake(bytes)) open.push(bytes);
          else {
            const key = {};
            waiting.set(
              key,
              frames.wait(bytes, () => {
                waiting.delete(key);
                open.push(bytes);
              }),
            );
          }
        } else if (kind === 'leave') {
          const [first] = waiting;
          if (first !== undefined) {
            waiting.delete(first[0]);
            first[1]();
          }
        } else if (frame !== undefined) {
          open.splice(open.indexOf(frame), 1);
          if (kind === 'finish') {
            finishedBytes += frame;
            frames.finished(frame);
          } else frames.dropped(frame);
        }

        expect(budget.usedBytes).toBe(finishedBytes + open.reduce((sum, one) => sum + one, 0));
        expect(budget.usedBytes).toBeLessThanOrEqual(30 * mebibyte);
        expect(frames.isShort).toBe(waiting.size > 0);
      }
      for (const leave of waiting.values()) leave();
      while (open.length > 0) frames.dropped(open.pop()!);
      budget.give(finishedBytes);

      expect([budget.usedBytes, frames.tryTake(9 * mebibyte)]).toEqual([0, true]);
    }),
    { numRuns: 500 },
  );
});
