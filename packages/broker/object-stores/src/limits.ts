/** The most keys in one page of a listing. */
export const listedKeysMax = 1000;

/**
 * Requests to a directory that run at a time; further ones wait. Node has four threads for files, and a network volume that hangs must leave
 * some of them to the logs.
 */
export const directoryRequestsMax = 2;

/** A connection to S3 is closed after this long without a byte, and its request fails. */
export const s3SilenceMsMax = 30_000;
