/** Compares the native checksum with the one in JavaScript. */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createFoldedCrc32c, foldedBytesMin } from '../../src/checksum/folded-crc32c.ts';
import { nodeCrc32c, tableCrc32c } from '../../src/checksum/node-crc32c.ts';

it('has the check value of the algorithm', () => {
  expect(nodeCrc32c(Buffer.from('123456789'))).toBe(0xe3069283);
  expect(nodeCrc32c(new Uint8Array(0))).toBe(0);
});

it('equals the table implementation for any bytes, at any position of a larger array, in one or two parts', async () => {
  const property = fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(300), fc.nat(300), (bytes, from, cut) => {
    const part = bytes.subarray(Math.min(from, bytes.length));
    const middle = Math.min(cut, part.length);
    expect(nodeCrc32c(part)).toBe(tableCrc32c(part));
    expect(nodeCrc32c(part.subarray(middle), nodeCrc32c(part.subarray(0, middle)))).toBe(tableCrc32c(part));
    expect(tableCrc32c(part.subarray(middle), tableCrc32c(part.subarray(0, middle)))).toBe(nodeCrc32c(part));
  });
  await fc.assert(property, { numRuns: 500 });
});

it('folded input has the same checksum at every length, also across pieces and after longer input', () => {
  const folded = createFoldedCrc32c(tableCrc32c);
  const bytes = createHash('shake128', { outputLength: 130_000 }).digest().subarray(3);
  const pieceBytes = 56 * 1024;

  for (const edge of [2 * pieceBytes, pieceBytes + foldedBytesMin, pieceBytes, foldedBytesMin]) {
    const previous = bytes.readUInt32BE(edge);
    let expected = tableCrc32c(bytes.subarray(0, edge - 70), previous);
    for (let length = edge - 70; length < edge + 70; length += 1) {
      const part = bytes.subarray(0, length);
      expect([folded(part, previous), nodeCrc32c(part, previous)], `${length} bytes`).toEqual([expected, expected]);
      expected = tableCrc32c(bytes.subarray(length, length + 1), expected);
    }
  }
  expect(folded(bytes)).toBe(tableCrc32c(bytes));
});
