/** The bounds of the sync, and of the calls about mirrors. */

/** Names in one message. Further ones are counted. */
export const namesShownMax = 10;
/** Notices of one kind that a response about a mirror lists. Additional notices are only counted. */
export const noticesPerKindMax = 200;
/** Milliseconds between two syncs of a mirror. A shorter interval is refused. */
export const syncIntervalMsMin = 100;
/** A longer interval is refused. */
export const syncIntervalMsMax = 3_600_000;
/** Requests of one sync that are in flight. Further ones wait. */
export const syncRequestsMax = 8;
/** Topics or ACLs in one request or command of a sync. More are split. */
export const syncItemsMax = 100;
/** How many times one request to the source's schema registry may get status 429 before it fails. */
export const registryRefusalsMax = 8;
/**
 * The longest pause after status 429 from the source's registry, in milliseconds. A longer `Retry-After` is reduced to
 * this.
 */
export const registryPauseMsMax = 30_000;
/** Responses in a row without status 429. Then a reading that was slowed doubles its rate, up to that of the mirror. */
export const registryResponsesToRecover = 100;
/** Milliseconds that a forced promotion waits for a last sync. Then it continues with what has been copied. */
export const forcedSyncMsMax = 5000;
/** Milliseconds that an update of a mirror waits for the next sync. Then it responds, and the sync continues. */
export const updateSyncMsMax = 5000;
/** Promotions whose progress a coordinator remembers. An older one begins its quiet time again. */
export const promotionAttemptsMax = 16;
/** Bytes of each side that one request of `verify` compares, unless one batch is larger. */
export const verifyPageBytes: number = 1024 * 1024;
/** Milliseconds that `verify` waits for the download of tiered records. Then the client asks again. */
export const verifyWaitMsMax = 5000;

/** How long a config change on a mirror topic waits for the source's configs. Then the change is accepted. */
export const configCheckMsMax = 3000;

/**
 * For this many milliseconds after a failed sync, a mirror copies offsets, configs and new permissions only if all its
 * partitions can be fetched from the source. Each failed sync restarts this period.
 */
export const sourceStartMsMax = 30_000;
