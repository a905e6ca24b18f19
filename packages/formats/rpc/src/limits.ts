/** The bounds of this package, each with its effect. */

/**
 * Elements of all repeated fields in one request. A message with more is refused with `invalidArgument`, because a few
 * bytes could otherwise become very many objects.
 */
export const messageElementsMax = 200_000;

/** The same for a response. It may describe all partitions of a cluster, each with its replicas and in-sync replicas. */
export const responseElementsMax = 8_000_000;

/** The nesting of unknown groups that a decoder skips. Deeper ones are refused with `invalidArgument`. */
export const skippedGroupDepthMax = 32;

/** Bytes of the buffer that short messages share. A longer message gets its own memory. */
export const sharedWriterBytes = 65_536;

/**
 * Bytes of the shortest byte string that is sent without a copy, if its owner allows it. For shorter ones a copy is
 * cheaper.
 */
export const uncopiedBytesMin = 4_096;

/** Bytes of the shortest part of a request that a client writes separately. Shorter parts are joined, which saves writes. */
export const sentPieceBytesMin = 32_768;

/** Bytes of the shortest socket read that we free ourselves. Shorter ones are left to the garbage collector. */
export const freedReadBytesMin = 4_096;

/** Bytes of the longest ASCII text that is decoded byte by byte. Longer text uses the platform's decoder. */
export const shortTextBytesMax = 64;

/** Queued bytes of one side of a call from which `write` returns false. Further messages are still queued. */
export const streamQueueBytesMax = 1_048_576;

/** The default deadline of a unary call, in milliseconds. Afterwards it fails with `deadlineExceeded`. */
export const unaryDeadlineMsDefault = 30_000;

/**
 * Bytes of a client's HTTP/2 flow-control windows, for one call and for all its calls together. At the limit, the
 * server stops sending.
 */
export const flowControlWindowBytes = 8_388_608;

/**
 * Bytes of one call that are on their way to a server, or wait until its handler reads them. At the limit, the client
 * stops sending. This also limits the throughput of a call to 2 MiB for each round trip, and the memory of a call that
 * the server has paused. `grpc/receive-windows.ts` explains why only uploads get more.
 */
export const serverStreamWindowBytes = 2_097_152;

/** `serverStreamWindowBytes` until a connection has logged in and begun a call, and the window of uploads when there are very many. */
export const smallestStreamWindowBytes = 65_536;

/** Bytes of all calls on one connection that are on their way to a server. At the limit, the client stops sending. */
export const serverConnectionWindowBytes = 8_388_608;

/** `serverStreamWindowBytes` of an upload while a server has no other. Node renews a window when half of it is used. */
export const uploadStreamWindowBytesMax = 33_554_432;

/** Milliseconds in which the uploads of a connection must send `busyUploadBytesMin`. */
export const uploadPeriodMs = 2_000;

/** With less, a connection gets the smallest window. That window has as many bytes, so the next burst enlarges it after one round trip. */
export const busyUploadBytesMin = 65_536;

/** Bytes of the largest pooled request that is read without a reservation. A larger one waits until the server has memory for it. */
export const unreservedRequestBytesMax = 65_536;

/** Milliseconds in which a request with a reservation must grow by `reservedProgressBytesMin`. */
export const reservationCheckMs = 5_000;

/** With less, the request loses its reservation and continues without one, so that a client which has stalled does not block the others. */
export const reservedProgressBytesMin = 65_536;

/** The checks within which a large request must arrive. For 4 MiB, that demands 512 KiB for each, so a few slow clients cannot hold all memory. */
export const reservationChecksMax = 8;

/** `serverConnectionWindowBytes` on a connection for uploads. */
export const uploadConnectionWindowBytes = 67_108_864;

/**
 * Characters of an error message in a status; a non-ASCII character counts as 6 to 12. The rest is cut off, because
 * headers are limited.
 */
export const statusMessageCharsMax = 2_048;

/** Milliseconds without a call after which a server closes a connection. Clients reconnect automatically. */
export const connectionIdleMsMax = 1_800_000;

