/** What the three formats have in common. */

/** The formats, by the names of Confluent's API. */
export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF'] as const;
export type SchemaType = (typeof schemaTypes)[number];

/** A schema that another one uses. `name` is an Avro name, the address in a `$ref`, or the path of an import. */
export interface ReferencedSchema {
  readonly name: string;
  readonly text: string;
}

/** The input of a parser. */
export interface SchemaSource {
  readonly type: SchemaType;
  /** For Protobuf, `.proto` text or a `FileDescriptorProto` in base64. */
  readonly text: string;
  /** All schemas that are used, also indirectly, in any order. */
  readonly references?: readonly ReferencedSchema[] | undefined;
  /** For new schemas: also refuses Avro defaults of the wrong type and unusual names, which stored schemas may have. */
  readonly strict?: boolean | undefined;
}

/** `LENIENT` lets an open JSON object gain and lose optional properties. The other formats have one policy. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT';

/** One reason why a reader cannot read the data of a writer. */
export interface Incompatibility {
  /** Confluent's name of the rule, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly rule: string;
  /** The field: `Order.items[].price`, or `#/properties/price`. */
  readonly path: string;
  readonly reason: string;
  readonly remedy: string;
}

/** How two schemas are compared. */
export interface Reading {
  readonly policy: CompatibilityPolicy;
  /** Which of the two is the new schema. It decides the wording only. */
  readonly reader: 'new' | 'old';
}

/** The members of every parsed schema. `Self` is the parsed schema of the same format. */
export interface SchemaBase<Self> {
  /** The form that a registry stores and returns. Parsing it gives the same text again. */
  readonly text: string;
  /** The full name of the record or first message, or the `title`, for the record name strategies. */
  readonly name: string | undefined;
  /** The form for `normalize=true`. */
  normalized(): string;
  /** The form for `?format=`: `resolved` (Avro) or `serialized` (Protobuf). Any other format gives `text`. */
  formatted(format: string): string;
  /** Why this schema cannot read data that was written with `writer`. */
  problemsReading(writer: Self, reading: Reading): Incompatibility[];
  /** A description of each part by its path, for `diffSchemas`. */
  outline(): ReadonlyMap<string, string>;
}

/** The words for the reader and the writer in a reason. */
export function rolesOf({ reader }: Reading): readonly [reader: string, writer: string] {
  return reader === 'new' ? ['the new schema', 'the old schema'] : ['the old schema', 'the new schema'];
}
