/** Connectors for files, MongoDB, S3 and HTTP. */
export {};
