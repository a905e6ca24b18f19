/**
 * The fields from which records are declared. One table of fields gives the type of a record, its writer and its reader:
 *
 *     keyDeleted: recordKind(16, { path: text(1), revision: number<Revision>(2) })
 *
 * A field is stored as `tag length bytes`, in the order of its table. So `{ path: '/a', revision: 7 }` is `1 2 '/a'  2 1 7`.
 * Zero, false and empty values are omitted, and a missing field is read as such a value. A reader skips unknown tags, so newer versions
 * can add fields. The numbers of kinds and the tags of a kind are never reused.
 */
import * as check from '../checks.ts';
import { ByteWriter, unsignedBytes } from './byte-writer.ts';
import { RecordFormatError } from './record-format-error.ts';
import type { StoredFields } from './stored-fields.ts';
import { readText, textBytes, writeText } from './text.ts';

/** How a value is stored, under one tag or several. A field is also a check, so a command that carries the value needs no second table. */
export interface Field<T> extends check.Check<T> {
  readonly write: (writer: ByteWriter, value: T) => void;
  /** Throws a `RecordFormatError`. */
  readonly read: (stored: StoredFields) => T;
}

type OptionalField<T> = Field<T | undefined> & check.OptionalCheck<T>;

/** One field for each property of `T`. */
export type FieldTable<T> = { readonly [Name in keyof T]-?: Field<T[Name]> };

type AnyFieldTable = Readonly<Record<string, Omit<Field<unknown>, 'write'>>>;

export interface RecordKind<Table> {
  /** Identifies the kind in the log. */
  readonly number: number;
  readonly fields: Table;
}

export function recordKind<Table extends AnyFieldTable>(number: number, fields: Table): RecordKind<Table> {
  return { number, fields };
}

/** The union of the records of these kinds. The name of each one is its `kind`. */
export type RecordIn<Kinds> =
  Kinds extends Readonly<Record<string, RecordKind<unknown>>>
    ? { [Name in keyof Kinds]: check.ObjectOf<{ kind: check.Check<Name> } & Kinds[Name]['fields']> }[keyof Kinds]
    : never;

/** A safe integer >= 0. `T` is its brand, such as `BrokerId`. */
export function number<T extends number = number>(tag: number): Field<T> {
  return {
    ...check.integer<T>(),
    write(writer, value) {
      if (value === 0) return;
      writeHead(writer, tag, unsignedBytes(value));
      writer.unsigned(value);
    },
    read: (stored) => (stored.last(tag)?.unsigned() ?? 0) as T,
  };
}

/** A safe integer >= -1, stored as the number plus 1. */
export function numberOrNone<T extends number = number>(tag: number): Field<T> {
  return converted(check.integer<T>(), number(tag), { store: (value) => value + 1, load: (raw) => (raw - 1) as T });
}

export function flag(tag: number): Field<boolean> {
  return converted(check.flag(), number(tag), { store: (isSet) => (isSet ? 1 : 0), load: (raw) => raw !== 0 });
}

/** Safe integers >= 0, all in one field. */
export function numbers<T extends number = number>(tag: number): Field<readonly T[]> {
  return {
    ...check.list(check.integer<T>()),
    write(writer, values) {
      if (values.length === 0) return;
      let length = 0;
      for (const value of values) length += unsignedBytes(value);
      writeHead(writer, tag, length);
      for (const value of values) writer.unsigned(value);
    },
    read(stored) {
      const reader = stored.last(tag);
      if (reader === undefined) return [];
      const values: T[] = [];
      while (reader.remaining > 0) values.push(reader.unsigned() as T);
      // The copy has no spare capacity. An image may hold the replica lists of a million partitions.
      return values.slice();
    },
  };
}

/** A string. `T` is its brand, such as `TopicId`. */
export function text<T extends string = string>(tag: number): Field<T> {
  return {
    ...check.text<T>(),
    write(writer, value) {
      if (value === '') return;
      writeHead(writer, tag, textBytes(value));
      writeText(writer, value);
    },
    read(stored) {
      const reader = stored.last(tag);
      return (reader === undefined ? '' : readText(reader)) as T;
    },
  };
}

/** A string, stored after a zero byte, so that the empty string differs from undefined. */
export function textOrUndefined(tag: number): Field<string | undefined> {
  return {
    ...check.orUndefined(check.text()),
    write(writer, value) {
      if (value === undefined) return;
      writeHead(writer, tag, 1 + textBytes(value));
      writer.byte(0);
      writeText(writer, value);
    },
    read(stored) {
      const reader = stored.last(tag);
      if (reader === undefined) return undefined;
      if (reader.byte() !== 0)
        throw new RecordFormatError('damaged', 'An optional text in a metadata record is malformed.');
      return readText(reader);
    },
  };
}

/** The reader returns a copy, so that the image does not keep the buffer of the log in memory. */
export function bytes(tag: number): Field<Uint8Array> {
  return {
    ...check.bytes(),
    write(writer, value) {
      if (value.length === 0) return;
      writeHead(writer, tag, value.length);
      writer.bytes(value);
    },
    read: (stored) => stored.last(tag)?.rest() ?? new Uint8Array(0),
  };
}

