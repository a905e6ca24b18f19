/** Every bound of this package. */
import type { DecompressionLimits } from '@ottla/base';

/**
 * Bytes of the smallest record: seven fields of one byte each. A batch that claims more records than can fit is
 * refused.
 */
export const RECORD_BYTES_MIN = 7;

/** Bytes of the smallest record header. A record that claims more headers than can fit is refused. */
export const HEADER_BYTES_MIN = 2;

/** Bytes of a varint of 32 bits. A longer one is refused. */
export const VARINT_BYTES_MAX = 5;

/** Bytes of a varint of 64 bits. A longer one is refused. */
export const VARLONG_BYTES_MAX = 10;

/** Copies of small records share a block of this many bytes, so one of them keeps that much in memory. */
export const COPY_BLOCK_BYTES = 8_192;

/** Bytes that a builder allocates at first. It doubles them when they are full. */
export const BUILDER_BYTES_FIRST = 1024;

/**
 * The maximum size of a batch, because its length field has 31 bits. A builder accepts no record that would exceed
 * this.
 */
export const BATCH_BYTES_MAX = 0x7fff_ffff;

/**
 * The maximum decompressed size of a batch, if the reader sets no limit. A larger batch is rejected with `tooLarge`,
 * and the reader can continue after it. The maximum ratio is high, because zstd compresses a megabyte of zeros at a
 * ratio of 20,000 to 1.
 */
export const DECOMPRESSION_LIMITS: DecompressionLimits = { outputBytesMax: 128 * 1024 * 1024, ratioMax: 100_000 };

/** Bytes of a compressed batch that a node decompresses in the main thread. A larger one goes to the worker pool. */
export const MAIN_THREAD_BATCH_BYTES_MAX: number = 16 * 1024;

/** The maximum decompressed size of such a batch. If it is larger, the batch goes to the worker pool. */
export const MAIN_THREAD_OPENED_BYTES_MAX: number = 128 * 1024;

/** Voters in a leader change record. A longer list is refused. */
export const VOTERS_MAX = 1000;

/**
 * The largest timestamp of a record, so that every difference of two timestamps is a safe integer. A builder accepts
 * none above it.
 */
export const TIMESTAMP_MS_MAX: number = Number.MAX_SAFE_INTEGER - 1;

/** Small batches that the event loop shares with worker threads at a time; a power of two. It opens further ones itself. */
export const BATCH_RING_SLOTS = 128;
