/** zstd from Node's zlib, which stops as soon as the output exceeds the limit. */
import { constants, createZstdCompress, createZstdDecompress, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Codec } from './codec.ts';
import { createZlibCodec } from './zlib-codec.ts';
import { firstZstdFrame, isOnlyFrame, readZstdFrames, zstdOutputMax } from './zstd-frame.ts';

/** A codec that shares no decoder with the others. */
export function zstdOfNode(): Codec {
  return createZlibCodec({
    name: 'zstd',
    compress: (bytes) => zstdCompressSync(bytes),
    decompress: (bytes, maxOutputLength) => zstdDecompressSync(bytes, { maxOutputLength }),
    createEncoder: createZstdCompress,
    createDecoder: createZstdDecompress,
    flush: constants.ZSTD_e_end,
    resets: false,
    suitsKeptDecoder: isOneUsualFrame,
    statedBytes: (bytes) => readZstdFrames(bytes)[0]?.contentBytes,
    neededBytes: (bytes) => zstdOutputMax(readZstdFrames(bytes)),
  });
}

/**
 * Whether a reused decoder is safe for this data. A write does not report a truncated frame, and the decoder would take the
 * next batch for its rest. And zstd skips its check of the window if the output has room for the stated size, so a reused decoder would
 * accept a frame that the streams of consumers reject.
 */
function isOneUsualFrame(bytes: Uint8Array): boolean {
  try {
    const frame = firstZstdFrame(bytes);
    return frame !== undefined && isOnlyFrame(frame, bytes);
  } catch {
    return false; // the public function judges these bytes
  }
}
