/** Every bound of this package. */

/** Appends in one request. Further ones of the same turn go into another request. */
export const appendsPerRequestMax = 1000;
/** Bytes from which a request takes no further append. */
export const requestBytesMax: number = 512 * 1024;
/** Bytes of the records of one append that the SDK sends. The topic's `max.message.bytes` is usually lower. */
export const appendBytesMax: number = 8 * 1024 * 1024;
/** Requests in flight on one stream. Further ones get another stream, because reads that follow a key stay in flight. */
export const requestsPerStreamMax = 900;
/** Keys whose partition a client caches for appends. Other keys are looked up again. */
export const locatedKeysMax = 10_000;
/** Milliseconds that one request of `follow` waits on the server. */
export const followWaitMsMax = 5000;
/** The same while the key has no record, so that another partitioner may still put it into any partition. */
export const searchWaitMsMax = 1000;
/** Milliseconds that an append in a transaction waits for a key that another transaction holds. Then it fails with a `KeyHeldError`. */
export const heldKeyWaitMsMax = 1000;
/** Further transactions give up when the first has waited this long for their key. Otherwise one held key would occupy a whole pool. */
export const furtherWaitersMsMax = 150;
/** Bytes of the blocks that short texts share. An allocation for each would be a large part of an append. */
export const textBlockBytes = 8192;

/** Keys of a restored topic for which a client remembers the positions that it returned. For older keys, pass the position's `lifeId` too. */
export const confirmedKeysMax = 100_000;
