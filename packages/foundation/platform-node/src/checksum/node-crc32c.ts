/**
 * CRC-32C from a native module that uses the processor's instruction for it. The module is loaded at the first
 * checksum. A bundled client may run without `node_modules`, and then uses a table.
 */
import type { Crc32c } from '@ottla/base';
import { lazily, requireNative } from '../compression/native-module.ts';
import { createFoldedCrc32c, foldedBytesMin } from './folded-crc32c.ts';

interface Crc32Module {
  readonly crc32c: Crc32c;
}

const chosen = lazily((): Crc32Module => {
  try {
    return requireNative('@node-rs/crc32') as Crc32Module;
  } catch {
    return { crc32c: tableCrc32c }; // the same result, only slower
  }
});

/** On x64, the module needs 9 µs for 16 KiB, and 5 µs with folding. Other processors were not compared. */
const forLongInput = lazily((): Crc32c => {
  const { crc32c } = chosen();
  try {
    return process.arch === 'x64' ? createFoldedCrc32c(crc32c) : crc32c;
  } catch {
    return crc32c; // the same result, only slower
  }
});

/** The checksum of `bytes`, continuing `previous`. */
export const nodeCrc32c: Crc32c = (bytes, previous = 0) =>
  bytes.length < foldedBytesMin ? chosen().crc32c(bytes, previous) : forLongInput()(bytes, previous);

const table = lazily(() =>
  Int32Array.from({ length: 256 }, (_, byte) => {
    let value = byte;
    for (let bit = 0; bit < 8; bit += 1) value = (value >>> 1) ^ (value & 1 ? 0x82f63b78 : 0);
    return value;
  }),
);

/** The same checksum in JavaScript. */
export function tableCrc32c(bytes: Uint8Array, previous = 0): number {
  const remainders = table();
  let crc = ~previous;
  for (const byte of bytes) crc = (remainders[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}
