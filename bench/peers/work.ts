/** The tasks of a compared client, and its results. */

/** `batches`: arrays of records, with several calls in flight. `singles`: one call per record, with many in flight. */
export interface ProduceWork {
  readonly kind: 'batches' | 'singles';
  readonly kafka: string;
  readonly grpc: string;
  readonly topic: string;
  readonly recordBytes: number;
  /** Arrays in flight. Default: `batchesUnderWay`. */
  readonly callers?: number;
  readonly warmupSeconds: number;
  readonly seconds: number;
}

/** Reads a topic with one partition from start to end. */
export interface ConsumeWork {
  readonly kind: 'consume';
  readonly kafka: string;
  readonly grpc: string;
  readonly topic: string;
  readonly records: number;
}

export type Work = ProduceWork | ConsumeWork;

/** The number of records in a time, and the CPU time of the client's process. */
export interface WorkOutcome {
  readonly records: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export interface ProduceOutcome extends WorkOutcome {
  /** All acknowledged records, also those before and after the measured time. */
  readonly acknowledged: number;
}

/** The number of records in one array. */
export const batchRecords = 1_000;
/** Arrays in flight. */
export const batchesUnderWay = 5;
/** Single records in flight. */
export const singlesUnderWay = 1_000;
