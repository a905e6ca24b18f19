/**
 * The zstd of batches. Versions of libzstd differ in what they do with a second frame, a cut one, or a header that disagrees with its
 * blocks. So the library gets one whole frame at a time, and the rest is decided here.
 */
import { CompressionError } from '@ottla/base';
import { type BatchCodec, type Codec, corrupt, tooLarge, tooManyFrames } from './codec.ts';
import { BORROWED_OUTPUT_BYTES, FRAMES_MAX, ZSTD_BLOCK_BYTES_MAX, ZSTD_WINDOW_BYTES_MAX } from './limits.ts';
import {
  firstZstdFrame,
  isOnlyFrame,
  readZstdFrames,
  withPlainHeader,
  type ZstdFrame,
  zstdOutputMax,
} from './zstd-frame.ts';
import { zstdOfNode } from './zstd-node.ts';

/** Kafka reads through a buffer of this size. libzstd decodes a frame in one pass, without a window, if its stated size fits. */
const kafkaBufferBytes = 16 * 1024;

export function createZstd(): BatchCodec {
  const library = zstdOfNode();
  /** By window: the powers of two from 1 KiB to 2 MiB. */
  const byWindow = new Map<number, Codec>();
  /**
   * A consumer's stream rejects a match from beyond the window. libzstd misses one if it knows the size, or still has the buffer of a
   * larger window from an earlier frame.
   */
  const decodeInWindow = (bytes: Uint8Array, frame: ZstdFrame, outputBytesMax: number): Uint8Array => {
    const { windowBytes } = frame;
    if (windowBytes < BORROWED_OUTPUT_BYTES && Number.isInteger(Math.log2(windowBytes)) && !byWindow.has(windowBytes))
      byWindow.set(windowBytes, zstdOfNode());
    const plain = frame.contentBytes === undefined ? bytes : withPlainHeader(bytes, frame, windowBytes);
    return byWindow.get(windowBytes)?.borrow?.(plain, outputBytesMax) ?? library.decompress(plain, outputBytesMax);
  };
  return {
    ...library,
    decompress(bytes, outputBytesMax, isComplete) {
      if (isComplete !== undefined) return decodeStored(library, bytes, outputBytesMax, isComplete);
      return joinFrames(readZstdFrames(bytes), outputBytesMax, ({ at, endsAt }, room) =>
        library.decompress(bytes.subarray(at, endsAt), room),
      );
    },
    decodeRegular(bytes, outputBytesMax) {
      const frame = firstZstdFrame(bytes);
      if (frame === undefined || !isOnlyFrame(frame, bytes) || frame.hasDictionaryField || hasHollowBlock(frame))
        return undefined;
      const output =
        (frame.contentBytes ?? zstdOutputMax([frame])) > frame.windowBytes
          ? decodeInWindow(bytes, frame, outputBytesMax)
          : (library.borrow?.(bytes, outputBytesMax) ?? library.decompress(bytes, outputBytesMax));
      return output.length === (frame.contentBytes ?? output.length) ? output : undefined;
    },
    decodeLikeKafka(bytes, outputBytesMax) {
      const frames = readZstdFrames(bytes, 'mayBeCut');
      if (frames.length > FRAMES_MAX) throw tooManyFrames('zstd');
      return joinFrames(frames, outputBytesMax, (frame, room) => decodeFrameLikeKafka(library, bytes, frame, room));
    },
  };
}

/**
 * Reads all that a broker of 0.7.0 may have stored. Depending on its zstd library, it read only the first frame, not even to its end,
 * and missed matches beyond the window, or it missed some wrong sizes.
 */
