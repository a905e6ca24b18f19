/** Text that is read in place, against `serdes.string`. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readBinary, readText, serdes } from '../../src/index.ts';

const piece = fc.oneof(
  fc.string({ maxLength: 8 }).map((text) => Buffer.from(text)),
  fc.constantFrom('é', '€', '😀', '\ufeff', '\ufffd', '\0').map((text) => Buffer.from(text)),
  fc.uint8Array({ maxLength: 2 }),
);
const pieces = fc.array(piece, { maxLength: 5 }).map((all) => Buffer.concat(all));

function outcome(work: () => unknown): unknown {
  try {
    return work();
  } catch (thrown) {
    return { error: String(thrown) };
  }
}

test('a range has the text or the error of the string deserializer, whatever surrounds it', async () => {
  await fc.assert(
    fc.property(pieces, pieces, pieces, (before, own, after) => {
      // Like the records of a response, these bytes do not begin at the start of their memory.
      const bytes = Uint8Array.from([0xff, ...before, ...own, ...after]).subarray(1);
      const start = before.length;
      const end = start + own.length;

      expect(outcome(() => readText(bytes, start, end))).toEqual(outcome(() => serdes.string.deserialize(own, 't')));
      expect(readBinary(bytes, start, end)).toBe(own.toString('latin1'));
    }),
    { numRuns: 2_000 },
  );
});
