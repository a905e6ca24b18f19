/** The bounds of this package, each with its effect. */

/** Open calls on one shared connection, as many as a node serves at once. Above this limit, the client opens another connection to that node. */
export const callsPerConnectionMax = 100;

/**
 * Open calls that one producer, consumer or other part of a client can have on the shared connections to a node. Additional calls use a
 * dedicated connection.
 */
export const sharedCallsPerPartMax = 50;

/** Open producers, consumers and other parts of a client, including those inside queues. At this number, the client warns once about a possible leak. */
export const partsBeforeWarningMax = 2_000;

/** Milliseconds that `close` waits by default. Then handlers are abandoned, and unsent records are rejected. */
export const closeMsDefault = 30_000;

/** The minimum time in milliseconds for each step of `close`, unless its timeout is shorter. This keeps a stuck handler from causing lost records. */
export const closeStepMsMin = 2_000;

/** How often `keyToken` tries each HTTP address. Then it rejects with the last error. */
export const tokenRoundsMax = 3;

/** Milliseconds for the first attempt of `keyToken`. Above: the next address gets that much more. The last attempt has `requestTimeoutMs`. */
export const tokenFirstResponseMsMax = 2_000;
