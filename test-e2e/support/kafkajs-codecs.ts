/**
 * The codecs that an application must register with KafkaJS (snappy, lz4, zstd), with `CompressionCodecs`, as users do.
 * Its type declarations do not describe codecs, so this file does.
 */
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import kafkajs from 'kafkajs';
import { compressFrameSync, decompressFrameSync } from 'lz4-napi';
import { compressSync as snappyCompress, uncompressSync as snappyUncompress } from 'snappy';

interface Codec {
  compress(encoder: { buffer: Buffer }): Promise<Buffer>;
  decompress(bytes: Buffer): Promise<Buffer>;
}

/** The stream header of Java clients and kafka-python before snappy blocks. */
const blockStreamMagic = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const blockStreamHeaderBytes = 16;

const codec = (compress: (bytes: Buffer) => Buffer, decompress: (bytes: Buffer) => Buffer): (() => Codec) => {
  const made: Codec = {
    compress: (encoder) => Promise.resolve(compress(encoder.buffer)),
    decompress: (bytes) => Promise.resolve(decompress(bytes)),
  };
  return () => made;
};

/** Registers the three codecs with KafkaJS. A second call has no effect. */
export function registerKafkaJsCodecs(): void {
  const codecs = kafkajs.CompressionCodecs as Record<number, unknown>;
  codecs[kafkajs.CompressionTypes.Snappy] = codec((bytes) => snappyCompress(bytes), uncompressSnappy);
  codecs[kafkajs.CompressionTypes.LZ4] = codec(
    (bytes) => compressFrameSync(bytes),
    (bytes) => decompressFrameSync(bytes),
  );
  codecs[kafkajs.CompressionTypes.ZSTD] = codec(zstdCompressSync, zstdDecompressSync);
}

/** Raw snappy, or the stream of blocks. */
function uncompressSnappy(bytes: Buffer): Buffer {
  if (!bytes.subarray(0, blockStreamMagic.length).equals(blockStreamMagic))
    return snappyUncompress(bytes, { asBuffer: true }) as Buffer;
  const blocks: Buffer[] = [];
  for (let at = blockStreamHeaderBytes; at < bytes.length;) {
    const end = at + 4 + bytes.readInt32BE(at);
    blocks.push(snappyUncompress(bytes.subarray(at + 4, end), { asBuffer: true }) as Buffer);
    at = end;
  }
  return Buffer.concat(blocks);
}
