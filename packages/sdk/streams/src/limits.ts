/** The limits of stream processing. */

/** The latest event time, in the year 4199. A record with a later or a negative time fails, and `onError` applies. */
export const eventTimeMsMax: number = 2 ** 46 - 1;

/** The size of a key in the store of a window or join. A record with a larger key fails, and `onError` applies. */
export const windowKeyBytesMax = 65_535;

/** The hopping windows that contain one record. A topology with more is refused. */
export const windowsPerRecordMax = 10_000;

/** Changed store entries and unsent records of an instance. With more, it commits before `commitIntervalMs` is over. */
export const uncommittedEntriesMax = 100_000;

/** The size of the unsent records of an instance. With more, it commits before `commitIntervalMs` is over. */
export const unsentBytesMax: number = 16 * 2 ** 20;

/** The records of one poll. A partition with as many waiting records is paused. */
export const pollRecordsMax = 2_000;

/** The longest wait for records. Ticks and idle timeouts are checked at least so often. */
export const pollMsMax = 100;

/** The waiting calls of `mapAsync`, as a multiple of its concurrency. With more, its task takes no record. */
export const waitingCallsFactorMax = 4;

/** The entries that a scan reads from a store at a time. */
export const pageEntriesMax = 1_024;

/** The ids in one chunk of a sorted set. A larger chunk is split. */
export const chunkIdsMax = 256;

/** The memory that a cached entry is assumed to take beside its key and value. */
export const cachedEntryBytes = 160;

/** The part of a key that lmdb stores as it is. The rest is replaced by a hash. */
export const diskKeyBytesMax = 1_900;

/** The room for the framing of a record and for the headers of a dead letter, below `maxRequestSize`. */
export const recordReserveBytes = 256;

/** The length of the error text in the header of a dead letter. A longer one is cut. */
export const errorTextCharsMax = 1_000;

/** Changelogs keep deletions this long. Local state that is older and behind its changelog is restored from the start. */
export const deletionsKeptMs = 86_400_000;

/** The pause between two looks at the members of the group, for standbys. */
export const standbyCheckMs = 2_000;

/** The pause between two deletions of processed records from repartition topics. */
export const purgeIntervalMs = 30_000;

/** The pause between two looks at committed offsets, while a caller waits for them. */
export const progressCheckMs = 50;

/** The pause before an instance joins its group again after a failure. */
export const rejoinPauseMs = 500;

/** The shortest segment of a timeline. A look-up reads each segment of its range, and entries expire by segments. */
export const segmentMsMin = 1_000;

/** The time for which one task processes records without a pause. Heartbeats, commits and the other tasks come next. */
export const sliceMsMax = 50;

/** The longest wait for records while a restore or a merge by time may only lack a transaction marker, which ends no poll. */
export const markerPollMs = 10;

/** The pause between two log lines about the progress of a restore. */
export const restoreReportMs = 5_000;
