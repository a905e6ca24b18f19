/** The bounds of this package, each with its effect. */

/**
 * Attempts into which the timeout of a repeatable request is divided. If one gets no response, the next one uses
 * another node.
 */
export const attemptsPerRequest = 3;

/** Milliseconds until a node must respond to the first request of a connection. Then it counts as unreachable. */
export const probeMsMax = 5_000;

/** Milliseconds without a response to that request after which the next node is also probed. The first response wins. */
export const nextProbeMs = 500;

/**
 * Milliseconds without any data from a node while a call to it is open; healthy nodes respond to pings. Then the result of
 * the requests in flight is unknown, and the client changes to another node.
 */
export const silenceMsMax = 2_500;

/**
 * Milliseconds for which a client stays with a node that cannot reach a metadata leader. An election takes less. Then
 * it changes to another node.
 */
export const leaderlessMsMax = 3_000;

/**
 * The safety margin for clocks of different speed: a client considers its session lost this part of the timeout before
 * the cluster may end it.
 */
export const sessionMarginShare = 20;

/** Keep-alives in each timeout of a session. */
export const keepAlivesPerTimeout = 3;

/** The shortest session timeout in milliseconds. A shorter one is refused. */
export const sessionTimeoutMsMin = 1_000;

/** The longest session timeout in milliseconds. A longer one is refused. */
export const sessionTimeoutMsMax = 3_600_000;

/** Messages of a watch that wait for the application. At the limit, the stream is not read. */
export const watchMessagesMax = 16;

/** Refusals of a watch in a row, for each known node. Then the watch, or the wait for a lock, fails. */
export const watchRefusalsPerNodeMax = 3;

/** Keys in one page of `list`, if the caller sets no number. */
export const pageSizeDefault = 1_000;

/** Keys that `count` requests at a time. More would not fit into one response. */
export const countPageSize = 10_000;

/** Keys that `deletePrefix` deletes at one revision. The others follow at the next ones. */
export const deletesPerTransaction = 128;

/** Milliseconds that `close` waits until its sessions are closed. Afterwards they end at their timeouts. */
export const closeGraceMs = 5_000;
