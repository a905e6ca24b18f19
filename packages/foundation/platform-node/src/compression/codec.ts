/** The interface of one codec, and the errors that all codecs share. */
import { CompressionError, type DecompressionBounds, type DecompressionLimits, isError, messageOf } from '@ottla/base';
import { FRAMES_MAX, RATIO_FREE_BYTES } from './limits.ts';

/** One codec. `decompress` throws a `CompressionError` and never returns more than `outputBytesMax`. */
export interface Codec {
  compress(bytes: Uint8Array): Uint8Array;
  decompress(bytes: Uint8Array, outputBytesMax: number, isComplete?: DecompressionBounds['isComplete']): Uint8Array;
  /**
   * The fast path of `decompress`: the same bytes, as a view of memory that the codec keeps. Undefined for anything unusual, such as damaged data or
   * more than that memory holds; `decompress` then decides. It may throw the errors of `decompress`.
   */
  borrow?(bytes: Uint8Array, outputBytesMax: number): Uint8Array | undefined;
  /** Like `borrow`, but into new memory of the size that the data states, which saves a copy. Undefined also if it states none. */
  decodeStated?(bytes: Uint8Array, outputBytesMax: number): Uint8Array | undefined;
}

/**
 * A codec that can also validate the batches of producers; see `DecompressionMode`. Regular data is one valid frame that Java clients read.
 * `decodeLikeKafka` accepts what a Kafka broker accepts. Both functions throw the errors of `decompress`.
 */
export interface BatchCodec extends Codec {
  /** The result may be borrowed. Undefined or `corrupt` if the data is not regular. */
  decodeRegular(bytes: Uint8Array, outputBytesMax: number): Uint8Array | undefined;
  decodeLikeKafka(
    bytes: Uint8Array,
    outputBytesMax: number,
    isComplete?: DecompressionBounds['isComplete'],
  ): Uint8Array;
}

/** The maximum output size for an input of this size. */
export function outputBound(limits: DecompressionLimits, inputBytes: number): number {
  return Math.min(limits.outputBytesMax, Math.max(RATIO_FREE_BYTES, inputBytes * limits.ratioMax));
}

export function corrupt(codec: string, what: unknown): CompressionError {
  return new CompressionError('corrupt', `${codec} data is damaged: ${messageOf(what)}; nothing of it is used`, {
    cause: what,
  });
}

/**
 * The error for data whose output exceeds the limit. `neededBytes` is a sufficient limit, if the data contains that
 * information.
 */
export function tooLarge(codec: string, outputBytesMax: number, neededBytes?: number): CompressionError {
  return new CompressionError(
    'tooLarge',
    `${codec} data would become larger than ${outputBytesMax} bytes; raise the limit or send smaller batches`,
    { neededBytes },
  );
}

export function tooManyFrames(codec: string): CompressionError {
  return new CompressionError(
    'corrupt',
    `${codec} data has more than ${FRAMES_MAX} frames; compress each batch as one frame`,
  );
}

/** Whether a function of `node:zlib` has stopped at its `maxOutputLength`. */
export function isOverBound(thrown: unknown): boolean {
  return isError(thrown) && 'code' in thrown && thrown.code === 'ERR_BUFFER_TOO_LARGE';
}

/** Runs a native decompressor. Any error that it throws means that the data is damaged. */
export function decoded(codec: string, decode: () => Uint8Array): Uint8Array {
  try {
    return decode();
  } catch (thrown) {
    throw corrupt(codec, thrown);
  }
}

/** A copy whose memory is not cleared first. Small ones share Node's slabs. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafe(bytes.length);
  copy.set(bytes);
  return copy;
}

/** The same memory as a Node `Buffer`, which the native codecs require. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
