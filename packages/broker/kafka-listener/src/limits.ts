/** The bounds of Kafka connections, their frames and their requests. */

/**
 * The smallest valid request, in bytes: key, version, correlation id and the length of a missing client id. A smaller
 * size closes the connection.
 */
export const frameBytesMin = 8;
/** Milliseconds that a client may go without sending a byte in the middle of a frame. Then the connection is closed. */
export const frameSilenceMsMax = 30_000;
/**
 * Bytes per second that a frame must reach on average after its first `frameSilenceMsMax`. A slower connection is
 * closed.
 */
export const frameBytesPerSecondMin: number = 64 * 1024;
/**
 * Replaces `frameSilenceMsMax` while other requests are waiting for memory. The time also runs while the connection is
 * paused because its client does not read responses or exceeds a quota. Afterwards the frame must reach
 * `frameBytesPerSecondPressed`.
 */
export const frameSilenceMsPressed = 2000;
/**
 * Bytes per second that a frame must reach on average after `frameSilenceMsPressed`, while other requests wait for
 * memory. A slower connection is closed; the client can connect again.
 */
export const frameBytesPerSecondPressed: number = 256 * 1024;

/** Requests on one connection that are waiting for a response. At the limit, the node stops reading from the connection. */
export const requestsInFlightPerConnectionMax = 100;
/**
 * Bytes of these requests. Beyond it, the connection is not read, so that a producer is not so far ahead of the followers
 * that they must read its records from files.
 */
export const requestBytesInFlightPerConnectionMax: number = 16 * 1024 * 1024;
/**
 * Fetches of one connection that wait for records. At the limit, the connection is not read. Kafka's limit is one,
 * because its clients send only one.
 */
export const fetchesWaitingPerConnectionMax = 8;
/** Share sessions on a node; a member has one on each node from which it fetches. Exceeding it fails with SHARE_SESSION_LIMIT_REACHED. */
export const shareSessionsMax = 10_000;
/** Partitions in a share session. Exceeding it fails with INVALID_REQUEST, and the session ends. */
export const sharePartitionsPerSessionMax = 10_000;
/** Characters of a member's id in a share session. Above: INVALID_REQUEST. */
export const shareMemberIdCharsMax = 255;
/** Milliseconds that ShareFetch waits for records, even if the request asks for a longer wait. */
export const shareWaitMsMax = 30_000;
/**
 * Bytes that are read ahead on a connection that waits for earlier responses, plus one chunk. Beyond it, the connection
 * is not read, and the broker notices a disconnected client only later.
 */
export const readAheadBytesMax: number = 64 * 1024;
/** Bytes of a request that carries no records. If a request is larger, the node closes the connection and logs the reason. */
export const plainRequestBytesMax: number = 16 * 1024 * 1024;
/**
 * Bytes from which a request without records counts as large. Large ones run one at a time, when there is memory for
 * their decoded objects.
 */
export const largeRequestBytesMin: number = 64 * 1024;
/** Bytes that are counted for each decoded element of a request (a topic, a partition) until the response. */
export const requestElementBytes = 512;
/** Responses up to this size are combined into one write. Larger ones are written alone. */
export const gatheredResponseBytesMax: number = 64 * 1024;
/**
 * Milliseconds that a client may leave its responses unread while others wait for response memory. Then the connection
 * is closed; the client can connect again.
 */
export const answerStallMsMax = 10_000;
/** Milliseconds between two checks for idle connections and slow frames. */
export const connectionSweepMs = 1000;

/** Milliseconds in which a Kafka connection must complete its login. Then it is closed. */
export const loginMsMax = 25_000;
/** Requests that a Kafka connection may send before its login is complete. One more closes the connection. */
export const requestsBeforeLoginMax = 10;

/**
 * The maximum pause after a large request, in milliseconds, during which other work has the event loop. Usually the
 * pause is as long as the request took.
 */
export const largeRequestRestMsMax = 250;
/** Topics that one Metadata request describes before other work gets its turn. */
export const topicsDescribedPerTurnMax = 500;

/** Topics and brokers whose configs one request describes before other work gets its turn. */
export const resourcesDescribedPerTurnMax = 100;

/**
 * Milliseconds for which a connection is not read if its fetch should have waited but there was no room; less if the
 * fetch's own wait time is shorter.
 */
export const unparkedFetchPauseMs = 1000;

/**
 * Partitions in all fetch sessions together. Beyond it, no new session is created, and a session that would grow is
 * removed. Its client then sends full fetches.
 */
export const fetchSessionPartitionsMax = 500_000;

/** Partitions in one response to DescribeTopicPartitions. The cursor leads to the remaining ones. */
export const describedPartitionsMax = 2000;

/** Milliseconds between two attempts to open the Kafka port of a former primary again. The broker is not ready until one succeeds. */
export const reopenPortMs = 1000;
