/** Turns the rows of one table into the structs of keys and values. */
import { messageOf } from '@ottla/base';
import { type ConnectRecord, DataError, type Schema, type Struct, type StructSchema } from '@ottla/connect';
import { type ColumnType, fullName, type Table } from '../database.ts';
import { unavailable, zeroOf } from '../values/column-types.ts';
import type { Values } from './change-log.ts';

/** A field of the struct, with the index of its column in a row. */
interface Slot {
  readonly name: string;
  readonly index: number;
  readonly schema: Schema;
  readonly decode: ColumnType['decode'];
}

export class RowFormat {
  readonly table: Table;
  readonly topic: string;
  /** Undefined for a table without a key. */
  readonly keySchema: StructSchema | undefined;
  readonly schema: StructSchema;
  readonly #key: readonly Slot[];
  readonly #slots: readonly Slot[];
  readonly #emptyKey: Record<string, unknown>;
  readonly #emptyRow: Record<string, unknown>;
  readonly #required: readonly number[];

  /** `isWanted` chooses the columns of the value. The key always has all its columns. */
  constructor(table: Table, topic: string, isWanted: (column: string) => boolean, warn: (message: string) => unknown) {
    this.table = table;
    this.topic = topicNameOf(topic);
    const slots = table.columns.flatMap(({ name, type, isOptional }, index) =>
      type === undefined
        ? []
        : {
            name,
            index,
            decode: decoderOf(type, (loss) => warn(`${fullName(table)}.${name} ${loss}`)),
            schema: { ...type.schema, optional: isOptional },
          },
    );
    this.#slots = slots.filter(({ name }) => isWanted(name));
    this.#key = table.key.flatMap((key) => slots.find(({ name }) => name === key) ?? []);
    this.#emptyKey = Object.fromEntries(this.#key.map(({ name }) => [name, null]));
    this.#emptyRow = Object.fromEntries(this.#slots.map(({ name }) => [name, null]));
    this.#required = slots.filter(({ schema }) => !schema.optional).map(({ index }) => index);
    this.keySchema = this.#key.length === 0 ? undefined : structOf(`${this.topic}.Key`, this.#key);
    this.schema = structOf(`${this.topic}.Value`, this.#slots);
  }

  /** False if a required column is null: the row is older than the column's `NOT NULL`. */
  fits(values: Values | undefined): boolean {
    if (values !== undefined) for (const index of this.#required) if (values[index] === null) return false;
    return true;
  }

  keyOf(values: Values): Struct | null {
    return this.keySchema === undefined ? null : this.#read(this.#key, values, false);
  }

  /** A value that the log lacks becomes Debezium's mark in a new row, and null or zero in an old one. */
  valueOf(values: Values, isNew: boolean): Struct {
    return this.#read(this.#slots, values, isNew);
  }

  /** The record for a dead-letter topic, if `keyOf` or `valueOf` threw. */
  rejected(values: Values): ConnectRecord {
    return { topic: this.topic, value: JSON.stringify(this.#slots.map(({ name, index }) => [name, values[index]])) };
  }

  #read(slots: readonly Slot[], values: Values, isNew: boolean): Struct {
    // Copying a template is faster than adding the properties one by one.
    const struct = { ...(slots === this.#key ? this.#emptyKey : this.#emptyRow) };
    for (const { name, index, schema, decode } of slots) {
      const raw = values[index];
      let value: unknown = null;
      try {
        if (raw === undefined) value = isNew ? markOf(schema) : null;
        else if (raw !== null) value = decode(raw);
      } catch (cause) {
        throw new DataError(`Column ${name} of ${fullName(this.table)}: ${messageOf(cause)}`, { cause });
      }
      struct[name] = value === null && schema.optional !== true ? zeroOf(schema) : value;
    }
    return struct;
  }
}

/** Characters that a topic cannot have become `_`. With `escapes`, they and dots become `_u` and four hexadecimal digits. */
export function topicNameOf(name: string, escapes = false): string {
  if (!escapes) return name.replace(/[^\w.-]/g, '_');
  return name.replace(/[^\w-]|_(?=u[\da-f]{4})/g, (one) => `_u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Debezium's mark for an unchanged large value, or null if the type has no room for it. */
export function markOf({ type, name }: Schema): string | Uint8Array | null {
  if (type === 'string') return unavailable;
  return type === 'bytes' && name === undefined ? Buffer.from(unavailable) : null;
}

function decoderOf({ decode, lossOf }: ColumnType, warn: (loss: string) => unknown): ColumnType['decode'] {
  if (lossOf === undefined) return decode;
  return (raw) => {
    const loss = lossOf(raw);
    if (loss !== undefined) warn(loss);
    return decode(raw);
  };
}

function structOf(name: string, slots: readonly Slot[]): StructSchema {
  return { type: 'struct', name, fields: slots.map((slot) => ({ name: slot.name, schema: slot.schema })) };
}
