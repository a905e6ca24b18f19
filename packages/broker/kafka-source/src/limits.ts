/** The bounds of this package, each with its effect. */

/** Bytes of one response from a mirror's source cluster. A larger one closes the connection before any memory is allocated for it. */
export const responseBytesMax: number = 100 * 1024 * 1024;

/** The same for the responses of a login, when the server may still be something other than Kafka. */
export const loginResponseBytesMax: number = 512 * 1024;

/** Requests in flight on one connection. A further one is refused. */
export const requestsInFlightMax = 10_000;

/** The time for a TCP connection. After it, the next address is tried. */
export const connectMsMax = 10_000;

/** The default of `request.timeout.ms`. A response that takes longer closes its connection. It also bounds a token provider. */
export const requestTimeoutMsDefault = 30_000;

/** The largest `request.timeout.ms`, and the longest pause by a quota of the source that is added to it. */
export const requestTimeoutMsMax = 600_000;

/** The time for which one broker gets the requests for any broker. A broker that is cut off from its cluster has old metadata. */
export const sameBrokerMsMax = 30_000;

/** Known brokers that a request for any broker tries before the bootstrap servers. */
export const brokersTriedMax = 3;

/** The part of a login's lifetime after which requests go to a new connection. */
export const sessionShareUsed = 0.8;

/** Iterations of SCRAM that a source may demand. Fewer would make the password easier to guess, and more would occupy a thread. */
export const scramIterations = { min: 4_096, max: 1_000_000 } as const;

/**
 * Characters of all client properties of a mirror. Longer properties are rejected, because each node keeps them in its
 * metadata.
 */
export const configCharsMax: number = 256 * 1024;

/** Characters of a message from the source or a token provider. The rest is left out of our error. */
export const quotedCharsMax = 500;
