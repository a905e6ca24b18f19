/** The limits of live readers, which follow a key over HTTP, each with its effect. */

/** Live readers with the same token on one node. Additional ones are told to try again. */
export const liveReadersPerTokenMax = 100;
/** Topics with live readers on one node. Above this limit, readers of additional topics are told to try again. */
export const liveTopicsMax = 64;
/**
 * Distinct logins among the live readers of one topic on one node. A token counts as the login and address of its issuer. Additional
 * readers are told to try again.
 */
export const liveCallersMax = 1_000;
/** New readers of one topic that wait for their first page. Above: further ones are told to try again. */
export const liveOpeningsMax = 250;
/** Reads of the index that are in flight for the readers of one topic. Above: they wait for their turn. */
export const liveLookUpsMax = 32;
/** Milliseconds for which such a read is repeated. Then its reader is told to try again. */
export const liveLookUpMsMax = 10_000;
/** Records of one such read. */
export const livePageRecordsMax = 200;
/** Bytes of events buffered for one live reader. Above this limit, the reader gets later events from the index, at its own pace. */
export const liveQueueBytesMax: number = 128 * 1024;
/**
 * Total bytes of events buffered for all live readers on a node. Above this limit, the reader that has paused longest
 * is disconnected.
 */
export const liveUnsentBytesMax: number = 64 * 1024 * 1024;
/** Bytes that the node takes for one reader at once, and holds while that reader pauses. */
export const livePartBytesMax: number = 16 * 1024;
/** Bytes of new events for a key that can arrive while its live reader is not reading. Above this limit, the reader is disconnected. */
export const liveLagBytesMax: number = 8 * 1024 * 1024;
/** Milliseconds for which a live reader may stop reading, or its partition may be unreachable. Then the reader is disconnected. */
export const liveStallMsMax = 30_000;
/** Milliseconds after which a quiet stream has got a keep-alive. */
export const liveQuietMsMax = 20_000;
/** Milliseconds between two checks of expiries, rights and pauses while no records arrive. */
export const liveCheckMs = 500;
/** `EventSource` is told to reconnect after a random time between these two, so that the readers of a lost node spread out. */
export const liveRetryMs = { min: 1_000, max: 5_000 } as const;
/** Bytes of a key that is followed over HTTP, and of the key or prefix of a token. Exceeding it returns status 400. */
export const liveKeyBytesMax = 1_024;
/** The longest lifetime of a token for following keys, in milliseconds. Exceeding it returns status 400. */
export const keyTokenMsMax: number = 24 * 60 * 60 * 1000;
/** Characters of such a token, which contains the groups of its issuer and must fit into a request's headers. Above: status 400. */
export const keyTokenCharsMax: number = 14 * 1024;
