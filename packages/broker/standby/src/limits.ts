/** Milliseconds between two recovery points, if the standby keeps up. Each one briefly delays the primary's acknowledgements. */
export const pointIntervalMs = 750;
/** Milliseconds for which a leader on the primary delays acknowledgements to take a recovery point. Then that recovery point is abandoned. */
export const pointHoldMsMax = 500;
/** Milliseconds for which a primary stops accepting writes during a switch. If the standby has not taken over by then, the primary resumes. */
export const closedMsMax = 15_000;
/** A switch is rejected if the standby's recovery point is older than this many milliseconds, because writes would stop for too long. */
export const switchAgeMsMax = 10_000;
/** Milliseconds between two reports to the other site. */
export const exchangeIntervalMs = 1000;
/**
 * Milliseconds after which the other site counts as unreachable. At startup, a node of the primary waits at most this
 * long for the other site.
 */
export const exchangeMsMax = 2000;
/** Milliseconds for any other call to the other site. Then the round begins again, and keeps what it has copied. */
export const siteCallMsMax = 60_000;
/** Milliseconds without a sign of life after which a connection to the other site is replaced. */
export const siteSilenceMsMax = 5000;
/** Bytes of a message between the sites. */
export const siteMessageBytesMax: number = 64 * 1024 * 1024;
/** Bytes of batches in one response, except for a larger batch. It fits a pooled buffer on both sites. */
export const responseBytesMax: number = 1024 * 1024;
/** Bytes of batches that the primary sends for one request from the standby. Each pair of brokers has one request in flight. */
export const readBytesMax: number = 8 * 1024 * 1024;
/** Partitions in one request. The others wait for the next one. */
export const readPartitionsMax = 1000;
/** Bytes of metadata in one message or commit. A recovery point with more changes is incomplete until its last page is applied. */
export const pageBytesMax: number = 1024 * 1024;
/** Partitions that one commit creates, unless a single topic has more. */
export const stagedPartitionsMax = 1000;
/** Partitions that a broker cuts back at the same time. */
export const concurrentCutsMax = 16;
/** Milliseconds for which a leader waits for its role or its replicas. Then the round begins again. */
export const replicaWaitMsMax = 10_000;
/** Milliseconds between two checks of such a wait. */
export const pollMs = 10;
/** Milliseconds after which a leader reports on unfinished work. It is below the timeout of calls between brokers. */
export const progressMs = 1000;
/** Files of set-aside records that a status lists. Its record count includes all files. */
export const setAsideListedMax = 1000;
/** Characters that the secret of a pair needs. */
export const secretCharsMin = 32;
/** Rounds that may fail one after the other before the status and the log name the reason. */
export const quietFailuresMax = 2;
/** Milliseconds that short interruptions may add up to within `interruptionWindowMs`. Then further ones are logged as warnings at once. */
export const interruptedMsMax = 30_000;
/** Milliseconds for which an interruption counts after its end. */
export const interruptionWindowMs = 600_000;
/** Records of metadata that one step of background work compares and encodes. */
export const recordsPerStep = 64;
/** Bytes of a log that a returning site copies again to get back its oldest records. For a larger one, the status names them. */
export const copiedAgainBytesMax: number = 256 * 1024 * 1024;

/** Topics that one log line names. */
export const loggedTopicsMax = 100;
