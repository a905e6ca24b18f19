/** The options and results of load generators. */

/** The destination of prepared batches. */
export interface ProduceLoad {
  readonly port: number;
  readonly topic: string;
  readonly partitions: number;
  readonly batchBytes: number;
  readonly recordBytes: number;
  /** -1 or 1. */
  readonly acks: number;
  /** The number of requests in flight. */
  readonly inFlight: number;
  readonly seconds: number;
  /** Stops after this number of requests; used to fill a topic. */
  readonly requestsMax?: number;
  /** The maximum rate in bytes per second, for a load of fixed size. */
  readonly bytesPerSecondMax?: number;
}

/** The source of prepared batches, which a `ProduceLoad` with the same sizes has written. */
export interface FetchLoad {
  readonly port: number;
  readonly topic: string;
  readonly partitions: number;
  readonly batchBytes: number;
  readonly recordBytes: number;
  /** The number of batches in each response. */
  readonly batchesPerFetch: number;
  readonly inFlight: number;
  readonly seconds: number;
  /** The number of batches in each partition. After the last one, reading starts again at the first. */
  readonly batchesPerPartition: number;
}

/** The transferred data. */
export interface LoadOutcome {
  readonly requests: number;
  readonly records: number;
  /** Bytes of record batches. */
  readonly bytes: number;
  readonly seconds: number;
}
