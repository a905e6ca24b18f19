/** The shares of memory for each kind of work, and the bounds of a shutdown. The settings are in settings.ts. */

/** Milliseconds that a shutdown waits for requests in flight. Then their connections are closed. */
export const stopGraceMsDefault = 5000;

/**
 * The share of `memory.max.bytes` for requests, from their arrival until their response, unless
 * `queued.max.request.bytes` is set. At the limit, the node stops reading from connections.
 */
export const requestMemoryShare = 0.375;
/**
 * The share of `memory.max.bytes` for the decoded objects of all pending large requests. Beyond it, the next one
 * waits, unless it is the only one.
 */
export const requestObjectsMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` for bytes that are read ahead, over all connections. At the limit, connections that
 * wait for responses are not read.
 */
export const readAheadMemoryShare: number = 1 / 32;
/**
 * The share of `memory.max.bytes` that the busy SDK producers divide among their HTTP/2 windows. Each gets between 64 KiB and 32 MiB,
 * and can send at least half of that in each round trip.
 */
export const uploadWindowMemoryShare: number = 3 / 32;
/**
 * The share of `memory.max.bytes` for fetched batches that have not been sent yet, across all connections. At the
 * limit, fetches first return less data, and then wait.
 */
export const responseMemoryShare: number = 1 / 8;
/** The share of `memory.max.bytes` for the tail caches of all logs. Older batches are read from files. */
export const tailCacheMemoryShare: number = 3 / 64;
/** The share of `memory.max.bytes` for bytes that are read ahead from the files of all logs. */
export const fileReadAheadMemoryShare: number = 1 / 32;
/** The share of `memory.max.bytes` for the loaded indexes of closed segments. Others are loaded again when needed. */
export const indexCacheMemoryShare: number = 1 / 64;
/**
 * The share of `memory.max.bytes` for the write queues of all logs. Above this limit, the node stops reading from
 * producer connections until half of the queued data is written.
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
/** The share of `memory.max.bytes` for paths and values of coordination keys on the metadata leader. Exceeding it fails with POLICY_VIOLATION. */
export const coordinationMemoryShare: number = 1 / 8;

/** The share of `memory.max.bytes` for waiting produce and fetch requests; each counts as `parkedRequestBytes`. */
export const parkedRequestsMemoryShare: number = 3 / 64;
/** The smallest effective value of `queued.max.request.bytes`, because a few ordinary requests must fit. */
export const queuedBytesMin: number = 1024 * 1024;
/** Bytes that are counted for a waiting produce or fetch request. */
export const parkedRequestBytes: number = 2 * 1024;

/** Partitions that are closed at shutdown before other work gets its turn. */
export const partitionsClosedPerTurnMax = 64;

/** Milliseconds that a shutdown waits until other brokers have taken over the leaderships. Then it continues without that. */
export const shutDownMsMax = 3000;
/** Milliseconds that a shutdown waits until the session is closed. Then the session expires by itself. */
export const leaveMsMax = 2000;
