/** The shares of memory for each kind of work. */

/**
 * The share of `memory.max.bytes` for requests, from the frame to the response, unless `queued.max.request.bytes` is
 * set. At the limit, connections are not read.
 */
export const requestMemoryShare = 0.375;
/**
 * The share of `memory.max.bytes` for the decoded objects of all unanswered large requests. Beyond it, the next one
 * waits, unless it is the only one.
 */
export const requestObjectsMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` for bytes that are read ahead, over all connections. At the limit, connections that
 * wait for responses are not read.
 */
export const readAheadMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` for fetched batches that are not sent yet, over all connections. At the limit,
 * fetches return less, and then wait.
 */
export const responseMemoryShare: number = 1 / 8;
/** The share of `memory.max.bytes` for the tail caches of all logs. Older batches are read from files. */
export const tailCacheMemoryShare: number = 3 / 64;
/** The share of `memory.max.bytes` for bytes that are read ahead from the files of all logs. */
export const fileReadAheadMemoryShare: number = 1 / 32;
/** The share of `memory.max.bytes` for the loaded indexes of closed segments. Others are loaded again when needed. */
export const indexCacheMemoryShare: number = 1 / 64;
/**
 * The share of `memory.max.bytes` for the write queues of all logs. Above: the connections of producers are not read until
 * half of it is written.
 */
export const writeQueueMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` for the entries of the Raft log: one half for slow followers, the other one for entries
 * after the last snapshot. If a snapshot is larger than that half, the next one follows after as many bytes of entries.
 */
export const metadataLogMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` for the revisions that a node keeps for resumed watches. A watch that resumes at an older
 * revision gets the complete state.
 */
export const watchHistoryMemoryShare: number = 1 / 64;
/**
 * The share of `memory.max.bytes` for paths and values of coordination keys on the metadata leader. Above:
 * POLICY_VIOLATION.
 */
export const coordinationMemoryShare: number = 1 / 8;
/**
 * The share of the heap of Node.js for consumer groups, their members, assignments and offsets. Above: new groups are refused with
 * GROUP_MAX_SIZE_REACHED or INVALID_COMMIT_OFFSET_SIZE, and longer texts of offsets with OFFSET_METADATA_TOO_LARGE.
 */
export const groupHeapShare: number = 1 / 4;
/** The share of `memory.max.bytes` for waiting produce and fetch requests; each counts as `parkedRequestBytes`. */
export const parkedRequestsMemoryShare: number = 3 / 64;
/** The smallest effective value of `queued.max.request.bytes`, because a few ordinary requests must fit. */
export const queuedBytesMin: number = 1024 * 1024;
/** Bytes that are counted for a waiting produce or fetch request. */
export const parkedRequestBytes: number = 2 * 1024;
/** The smallest useful grant of response memory for a fetch, in bytes. If less is free, the fetch waits. */
export const fetchGrantBytesMin: number = 64 * 1024;
/** The share of the response memory that is reserved for clients that hold none, however slowly the others read. */
export const responseReserveShare = 0.25;
/**
 * The share of the remaining response memory that one fetch gets if only the reserve is free. A larger batch waits for
 * other memory.
 */
export const reservedGrantShare: number = 1 / 16;
