import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OffsetHeap } from '../src/collections/offset-heap.ts';

test('an offset heap returns the lowest offset, for any mix of runs, repeats and single offsets', async () => {
  const steps = fc.array(fc.record({ startOffset: fc.nat(30), pushes: fc.nat(6), pops: fc.nat(6) }));

  await fc.assert(
    fc.property(steps, (all) => {
      const heap = new OffsetHeap();
      const model: number[] = [];
      for (const { startOffset, pushes, pops } of all) {
        for (let offset = startOffset; offset < startOffset + pushes; offset += 1) {
          heap.push(offset);
          model.push(offset);
        }
        model.sort((one, other) => one - other);
        for (const lowest of model.splice(0, pops)) {
          expect(heap.first).toBe(lowest);
          heap.pop();
        }
        expect([heap.first, heap.size]).toEqual([model[0] ?? Infinity, model.length]);
      }
    }),
    { numRuns: 100 },
  );
});
