/** The bounds of the gRPC listener. */

/**
 * Bytes of one part of a metadata snapshot that a client saves. The last record may exceed this. The remaining records
 * are in the next part.
 */
export const snapshotPartBytesWanted: number = 1024 * 1024;
/**
 * Records of one part of such a snapshot, because a part is encoded in one turn of the event loop. The remaining
 * records are in the next part.
 */
export const snapshotPartRecordsMax = 2_000;

/**
 * Milliseconds between a change in a group and the new assignments of its gRPC members. Changes in this time cause one
 * request for each member.
 */
export const groupChangeDelayMs = 10;

/**
 * Milliseconds without a request before the stream of a group member breaks. After a longer silence, the break does not count as a crash,
 * and the session timeout applies. It is above the SDK's 5 s between heartbeats, and below the 10 s after which a ping without a response closes
 * a connection.
 */
export const crashedSilenceMsMax = 8_000;

/** Milliseconds by which the reconnect timeout of a group member may fire late. Above: the node was paused, and the time starts again. */
export const reconnectTimerLateMsMax = 500;

/** Requests of one gRPC stream without a response. At the limit, the stream is not read. */
export const streamRequestsInFlightMax = 100;
/** The same for reads by key, of which most wait for a record. */
export const keyReadsInFlightMax = 1_000;
/** Requests of one coordination stream without a response. At the limit, the stream is not read. */
export const coordinationCallsInFlightMax = 1_000;
/**
 * Concurrent reads of lists and elections of one coordination stream, because their responses are long. The others
 * wait. They also wait while the client does not read its responses.
 */
export const coordinationLongReadsMax = 8;
/**
 * Requests in one message of a coordination stream. Above: the stream ends with `INVALID_ARGUMENT`, and none of them is
 * served.
 */
export const coordinationCallsPerMessageMax = 1_000;
/**
 * Bytes of paths and values in one list of keys, unless a single key is larger. The next request returns the remaining
 * keys.
 */
export const listBytesMax: number = 1024 * 1024;
/** Bytes of the response that lists the candidates of one election. Above: INVALID_REQUEST; the client sets a smaller limit. */
export const electionBytesMax: number = 4 * 1024 * 1024 - 1024;
/** Sessions in one page of a list. The next request returns the next page. */
export const sessionsPerListMax = 1_000;
/** Elections or locks in one page of a list. The next request returns the next page. */
export const electionsPerListMax = 1_000;
/** Candidates of each election in a list of elections. The others are only counted. */
export const candidatesListedMax = 100;
/** Recorded times of revisions, for the ages of sessions, locks and leaders. Above: old ages become less precise. */
export const revisionTimesMax = 4_096;
/** The shortest interval in milliseconds between two recorded times of revisions: the precision of ages. */
export const revisionTimesMsMin = 1_000;
/** Prefixes and elections of one watch. Exceeding it fails with INVALID_REQUEST. */
export const watchPartsMax = 100;
/**
 * Bytes of one batch into which single records are packed, unless a single record is larger. Then the next batch
 * begins.
 */
export const publishBatchBytesMax: number = 512 * 1024;
/** Bytes of published records without a key that go to one partition in a row. Then the next partition has its turn. */
export const publishTurnBytesMax: number = 64 * 1024;
/** Milliseconds that a published record waits for its acknowledgement. Then REQUEST_TIMED_OUT. */
export const publishWaitMs = 30_000;
/** Messages in one response of a subscription, if the request contains no number. */
export const messagesInFlightDefault = 500;
/** The maximum number of messages in one response of a subscription. */
export const messagesInFlightMax = 10_000;
/**
 * Bytes of one response of a subscription, unless a single message is larger. The remaining messages are in the next
 * response. By default, gRPC clients accept 4 MiB.
 */
export const subscriptionResponseBytesMax: number = 1024 * 1024;
/** Bytes of batches that a subscription reads at a time. It reads more when these are sent. */
export const subscriptionBytesMax: number = 1024 * 1024;
/** Milliseconds that a subscription waits for records. Then it checks for new partitions and waits again. */
export const subscriptionWaitMs = 5000;
/** Milliseconds that an administrative call waits for readiness if the request contains no timeout. */
export const adminWaitMsDefault = 30_000;

/** ACLs in one response of ListAcls. Further ones are on the next page. */
export const aclsPerListMax = 1_000;

/** Milliseconds after the expiry of a token in which begun writes may complete. Then the stream fails. */
export const expiredCallsMsMax = 1000;

/**
 * The maximum delay of a single gRPC response because of a quota, in milliseconds. If the deadline of the call is near,
 * the maximum is half of the remaining time. Then the response is sent, and the next call is checked.
 */
export const heldResponseMsMax = 10_000;

/** Outcomes in one message of a worker. Above: INVALID_ARGUMENT. */
export const workOutcomesMax = 10_000;
/** Milliseconds until the stream of a worker tries a failed delivery or heartbeat again. */
export const workRetryMs = 100;
/** Milliseconds between two reports to a worker that partitions cannot be read. */
export const workProblemMs = 5_000;
/** Jobs that a worker of a fair queue without order by key may prefetch: this share of a round, but at least `jobsMin`. A new key waits behind them. */
export const fairPrefetch = { share: 0.1, jobsMin: 50 } as const;
/** Records of one delivery to a worker that come with their earlier attempts. The worker's log has none for the others. */
export const workFailuresMax = 100;

/** Milliseconds between two inquiries about the jobs that a worker may not have received. */
export const workInquiryMs = 250;

/** The highest id of a worker. A stream with a higher one is rejected. */
export const workerIdMax: number = 2 ** 48;
