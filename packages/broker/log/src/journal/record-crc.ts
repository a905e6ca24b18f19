/**
 * The CRC-32C of a journal record, without a second pass over its batches. Each batch has a CRC of all but its first 21 bytes,
 * which the append has verified. A CRC is the remainder of a polynomial division, so
 *
 *   crc(a followed by b) = crc(a) * x^(8 * length of b) + crc(b)
 *
 * Polynomials are 32-bit integers here. The highest bit is the coefficient of x^0, as in the CRC itself.
 */
import { assert } from '@ottla/base';
import { BatchField, batchCrc, batchHeaderBytes, batchSizeBytes } from '@ottla/record-batch';

const castagnoli = 0x82f6_3b78 | 0;
const one = 1 << 31;
const oneByte = one >>> 8;
const uncoveredBytes = BatchField.attributes;
/** Lengths are split into two base-512 digits, to keep the tables of powers small. That covers every batch that the journal takes. */
const digits = 512;

interface Tables {
  /** The remainder that each value of a byte leaves when it is shifted out. */
  readonly remainders: Int32Array;
  /** x^(8 * length) for each low and each high digit of a length. */
  readonly low: Int32Array;
  readonly high: Int32Array;
}

let tables: Tables | undefined;

/** Equals `crc32c(batches, previous)` for complete batches with valid checksums. */
export function crcOfBatches(batches: Uint8Array, previous: number): number {
  tables ??= createTables();
  const { remainders, low, high } = tables;
  let crc = previous | 0;
  for (let at = 0; at < batches.length;) {
    const size = batchSizeBytes(batches, at);
    assert(size >= batchHeaderBytes && at + size <= batches.length, 'the journal takes complete batches');
    assert(size < digits * digits, 'the journal takes small batches');
    crc = ~crc;
    for (let index = at; index < at + uncoveredBytes; index += 1)
      crc = (remainders[(crc ^ (batches[index] as number)) & 0xff] as number) ^ (crc >>> 8);
    const covered = size - uncoveredBytes;
    crc = multiply(~crc, low[covered % digits] as number);
    crc = multiply(crc, high[Math.floor(covered / digits)] as number) ^ batchCrc(batches, at);
    at += size;
  }
  return crc >>> 0;
}

function multiply(left: number, right: number): number {
  let product = 0;
  let shifted = left;
  for (let bits = right; bits !== 0; bits <<= 1) {
    product ^= shifted & (bits >> 31);
    shifted = (shifted >>> 1) ^ (castagnoli & ((shifted << 31) >> 31));
  }
  return product;
}

function createTables(): Tables {
  const remainders = Int32Array.from({ length: 256 }, (_, byte) => multiply(byte, oneByte));
  const low = powersOf(oneByte);
  return { remainders, low, high: powersOf(low[digits] as number) };
}

function powersOf(base: number): Int32Array {
  const powers = new Int32Array(digits + 1).fill(one);
  for (let index = 1; index <= digits; index += 1) powers[index] = multiply(powers[index - 1] as number, base);
  return powers;
}
