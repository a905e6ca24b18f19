/** The bounds of the registration of a broker and of its heartbeats. */

/** Milliseconds before a failed step of the registration is repeated; doubled each time. */
export const registrationPauseMsMin = 50;
/** The maximum pause before it is repeated, in milliseconds. */
export const registrationPauseMsMax = 1000;
/** The minimum number of heartbeats in each session timeout of a broker. A longer `broker.heartbeat.interval.ms` is shortened to that. */
export const heartbeatsPerTimeoutMin = 3;
/** The maximum pause before a heartbeat that reached no leader is repeated, in milliseconds. */
export const heartbeatRetryMs = 250;
/** Milliseconds by which the response to a heartbeat may be late. Above: other brokers may lead the partitions, and idle readers look for them. */
export const heartbeatLateMsMax = 2500;
/** Heartbeats without a response. At the limit, no further one is sent. */
export const heartbeatsInFlightMax = 4;
/** Milliseconds that a shutdown waits until other brokers have taken over the leaderships. Then it continues without that. */
export const shutDownMsMax = 3000;
/** Milliseconds that a shutdown waits until the session is closed. Then the session expires by itself. */
export const leaveMsMax = 2000;
