/** The bounds of transactions, and of the calls between brokers that they need. */

/**
 * The share of the heap of Node.js for transactional ids and the partitions of their open transactions. Above: both are
 * refused with POLICY_VIOLATION.
 */
export const transactionHeapShare: number = 1 / 16;
/** Milliseconds that a broker waits for the result of a call to another broker. Then the call counts as failed. */
export const peerCallMsMax = 3000;
/** Calls in flight from one broker to another one. Further ones fail immediately, and are repeated. */
export const peerCallsMax = 10_000;
/** Bytes of a message with calls between brokers, or with their results. A larger one ends the stream. */
export const peerCallMessageBytesMax: number = 16 * 1024 * 1024;
/** Milliseconds before markers that were not written are sent again. The pause doubles with each attempt. */
export const markerRetryMsMin = 10;
/** Milliseconds of the longest pause between two attempts to write markers. They are repeated without end. */
export const markerRetryMsMax = 500;
/**
 * Bytes of batches that wait on a node until the coordinator has confirmed their transaction. Further ones are refused
 * with NOT_ENOUGH_REPLICAS, and the producer sends them again.
 */
export const unverifiedBytesMax: number = 64 * 1024 * 1024;
/** The estimated bytes of a write that waits for the coordinator, without its batch. */
export const unverifiedWriteBytes = 1024;
/** Milliseconds between two checks for transactions that block readers. Only in a cluster that uses transactions. */
export const blockedReadersCheckMs = 5000;
