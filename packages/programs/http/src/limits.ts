/** The limits of this package, each with its effect. */

/** Estimated heap for the parsed bodies of all HTTP requests. Above this limit, large bodies wait for their turn. */
export const httpParsedBytesMax: number = 96 * 1024 * 1024;
/** Pages of records that are assembled at the same time. A page for browsing counts twice. Additional requests wait. */
export const httpPagesAtOnceMax = 8;
/** Requests of one listing or description that are at work on a node. Above: they wait for their turn. */
export const sameReadsAtOnceMax = 2;
/** The same for one kind of change, except records. */
export const sameChangesAtOnceMax = 32;
/** Milliseconds after which such a request does not count any more, so that one that waits for a dead node holds up no others. */
export const slowRequestMs = 250;
/** Bytes of keys and values after which a job for decoding takes no more. */
export const decodingJobBytesMax: number = 4 * 1024 * 1024;
/** Characters of decoded JSON on one page when browsing a topic. Use the page's cursor to read the rest. */
export const browseDecodedCharsMax: number = 8 * 1024 * 1024;
/** Records that one HTTP request writes or reads. Exceeding it returns status 400. */
export const httpRecordsMax = 10_000;
/** Bytes of trace headers that one HTTP request adds to all its records. Above this limit, `baggage` or `tracestate` is left out, and the response reports that. */
export const traceBytesPerRequestMax: number = 4 * 1024 * 1024;
/** Bytes of records in one HTTP response. Use the response's cursor to read the rest. */
export const httpReadBytesMax: number = 4 * 1024 * 1024;
/** Milliseconds that an HTTP request may take to write or read its records. Then it fails with status 504. */
export const httpRecordsMsMax = 20_000;
/** HTTP requests that read or follow records at the same time, on one node. Exceeding it returns status 503. */
export const httpReadersMax = 100;
/** Concurrent HTTP requests that read or follow records for one user, or for one address if there is no login. Exceeding it returns status 429. */
export const httpReadersPerCallerMax = 25;
/** Partitions that one HTTP request reads, because its cursor must fit into a header. For a larger topic, list the partitions to read. */
export const httpPartitionsMax = 512;
/** Bytes that one reader fetches ahead. Above: it stops fetching. */
export const readerPrefetchBytes: number = 2 * 1024 * 1024;
/** Decompressed bytes of a batch that is read over HTTP. Exceeding it returns status 422. */
export const httpBatchBytesMax: number = 32 * 1024 * 1024;
/** Milliseconds after which a quiet stream of events gets a comment, so that proxies keep it open. */
export const eventsQuietMs = 10_000;
/** Callers whose clients stay open between their requests. Above: those of the least recent one are closed. */
export const idleCallersMax = 32;
/** Milliseconds without a request after which the clients of a caller are closed. */
export const callerIdleMs = 60_000;
/** Milliseconds after which a web console session expires, and its user must log in again. */
export const loginSessionMsMax: number = 12 * 60 * 60 * 1000;
/** Web console sessions on one node. Above this limit, the oldest session is closed. */
export const loginSessionsMax = 2_000;
/** Sessions per user on one node. Above this limit, that user's oldest session is closed. */
export const loginSessionsPerUserMax = 20;
/** Milliseconds before its expiry from which a request renews the token of a session, so that it does not expire during that request. */
export const signInRenewalLeadMs = 30_000;
/** Bytes of the request that finishes a sign-in, which needs no login. Exceeding it returns status 400. */
export const signInBodyBytesMax: number = 16 * 1024;
/** Records on one page when browsing a topic. Exceeding it returns status 400. */
export const browseRecordsMax = 1_000;
/** Milliseconds after which a search responds with what it has found. Its cursor leads to the rest. */
export const searchMsMax = 700;
/** Bytes of records that a request for a page holds, shared among its partitions. Above: it reads fewer at a time. */
export const browseHeldBytes: number = 8 * 1024 * 1024;
/** The same while it reads records that are larger than their share. Above: it reads fewer partitions at a time. */
export const browseHeldBytesMax: number = 32 * 1024 * 1024;
/** Offsets beyond a page whose records are counted on request. Above: the response has only the number of offsets. */
export const countedOffsetsMax = 50_000;
/** The same in bytes of records. */
export const countedBytesMax: number = 8 * 1024 * 1024;
/** Configs in one request. This is far more than the number of configs that exist. Exceeding it returns status 400. */
export const configsPerRequestMax = 1_000;
/** Conditions in a record filter. Exceeding it returns status 400. */
export const filterConditionsMax = 8;
/** Bytes of a key or value that is decoded as MessagePack or as a state store entry. A larger one is returned as bytes, with the reason. */
export const convertedBytesMax: number = 2 * 1024 * 1024;
/** Characters of JSON for each such byte, because a stored value may name one object many times. Above: likewise. */
export const convertedCharsPerByteMax = 16;
/** Levels of nesting in a decoded key or value. A deeper one is returned as bytes, with the reason. */
export const convertedDepthMax = 200;
/** Milliseconds in which the topology of a stream application must be read. Then the records of its stores stay bytes, with the reason. */
export const topologyReadMsMax = 5_000;
/** Keys, locks, elections or sessions in one response. Above this limit, the response reports that it is incomplete. */
export const coordinationListMax = 1_000;
/** Groups whose lag one request adds up. Above this limit, the response reports that it is incomplete. */
export const lagGroupsMax = 200;
/**
 * Groups that one request searches to find a topic's consumers. Above this limit, the response reports that it is
 * incomplete.
 */
export const searchedGroupsMax = 2_000;
/** Groups that are described in one call for that. */
export const groupsPerCallMax = 50;
/** Milliseconds in which a Connect worker must respond. Then the response is 504. */
export const connectResponseMsMax = 60_000;
/** Milliseconds after which the next Connect worker is tried, if there is one. */
export const connectProbeMsMax = 3_000;
/** Milliseconds for which requests go to the same Connect worker, while it responds. Then the workers are tried again. */
export const connectWorkerKeptMs = 60_000;
/** Characters of the results of a job's steps in one response. A result that does not fit is left out, and its step reports that. */
export const stepResultCharsMax = 250_000;