/** One of `names`, stored as its index. `subject` begins the error for an index that only a newer version knows. */
export function indexIn<const T>(tag: number, names: readonly T[], subject: string): Field<T> {
  return converted(check.oneOf(...names), number(tag), {
    store: (name) => names.indexOf(name),
    load: (index) => names[index] ?? unsupported(subject),
  });
}

/** One of `names` or none, stored as its index plus 1. An index that only a newer version knows is read as none. */
export function optionalIndexIn<const T extends string>(tag: number, names: readonly T[]): OptionalField<T> {
  return optional(
    converted<T | undefined, number>(check.oneOf(...names), numberOrNone(tag), {
      store: (name) => names.indexOf(name as T),
      load: (index) => names[index],
    }),
  );
}

/** One of the numbers of an enumeration. `subject` begins the error for a number that only a newer version knows. */
export function memberOf<T extends number>(tag: number, members: Record<string, T>, subject: string): Field<T> {
  const known = check.oneOf(...Object.values(members));
  return converted(known, number(tag), {
    store: (member) => member,
    load: (raw) => (known.accepts(raw) ? raw : unsupported(subject)),
  });
}

/** An object whose fields are stored among those of its parent. So their tags must differ from all other tags of the parent. */
export function struct<T extends object>(table: FieldTable<T>): Field<T> {
  const fields = Object.entries<Field<unknown>>(table as FieldTable<Record<string, unknown>>).map(([name, field]) => ({
    name: name as keyof T,
    write: field.write,
    read: field.read,
    isOptional: 'isOptional' in field,
  }));
  return {
    ...(check.object(table) as check.Check<T>),
    write(writer, value) {
      for (const { name, write } of fields) write(writer, value[name]);
    },
    read(stored) {
      const object: Partial<Record<keyof T, unknown>> = {};
      for (const { name, read, isOptional } of fields) {
        const value = read(stored);
        if (value !== undefined || !isOptional) object[name] = value;
      }
      return object as T;
    },
  };
}

/** A list. Each item is a field with this tag, whose bytes are the fields of the item. So an item has its own tags. */
export function repeated<T>(tag: number, item: Field<T>): Field<readonly T[]> {
  return {
    ...check.list(item),
    write(writer, values) {
      for (const value of values) {
        const body = new ByteWriter();
        item.write(body, value);
        writeHead(writer, tag, body.length);
        writer.bytes(body.view);
      }
    },
    read: (stored) => stored.nested(tag).map((fields) => item.read(fields)),
  };
}

/** A value or undefined, stored as a `repeated` field with one item or none. */
export function nested<T>(tag: number, item: Field<T>): Field<T | undefined> {
  return converted(check.orUndefined(item), repeated(tag, item), {
    store: (value) => (value === undefined ? [] : [value]),
    load: (values) => values[0],
  });
}

/** A value or undefined. A flag with this tag precedes a value, because all fields of the value may be omitted. */
export function flagged<T>(tag: number, field: Field<T>): Field<T | undefined> {
  const isPresent = flag(tag);
  return {
    ...check.orUndefined(field),
    write(writer, value) {
      if (value === undefined) return;
      isPresent.write(writer, true);
      field.write(writer, value);
    },
    read: (stored) => (isPresent.read(stored) ? field.read(stored) : undefined),
  };
}

/** Stores nothing for undefined, and reads an empty value as undefined. Use it if the empty value, such as the id 0, cannot occur. */
export function orUndefined<T>(field: Field<T>, isEmpty: (value: T) => boolean = isOmitted): Field<T | undefined> {
  return {
    ...check.orUndefined(field),
    write(writer, value) {
      if (value !== undefined) field.write(writer, value);
    },
    read(stored) {
      const value = field.read(stored);
      return isEmpty(value) ? undefined : value;
    },
  };
}

/** As `orUndefined`, but the object then lacks the property. */
export function optional<T>(field: Field<T>, isEmpty?: (value: T) => boolean): OptionalField<NonNullable<T>> {
  return { ...(orUndefined(field, isEmpty) as Field<NonNullable<T> | undefined>), isOptional: true };
}

/** A property that is true or missing. */
export function optionalFlag(tag: number): OptionalField<true> {
  return optional(flag(tag)) as OptionalField<true>;
}

/** A value that is stored as a value of another type. */
export function converted<T, Raw>(
  { accepts }: check.Check<T>,
  field: Field<Raw>,
  { store, load }: { readonly store: (value: T) => Raw; readonly load: (raw: Raw) => T },
): Field<T> {
  return {
    accepts,
    write: (writer, value) => field.write(writer, store(value)),
    read: (stored) => load(field.read(stored)),
  };
}

function writeHead(writer: ByteWriter, tag: number, length: number): void {
  writer.unsigned(tag);
  writer.unsigned(length);
}

function isOmitted(value: unknown): boolean {
  return value === 0 || value === '' || value === false || (Array.isArray(value) && value.length === 0);
}

function unsupported(subject: string): never {
  throw new RecordFormatError('unsupported', `${subject} that this version does not support.`);
}
