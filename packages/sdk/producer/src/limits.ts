/** The bounds of this package, each with its effect. */

/**
 * Batches of one partition that an idempotent producer sends, from the oldest one without a response. Later ones wait, because the
 * broker recognizes a retry only among the last five batches.
 */
export const idempotentInFlightMax = 5;

/** Requests in flight to one node, without `maxInFlightRequestsPerConnection`. The limit moves between these numbers. */
export const inFlightDefault = { min: 5, max: 32 } as const;

/** The number of sequence numbers. After the last one they continue at 0. */
export const sequenceCount = 0x8000_0000;

/** Milliseconds that `close` waits for unsent records, if the caller sets no timeout. */
export const closeTimeoutMsDefault = 30_000;

/**
 * The maximum overhead of a record, in addition to its key, value and headers, that is counted for requests and memory.
 */
export const recordOverheadBytesMax = 128;

/**
 * Milliseconds to wait for a coordinator's first response in a transaction. Then another node is asked for the coordinator. The time doubles
 * with each attempt, up to `requestTimeoutMs`.
 */
export const coordinatorResponseMsMax = 3_000;
/** Milliseconds for which a stored commit waits until readers see it. Then it resolves with a warning. */
export const commitVisibilityMsMax = 10_000;
/** Milliseconds for which a refusal in the metadata of a topic fails its records. Above: the cluster is asked again first. */
export const topicProblemAgeMsMax = 100;

/** The longest ASCII string that is written straight into its batch. For a longer one, the test for ASCII costs more than a copy. */
export const keptTextLengthMax = 128;
/** Bytes of a block of memory that the encoded strings of several records share. When it is full, the next one is allocated. */
export const textBlockBytes: number = 64 * 1024;

/** Full blocks that a producer keeps for later strings. Further ones are left to the garbage collector. */
export const spareTextBlocksMax = 16;
/** The length of the longest string in such a block, in UTF-16 units of up to 3 bytes. A longer one gets its own memory. */
export const packedTextLengthMax: number = 4 * 1024;

/** Bytes of records without a key that go to one partition in a row. Then the next partition has its turn. */
export const keylessTurnBytesMax: number = 64 * 1024;

/**
 * Milliseconds after which an idle producer renews its transactional id, if a quarter of
 * `transactional.id.expiration.ms` is longer, or the coordinator does not tell that setting.
 */
export const idRenewalMsMax = 86_400_000;

/**
 * Milliseconds without a call after which a pool renews an id before it begins a transaction. A coordinator that is short of memory may
 * evict the id after 15 seconds, which leaves 10 for the first write.
 */
export const pooledIdTrustMs = 5_000;

/** Transactions that run or wait in one pool. An additional one fails with a `BufferFullError`. */
export const pooledTransactionsMax = 10_000;

/** The names of fields of records that a producer remembers, to warn once of each. Further names get no warning. */
export const unknownFieldsMax = 100;
