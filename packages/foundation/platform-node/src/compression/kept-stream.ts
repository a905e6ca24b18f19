/**
 * Keeps one stream of `node:zlib` for many inputs, and lets it write into given memory. Node's one-shot functions create a stream with its
 * native context for each call, which takes longer than decoding a batch of 16 KiB.
 *
 * This uses two internals of the stream: `_handle.writeSync` and `_writeState`. If they are missing, or fail a trial, every call returns
 * `failed`, and the caller uses the public function. A test shows that Node passes the trial.
 */
import type { Transform } from 'node:stream';

/** Results that are no byte count. */
export const KeptResult = { failed: -1, tooLarge: -2 } as const;

export interface KeptStreamOptions {
  readonly create: () => Transform;
  /** The flush mode that ends an input. */
  readonly flush: number;
  /** zlib needs a reset after each input. zstd starts the next frame by itself, and its reset would create a new context. */
  readonly resets: boolean;
  /** Whether the stream converts a sample correctly. */
  readonly trial: (convert: (input: Uint8Array) => Uint8Array) => boolean;
}

interface Inside {
  readonly _handle?: {
    writeSync?(
      ...call: [flush: number, ...input: [Uint8Array, number, number], ...output: [Uint8Array, number, number]]
    ): void;
  };
  /** After a write: the unused bytes of the output, and the unread bytes of the input. */
  readonly _writeState?: Uint32Array;
  reset(): void;
}

const trialBytesMax = 1024;

export class KeptStream {
  readonly #options: KeptStreamOptions;
  /** Between two calls, it is never inside an input. */
  #stream: (Transform & Inside) | undefined;
  #isUsable: boolean | undefined;

  constructor(options: KeptStreamOptions) {
    this.#options = options;
  }

  /** Converts all of `input`. Returns the number of bytes at the start of `output`, which must be longer than `bytesMax`, or a `KeptResult`. */
  convert(input: Uint8Array, output: Uint8Array, bytesMax: number): number {
    this.#isUsable ??= this.#passesTrial();
    return this.#isUsable ? this.#write(input, output, bytesMax) : KeptResult.failed;
  }

  #write(input: Uint8Array, output: Uint8Array, bytesMax: number): number {
    // The public function reports the error again, so the event needs no handling.
    this.#stream ??= this.#options.create().on('error', () => undefined) as Transform & Inside;
    const stream = this.#stream;
    // With one spare byte, a full output shows that there is more.
    stream._handle?.writeSync?.(this.#options.flush, input, 0, input.length, output, 0, bytesMax + 1);
    const unusedBytes = stream._writeState?.[0] ?? 0;
    if (!stream.destroyed && unusedBytes > 0 && stream._writeState?.[1] === 0) {
      if (this.#options.resets) stream.reset();
      return bytesMax + 1 - unusedBytes;
    }
    const isFull = !stream.destroyed && unusedBytes === 0;
    stream.destroy();
    this.#stream = undefined;
    return isFull ? KeptResult.tooLarge : KeptResult.failed;
  }

  /** The second round shows that the stream can be used again. */
  #passesTrial(): boolean {
    const convert = (input: Uint8Array): Uint8Array => {
      const output = new Uint8Array(trialBytesMax + 1);
      return output.subarray(0, Math.max(0, this.#write(input, output, trialBytesMax)));
    };
    try {
      return this.#options.trial(convert) && this.#options.trial(convert);
    } catch {
      return false; // the public functions give the same results, only slower
    }
  }
}
