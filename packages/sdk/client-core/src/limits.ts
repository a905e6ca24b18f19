/** The bounds of this package, each with its effect. */

/** Bytes of requests on a stream that must pass a proxy. Then the client waits for the responses, and opens another stream. */
export const limitedStreamBytesMax = 1_000_000;

/** Streams with that limit after one broke near it. The next one has none, because the cause may have been a node's crash. */
export const limitedStreamsMax = 100;

/**
 * Bytes of a producer's requests that can wait for a response on a connection that other calls use too. Above this limit, the producer moves
 * to the client's second connection to that node.
 */
export const sharedInFlightBytesMax = 65_536;

/** Bytes that a producer sends on the shared connection after the second one has failed. Then it tries that one again. */
export const uploadRetryBytes = 67_108_864;

/** The maximum size of a message in either direction. A larger one fails its call with `resourceExhausted`. */
export const messageBytesMax = 67_108_864;

/** Nodes and bootstrap servers that a call to any node tries before it fails. */
export const attemptsPerCallMax = 8;

/** The bytes of one HTTP response. A longer one fails the call. */
export const httpResponseBytesMax = 67_108_864;

/** Bytes of a profile, or of a file with a password or a token. Above: refused. */
export const smallFileBytesMax = 65_536;

/** Topics in one metadata request. More topics need several requests. */
export const topicsPerRequestMax = 1_000;

/**
 * Milliseconds for the response to a request that can be repeated. Above: the next node is asked, with twice this time. The
 * last attempt has `requestTimeoutMs`.
 */
export const firstResponseMsMax = 1_500;

/**
 * Milliseconds by which a response to a produce or fetch request is late. Above: the client asks for the current leaders. If
 * another node leads one of the partitions, the request is sent there. Also the time between two such questions.
 */
export const responseLateMs = 1_000;

/** Watches that share a channel with the requests of their client. Additional ones get other channels. */
export const watchesOnFirstChannelMax = 25;

/** Watches on each of those channels: as many calls as one channel may have on the shared connections of a `Client`. Above: another one opens. */
export const watchesPerChannelMax = 50;

/** Bytes of a dead letter of a consumer or a connector. A larger one, or one that its topic refuses, ends the run, and its record is not committed. */
export const deadLetterBytesMax = 33_554_432;

/** Requests of one stream without a response. A further one fails immediately with `resourceExhausted`. */
export const streamRequestsMax = 1_000;

/** Characters of an invalid text that an error message contains. The rest is omitted. */
export const shownCharsMax = 60;

/** The longest timer of a client, 24.8 days in milliseconds. A longer one fires after this time. */
export const timerMsMax = 2_147_483_647;

/**
 * Bytes of unused memory that all clients of a process together keep for new batches. At the limit, the memory of stored
 * batches is freed.
 */
export const batchMemoryKeptBytesMax = 16_777_216;

/** The share of a token's lifetime after which its provider is asked for the next one. */
export const tokenRenewalShare = 0.8;
/** Milliseconds between two such questions while the token is still valid. */
export const tokenRenewalPauseMs = 1000;

/**
 * Links from a batch's span to the spans that sent its records. Additional links are dropped, as in the OpenTelemetry
 * SDK.
 */
export const spanLinksMax = 128;

/** A client warns if no node has responded within three such steps after its first call. It goes on trying. */
export const firstContactStepMs = 550;

/** Warnings that a logger remembers, so that it logs each only once. With more, it starts over. */
export const onceWarningsMax = 100;
/** Milliseconds by which a job can be delayed. Above: `InvalidOptionError`. */
export const delayMsMax: number = 366 * 86_400_000;

/** Milliseconds for which an `Admin` uses a standby because its other addresses are silent. Then it searches for the primary again. */
export const onlyReachableSiteMs = 10_000;

/** Characters of the bootstrap addresses that a call lists for the server to check. With more, the client compares the addresses itself. */
export const addressesHeaderCharsMax = 1024;

/** Milliseconds for which calls wait for the other bootstrap addresses after the first response, because one may lead to the real primary. */
export const comparisonGraceMs = 500;

/** After the primary site has given up its role, the effects of a switch are logged as `info` for this long, and then as warnings. */
export const switchGraceMs = 30_000;

/** The addresses of the primary site that a client remembers in order to recognize a switch. With more, it starts over. */
export const primaryAddressesMax = 256;
/** Fields and elements below one class instance that are saved while a serializer loads. Above: the client reads the rest after the load. */
export const instanceMembersMax = 1_000;

/** Attempts of a unary call that interceptors repeat: the first, and one for each of the two refusals that `ClusterCheck` can resolve. Then it fails. */
export const unaryAttemptsMax = 3;

/** Characters of an error that are sent for the dead letter. */
export const reasonCharsMax = 1_000;

/** Characters of the stack trace of a failed attempt, with its causes. Above, the long ones of them are cut. */
export const stackCharsMax = 4_096;

/** Errors in such a stack trace: the thrown one and its first causes. */
export const stackErrorsMax = 5;

/** `serdes.json` encodes text in one buffer of this size. A text that may not fit gets its own, which is a little slower. */
export const jsonBufferBytes: number = 1024 * 1024;
