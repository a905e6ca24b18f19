/** The event that describes a table before its rows. See `Table_map_event` in MySQL's source documentation. */
import type { TableName } from '../database.ts';
import { Cursor } from './cursor.ts';

/** The codes of column types. The last two are MariaDB's. */
export const codes = {
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  oldTimestamp: 7,
  longLong: 8,
  medium: 9,
  date: 10,
  oldTime: 11,
  oldDateTime: 12,
  year: 13,
  varchar: 15,
  bit: 16,
  timestamp: 17,
  dateTime: 18,
  time: 19,
  vector: 242,
  json: 245,
  decimal: 246,
  enum: 247,
  set: 248,
  blob: 252,
  char: 254,
  geometry: 255,
  compressedBlob: 140,
  compressedVarchar: 141,
} as const;

export const binaryCollation = 63;

export interface LoggedColumn {
  /** Empty unless `binlog_row_metadata` is `FULL`. */
  name: string;
  readonly code: number;
  /** By type: the most bytes, the bytes of the length, the bits, the decimals of a time, or the digits. */
  readonly size: number;
  readonly scale: number;
  isUnsigned: boolean;
  collation: number;
  /** The members of an enum or a set, in its character set. */
  labels: readonly Buffer[];
}

/** A table as it was when its rows changed. */
export interface LoggedTable extends TableName {
  readonly columns: readonly LoggedColumn[];
  readonly key: readonly number[];
}

const numbers: readonly number[] = [
  ...[codes.tiny, codes.short, codes.medium, codes.long, codes.longLong],
  ...[codes.float, codes.double, codes.decimal, codes.year],
];
const texts: readonly number[] = [
  ...[codes.varchar, codes.char, codes.blob, codes.compressedBlob, codes.compressedVarchar, codes.vector],
];
const withOneByte: readonly number[] = [
  ...[codes.float, codes.double, codes.timestamp, codes.dateTime, codes.time],
  ...[codes.blob, codes.compressedBlob, codes.json, codes.geometry, codes.vector],
];

/** `bytes` begin behind the id and the flags of the table. */
export function readTableMap(bytes: Buffer, isMariaDb: boolean): LoggedTable {
  const cursor = new Cursor(bytes);
  const nameOf = (): string =>
    cursor
      .take(cursor.number(1) + 1)
      .toString()
      .slice(0, -1);
  const [schema, name] = [nameOf(), nameOf()];
  const types = cursor.take(cursor.packed());
  const sizes = new Cursor(cursor.take(cursor.packed()));
  const columns = Array.from(
    types,
    (code): LoggedColumn => ({
      ...{ name: '', scale: 0, isUnsigned: false, collation: binaryCollation, labels: [] },
      ...sizeOf(code, sizes),
    }),
  );
  cursor.skip((columns.length + 7) >> 3);
  const key: number[] = [];
  // Only MariaDB gives spatial columns an entry in the list of collations.
  const withText = isMariaDb ? [...texts, codes.geometry] : texts;
  while (!cursor.isDone)
    addField(cursor.number(1), new Cursor(cursor.take(cursor.packed())), { columns, key, withText });
  return { schema, name, columns, key };
}

function sizeOf(code: number, sizes: Cursor): { code: number; size: number; scale?: number } {
  if (withOneByte.includes(code)) return { code, size: sizes.number(1) };
  if (code === codes.varchar || code === codes.compressedVarchar) return { code, size: sizes.number(2) };
  if (code === codes.decimal) return { code, size: sizes.number(1), scale: sizes.number(1) };
  if (code === codes.bit) return { code, size: sizes.number(1) + 8 * sizes.number(1) };
  if (code !== codes.char) return { code, size: 0 };
  // The first byte is the real type. Two of its bits are inverted to hold the high bits of the length.
  const real = sizes.number(1);
  return { code: real | 0x30, size: ((~real & 0x30) << 4) | sizes.number(1) };
}

interface Parts {
  readonly columns: readonly LoggedColumn[];
  readonly key: number[];
  readonly withText: readonly number[];
}

/**
 * Applies one optional metadata field, which lists only the columns that it concerns. `kind`: 1 signedness, 2 and 3 collations, 4 names,
 * 5 and 6 the labels of sets and enums, 8 and 9 the primary key (9 with prefix lengths), 10 and 11 the collations of sets and enums.
 */
function addField(kind: number, field: Cursor, { columns, key, withText }: Parts): void {
  const having = (wanted: readonly number[]): LoggedColumn[] => columns.filter(({ code }) => wanted.includes(code));
  const collated = (): LoggedColumn[] => having(kind < 10 ? withText : [codes.enum, codes.set]);
  switch (kind) {
    case 1:
      for (const [index, column] of having(numbers).entries())
        column.isUnsigned = ((field.bytes[index >> 3] ?? 0) & (0x80 >> (index & 7))) !== 0;
      break;
    case 2:
    case 10: {
      const [usual, others] = [field.packed(), new Map<number, number>()];
      while (!field.isDone) others.set(field.packed(), field.packed());
      for (const [index, column] of collated().entries()) column.collation = others.get(index) ?? usual;
      break;
    }
    case 3:
    case 11:
      for (const column of collated()) column.collation = field.packed();
      break;
    case 4:
      for (const column of columns) column.name = field.take(field.packed()).toString();
      break;
    case 5:
    case 6:
      for (const column of having([kind === 5 ? codes.set : codes.enum]))
        column.labels = Array.from({ length: field.packed() }, () => field.take(field.packed()));
      break;
    case 8:
    case 9:
      while (!field.isDone) {
        key.push(field.packed());
        if (kind === 9) field.packed();
      }
  }
}
