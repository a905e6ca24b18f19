/** gzip with Node's zlib, which stops as soon as the output exceeds the limit. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { isError } from '@ottla/base';
import { asBuffer, type Codec, corrupt, tooLarge } from './codec.ts';
import { GZIP_CHUNK_BYTES } from './limits.ts';

export const gzip: Codec = {
  compress: (bytes) => gzipSync(bytes),
  decompress(bytes, outputBytesMax) {
    try {
      return gunzipSync(bytes, { maxOutputLength: Math.max(1, outputBytesMax), chunkSize: GZIP_CHUNK_BYTES });
    } catch (thrown) {
      throw isOverBound(thrown)
        ? tooLarge('gzip', outputBytesMax, statedBytes(bytes, outputBytesMax))
        : corrupt('gzip', thrown);
    }
  },
};

/** The size at the end of the gzip data, modulo 2^32; undefined if it cannot be correct. */
function statedBytes(bytes: Uint8Array, above: number): number | undefined {
  const stated = asBuffer(bytes).readUInt32LE(bytes.length - 4);
  return stated > above ? stated : undefined;
}

/** Whether zlib stopped because of `maxOutputLength`. */
export function isOverBound(thrown: unknown): boolean {
  return isError(thrown) && 'code' in thrown && thrown.code === 'ERR_BUFFER_TOO_LARGE';
}
