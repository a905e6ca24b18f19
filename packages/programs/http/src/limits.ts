/** The limits of this package, each with its effect. */

/** Bytes of the body of an HTTP request. Above: the answer is 413. */
export const httpBodyBytesMax: number = 4 * 1024 * 1024;
/** Bytes of the bodies of all HTTP requests that have no answer yet. Above: the answer is 503. */
export const httpBodiesBytesMax: number = 64 * 1024 * 1024;
/** Records that one HTTP request writes or reads. Above: the answer is 400. */
export const httpRecordsMax = 10_000;
/** Bytes of records after which an HTTP answer ends. Its cursor leads to the rest. */
export const httpReadBytesMax: number = 4 * 1024 * 1024;
/** Milliseconds in which an HTTP request must have written or read its records. Then the answer is 504. */
export const httpRecordsMsMax = 20_000;
/** HTTP requests that read or follow records at the same time, on one node. Above: the answer is 503. */
export const httpReadersMax = 100;
/** Partitions that one HTTP request reads, because its cursor must fit into a header. Above: name the partitions. */
export const httpPartitionsMax = 512;
/** Bytes that one reader fetches ahead. Above: it stops fetching. */
export const readerPrefetchBytes: number = 2 * 1024 * 1024;
/** Decompressed bytes of a batch that is read over HTTP. Above: the answer is 422. */
export const httpBatchBytesMax: number = 32 * 1024 * 1024;
/** Milliseconds after which a quiet stream of events gets a comment, so that proxies keep it open. */
export const eventsQuietMs = 10_000;
/** Callers whose clients stay open between their requests. Above: those of the least recent one are closed. */
export const idleCallersMax = 32;
/** Milliseconds without a request after which the clients of a caller are closed. */
export const callerIdleMs = 60_000;
