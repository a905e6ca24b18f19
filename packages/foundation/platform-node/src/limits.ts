/** All bounds of the platform for Node. */

/** Buffers of one gathered write, equal to IOV_MAX on Linux. A longer list needs several calls. */
export const writevChunksMax = 1024;

/** Bytes of one write or read call, below the kernel's limit of 2 GiB. More bytes need several calls. */
export const callBytesMax: number = 2 ** 30;

/** Bytes of a write that shares its hand-over to the thread pool with others. A larger one is handed over alone. */
export const gatheredWriteBytesMax: number = 256 * 1024;

/** Writes of one turn from which they are handed over together. Fewer ones are handed over one by one. */
export const gatheredWritesMin = 4;

/** Writes that could have been gathered before the first list is created, because lists delay the end of the process. */
export const writeListsAfterWrites = 1024;

/** Lists of writes that run at the same time. Further writes wait, so syncs and reads find a free thread. */
export const writeListsMax = 2;

/** Writes of one list. The next list takes the others. */
export const writeListWritesMax = 128;

/** Buffers of all writes of one list. The next list takes the others. */
export const writeListChunksMax = 1024;

/** Bytes from which a list takes no further write, so that the first writes do not wait long for the last ones. */
export const writeListBytesMax: number = 1024 * 1024;

/** Milliseconds after a synced write for which other file calls leave one thread of the pool free. */
export const threadReservedMs = 30_000;

/** File calls in the pool for each of its threads, while none is reserved or turns are long. Further calls wait, except writes. */
export const fileCallsPerThreadMax = 8;

/** For each millisecond by which the turns of the event loop exceed this, one more file call enters the pool. */
export const shortTurnMs = 1;

/** Milliseconds after which a running file call no longer keeps others waiting. */
export const fileCallHungMs = 1000;

/** Entries of a directory that are removed at the same time. */
export const removalsAtOnceMax = 2;

/** The longest timer of Node, in milliseconds. A longer delay uses several timers. */
export const timerStretchMsMax: number = 2 ** 31 - 1;

/** Connections that wait for `accept` on a port. The kernel may lower this. Beyond it, clients connect slowly. */
export const acceptBacklog = 4096;

/**
 * Bytes of the buffer into which all accepted connections are read. More data needs further reads. It is a little above the 64 KiB
 * that the Kafka listener collects of a frame before it takes memory for it, so that one read is enough for that.
 */
export const readBufferBytes: number = 68 * 1024;

/** Bytes of one read into the memory of a connection's handler. More data needs further reads. */
export const directReadBytesMax: number = 256 * 1024;

/**
 * Queued bytes of a connection from which `write` returns false. Further writes are still accepted; the caller must
 * limit them.
 */
export const connectionHighMarkBytes: number = 1024 * 1024;

/** Bytes that one connection sends from files before other work gets its turn. More would often fill the socket, which costs a copy. */
export const rangeBytesPerTurnMax: number = 1024 * 1024;

/** Bytes of a range that are copied when the socket is full. The end of that write shows that the socket has room again. */
export const fullSocketPieceBytes = 4096;

/** Random bytes that are requested from the system at once. */
export const randomPoolBytes = 4096;

/** Attempts to repair the empty store of a directory lock. Then locking fails. */
export const lockRepairsMax = 1;

/** Lines of a scrape that are formatted before other work gets its turn, plus at most one metric. */
export const linesPerTurnMax = 500;

/** Milliseconds for which a scrape may block other work, plus at most one metric. */
export const scrapeTurnMsMax = 5;

/** Milliseconds between two samples of the event loop's delay. Shorter delays are not measured. */
export const eventLoopSampleMs = 20;

/** Milliseconds without data on a connection after which the kernel checks whether the peer is still there. */
export const keepAliveDelayMs = 60_000;

/** Entries that an iteration fetches from a key-value store at once. */
export const entriesPerFetch = 256;
/** Bytes after which it fetches no more of them. Each fetch is a round trip to another thread. */
export const bytesPerFetch: number = 1024 * 1024;

/** Bytes of log lines that wait to be written. Additional lines are dropped and counted (`ottla_log_lines_dropped_total`). */
export const logWaitingBytesMax: number = 4 * 1024 * 1024;

/** Bytes of log lines from which a write takes no further lines. The next write takes them. */
export const logWriteBytes: number = 64 * 1024;

/** Milliseconds until log lines are written again to a terminal or pipe that accepted nothing. */
export const logRetryMs = 100;

/** Milliseconds for which an ending process waits for the reader of its log lines. Then they are dropped. */
export const logFlushMsMax = 1000;

/** Worker threads of one node. Further tasks wait. */
export const workersMax = 4;

/** Short tasks that one worker has at a time. Further ones wait in the pool. */
export const shortTasksPerWorkerMax = 8;

/** Input of the short tasks of one worker from which the next one goes to an idle worker, if there is one. */
export const shortTaskBytesHigh: number = 256 * 1024;

/** Milliseconds for a TLS handshake, from the opening of its connection. Then the connection is closed. */
export const tlsHandshakeMsMax = 10_000;

/** Unfinished TLS handshakes of one listener. Above this limit, the oldest one is dropped. */
export const tlsHandshakesMax = 1_024;

/** Milliseconds that a gRPC client in plain text has to read why a TLS port refuses it. Then the connection is closed. */
export const plainRefusalMsMax = 2_000;

/** Milliseconds between two checks whether the PEM files of a node have changed. */
export const pemCheckIntervalMs = 1_000;

/** Bytes of one PEM file. A larger one is refused. */
export const pemFileBytesMax: number = 1024 * 1024;

/** Milliseconds before the end of its certificate from which a node warns. */
export const certificateWarningMs: number = 14 * 86_400_000;

/** Milliseconds that a write of log lines may take before the thread pool is tested, and that this test may take. Then another thread writes. */
export const logPoolWaitMsMax = 1500;

/** On Windows, the waits before a call is repeated whose file another program has open. After the last one, the call fails. */
export const busyFileWaitsMs: readonly number[] = [1, 10, 50, 100, 250, 500, 1000, 1000];

/** A larger block size of a volume may be only its preferred size of a transfer, so the system is asked for the real one. */
export const plausibleBlockBytesMax: number = 64 * 1024;

/** Fake timers that do not fire within this real time count as stopped, and the calls that wait for them reject. Tests time out after 5 s. */
export const fakeTimersWaitMsMax = 1_000;
/** Milliseconds between two checks for HTTP/2 connections with TLS that were reset during a write. */
export const failedWriteCheckMs = 1_000;

/** Timers with a shorter delay in milliseconds fire as soon as Node can. The others may fire a millisecond later, to share a wake-up. */
export const shortTimerMsMax = 20;

/** Milliseconds between two releases of free memory by an idle node. */
export const memoryReleaseMs = 15_000;
/** A node counts as idle for that if its event loop was busy for less than this share of the time. */
export const idleBusyShareMax = 0.05;
