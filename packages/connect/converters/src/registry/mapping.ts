/** What the three formats share: how a schema and its values correspond to those of Connect. */
import { getField, type Schema, type SchemaBase, setField } from '@ottla/connect';
import { inField, isStruct, mismatch } from '../data.ts';

/** Converts a value between Connect's form and a codec's. It is never called with null; see `orNull`. */
export type Convert = (value: unknown) => unknown;

/** The schema in a format, and the conversion of Connect's values to those of its codec. */
export interface Outgoing {
  readonly text: string;
  readonly convert: Convert;
}

/** Connect's schema, and the conversion of decoded values. */
export interface Incoming {
  readonly schema: Schema;
  readonly convert: Convert;
}

/** Connect has no schema for this, for example for a recursive type. Records are then read without a schema. */
export class Unmappable extends Error {}

export const same: Convert = (value) => value;

export const orNull =
  (convert: Convert): Convert =>
  (value) =>
    value === null || value === undefined ? null : convert(value);

export const eachItem =
  (convert: Convert): ((value: unknown) => unknown[]) =>
  (value) =>
    Array.isArray(value) ? value.map(orNull(convert)) : mismatch(value, 'an array');

/** Makes an object with the fields `to` from one with the fields `from`. */
export function eachField(fields: readonly { from: string; to: string; convert: Convert }[]): Convert {
  return (value) => {
    if (!isStruct(value)) mismatch(value, 'a struct');
    const result = {};
    for (const { from, to, convert } of fields) {
      const member = getField(value, from);
      try {
        setField(result, to, member === null ? null : convert(member));
      } catch (thrown) {
        throw inField(from, thrown);
      }
    }
    return result;
  };
}

export const entriesOf = (value: unknown): { key: unknown; value: unknown }[] =>
  value instanceof Map
    ? [...(value as Map<unknown, unknown>)].map(([key, member]) => ({ key, value: member }))
    : mismatch(value, 'a Map');

/** Turns a list of structs with `key` and `value` into a map. */
export function mapOfEntries(entry: Incoming): Incoming {
  const [key, value] = entry.schema.type === 'struct' ? entry.schema.fields : [];
  if (key?.name !== 'key' || value?.name !== 'value') throw new Unmappable();
  const entries = eachItem(entry.convert) as (list: unknown) => { key: unknown; value: unknown }[];
  return {
    schema: { type: 'map', keys: key.schema, values: value.schema },
    convert: (list) => new Map(entries(list).map((one) => [one.key, one.value])),
  };
}

export const entrySchemaOf = (keys: Schema, values: Schema, name: string): Schema => ({
  type: 'struct',
  name,
  fields: [
    { name: 'key', schema: keys },
    { name: 'value', schema: values },
  ],
});

/** A name that Avro and Protobuf allow. */
export const identifierOf = (name: string): string => name.replace(/\W/g, '_').replace(/^(?=\d|$)/, '_');

export const fullNameOf = (name: string): string => name.split('.').map(identifierOf).join('.');

/** Adds a number if `taken` has the name, and adds the result to it. Names that are equal after `fold` count as the same. */
export function unusedName(name: string, taken: Set<string>, fold: (name: string) => string = String): string {
  let result = name;
  for (let number = 2; taken.has(fold(result)); number += 1) result = `${name}${number}`;
  taken.add(fold(result));
  return result;
}

/** Confluent's annotations, from the properties of an Avro type or the keywords of a JSON Schema. */
export function annotationsOf(name: unknown, read: (key: string) => unknown): SchemaBase {
  const [version, parameters] = [read('connect.version'), read('connect.parameters')];
  return {
    ...(typeof name === 'string' && { name }),
    ...(typeof version === 'number' && { version }),
    ...(isStruct(parameters) && {
      parameters: Object.fromEntries(Object.entries(parameters).map(([key, text]) => [key, String(text)])),
    }),
  };
}
