/** The size of a cluster file, and of each schema file that it refers to. A larger file is rejected. */
export const clusterFileBytesMax: number = 32 * 1024 * 1024;

/** The values in a cluster file, with each alias counted as its content. A file with more is rejected. */
export const clusterFileValuesMax = 1_000_000;

/** The time for which `apply` and `export` retry one request during elections and restarts. Then they fail. */
export const applyRetryMsMax = 30_000;

/** Reads and validations in flight. Further ones wait. */
export const callsInFlightMax = 16;

/** The problems in the message of an error. Further ones are counted. */
export const problemsShownMax = 20;
