/** gzip with Node's zlib, which stops as soon as the output exceeds the limit. */
import { constants, createGunzip, createGzip, gunzipSync, gzipSync } from 'node:zlib';
import { asBuffer, type Codec } from './codec.ts';
import { GZIP_CHUNK_BYTES } from './limits.ts';
import { createZlibCodec } from './zlib-codec.ts';

export const gzip: Codec = createZlibCodec({
  name: 'gzip',
  compress: (bytes) => gzipSync(bytes),
  decompress: (bytes, maxOutputLength) => gunzipSync(bytes, { maxOutputLength, chunkSize: GZIP_CHUNK_BYTES }),
  createEncoder: createGzip,
  createDecoder: createGunzip,
  flush: constants.Z_FINISH,
  resets: true,
  // With `Z_FINISH`, zlib itself reports data that is cut.
  suitsKeptDecoder: () => true,
  neededBytes: statedBytes,
});

/** The size at the end of the gzip data, modulo 2^32; undefined if it cannot be correct. */
function statedBytes(bytes: Uint8Array, above: number): number | undefined {
  const stated = asBuffer(bytes).readUInt32LE(bytes.length - 4);
  return stated > above ? stated : undefined;
}
