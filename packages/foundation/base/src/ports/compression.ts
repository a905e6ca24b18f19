/** The codec numbers in the attributes of a record batch. */
export const CodecId = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;
export type CodecId = (typeof CodecId)[keyof typeof CodecId];

/** Limits for the output of decompression. They are checked before and during the decompression. */
export interface DecompressionLimits {
  /** Bytes. */
  readonly outputBytesMax: number;
  /** The maximum ratio of output to input. It applies from 64 KiB of output on. */
  readonly ratioMax: number;
}

/** The limits, and what the caller knows about the end of the output. */
export interface DecompressionBounds extends DecompressionLimits {
  /** Whether this start of the output is all that the caller needs. A codec may then ignore an irregular rest, such as a second frame. */
  readonly isComplete?: ((output: Uint8Array) => boolean) | undefined;
}

/**
 * - `borrowed` accepts the same data as no mode, which includes all that a broker has ever checked and stored.
 * - `regular` accepts only a single frame that follows its format and that Java clients read. The result is borrowed.
 * - `likeKafka` accepts what a Kafka broker accepts, such as bytes after a frame. It is slower.
 */
export type DecompressionMode = 'borrowed' | 'regular' | 'likeKafka';

/**
 * Kafka's codecs, as synchronous functions. Formats: gzip; snappy as a raw block and as Java's stream of blocks; lz4
 * frame; zstd frame.
 */
export interface Compression {
  /** Compresses `bytes` in the format that other Kafka clients read. */
  compress(codec: CodecId, bytes: Uint8Array): Uint8Array;
  /**
   * Returns the original bytes. Throws a `CompressionError` (`corrupt`, `tooLarge`, `unsupported`). With `none`, the
   * result may share memory with the input.
   *
   * A caller that only inspects the result asks for `borrowed`, which saves an allocation. The next `decompress` in this thread, of any
   * instance, may overwrite such a result. So the caller must not keep a view of it, or use it after an `await`.
   */
  decompress(codec: CodecId, bytes: Uint8Array, limits: DecompressionBounds, mode?: DecompressionMode): Uint8Array;
}
