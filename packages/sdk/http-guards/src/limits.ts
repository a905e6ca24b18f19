/** The limits of this package, each with its effect. */

/** Bytes in an HTTP request body. Exceeding it returns status 413. */
export const httpBodyBytesMax: number = 4 * 1024 * 1024;
/** Total body size of all HTTP requests in progress. Exceeding it returns status 503. */
export const httpBodiesBytesMax: number = 64 * 1024 * 1024;
/** A body that needs less heap than this never waits. */
export const httpSmallParsedBytesMax: number = 32 * 1024;
/** Milliseconds that an HTTP request waits for its turn. Then it fails with status 503, and the request has no effect. */
export const httpTurnMsMax = 60_000;
