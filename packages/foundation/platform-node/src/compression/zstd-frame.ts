/**
 * Reads the headers and blocks of zstd frames without decoding them. The content size in a header may be wrong, so the
 * limits are computed from the blocks. Raw and run-length blocks contain their size, and compressed blocks have a fixed
 * maximum.
 */
import { asBuffer, corrupt } from './codec.ts';
import { ZSTD_BLOCK_BYTES_MAX, ZSTD_WINDOW_BYTES_MAX } from './limits.ts';

const magic = 0xfd2fb528;
/** The last four bits of a skippable frame's magic number can have any value. */
const skippableMagic = 0x184d2a50;
const descriptor = { single: 0x20, reserved: 0x08, checksum: 0x04, dictionary: 0x03 };
const blockKind = { stored: 0, repeated: 1, compressed: 2 };

/** A block: its end in the data, and its maximum decompressed size. */
export interface ZstdBlock {
  readonly at: number;
  readonly endsAt: number;
  readonly outputBytesMax: number;
  /** The bytes after its header. */
  readonly contentBytes: number;
  readonly isCompressed: boolean;
}

export interface ZstdFrame {
  readonly at: number;
  /** Beyond the end of the data if the frame is cut. */
  readonly endsAt: number;
  /** Whether the header has a dictionary id, which must be 0 (none). Ottla 0.7.0 may reject even that. */
  readonly hasDictionaryField: boolean;
  readonly windowBytes: number;
  /** The decompressed size that the header states. Streaming encoders, such as Java's, state none. */
  readonly contentBytes: number | undefined;
  readonly blocks: readonly ZstdBlock[];
}

/** All frames in order, without skippable ones. Throws `corrupt`. */
export function readZstdFrames(bytes: Uint8Array, end: 'whole' | 'mayBeCut' = 'whole'): ZstdFrame[] {
  const view = asBuffer(bytes);
  const frames: ZstdFrame[] = [];
  let at = 0;
  do {
    if (startsLike(view, at, magic, -1)) {
      const frame = readFrame(view, at);
      if (frame !== undefined) frames.push(frame);
      at = frame?.endsAt ?? Infinity;
    } else if (startsLike(view, at, skippableMagic, ~0xf))
      at += view.length - at < 8 ? Infinity : 8 + view.readUInt32LE(at + 4);
    else throw corrupt('zstd', 'there is no zstd frame');
  } while (at < view.length);
  if (at > view.length && end === 'whole') throw corrupt('zstd', 'a frame is cut');
  return frames;
}

/** The frame at the start of the data, which may be cut; undefined if there is no header. Throws `corrupt`. */
export function firstZstdFrame(bytes: Uint8Array): ZstdFrame | undefined {
  const view = asBuffer(bytes);
  return startsLike(view, 0, magic, -1) ? readFrame(view, 0) : undefined;
}

/** Whether the data is exactly its first frame, with a window that consumers accept. */
export function isOnlyFrame(first: ZstdFrame, bytes: Uint8Array): boolean {
  return first.endsAt === bytes.length && first.windowBytes <= ZSTD_WINDOW_BYTES_MAX;
}

/** A copy of the frame that states no size, and has at least this window. A cut frame ends after the blocks that it has. */
export function withPlainHeader(bytes: Uint8Array, frame: ZstdFrame, windowBytes: number): Uint8Array {
  const [first] = frame.blocks;
  const last = frame.blocks.at(-1);
  if (first === undefined || last === undefined) throw corrupt('zstd', 'a frame is cut');
  const isCut = frame.endsAt > bytes.length;
  const flags = isCut ? 0 : (bytes[frame.at + 4] ?? 0) & descriptor.checksum;
  const exponent = Math.max(10, Math.floor(Math.log2(windowBytes)));
  const eighths = Math.max(0, Math.ceil((8 * windowBytes) / 2 ** exponent) - 8);
  const header = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, flags, 8 * (exponent - 10) + eighths);
  const copy = Buffer.concat([header, bytes.subarray(first.at, isCut ? last.endsAt : frame.endsAt)]);
  // Versions of libzstd disagree about a compressed block without bytes, so it becomes a stored one.
  for (const { at, contentBytes } of frame.blocks) if (contentBytes === 0) copy[header.length + at - first.at] = 0;
  const lastAt = header.length + last.at - first.at;
  const size = last.isCompressed ? last.contentBytes : last.outputBytesMax;
  copy.writeUIntLE((size << 3) | (copy.readUInt8(lastAt) & 7) | 1, lastAt, 3);
  return copy;
}

