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
  statedBytes,
  neededBytes(bytes, above) {
    const stated = statedBytes(bytes);
    return stated !== undefined && stated > above ? stated : undefined;
  },
});

/** The size of the last member, modulo 2^32. */
function statedBytes(bytes: Uint8Array): number | undefined {
  return bytes.length < 4 ? undefined : asBuffer(bytes).readUInt32LE(bytes.length - 4);
}
