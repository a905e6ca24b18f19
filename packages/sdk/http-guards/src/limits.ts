/** The limits of this package, each with its effect. */

/** Bytes in an HTTP request body. Exceeding it returns status 413. */
export const httpBodyBytesMax: number = 4 * 1024 * 1024;
/** Total body size of all HTTP requests in progress. Exceeding it returns status 503. */
export const httpBodiesBytesMax: number = 64 * 1024 * 1024;
/**
 * Bytes of heap that a parsed request body may need and still be handled at once. A request with a larger body waits while others in
 * progress use up the heap that is set aside for parsed bodies.
 */
export const httpSmallParsedBytesMax: number = 32 * 1024;
/**
 * Milliseconds that an HTTP request waits for earlier requests to free a shared resource, such as the memory for parsed bodies. Then it
 * fails with status 503, and has no effect.
 */
export const httpTurnMsMax = 60_000;
