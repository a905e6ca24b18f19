/**
 * snappy: raw blocks, and the stream of blocks that Java's library writes. Ottla writes raw blocks, which every client
 * can read (FORMAT.md of record-batch has the list). A raw block begins with its decompressed length, which is checked
 * before memory is allocated.
 */

import { inputAt, loadSnappyDecoder } from './block-decoders.ts';
import { asBuffer, type BatchCodec, corrupt, decoded, tooLarge } from './codec.ts';
import { BORROWED_OUTPUT_BYTES, SNAPPY_RATIO_MAX } from './limits.ts';
import { lazily, requireNative } from './native-module.ts';

interface SnappyModule {
  compressSync(bytes: Uint8Array): Buffer;
  uncompressSync(bytes: Uint8Array, options: { readonly asBuffer: true }): Buffer;
}

/** A block whose length was read, but which is not decoded yet. */
interface Block {
  readonly bytes: Uint8Array;
  /** The size of the length at the start of `bytes`. */
  readonly lengthBytes: number;
  readonly outputBytes: number;
}

const native = lazily(() => requireNative('snappy') as SnappyModule);

/**
 * 0x82, `SNAPPY`, 0x00. No valid raw block begins like this: after its length it would contain a copy from an empty
 * output.
 */
const streamMagic = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00] as const;
/** The magic and two version numbers. */
const streamHeaderBytes = 16;

export const snappy: BatchCodec = {
  compress: (bytes) => native().compressSync(asBuffer(bytes)),
  decompress: (bytes, outputBytesMax) => decodeBlocks(blocksOf(bytes), outputBytesMax),
  decodeRegular(bytes, outputBytesMax) {
    if (isStream(bytes) && !hasKnownVersion(bytes)) return undefined;
    return snappy.borrow?.(bytes, outputBytesMax) ?? snappy.decompress(bytes, outputBytesMax);
  },
  decodeLikeKafka: (bytes, outputBytesMax) =>
    decodeBlocks(isStream(bytes) ? javaBlocks(bytes) : [measured(bytes)], outputBytesMax),
  borrow(bytes, outputBytesMax) {
    const decoder = loadSnappyDecoder(bytes);
    if (decoder === undefined) return undefined;
    let outputAt = 0;
    for (const block of blocksOf(bytes)) {
      const blockAt = inputAt + block.bytes.byteOffset - bytes.byteOffset;
      const outputEndsAt = outputAt + block.outputBytes;
      if (outputEndsAt > Math.min(outputBytesMax, BORROWED_OUTPUT_BYTES)) return undefined;
      const at = blockAt + block.lengthBytes;
      const endsAt = blockAt + block.bytes.length;
      if (at === endsAt || decoder.run(at, endsAt, outputAt, outputEndsAt, outputAt) !== outputEndsAt) return undefined;
      outputAt = outputEndsAt;
    }
    return decoder.memory.subarray(0, outputAt);
  },
};

function blocksOf(bytes: Uint8Array): Block[] {
  return isStream(bytes) ? streamBlocks(bytes) : [measured(bytes)];
}

function isStream(bytes: Uint8Array): boolean {
  return bytes.length >= streamHeaderBytes && streamMagic.every((byte, index) => bytes[index] === byte);
}

/** The first version is 1, as a signed number in network order. Kafka 4.4 accepts a lower one only in the first header. */
function hasKnownVersion(header: Uint8Array): boolean {
  let version = 0;
  for (let at = streamMagic.length; at < streamMagic.length + 4; at += 1) version = (version << 8) | (header[at] ?? 0);
  return version >= 1;
}

function streamBlocks(bytes: Uint8Array): Block[] {
  const view = asBuffer(bytes);
  const blocks: Block[] = [];
  for (let at = streamHeaderBytes; at < bytes.length;) at = readBlock(bytes, view, at, blocks);
  return blocks;
}

/** Java also accepts another header between two blocks, and ignores a length that is cut. */
function javaBlocks(bytes: Uint8Array): Block[] {
  const view = asBuffer(bytes);
  const blocks: Block[] = [];
  for (let at = 0; bytes.length - at >= 4;) {
    const rest = bytes.subarray(at);
    if (!isStream(rest)) at = readBlock(bytes, view, at, blocks);
    else if (at === 0 || hasKnownVersion(rest)) at += streamHeaderBytes;
    else throw corrupt('snappy', 'the version of the stream is below 1');
  }
  return blocks;
}

/** Adds a block, and returns its end. Its length precedes it, as 32 bits in network order. */
function readBlock(bytes: Uint8Array, view: Buffer, lengthAt: number, blocks: Block[]): number {
  const at = lengthAt + 4;
  if (at > bytes.length) throw corrupt('snappy', 'a block length is cut');
  const length = view.readInt32BE(lengthAt);
  if (length <= 0 || length > bytes.length - at) throw corrupt('snappy', 'a block passes the end of the data');
  blocks.push(measured(bytes.subarray(at, at + length)));
  return at + length;
}

function decodeBlocks(blocks: readonly Block[], outputBytesMax: number): Uint8Array {
  const total = blocks.reduce((sum, block) => sum + block.outputBytes, 0);
  if (total > outputBytesMax) throw tooLarge('snappy', outputBytesMax, total);
  const [only] = blocks;
  return blocks.length === 1 && only !== undefined ? decodeBlock(only) : joined(blocks, total);
}

/** Reads the decompressed length of a block: up to five bytes with seven bits each, lowest first. */
function measured(bytes: Uint8Array): Block {
  let outputBytes = 0;
  for (let index = 0; index < 5; index += 1) {
    const byte = bytes[index];
    if (byte === undefined) throw corrupt('snappy', 'the length is cut');
    outputBytes += (byte & 0x7f) * 2 ** (7 * index);
    if (byte >= 0x80) continue;
    if (outputBytes > bytes.length * SNAPPY_RATIO_MAX) throw corrupt('snappy', 'the stated length is impossible');
    return { bytes, lengthBytes: index + 1, outputBytes };
  }
  throw corrupt('snappy', 'the length is too long');
}

function decodeBlock({ bytes, outputBytes }: Block): Uint8Array {
  const output = decoded('snappy', () => native().uncompressSync(asBuffer(bytes), { asBuffer: true }));
  if (output.length !== outputBytes) throw corrupt('snappy', 'a block has another length than it states');
  return output;
}

function joined(blocks: readonly Block[], total: number): Uint8Array {
  const output = new Uint8Array(total);
  let at = 0;
  for (const block of blocks) {
    output.set(decodeBlock(block), at);
    at += block.outputBytes;
  }
  return output;
}
