/** Connect's schemas as JSON Schema and back, with the keywords of Confluent's `JsonSchemaConverter`. */
import { getField, logicalNames, type PrimitiveType, type Schema, type Struct } from '@ottla/connect';
import { stringifyExact } from '@ottla/schema-formats';
import { isStruct } from '../data.ts';
import { parseData } from '../json/parse.ts';
import { readerOf } from '../json/read.ts';
import { type JsonOptions, writerOf } from '../json/write.ts';
import {
  annotationsOf,
  entrySchemaOf,
  type Incoming,
  mapOfEntries,
  type Outgoing,
  same,
  Unmappable,
} from './mapping.ts';

export interface JsonSchemaOptions {
  readonly isNumeric: boolean;
  /** Objects allow further properties. */
  readonly isOpen: boolean;
  /** Floating-point numbers may also be the strings `NaN`, `Infinity` and `-Infinity`. */
  readonly hasNonFinite: boolean;
}

const jsonTypes: Readonly<Record<PrimitiveType, string>> = {
  ...{ int64: 'integer', float64: 'number', boolean: 'boolean', string: 'string' },
  ...{ int8: 'integer', int16: 'integer', int32: 'integer', float32: 'number', bytes: 'string' },
};

const jsonOptions = (isNumeric: boolean): JsonOptions => ({ isNumeric, replacesNull: false, namesEntries: true });

/** The values become JSON text. */
export function toJsonSchema(schema: Schema, options: JsonSchemaOptions): Outgoing {
  return {
    text: stringifyExact(nodeOf({ ...schema, optional: false }, options)),
    convert: writerOf(schema, jsonOptions(options.isNumeric)),
  };
}

function nodeOf(schema: Schema, options: JsonSchemaOptions): object {
  const { name, doc, version, parameters, default: fallback = null } = schema;
  const node = {
    ...shapeOf(schema, options),
    ...{ title: name, description: doc, 'connect.version': version, 'connect.parameters': parameters },
    default: fallback === null ? undefined : parseData(writerOf(schema, jsonOptions(false))(fallback)),
  };
  return schema.optional === true ? { oneOf: [{ type: 'null' }, node] } : node;
}

function shapeOf(schema: Schema, options: JsonSchemaOptions): object {
  const { type } = schema;
  if (type === 'array') return { type, items: nodeOf(schema.items, options) };
  if (type === 'map' && schema.keys.type === 'string')
    return { type: 'object', 'connect.type': type, additionalProperties: nodeOf(schema.values, options) };
  if (type === 'map')
    return {
      type: 'array',
      'connect.type': type,
      items: shapeOf(entrySchemaOf(schema.keys, schema.values, ''), options),
    };
  if (type === 'struct') {
    const properties = schema.fields.map(
      (field, index) => [field.name, { 'connect.index': index, ...nodeOf(field.schema, options) }] as const,
    );
    return {
      type: 'object',
      properties: Object.fromEntries(properties),
      additionalProperties: options.isOpen && undefined,
    };
  }
  if (options.hasNonFinite && jsonTypes[type] === 'number')
    return { type: ['number', 'string'], pattern: '^(NaN|-?Infinity)$', 'connect.type': type };
  const isNumber = options.isNumeric && schema.name === logicalNames.decimal;
  return { type: isNumber ? 'number' : jsonTypes[type], 'connect.type': jsonTypes[type] === type ? undefined : type };
}

/** The document and the values are results of `parseMarked`. Properties that the schema does not declare are dropped. */
export function fromJsonSchema(document: unknown): Incoming {
  const schema = schemaOf(document, [document]);
  return { schema, convert: readerOf(schema, jsonOptions(false)) };
}

/**
 * Maps a JSON Schema node to Connect's schema; throws `Unmappable` for recursion, `allOf` and unions other than with null.
 * `outer` begins with the document, followed by the targets of the references that lead to the node.
 */
function schemaOf(node: unknown, outer: readonly unknown[]): Schema {
  if (!isStruct(node) || 'allOf' in node) throw new Unmappable();
  const { $ref: reference, oneOf, anyOf, type } = node;
  if (typeof reference === 'string') {
    const target = targetOf(reference, outer[0]);
    if (outer.includes(target)) throw new Unmappable();
    return schemaOf(target, [...outer, target]);
  }
  const isUnion = Array.isArray(type) && !(type.includes('string') && String(node['connect.type']).startsWith('float'));
  const choices: unknown =
    oneOf ?? anyOf ?? (isUnion ? type.map((one: unknown) => ({ ...node, type: one })) : undefined);
  if (Array.isArray(choices)) {
    const present = choices.filter((one) => !isStruct(one) || one['type'] !== 'null');
    if (present.length !== 1) throw new Unmappable();
    const schema = schemaOf(present[0], outer);
    return choices.length > 1 ? { ...schema, optional: true } : schema;
  }
  const schema = { ...typeOf(node, outer), ...annotationsOf(node['title'], (key) => node[key]) };
  try {
    return (node['default'] ?? null) === null
      ? schema
      : { ...schema, default: readerOf(schema, jsonOptions(false))(node['default']) };
  } catch {
    // JSON Schema allows a default that is no valid value.
    return schema;
  }
}

function targetOf(reference: string, document: unknown): unknown {
  if (!reference.startsWith('#/')) throw new Unmappable();
  const steps = reference
    .slice(2)
    .split('/')
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
  return steps.reduce((node, step) => (isStruct(node) ? getField(node, step) : null), document);
}

function typeOf(node: Struct, outer: readonly unknown[]): Schema {
  const { properties, additionalProperties, items, required, 'connect.type': declared, enum: words } = node;
  const type =
    node['type'] ?? (Array.isArray(words) && words.every((word) => typeof word === 'string') ? 'string' : '');
  if (type === 'array') {
    const schema = schemaOf(items, outer);
    return declared === 'map' ? mapOfEntries({ schema, convert: same }).schema : { type, items: schema };
  }
  if (type === 'object' && !isStruct(properties))
    return { type: 'map', keys: { type: 'string' }, values: schemaOf(additionalProperties, outer) };
  if (isStruct(properties)) {
    const fields = Object.entries(properties).map(([name, property]) => {
      const index = isStruct(property) ? property['connect.index'] : undefined;
      const schema = schemaOf(property, outer);
      // A converter writes each field, and no list `required`.
      const isAlwaysThere = index !== undefined || (Array.isArray(required) && required.includes(name));
      return { index: Number(index ?? 0), name, schema: isAlwaysThere ? schema : { ...schema, optional: true } };
    });
    return {
      type: 'struct',
      fields: fields.sort((one, other) => one.index - other.index).map(({ name, schema }) => ({ name, schema })),
    };
  }
  const all = Object.entries(jsonTypes);
  const [found] = all.find(([own]) => own === declared) ?? all.find(([, json]) => json === type) ?? [];
  if (found === undefined) throw new Unmappable();
  return { type: found as PrimitiveType };
}
