/** The bounds of the sync, and of the calls about links. */

/** Names in one message. Further ones are counted. */
export const namesShownMax = 10;
/** Notices of one kind in a response about a link. Further ones are counted. */
export const noticesPerKindMax = 200;
/** Milliseconds between two syncs of a link. A shorter interval is refused. */
export const syncIntervalMsMin = 100;
/** A longer interval is refused. */
export const syncIntervalMsMax = 3_600_000;
/** Requests of one sync that are in flight. Further ones wait. */
export const syncRequestsMax = 8;
/** Topics or ACLs in one request or command of a sync. More are split. */
export const syncItemsMax = 100;
/** Requests per second to the source's registry, on average. A large registry is therefore read less often than the groups. */
export const registryRequestsPerSecond = 50;
/** Milliseconds that a forced promotion waits for a last sync. Then it continues with what has been copied. */
export const forcedSyncMsMax = 5000;
/** Milliseconds that an update of a link waits for the next sync. Then it responds, and the sync continues. */
export const updateSyncMsMax = 5000;
/** Promotions whose progress a coordinator remembers. An older one begins its quiet time again. */
export const promotionAttemptsMax = 16;
/** Bytes of each side that one request of `verify` compares, unless one batch is larger. */
export const verifyPageBytes: number = 1024 * 1024;
/** Milliseconds that `verify` waits for the download of tiered records. Then the client asks again. */
export const verifyWaitMsMax = 5000;

/** How long a config change of a mirror topic waits for the configs of the source. Then it is accepted. */
export const configCheckMsMax = 3000;
