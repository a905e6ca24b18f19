/**
 * The frame format of lz4. The decompressed size of a frame is computed from its blocks, because the content size in the header may be
 * wrong.
 */

import { CompressionError, type DecompressionBounds } from '@ottla/base';
import { inputAt, loadLz4Decoder } from './block-decoders.ts';
import { asBuffer, corrupt, tooLarge } from './codec.ts';
import { BORROWED_OUTPUT_BYTES, LZ4_RATIO_MAX } from './limits.ts';
import { readLz4Block } from './lz4-block.ts';
import { xxhash32 } from './xxhash32.ts';

const magic = 0x184d2204;
/** Magic, flags, block size and header checksum. */
const headerBytesMin = 7;
const flag = {
  version: 0xc0,
  version1: 0x40,
  independentBlocks: 0x20,
  blockChecksum: 0x10,
  contentSize: 0x08,
  contentChecksum: 0x04,
  reserved: 0x02,
  dictionary: 0x01,
};
/** In the byte after the flags, only the block size may be set. */
const reservedSizeBits = 0x8f;
/** Set in the length of a block that is not compressed. */
const storedBit = 0x8000_0000;

interface Lz4Block {
  readonly at: number;
  readonly bytes: number;
  readonly stored: boolean;
}

/** The decompressed size of the frame: exact, or an upper bound if that is at most `enough`. Throws `corrupt`. */
export function lz4FrameOutput(bytes: Uint8Array, enough: number): number {
  const view = asBuffer(bytes);
  const { blockBytesMax, blocks } = readFrame(view);
  const bound = (block: Lz4Block) =>
    block.stored ? block.bytes : Math.min(blockBytesMax, block.bytes * LZ4_RATIO_MAX);
  const upper = sum(blocks, bound);
  return upper <= enough ? upper : sum(blocks, (block) => blockOutput(view, block));
}

/**
 * Decodes a frame into the decoder's reused memory, and verifies all its checksums. The result is valid until the next call. Undefined if
 * the frame is damaged or does not fit. May throw `corrupt`.
 */
export function borrowLz4Frame(bytes: Uint8Array, outputBytesMax: number): Uint8Array | undefined {
  const decoder = loadLz4Decoder(bytes);
  if (decoder === undefined) return undefined;
  const { memory } = decoder;
  const view = new DataView(memory.buffer);
  const { blockBytesMax, blocks } = readFrame(asBuffer(bytes));
  const flags = bytes[4] ?? 0;
  let outputAt = 0;
  for (const block of blocks) {
    const at = inputAt + block.at;
    const endsAt = at + block.bytes;
    const outputEndMax = Math.min(outputAt + blockBytesMax, outputBytesMax, BORROWED_OUTPUT_BYTES);
    if (block.bytes > blockBytesMax) return undefined;
    if ((flags & flag.blockChecksum) !== 0 && xxhash32(view, at, endsAt) !== view.getInt32(endsAt, true))
      return undefined;
    const historyAt = (flags & flag.independentBlocks) === 0 ? 0 : outputAt;
    const outputEndsAt = block.stored
      ? outputAt + block.bytes
      : decoder.run(at, endsAt, outputAt, outputEndMax, historyAt);
    if (outputEndsAt <= outputAt || outputEndsAt > outputEndMax) return undefined;
    if (block.stored) memory.copyWithin(outputAt, at, endsAt);
    outputAt = outputEndsAt;
  }
  return agreesWithFrame(view, bytes.length, outputAt) ? memory.subarray(0, outputAt) : undefined;
}

/** Whether the header lets matches reach into earlier blocks. That is the default of liblz4, but Java clients cannot read it. */
export function hasLinkedBlocks(bytes: Uint8Array): boolean {
  return ((bytes[4] ?? 0) & flag.independentBlocks) === 0;
}

/** Whether no block is empty, and each ends as the format demands. May throw `corrupt`. */
export function hasRegularBlocks(bytes: Uint8Array): boolean {
  const view = asBuffer(bytes);
  const { blockBytesMax, blocks } = readFrame(view);
  return blocks.every((block) =>
    block.stored ? block.bytes > 0 : readLz4Block(contentOf(view, block), blockBytesMax).isRegular,
  );
}

/**
 * Decodes a frame by Kafka's rules. It verifies the checksums of the header and the blocks, and ignores the content's size and checksum,
 * and all bytes after the frame.
 */
export function decodeLz4LikeKafka(
  bytes: Uint8Array,
  outputBytesMax: number,
  isComplete?: DecompressionBounds['isComplete'],
): Uint8Array {
  const view = asBuffer(bytes);
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const { blockBytesMax, blocks } = readFrame(view, true);
  if (!isHeaderIntact(words, 4)) throw corrupt('lz4', 'the header is invalid');
  if (hasLinkedBlocks(bytes))
    throw new CompressionError(
      'corrupt',
      'lz4 data has linked blocks, which Java clients cannot read; compress it with independent blocks',
    );
  const sizes = blocks.map((block) => {
    const endsAt = block.at + block.bytes;
    if (block.bytes > blockBytesMax) throw corrupt('lz4', 'a block is larger than the header allows');
    if (
      (words.getUint8(4) & flag.blockChecksum) !== 0 &&
      xxhash32(words, block.at, endsAt) !== words.getInt32(endsAt, true)
    )
      throw corrupt('lz4', 'the checksum of a block is wrong');
    return block.stored ? block.bytes : readLz4Block(contentOf(view, block), blockBytesMax).outputBytes;
  });
  // Kafka skips an empty block inside a value, but takes one before or after the records for the end of the data.
  const firstEmpty = sizes.indexOf(0);
  if (firstEmpty === 0) throw corrupt('lz4', 'the first block is empty');
  const total = sizes.reduce((all, size) => all + size, 0);
  if (total > outputBytesMax) throw tooLarge('lz4', outputBytesMax, total);
  const output = new Uint8Array(total);
  let outputAt = 0;
  for (const [index, block] of blocks.entries()) {
    if (index === firstEmpty && isComplete?.(output.subarray(0, outputAt)) === true)
      return output.subarray(0, outputAt);
    if (block.stored) output.set(contentOf(view, block), outputAt);
    else readLz4Block(contentOf(view, block), blockBytesMax, output.subarray(outputAt));
    outputAt += sizes[index] ?? 0;
  }
  return output;
}

