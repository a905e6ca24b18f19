/** The messages between a node and its threads for schemas. */
import type { SchemaJobs } from '@ottla/broker';

export const schemaTaskName = 'schemas.job';

export interface SchemaTaskInput {
  readonly kind: keyof SchemaJobs;
  /** The input of the job as JSON. */
  readonly input: Uint8Array;
  readonly batch: Uint8Array | undefined;
}

export interface SchemaTaskOutput {
  /** The result of the job as JSON, unless it is refused. */
  readonly result: string;
  readonly refusal: string | undefined;
  readonly isTooLarge: boolean;
}