/** Compares the bits of `mask` with a magic number, as far as the data goes. */
function startsLike(view: Buffer, at: number, number: number, mask: number): boolean {
  const bytes = Math.min(4, view.length - at);
  return bytes > 0 && ((view.readUIntLE(at, bytes) ^ number) & mask) << (32 - 8 * bytes) === 0;
}

/** The maximum decompressed size of the frames. */
export function zstdOutputMax(frames: readonly ZstdFrame[]): number {
  return frames.reduce((sum, { blocks }) => blocks.reduce((all, block) => all + block.outputBytesMax, sum), 0);
}

/** Undefined if the header is cut. */
function readFrame(view: Buffer, at: number): ZstdFrame | undefined {
  const flags = view[at + 4] ?? 0;
  if ((flags & descriptor.reserved) !== 0) throw corrupt('zstd', 'the frame has an unknown version');
  const single = (flags & descriptor.single) !== 0;
  const sizeCode = flags >> 6;
  const sizeBytes = sizeCode === 0 ? Number(single) : 2 ** sizeCode;
  const dictionaryAt = at + 5 + Number(!single);
  const dictionaryBytes = (1 << (flags & descriptor.dictionary)) >> 1;
  const sizeAt = dictionaryAt + dictionaryBytes;
  const blocksAt = sizeAt + sizeBytes;
  if (blocksAt > view.length) return undefined;
  const hasDictionaryField = dictionaryBytes > 0;
  if (hasDictionaryField && view.readUIntLE(dictionaryAt, dictionaryBytes) !== 0)
    throw corrupt('zstd', 'the frame needs a dictionary');
  const contentBytes = sizeBytes === 0 ? undefined : readContentSize(view, sizeAt, sizeBytes);
  const windowBytes = single ? (contentBytes ?? 0) : windowSize(view[at + 5] ?? 0);
  const blocks: ZstdBlock[] = [];
  const blocksEndAt = readBlocks(view, blocksAt, Math.min(windowBytes, ZSTD_BLOCK_BYTES_MAX), blocks);
  const endsAt = blocksEndAt + ((flags & descriptor.checksum) === 0 ? 0 : 4);
  return { at, endsAt, hasDictionaryField, windowBytes, contentBytes, blocks };
}

function readContentSize(view: Buffer, at: number, bytes: number): number {
  if (bytes === 8) return view.readUInt32LE(at) + view.readUInt32LE(at + 4) * 2 ** 32;
  return view.readUIntLE(at, bytes) + (bytes === 2 ? 256 : 0);
}

/** Five bits of exponent, three of mantissa. */
function windowSize(byte: number): number {
  return 2 ** (10 + (byte >> 3)) * (1 + (byte & 7) / 8);
}

/** Adds the blocks that can be decoded, including the start of a cut stored one. Returns their end, or Infinity if they are cut. */
function readBlocks(view: Buffer, start: number, blockBytesMax: number, blocks: ZstdBlock[]): number {
  for (let at = start; at + 3 <= view.length;) {
    const header = view.readUIntLE(at, 3);
    const kind = (header >> 1) & 3;
    const size = header >> 3;
    if (kind > blockKind.compressed) throw corrupt('zstd', 'a block has an unknown kind');
    if (size > ZSTD_BLOCK_BYTES_MAX) throw corrupt('zstd', 'a block is larger than the format allows');
    const contentBytes = kind === blockKind.repeated ? 1 : size;
    const isCompressed = kind === blockKind.compressed;
    const endsAt = at + 3 + contentBytes;
    if (endsAt > view.length) {
      const left = view.length - at - 3;
      if (kind === blockKind.stored)
        blocks.push({ at, endsAt: view.length, outputBytesMax: left, contentBytes: left, isCompressed });
      break;
    }
    blocks.push({ at, endsAt, outputBytesMax: isCompressed ? blockBytesMax : size, contentBytes, isCompressed });
    if ((header & 1) !== 0) return endsAt;
    at = endsAt;
  }
  return Infinity;
}
