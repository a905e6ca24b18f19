/** Bytes of records in one response from the source, chosen so that the response fits a pooled buffer. A larger batch is fetched on its own. */
export const fetchBytesMax: number = 4 * 1024 * 1024 - 128 * 1024;
/** The source holds a fetch this long if it has no new records. */
export const fetchWaitMs = 500;
/** The wait of a fetch, and the pause of its loop, while a partition is about to be ready again. */
export const busyWaitMs = 10;
/** A partition is left out of fetches while its followers lack this many bytes, so that they stay in sync. */
export const uncommittedBytesMax: number = 16 * 1024 * 1024;
/** Each request lists all its partitions. When they have caught up, the loop pauses 1 ms for this many of them. */
export const partitionsPerPauseMs = 20;
/** The first pause after a failure. It doubles up to `retryMsMax`. */
export const retryMsMin = 100;
/** The longest pause between attempts. A partition that reaches it logs its problem. */
export const retryMsMax = 3000;
/** The leaders and topic ids of the source are read at least this often. */
export const routesAgeMsMax = 10_000;
/** The interval in which leaders follow the source's start, and take the next step of a promotion. */
export const upkeepMs = 250;
/** Changes of the metadata within this time are applied together, because each pass visits all partitions. */
export const reconcileDelayMs = 20;
/** The partitions of one command with checkpoints or the steps of a promotion. The others follow with the next one. */
export const reportsPerCommandMax = 2000;
/** The remembered ends of the source for each partition. With more, every second one goes, and the lag in seconds is rounded up. */
export const lagSamplesMax = 64;
/** A partition that has caught up reports no lag in seconds until the source has been silent this long. */
export const silenceMsMax = 2000;
/** A compacted mirror topic stops at the next gap in its offsets if it lags by more than both `delete.retention.ms` and this time. */
export const compactedLagMsMin = 3_600_000;
/** A compacted partition stores its progress this often within that time. So it may stop for a lag that is shorter by one such part. */
export const checkpointsPerRetention = 24;
/** The interval in which a broker measures its use of a mirror's rate, and borrows what the others leave. */
export const rateWindowMs = 1000;
