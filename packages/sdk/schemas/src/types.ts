/** Schemas as a registry holds them. */
import { OttlaClientError } from '@ottla/client-core';
import type { SchemaType } from '@ottla/schema-formats';

/** A schema that another one uses. */
export interface SchemaReference {
  /** An Avro name, the address in a `$ref`, or the path of an import. */
  readonly name: string;
  /** The subject under which the schema is registered. */
  readonly subject: string;
  /** Its version in that subject. */
  readonly version: number;
}

export interface Schema {
  readonly type: SchemaType;
  /** The text: JSON, or the content of a `.proto` file. */
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
  /** Confluent's tags and properties, which are only stored. */
  readonly metadata?: unknown;
}

/** The ids that identify a schema in records. Older registries have no GUIDs. */
export interface SchemaId {
  /** The id in this registry. */
  readonly id: number;
  /** A hash of the schema, which stays the same after an import. */
  readonly guid?: string | undefined;
}

/** One version of a subject. */
export interface SubjectVersion extends Schema, SchemaId {
  readonly subject: string;
  readonly version: number;
}

/** The registry rejected a request. */
export class RegistryError extends OttlaClientError<'requestFailed'> {
  static override readonly ottlaName: string = 'RegistryError';
  /** The status of the HTTP response: 409 for an incompatible schema. */
  readonly status: number;
  /** Confluent's code, such as 40401 for an unknown subject. */
  readonly errorCode: number | undefined;

  constructor(message: string, status: number, errorCode: number | undefined) {
    const retriable = status >= 500 || status === 408 || status === 429;
    super('requestFailed', message, { retriable, outcome: status >= 500 ? 'unknown' : 'definitelyFailed' });
    this.status = status;
    this.errorCode = errorCode;
  }
}