function decodeStored(
  library: Codec,
  bytes: Uint8Array,
  outputBytesMax: number,
  isComplete: (output: Uint8Array) => boolean,
): Uint8Array {
  const decodeBlocks = (frame: ZstdFrame, room: number): Uint8Array => {
    const windowBytes = Math.min(Math.max(frame.windowBytes, BORROWED_OUTPUT_BYTES), ZSTD_WINDOW_BYTES_MAX);
    return library.decompress(withPlainHeader(bytes, frame, windowBytes), room);
  };
  const first = firstZstdFrame(bytes);
  if (first !== undefined && isOnlyFrame(first, bytes)) {
    try {
      return library.decompress(bytes, outputBytesMax);
    } catch (thrown) {
      if (isTooLarge(thrown)) throw thrown;
      return decodeBlocks(first, outputBytesMax);
    }
  }
  const start = first && decodeBlocks(first, outputBytesMax);
  return start !== undefined && isComplete(start)
    ? start
    : joinFrames(readZstdFrames(bytes), outputBytesMax, decodeBlocks);
}

/** Decodes one frame, and rejects what Kafka's libzstd rejects. Its checks depend on whether it decodes in one pass or as a stream. */
function decodeFrameLikeKafka(library: Codec, bytes: Uint8Array, frame: ZstdFrame, room: number): Uint8Array {
  const { contentBytes, blocks } = frame;
  if (frame.endsAt > bytes.length) {
    // Kafka notices a cut frame only if it has read data from it.
    if (zstdOutputMax([frame]) > 0) throw corrupt('zstd', 'a frame is not finished');
    return new Uint8Array(0);
  }
  const isOnePass = contentBytes !== undefined && contentBytes <= kafkaBufferBytes;
  if (isOnePass && hasHollowBlock(frame)) throw corrupt('zstd', 'a compressed block has no bytes');
  const windowBytes = isOnePass ? windowOfOnePass(frame) : frame.windowBytes;
  if (windowBytes > ZSTD_WINDOW_BYTES_MAX)
    throw corrupt('zstd', 'its window is larger than the 128 MiB that consumers allow');
  const output = library.decompress(withPlainHeader(bytes, frame, windowBytes), room);
  // As a stream, libzstd compares the size only after a last block with content.
  const mayBeShorter = !isOnePass && blocks.at(-1)?.contentBytes === 0;
  if (contentBytes !== undefined && (mayBeShorter ? output.length > contentBytes : output.length !== contentBytes))
    throw corrupt('zstd', 'a frame has another size than it states');
  return output;
}

/** In one pass, any window below 4 GiB is accepted, and it limits only the size of compressed blocks. */
function windowOfOnePass({ windowBytes, blocks }: ZstdFrame): number {
  if (windowBytes >= 2 ** 32) return windowBytes;
  return Math.min(blocks.some(({ isCompressed }) => isCompressed) ? windowBytes : Infinity, ZSTD_BLOCK_BYTES_MAX);
}

/** A compressed block without bytes. Kafka's libzstd skips it in a stream, and rejects it in one pass. */
function hasHollowBlock({ blocks }: ZstdFrame): boolean {
  return blocks.some(({ isCompressed, contentBytes }) => isCompressed && contentBytes === 0);
}

function joinFrames(
  frames: readonly ZstdFrame[],
  outputBytesMax: number,
  decode: (frame: ZstdFrame, room: number) => Uint8Array,
): Uint8Array {
  const [only] = frames;
  if (frames.length === 1 && only !== undefined) return decode(only, outputBytesMax);
  const outputs: Uint8Array[] = [];
  let room = outputBytesMax;
  try {
    for (const frame of frames) {
      // Without the copy, each small output would keep a whole chunk of zlib alive.
      const output = new Uint8Array(decode(frame, room));
      if (output.length > room) throw tooLarge('zstd', room);
      outputs.push(output);
      room -= output.length;
    }
  } catch (thrown) {
    throw isTooLarge(thrown) ? tooLarge('zstd', outputBytesMax, zstdOutputMax(frames)) : thrown;
  }
  return Buffer.concat(outputs);
}

function isTooLarge(thrown: unknown): boolean {
  return thrown instanceof CompressionError && thrown.code === 'tooLarge';
}
