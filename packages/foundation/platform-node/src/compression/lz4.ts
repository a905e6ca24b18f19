/** lz4 in its frame format, with independent blocks and without checksums, as Kafka's Java client uses it. */
import { asBuffer, type BatchCodec, decoded, tooLarge } from './codec.ts';
import { borrowLz4Frame, decodeLz4LikeKafka, hasLinkedBlocks, hasRegularBlocks, lz4FrameOutput } from './lz4-frame.ts';
import { lazily, requireNative } from './native-module.ts';

interface Lz4Module {
  compressFrameSync(bytes: Buffer): Buffer;
  decompressFrameSync(bytes: Buffer): Buffer;
}

const native = lazily(() => requireNative('lz4-napi') as Lz4Module);

export const lz4: BatchCodec = {
  compress: (bytes) => native().compressFrameSync(asBuffer(bytes)),
  decompress(bytes, outputBytesMax) {
    const needed = lz4FrameOutput(bytes, outputBytesMax);
    if (needed > outputBytesMax) throw tooLarge('lz4', outputBytesMax, needed);
    return decoded('lz4', () => native().decompressFrameSync(asBuffer(bytes)));
  },
  borrow: borrowLz4Frame,
  decodeRegular(bytes, outputBytesMax) {
    if (hasLinkedBlocks(bytes)) return undefined;
    const borrowed = borrowLz4Frame(bytes, outputBytesMax);
    if (borrowed !== undefined) return borrowed;
    const output = lz4.decompress(bytes, outputBytesMax);
    return hasRegularBlocks(bytes) ? output : undefined;
  },
  decodeLikeKafka: decodeLz4LikeKafka,
};
