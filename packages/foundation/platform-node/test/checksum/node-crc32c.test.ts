/** Compares the native checksum with the one in JavaScript. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { nodeCrc32c, tableCrc32c } from '../../src/checksum/node-crc32c.ts';

it('has the check value of the algorithm', () => {
  expect(nodeCrc32c(Buffer.from('123456789'))).toBe(0xe3069283);
  expect(nodeCrc32c(new Uint8Array(0))).toBe(0);
});

it('equals the table implementation for any bytes, at any position of a larger array, in one or two parts', () => {
  const property = fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(300), fc.nat(300), (bytes, from, cut) => {
    const part = bytes.subarray(Math.min(from, bytes.length));
    const middle = Math.min(cut, part.length);
    expect(nodeCrc32c(part)).toBe(tableCrc32c(part));
    expect(nodeCrc32c(part.subarray(middle), nodeCrc32c(part.subarray(0, middle)))).toBe(tableCrc32c(part));
    expect(tableCrc32c(part.subarray(middle), tableCrc32c(part.subarray(0, middle)))).toBe(nodeCrc32c(part));
  });
  fc.assert(property, { numRuns: 500 });
});
