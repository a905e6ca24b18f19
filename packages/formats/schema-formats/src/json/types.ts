/** A parsed JSON Schema. */
import { attempt } from '../attempt.ts';
import { isObject, type Json } from '../json-text.ts';
import type { SchemaBase } from '../schema.ts';

export type JsonDraft = '4' | '6' | '7' | '2019-09' | '2020-12';

export interface JsonSchema extends SchemaBase<JsonSchema> {
  readonly type: 'JSON';
  /** From `$schema`. The default is 7. */
  readonly draft: JsonDraft;
  readonly document: Json;
  /** The referenced documents by their names. */
  readonly references: ReadonlyMap<string, Json>;
  readonly root: JsonNode;
}

/**
 * A schema or subschema, divided as Confluent's registry divides it: a node has one kind of constraint, and a schema with
 * several is an `allOf` of them. A list of types is an `anyOf`.
 */
export type JsonNode = Located &
  (
    | { readonly kind: 'any' | 'nothing' | 'null' | 'boolean' | 'conditional' }
    | { readonly kind: 'enum' | 'const'; readonly values: readonly Json[] }
    | { readonly kind: 'not'; readonly negated: JsonNode }
    | { readonly kind: 'ref'; target: JsonNode | undefined }
    | CombinedNode
    | StringNode
    | NumberNode
    | ObjectNode
    | ArrayNode
  );

export interface Located {
  /** The name of the reference, if any, and a JSON pointer: `#/properties/id`. */
  readonly path: string;
  readonly source: Json;
}

/** The keywords such as `minimum` and `maxItems`. */
interface Bounded extends Located {
  readonly bounds: ReadonlyMap<string, number>;
}

export interface CombinedNode extends Located {
  readonly kind: 'combined';
  readonly criterion: 'allOf' | 'anyOf' | 'oneOf';
  readonly parts: readonly JsonNode[];
}

export interface StringNode extends Bounded {
  readonly kind: 'string';
  readonly pattern: string | undefined;
}

export interface NumberNode extends Bounded {
  readonly kind: 'number';
  readonly isInteger: boolean;
  readonly multipleOf: number | undefined;
}

/** An object or an array. `additional` is `undefined` if the keyword is missing or `true`. */
export interface Container extends Bounded {
  readonly additional: JsonNode | undefined;
  readonly unevaluated: JsonNode | undefined;
}

export interface ObjectNode extends Container {
  readonly kind: 'object';
  readonly properties: ReadonlyMap<string, JsonNode>;
  readonly required: ReadonlySet<string>;
  readonly patterns: ReadonlyMap<string, JsonNode>;
  readonly dependentRequired: ReadonlyMap<string, readonly string[]>;
  readonly dependentSchemas: ReadonlyMap<string, JsonNode>;
}

export interface ArrayNode extends Container {
  readonly kind: 'array';
  readonly items: JsonNode | undefined;
  readonly tuple: readonly JsonNode[];
  readonly unique: boolean;
}

/** The node that a reference leads to, or the node itself. */
export const followed = (node: JsonNode): JsonNode => (node.kind === 'ref' ? (node.target ?? node) : node);

/** The value of a keyword. */
export const keywordOf = ({ source }: Located, keyword: string): Json | undefined =>
  isObject(source) ? source.get(keyword) : undefined;

/** Adds a key to a JSON pointer. */
export const below = (path: string, key: string | number): string =>
  `${path}/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`;

/** The keys of a JSON pointer in the fragment of an address. */
export function keysOfPointer(pointer: string): string[] {
  // A name such as `100%` is often written without encoding.
  const decoded = (key: string): string => attempt(() => decodeURIComponent(key)) ?? key;
  return pointer
    .split('/')
    .slice(1)
    .map((key) => decoded(key).replaceAll('~1', '/').replaceAll('~0', '~'));
}