function contentOf(view: Buffer, { at, bytes }: Lz4Block): Buffer {
  return view.subarray(at, at + bytes);
}

function isHeaderIntact(view: DataView, flagsAt: number): boolean {
  const flags = view.getUint8(flagsAt);
  if ((flags & flag.reserved) !== 0 || (view.getUint8(flagsAt + 1) & reservedSizeBits) !== 0) return false;
  const checksumAt = flagsAt + 2 + ((flags & flag.contentSize) === 0 ? 0 : 8);
  return ((xxhash32(view, flagsAt, checksumAt) >> 8) & 0xff) === view.getUint8(checksumAt);
}

/** Whether the header is intact, and the output has the size and the checksum that the frame states. */
function agreesWithFrame(view: DataView, frameBytes: number, outputBytes: number): boolean {
  const flagsAt = inputAt + 4;
  if (!isHeaderIntact(view, flagsAt)) return false;
  const flags = view.getUint8(flagsAt);
  const hasSize = (flags & flag.contentSize) !== 0;
  if (hasSize && view.getBigUint64(flagsAt + 2, true) !== BigInt(outputBytes)) return false;
  if ((flags & flag.contentChecksum) === 0) return true;
  return xxhash32(view, 0, outputBytes) === view.getInt32(inputAt + frameBytes - 4, true);
}

function readFrame(
  view: Buffer,
  isLikeKafka = false,
): { readonly blockBytesMax: number; readonly blocks: readonly Lz4Block[] } {
  if (view.length < headerBytesMin || view.readUInt32LE(0) !== magic) throw corrupt('lz4', 'there is no lz4 frame');
  const flags = view[4] ?? 0;
  if ((flags & flag.version) !== flag.version1) throw corrupt('lz4', 'the frame has an unknown version');
  if ((flags & flag.dictionary) !== 0) throw corrupt('lz4', 'the frame needs a dictionary');
  const sizeCode = ((view[5] ?? 0) >> 4) & 7;
  if (sizeCode < 4) throw corrupt('lz4', 'the frame has an unknown block size');
  const start = headerBytesMin + ((flags & flag.contentSize) === 0 ? 0 : 8);
  return { blockBytesMax: 2 ** (8 + 2 * sizeCode), blocks: readBlocks(view, start, flags, isLikeKafka) };
}

function readBlocks(view: Buffer, start: number, flags: number, isLikeKafka: boolean): Lz4Block[] {
  const checksumBytes = (flags & flag.blockChecksum) === 0 ? 0 : 4;
  const trailerBytes = (flags & flag.contentChecksum) === 0 ? 0 : 4;
  const blocks: Lz4Block[] = [];
  for (let at = start; at + 4 <= view.length;) {
    const field = view.readUInt32LE(at);
    at += 4;
    // Kafka takes an empty stored block for the end of the frame.
    if (isLikeKafka && field % storedBit === 0 && at + trailerBytes <= view.length) return blocks;
    if (field === 0) {
      if (at + trailerBytes !== view.length) throw corrupt('lz4', 'bytes follow behind the frame, or its end is cut');
      return blocks;
    }
    const stored = field >= storedBit;
    const bytes = stored ? field - storedBit : field;
    if (bytes > view.length - at) throw corrupt('lz4', 'a block passes the end of the data');
    blocks.push({ at, bytes, stored });
    at += bytes + checksumBytes;
  }
  throw corrupt('lz4', 'the frame has no end');
}

/** Adds up the literals and copies in a block. */
function blockOutput(view: Buffer, block: Lz4Block): number {
  if (block.stored) return block.bytes;
  const endsAt = block.at + block.bytes;
  let output = 0;
  for (let at = block.at; at < endsAt;) {
    const token = view[at++] ?? 0;
    let literals = token >> 4;
    for (let byte = literals === 15 ? 255 : 0; byte === 255 && at < endsAt; literals += byte) byte = view[at++] ?? 0;
    at += literals;
    output += literals;
    if (at >= endsAt) break;
    at += 2;
    let copied = (token & 15) + 4;
    for (let byte = copied === 19 ? 255 : 0; byte === 255 && at < endsAt; copied += byte) byte = view[at++] ?? 0;
    output += copied;
  }
  return output;
}

function sum(blocks: readonly Lz4Block[], size: (block: Lz4Block) => number): number {
  return blocks.reduce((total, block) => total + size(block), 0);
}
