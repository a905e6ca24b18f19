import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OffsetMap } from '../src/offset-map.ts';

test('an offset map behaves like a Map, also across blocks and above 32 bits', async () => {
  const offset = fc.oneof(fc.nat(100), fc.integer({ min: 2 ** 40 - 40, max: 2 ** 40 + 40 }));
  const steps = fc.array(fc.tuple(fc.boolean(), offset, offset), { maxLength: 300, size: 'max' });

  await fc.assert(
    fc.property(steps, (all) => {
      const map = new OffsetMap<object>();
      const model = new Map<number, object>();
      for (const [sets, changed, read] of all) {
        const value = {};
        for (const one of [map, model]) {
          if (sets) one.set(changed, value);
          else one.delete(changed);
        }
        expect(map.get(read)).toBe(model.get(read));
        expect(map.size).toBe(model.size);
      }
    }),
    { numRuns: 30 },
  );
});
