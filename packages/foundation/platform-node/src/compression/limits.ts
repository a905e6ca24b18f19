/** The limits of compression that callers cannot change. */

/**
 * Output up to this size is never refused because of its ratio, since small inputs of one repeated byte have very high
 * ratios.
 */
export const RATIO_FREE_BYTES: number = 64 * 1024;

/** The maximum output of one snappy byte: a copy of 64 bytes needs 3 bytes. A larger length field is invalid. */
export const SNAPPY_RATIO_MAX = 22;

/** The maximum output of one byte in an lz4 block: each byte of a length adds 255. */
export const LZ4_RATIO_MAX = 256;

/** The largest block of the zstd format. */
export const ZSTD_BLOCK_BYTES_MAX: number = 128 * 1024;

/**
 * The largest zstd window that is accepted, which is the maximum of the library. Only the used part of its memory is
 * touched.
 */
export const ZSTD_WINDOW_BYTES_MAX: number = 128 * 1024 * 1024;

/** Bytes by which the output buffer of gzip grows. */
export const GZIP_CHUNK_BYTES: number = 64 * 1024;

/** Decompressed bytes that a kept decoder can lend. A larger batch gets a decoder and a buffer of its own. Untouched pages cost no memory. */
export const BORROWED_OUTPUT_BYTES: number = 4 * 1024 * 1024;

/** Compressed bytes that the kept decoders of lz4 and snappy take. A larger batch goes to the native module. */
export const BORROWED_INPUT_BYTES: number = 1024 * 1024;

/** Bytes that a kept encoder of gzip or zstd reads or writes. A larger batch gets an encoder of its own. */
export const KEPT_ENCODER_BYTES: number = 1024 * 1024;

/** Frames of zstd or members of gzip in a produced batch. Each needs a new decoder, so a batch with more is rejected. */
export const FRAMES_MAX = 256;
