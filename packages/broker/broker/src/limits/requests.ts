/** The bounds of requests: waiting times, work in one turn, and quotas. */

/**
 * The maximum pause after a large request, in milliseconds, during which other work has the event loop. Usually the
 * pause is as long as the request took.
 */
export const largeRequestRestMsMax = 250;
/** Topics that one Metadata request describes before other work gets its turn. */
export const topicsDescribedPerTurnMax = 500;
/** Topics that one metadata command deletes. A request with more topics needs several, and other work runs in between. */
export const topicsDeletedPerCommandMax = 500;
/**
 * In a fetch session, a response of this size takes no further partition, unless the client waits for more. The Java consumer allows 50 MiB, which is
 * more than the buffer pool keeps, and has nothing to do while they are read.
 */
export const fullResponseBytes: number = 16 * 1024 * 1024;
/** Partitions that one fetch or lookup reads before other work gets its turn. */
export const partitionsReadPerTurnMax = 500;
/** Topics and brokers whose configs one request describes before other work gets its turn. */
export const resourcesDescribedPerTurnMax = 100;
/**
 * The maximum time that a produce request waits for its acknowledgement, in milliseconds. Then REQUEST_TIMED_OUT. A
 * shorter timeout of the client covers only the wait for other replicas.
 */
export const produceWaitMsMax = 300_000;
/**
 * The maximum time that DeleteRecords waits until the followers have deleted the records, in milliseconds. Then REQUEST_TIMED_OUT, and the
 * followers still delete them.
 */
export const deletionWaitMsMax = 300_000;
/** The time that DeleteRecords waits for the followers if the client names none, in milliseconds. */
export const deletionWaitMs = 15_000;
/** The maximum time that a fetch waits for records, in milliseconds. Then it returns the available ones. */
export const fetchWaitMsMax = 300_000;
/** Records of a rejected batch that a response lists. The other records are rejected too. */
export const recordFaultsMax = 10;
/**
 * Waiting produce and fetch requests of the whole broker, however much memory it has. Beyond it, produce requests are
 * refused with a retriable error.
 */
export const parkedRequestsMax = 100_000;
/**
 * The share of the waiting requests that may be fetches. Beyond it, a fetch is answered immediately, and its connection
 * is not read for `unparkedFetchPauseMs`.
 */
export const parkedFetchesShare = 0.9;
/**
 * Milliseconds for which a connection is not read if its fetch should have waited but there was no room; less if the
 * fetch's own wait time is shorter.
 */
export const unparkedFetchPauseMs = 1000;
/** The maximum time that an administrative request waits for readiness, in milliseconds. Then REQUEST_TIMED_OUT. */
export const adminWaitMsMax = 300_000;
/**
 * The maximum time until an automatically created topic accepts writes, in milliseconds. Then LEADER_NOT_AVAILABLE, and
 * the client retries.
 */
export const autoCreateWaitMsMax = 10_000;
/**
 * Topics that one Metadata request may create. The others get UNKNOWN_TOPIC_OR_PARTITION, and the client can request
 * them again.
 */
export const autoCreateTopicsPerRequestMax = 100;
/**
 * Partitions in all fetch sessions together. Beyond it, no new session is created, and a session that would grow is
 * removed. Its client then sends full fetches.
 */
export const fetchSessionPartitionsMax = 500_000;
/** Producers that wait for a new block of ids. Beyond it: COORDINATOR_LOAD_IN_PROGRESS, which clients retry. */
export const producerIdWaitersMax = 10_000;
/** Partitions in one response to DescribeTopicPartitions. The cursor leads to the remaining ones. */
export const describedPartitionsMax = 2000;
/**
 * Clients (pairs of user and client id) whose quotas are cached. Beyond it, the least recently used one is removed and
 * looked up again when needed.
 */
export const quotaClientsMax = 10_000;
/** Windows that measure clients with quotas. Beyond it, an idle one is removed, or else the oldest. */
export const quotaWindowsMax = 20_000;
/** Characters of a client id that count for quotas. Longer ids with the same beginning share a quota. */
export const quotaClientIdCharsMax = 256;
/**
 * The maximum time for which a client over its quota is not read, in milliseconds. Then one more request is read and
 * checked.
 */
export const throttleMsMax = 300_000;
/**
 * The maximum delay of a single gRPC response because of a quota, in milliseconds. If the deadline of the call is near,
 * the maximum is half of the remaining time. Then the response is sent, and the next call is checked.
 */
export const heldAnswerMsMax = 10_000;
