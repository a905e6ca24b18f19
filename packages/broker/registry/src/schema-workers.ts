/** The jobs of the schema registry that need a parsed schema. They run in workers, because a schema can make a parser slow. */
import type { SchemaContent, SchemaReference } from '@ottla/metadata-core';
import type { RecordPart } from '@ottla/record-batch';

/** A schema with the texts of all schemas that it references, also indirectly. */
export interface ResolvedSchema {
  readonly type: string;
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly text: string }[];
}

export interface IdentifyJob {
  readonly schema: ResolvedSchema;
  readonly references: readonly SchemaReference[];
  readonly metadata: string;
  readonly normalize: boolean;
  /** Whether the GUID is that of the given text, as the registry that an import reads has computed it. */
  readonly isImport: boolean;
}

export interface IdentifiedSchema extends SchemaContent {
  /** Whether the given text was a binary form, which has lost the spelling of the original, but has its message indexes. */
  readonly wasSerialized: boolean;
}

/** A compatibility check. It also applies the stricter rules for new schemas, which stored and imported ones need not follow. */
export interface CompareJob {
  readonly schema: ResolvedSchema;
  /** The oldest first. */
  readonly earlier: readonly ResolvedSchema[];
  readonly level: string;
  readonly policy: string | undefined;
  /** The config of the subject. Undefined: the stricter rules apply unless the last of `earlier` breaks them. */
  readonly validateNewSchemas?: boolean | undefined;
}

export interface ValidateJob {
  readonly parts: readonly RecordPart[];
  /** By the id or GUID in the records. `key` differs for different schemas, so that a worker can keep their codecs. */
  readonly schemas: Readonly<Record<string, ResolvedSchema & { readonly key: string }>>;
  readonly faultsMax: number;
}

/** A key or value in the wire format. Bytes are in base64. */
export interface FramedValue {
  /** The id or GUID of its schema. */
  readonly id: number | string;
  readonly bytes: string;
  /** The record's header with the schema id, if it has one. */
  readonly header?: string | undefined;
}

export type DecodedValue = { readonly json: string } | { readonly problem: string; readonly code?: 'unknownSchema' };

/** The input and the result of each kind of job. */
export interface SchemaJobs {
  readonly identify: { readonly input: IdentifyJob; readonly result: IdentifiedSchema };
  readonly compare: {
    readonly input: CompareJob;
    readonly result: readonly { readonly earlier: number; readonly message: string }[];
  };
  readonly format: {
    readonly input: { readonly schema: ResolvedSchema; readonly format: string };
    readonly result: string;
  };
  readonly decode: {
    readonly input: { readonly schemas: ValidateJob['schemas']; readonly values: readonly FramedValue[] };
    readonly result: readonly DecodedValue[];
  };
  /** The result is the value in the wire format, in base64. */
  readonly encode: {
    readonly input: { readonly schema: ValidateJob['schemas'][string]; readonly id: number; readonly json: string };
    readonly result: { readonly bytes: string } | { readonly problem: string };
  };
  readonly validate: { readonly input: ValidateJob; readonly result: readonly RecordFault[] };
}

export interface SchemaWorkers {
  /**
   * Rejects with a `RegistryError` if a schema is invalid or exceeds a limit, also that of memory. Rejects with
   * a `WorkerError` if the job may succeed later, also after its time limit. Only `validate` has a batch.
   */
  run<Kind extends keyof SchemaJobs>(
    kind: Kind,
    input: SchemaJobs[Kind]['input'],
    batch?: Uint8Array,
  ): Promise<SchemaJobs[Kind]['result']>;
}

export interface RecordFault {
  /** The index in the batch, from 0. */
  readonly index: number;
  readonly message: string;
}
