/**
 * Builds a codec from `node:zlib`. Ordinary batches go through a reused stream (`KeptStream`), which is faster. All other batches, and
 * those that fail there, go through Node's public one-shot functions.
 */
import type { Transform } from 'node:stream';
import { type Codec, copyOf, corrupt, isOverBound, tooLarge } from './codec.ts';
import { KeptResult, KeptStream } from './kept-stream.ts';
import { BORROWED_OUTPUT_BYTES, KEPT_ENCODER_BYTES } from './limits.ts';
import { lazily } from './native-module.ts';

export interface ZlibFormat {
  readonly name: string;
  readonly compress: (bytes: Uint8Array) => Buffer;
  readonly decompress: (bytes: Uint8Array, maxOutputLength: number) => Buffer;
  readonly createEncoder: () => Transform;
  readonly createDecoder: () => Transform;
  /** As in `KeptStreamOptions`. */
  readonly flush: number;
  readonly resets: boolean;
  /** Whether a kept decoder may get these bytes. It must not be left inside a frame without noticing that. */
  readonly suitsKeptDecoder: (bytes: Uint8Array) => boolean;
  /** For a kept decoder that reads only a part of these bytes: that part, and the check of the rest against the output. */
  readonly envelope?: {
    readonly contentOf: (bytes: Uint8Array) => Uint8Array;
    readonly matches: (bytes: Uint8Array, output: Uint8Array) => boolean;
  };
  /** The decompressed size according to the data itself, which may be wrong. Only for bytes that suit a kept decoder. */
  readonly statedBytes: (bytes: Uint8Array) => number | undefined;
  /** A sufficient limit for bytes that exceed `above`, if they state one. */
  readonly neededBytes: (bytes: Uint8Array, above: number) => number | undefined;
}

const decoderOutput = lazily(() => new Uint8Array(BORROWED_OUTPUT_BYTES + 1));
/** Separate, because the input of an encoder may be borrowed. */
const encoderOutput = lazily(() => new Uint8Array(KEPT_ENCODER_BYTES + 1));
const sample = Buffer.from('a sample, and a sample again');

export function createZlibCodec(format: ZlibFormat): Codec {
  const { name, flush, resets, envelope } = format;
  const contentOf = envelope?.contentOf ?? ((bytes: Uint8Array): Uint8Array => bytes);
  const checked = (bytes: Uint8Array, output: Uint8Array): Uint8Array | undefined =>
    envelope === undefined || envelope.matches(bytes, output) ? output : undefined;
  const encoder = new KeptStream({
    create: format.createEncoder,
    flush,
    resets,
    trial: (convert) => sample.equals(format.decompress(convert(sample), sample.length)),
  });
  const decoder = new KeptStream({
    create: format.createDecoder,
    flush,
    resets,
    trial: (convert) => sample.equals(convert(contentOf(format.compress(sample)))),
  });
  const borrow = (bytes: Uint8Array, outputBytesMax: number): Uint8Array | undefined => {
    if (bytes.length > BORROWED_OUTPUT_BYTES || !format.suitsKeptDecoder(bytes)) return undefined;
    const output = decoderOutput();
    const count = decoder.convert(contentOf(bytes), output, Math.min(outputBytesMax, BORROWED_OUTPUT_BYTES));
    if (count === KeptResult.tooLarge && outputBytesMax <= BORROWED_OUTPUT_BYTES)
      throw tooLarge(name, outputBytesMax, format.neededBytes(bytes, outputBytesMax));
    return count < 0 ? undefined : checked(bytes, output.subarray(0, count));
  };
  return {
    compress(bytes) {
      // After a frame, the zstd stream of Node 26 writes nothing for an empty input.
      const suits = bytes.length > 0 && bytes.length <= KEPT_ENCODER_BYTES;
      const count = suits ? encoder.convert(bytes, encoderOutput(), KEPT_ENCODER_BYTES) : KeptResult.failed;
      return count < 0 ? format.compress(bytes) : copyOf(encoderOutput().subarray(0, count));
    },
    borrow,
    decodeStated(bytes, outputBytesMax) {
      const stated = format.suitsKeptDecoder(bytes) ? format.statedBytes(bytes) : undefined;
      if (stated === undefined || stated > Math.min(outputBytesMax, BORROWED_OUTPUT_BYTES)) return undefined;
      const output = Buffer.allocUnsafe(stated + 1);
      const count = decoder.convert(contentOf(bytes), output, stated);
      return count === stated ? checked(bytes, output.subarray(0, stated)) : undefined;
    },
    decompress(bytes, outputBytesMax) {
      try {
        return format.decompress(bytes, Math.max(1, outputBytesMax));
      } catch (thrown) {
        if (!isOverBound(thrown)) throw corrupt(name, thrown);
        throw tooLarge(name, outputBytesMax, format.neededBytes(bytes, outputBytesMax));
      }
    },
  };
}