/** Milliseconds between pings on an idle connection, from both sides. */
export const keepaliveIntervalMs = 30_000;

/**
 * Milliseconds until a ping must be acknowledged. Then the connection counts as lost, and its calls fail with
 * `unavailable`.
 */
export const keepaliveResponseMsMax = 10_000;

/**
 * Milliseconds until a server must have accepted a connection and sent its first data. Then the connection is dropped,
 * its calls fail with `unavailable`, and the next call connects again.
 */
export const firstDataMsMax = 5_000;

/** Milliseconds that the connection of a closed channel has to send its last data. Then it is dropped. */
export const closingMsMax = 5_000;

/** Pings during the longest silence that a channel allows. */
export const pingsPerSilence = 2;

/** Checks for received data during that time. A silent connection is dropped at most one check later. */
export const checksPerSilence = 8;

/**
 * Calls that a client may abort on one connection, in addition to `resetsForgottenPerSecond`. Then new calls use
 * another connection, and the first one closes after its last call.
 */
export const resetsPerConnectionMax = 500;

/**
 * After a call with a higher HTTP/2 stream id, new calls use another connection. Ids end at 2^31 - 1 and are never reused, and the gRPC
 * library keeps a connection that has none left. The ids above this one are for calls that start before that call ends.
 */
export const streamIdMax: number = 2 ** 30;

/** Aborted calls that a client stops counting in each second. */
export const resetsForgottenPerSecond = 25;

/**
 * Streams that a connection of a server may have for each open call that it serves. Node counts an aborted call until
 * the event loop turns, and Node 26 fails a call beyond the streams with `RESOURCE_EXHAUSTED`. With 100 calls, a client
 * may abort all of them and open 100 others at once. Calls beyond the streams wait at the client.
 */
export const streamsPerOpenCall = 2;

/**
 * Milliseconds between two look-ups of a server's host name after lost connections. The library waits 30 s, but a
 * container has a new address after its restart, and the first look-up may still return the old one.
 */
export const nameResolutionIntervalMs = 1_000;

/** Milliseconds that a connection waits for the look-up of a host name that was found before. Then it uses the last good addresses. */
export const lookupWaitMsMax = 200;

/** Host names whose last good addresses a process keeps. Above: the name with the oldest look-up is forgotten. */
export const hostNamesKeptMax = 1_000;

/** The pause before a server is contacted again, in milliseconds: before the first retry, and the maximum. */
export const reconnectBackoffMs = { first: 50, most: 2_000 } as const;

/**
 * Calls that an in-memory channel holds back at the server's stream limit. Further calls fail with `resourceExhausted`.
 */
export const heldCallsMax = 1_000;

/**
 * Milliseconds that a client has to read its last status from a server that is closing. Then the connection is dropped.
 */
export const lastStatusMs = 100;
/**
 * Bytes of small items that are combined into one message. Above: the message is sent immediately, and the next one
 * begins.
 */
export const packBytesMax: number = 256 * 1024;
/** Small items that are combined into one message. Above: the message is sent immediately, and the next one begins. */
export const packItemsMax = 500;

/** Bytes of the request of a health call, which needs no login. Above: the call fails with `resourceExhausted`. */
export const healthRequestBytesMax = 1_024;

/** Milliseconds in which a call must log in on a new connection to a gRPC port with logins. Then the connection is closed. */
export const grpcLoginMsMax = 25_000;

/** Such connections of one address and their calls together, each with at most 64 KiB. Above: its oldest one is closed. */
export const openBeforeLoginPerHostMax = 1_024;

/** The same for all addresses. Above, or when the port is full: the oldest one of the address with the most is closed. */
export const openBeforeLoginMax = 2_048;

/** The longest path of a Unix socket on macOS. A socket with a longer path is created in the temporary directory instead. */
export const socketPathBytesMax = 103;

/** How long a TLS connection that has not asked for HTTP/2 may stay silent. Then it is closed. */
export const foreignClientMsMax = 10_000;
