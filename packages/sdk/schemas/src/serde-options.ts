/** The options of the serializers, and the names of subjects. */
import {
  InvalidOptionError,
  objectArgument,
  platformOf,
  type RecordPart,
  warnOfIgnoredOptions,
  warnOfUnknownOptions,
  wordArgument,
} from '@ottla/client-core';
import type { SchemaRegistry } from './schema-registry.ts';
import type { SchemaReference } from './types.ts';

/**
 * Confluent's strategies. `topic`: `orders-value`. `record`: `shop.Order`. `topic-record`: `orders-shop.Order`. The last two let one
 * topic hold several types.
 */
export type SubjectStrategy =
  'topic' | 'record' | 'topic-record' | ((topic: string, part: RecordPart, recordName: string | undefined) => string);

/** The options of all serializers. */
export interface SerdeOptions {
  /** A client, or its `url`. Default: that of `defineTopic`, else that of the `client` that uses the serializer, else `http://127.0.0.1:9095`. */
  readonly registry?: SchemaRegistry | string | undefined;
  /** One subject for all topics. Default: the name from `subjectStrategy`. */
  readonly subject?: string | undefined;
  /** Default: `topic`. */
  readonly subjectStrategy?: SubjectStrategy | undefined;
  /** The Protobuf message to write. Default: the first one of the file. */
  readonly message?: string | undefined;
  /**
   * `prefix`: the id precedes the bytes. `header`: the GUID is in a header of the record. Reading always supports both.
   * Default: `prefix`.
   */
  readonly schemaIdIn?: 'prefix' | 'header' | undefined;
  /** Values are JSON text instead of objects. Default: false. */
  readonly jsonText?: boolean | undefined;
}

/** The options for a schema that is defined in your program. */
export interface OwnSchemaOptions extends SerdeOptions {
  /** The registered schemas that this one uses: for each the name in this schema, the subject and the version. Default: none. */
  readonly references?: readonly SchemaReference[] | undefined;
  /** Whether to register the schema automatically. If false, the subject must already have it. Default: true. */
  readonly autoRegister?: boolean | undefined;
  /** Registers and looks up the normalized form. Default: false. */
  readonly normalize?: boolean | undefined;
}

/** The options for a schema that is loaded from the registry. */
export interface RegisteredSchemaOptions extends SerdeOptions {
  /** The version for writing and reading. Default: it writes the version that is the latest at first use, and reads each record as it was written. */
  readonly version?: number | 'latest' | undefined;
}

const shared = {
  registry: true,
  subject: true,
  subjectStrategy: true,
  message: true,
  schemaIdIn: true,
  jsonText: true,
} as const;

/** Throws an `InvalidOptionError`. */
export function checkSerdeOptions(options: SerdeOptions, of: string): void {
  objectArgument('options', options, "an object, for example { registry: 'http://127.0.0.1:9095' }");
  const own = of === 'fromRegistry' ? { version: true } : { references: true, autoRegister: true, normalize: true };
  warnOfUnknownOptions(platformOf({}).logger, options, {
    event: 'serde.option.unknown',
    of,
    names: { ...shared, ...own },
  });
  if (options.subject !== undefined)
    warnOfIgnoredOptions(platformOf({}).logger, options, {
      event: 'serde.option.unknown',
      names: ['subjectStrategy'],
      advice: `${of} ignores this option, because subject is set; leave one of them out`,
    });
  const { subjectStrategy = 'topic', schemaIdIn = 'prefix' } = options;
  if (typeof subjectStrategy !== 'function')
    wordArgument('subjectStrategy', subjectStrategy, ['topic', 'record', 'topic-record']);
  wordArgument('schemaIdIn', schemaIdIn, ['prefix', 'header']);
}

export function subjectOf(
  options: SerdeOptions,
  topic: string,
  part: RecordPart,
  recordName: string | undefined,
): string {
  const { subject, subjectStrategy = 'topic' } = options;
  if (subject !== undefined) return subject;
  if (typeof subjectStrategy === 'function') return subjectStrategy(topic, part, recordName);
  if (subjectStrategy === 'topic') return `${topic}-${part}`;
  if (recordName === undefined)
    throw new InvalidOptionError(
      `subjectStrategy ${subjectStrategy} needs a schema with a name (in JSON Schema, a title); or set the option subject`,
    );
  return subjectStrategy === 'record' ? recordName : `${topic}-${recordName}`;
}
