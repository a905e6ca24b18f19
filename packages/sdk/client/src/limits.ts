/** The bounds of this package, each with its effect. */

/** Open calls on one shared connection, as many as a node serves at once. Above: the client opens another connection to that node. */
export const callsPerConnectionMax = 100;

/** Open calls of one part on the shared connections to a node. Further ones use a connection that only this part has. */
export const sharedCallsPerPartMax = 50;

/** Open parts of a client, including the inner ones of queues. At this number, it warns once that parts may never be closed. */
export const partsBeforeWarningMax = 2_000;

/** Milliseconds that `close` waits by default. Then handlers are abandoned, and unsent records are rejected. */
export const closeMsDefault = 30_000;

/** Milliseconds that each step of `close` has at least, if its timeout is not shorter. So a stuck handler costs no records. */
export const closeStepMsMin = 2_000;

/** How often `keyToken` tries each HTTP address. Then it rejects with the last error. */
export const tokenRoundsMax = 3;

/** Milliseconds for the first attempt of `keyToken`. Above: the next address gets that much more. The last attempt has `requestTimeoutMs`. */
export const tokenFirstResponseMsMax = 2_000;
