/** A parsed Avro schema. Names are resolved, so a recursive record is a cycle of objects. */
import type { Json, JsonObject } from '../json-text.ts';
import type { SchemaBase } from '../schema.ts';

export interface AvroSchema extends SchemaBase<AvroSchema> {
  readonly type: 'AVRO';
  readonly root: AvroType;
}

export const avroPrimitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

export type AvroType = AvroPrimitive | AvroArray | AvroMap | AvroUnion | AvroNamed;
export type AvroNamed = AvroRecord | AvroEnum | AvroFixed;

interface Annotated {
  /** The attributes without a meaning for the encoding, such as `logicalType`, `precision` and `scale`. */
  readonly properties: JsonObject;
}

interface Named extends Annotated {
  /** With the namespace, as are the aliases. */
  readonly name: string;
  readonly aliases: readonly string[];
  readonly doc: string | undefined;
}

export interface AvroPrimitive extends Annotated {
  readonly kind: (typeof avroPrimitives)[number];
}

export interface AvroArray extends Annotated {
  readonly kind: 'array';
  readonly items: AvroType;
}

export interface AvroMap extends Annotated {
  readonly kind: 'map';
  readonly values: AvroType;
}

export interface AvroUnion {
  readonly kind: 'union';
  readonly branches: readonly AvroType[];
}

export interface AvroRecord extends Named {
  readonly kind: 'record';
  /** Declared with the type `error`. */
  readonly error: boolean;
  readonly fields: readonly AvroField[];
}

export interface AvroField extends Annotated {
  readonly name: string;
  readonly type: AvroType;
  /** `undefined` if there is none. */
  readonly default: Json | undefined;
  readonly aliases: readonly string[];
  readonly doc: string | undefined;
  readonly order: string;
}

export interface AvroEnum extends Named {
  readonly kind: 'enum';
  readonly symbols: readonly string[];
  readonly default: string | undefined;
}

export interface AvroFixed extends Named {
  readonly kind: 'fixed';
  readonly size: number;
}

/** The name of a type in a union: the full name, or the kind. */
export const branchName = (type: AvroType): string => ('name' in type ? type.name : type.kind);

/** A name without its namespace. */
export const simpleName = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

/** The namespace of a full name, or ''. */
export const namespaceOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf('.')));

/** The named types that a type is made of, including itself. */
export function namedTypesOf(root: AvroType): AvroNamed[] {
  const types = new Set([root]);
  const named = new Map<string, AvroNamed>();
  for (const type of types) {
    if ('name' in type) named.set(type.name, type);
    if (type.kind === 'array') types.add(type.items);
    if (type.kind === 'map') types.add(type.values);
    if (type.kind === 'union') for (const branch of type.branches) types.add(branch);
    if (type.kind === 'record') for (const field of type.fields) types.add(field.type);
  }
  return [...named.values()];
}
