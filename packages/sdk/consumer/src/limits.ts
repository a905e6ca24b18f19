/** The bounds of this package, each with its effect. */

/**
 * Fetches that wait at one node at the same time. Partitions that get room meanwhile are requested when one of these is
 * complete.
 */
export const fetchesPerNodeMax = 4;

/** The maximum size of a response, because messages are bounded. A larger `fetchMaxBytes` is rejected. */
export const fetchBytesMax = 50_331_648;

/**
 * Milliseconds that a response may take in addition to `fetchMaxWaitMs`. Then the node counts as lost, and the request
 * is repeated.
 */
export const fetchGraceMs = 30_000;

/** The default timeout for looking up offsets, in milliseconds. */
export const offsetsTimeoutMsDefault = 60_000;

/**
 * Records that `run` has taken for `eachRecord` and not finished. Each partition has an equal share, so that a slow one does not stop the
 * others. At the limit, no more of the partition are taken until half of them are finished.
 */
export const unitsOpenMax = 1_000;

/** The smallest such share, however many partitions there are. */
export const unitsOfPartitionMin = 16;

/**
 * The part of `prefetchBytes` that the unfinished records of any partitions may fill in a run. Above it, only partitions below their equal
 * share of it get more, up to twice as much in total. It is small because a deserialized record takes several times its stored size.
 */
export const runPoolShare = 0.25;

/** The part of that pool that must be finished before a run with `eachRecord` takes more records. */
export const runRefillShare = 0.125;

/**
 * Milliseconds for which a member that is leaving its group tries to reach the coordinator. If it cannot, its
 * partitions are reassigned when its session times out.
 */
export const leaveTimeoutMsMax = 5_000;

/**
 * Milliseconds after which the offsets of partitions that the application has assigned itself are committed again, also if they have not
 * changed. Such a group has no members, so its offsets expire `offsets.retention.minutes` after the last commit.
 */
export const offsetsRenewalMs = 3_600_000;

/**
 * Milliseconds for which new partitions of a member wait until the start of those without a committed offset is found. Above: the others
 * are read, and the start is looked up again until the leader responds.
 */
export const startLookUpMsMax = 3_000;

/** Attempts to commit an offset of a topic that the coordinator does not know. Afterwards the topic counts as deleted. */
export const unknownTopicAttemptsMax = 4;

/**
 * Milliseconds for the first response of a coordinator to a new member, a commit or a look-up of offsets. Above: another node is asked for
 * the current coordinator. Each attempt has twice the time of the one before, up to `requestTimeoutMs`, or half of `sessionTimeoutMs`.
 */
export const coordinatorResponseMsMax = 5_000;

/**
 * Milliseconds in which a member must reconnect after its stream has broken, unless it has a `sessionTimeoutMs` or a `groupInstanceId`.
 * Above: the coordinator moves its partitions, and the member starts no more records until it has a response.
 */
export const reconnectTimeoutMs = 5_000;

/** Milliseconds for the first node that such a member asks after a break. Above: it asks another one, with twice the time. */
export const reconnectResponseMsMax = 1_000;

/** The longest pause between the attempts of such a member, in milliseconds, while it may still be in time. */
export const reconnectPauseMsMax = 250;

/** The successful loads of deserializers for one record. After that many, the record is deserialized without a further one. */
export const loadsOfRecordMax = 3;

/** Up to this number, `LastRecords` counts records by reading them. For a larger number, it counts offsets instead. */
export const lastRecordsMax = 10_000;

/** A poll that passes only markers returns after this time. */
export const lastRecordsPollMs = 10;

/** The time to commit and to leave the group after the timeout of `close`. Then the consumer disconnects. */
export const closeGraceMs = 1_000;

/** Milliseconds for which a consumer hands out buffered records without a pause. Then it lets the event loop run other work. */
export const timeSliceMs = 10;

/** Records after which such a slice begins. A slice costs a task, which a loop that waits for I/O would otherwise pay for each record. */
export const untimedRecordsMax = 20;

/** The default of `maxPollIntervalMs`. */
export const maxPollIntervalMsDefault = 300_000;

/** The part of `maxPollIntervalMs` after which a running handler is logged as `consumer.record.slow`. */
export const slowHandlerShare = 0.2;

/** Milliseconds between two checks of a run for slow handlers, and for the lag of partitions that are not fetched. */
export const runWatchMs = 5_000;

/** Milliseconds after which a dead letter is written again, if the cluster was not available. */
export const deadLetterRetryMs = 1_000;

/** Milliseconds for which a record may wait in a run until a `RetryLaterError` for it is logged as `consumer.record.postponed`. */
export const quietPostponementMsMax = 60_000;
