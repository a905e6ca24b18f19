/** The rows of an event of the binary log, with the values that a query returns. */
import type { Raw } from '../database.ts';
import { inflate } from '../main.ts';
import { pad } from '../values/times.ts';
import { textOfJson } from './binary-json.ts';
import { Cursor } from './cursor.ts';
import * as packed from './packed-values.ts';
import { binaryCollation, codes, type LoggedColumn } from './table-map.ts';

/** The ascending indexes of the columns that images lack. An update has one list for its old rows and one for its new ones. */
export type Absent = readonly (readonly number[])[];

/** Reads one value that is not null. */
export type Read = (cursor: Cursor) => Raw;

/** How the bytes of a column become text. */
export interface Text {
  /** Undefined if the value stays bytes. */
  readonly decode: ((bytes: Buffer) => string) | undefined;
  readonly labels: readonly string[];
}

const integers = new Map<number, readonly [string, number]>([
  [codes.tiny, ['tinyint', 1]],
  [codes.short, ['smallint', 2]],
  [codes.medium, ['mediumint', 3]],
  [codes.long, ['int', 4]],
  [codes.longLong, ['bigint', 8]],
]);

/** The images of an update alternate between old and new. Each begins with a bit for each null. An absent column is null too. */
export function readImages(bytes: Buffer, readers: readonly Read[], absent: Absent = []): Raw[][] {
  const [cursor, images] = [new Cursor(bytes), [] as Raw[][]];
  const sides = absent.map((indexes) => readers.filter((_, index) => !indexes.includes(index)));
  while (!cursor.isDone) {
    const side = images.length % Math.max(1, absent.length);
    const present = sides[side] ?? readers;
    if (present.length === 0) throw new RangeError('A row of the binary log has no columns');
    const nulls = cursor.skip((present.length + 7) >> 3);
    const image = present.map((read, index) =>
      ((bytes[nulls + (index >> 3)] ?? 0) >> (index & 7)) & 1 ? null : read(cursor),
    );
    for (const index of absent[side] ?? []) image.splice(index, 0, null);
    images.push(image);
  }
  return images;
}

/** The column's type as the information schema writes it, and the reader of its values. */
export function formOf(column: LoggedColumn, text: Text): readonly [sqlType: string, read: Read] {
  const { code, size, scale, isUnsigned } = column;
  const [name, width = 0] = integers.get(code) ?? [];
  if (name !== undefined) return [isUnsigned ? `${name} unsigned` : name, integerReader(width, isUnsigned)];
  switch (code) {
    case codes.float:
      return ['float', (cursor) => cursor.bytes.readFloatLE(cursor.skip(4))];
    case codes.double:
      return ['double', (cursor) => cursor.bytes.readDoubleLE(cursor.skip(8))];
    case codes.decimal:
      return [`decimal(${size},${scale})`, (cursor) => packed.readDecimal(cursor, size, scale)];
    case codes.bit:
      return [`bit(${size})`, (cursor) => cursor.take((size + 7) >> 3)];
    case codes.json:
      return ['json', (cursor) => textOfJson(cursor.take(cursor.number(size)))];
    case codes.geometry:
    case codes.vector:
      return [code === codes.vector ? 'vector' : 'geometry', (cursor) => cursor.take(cursor.number(size))];
    case codes.enum:
    case codes.set:
      return choiceForm(column, text.labels);
    default:
      return timeForm(column) ?? textForm(column, text);
  }
}

/** Skips a value without decoding it. */
export function skipperOf(column: LoggedColumn): Read {
  return formOf(column.code === codes.json ? { ...column, code: codes.blob } : column, {
    decode: undefined,
    labels: [],
  })[1];
}

/** MariaDB's compression: a byte with flags and the width of the length, the length, and the data. */
export function uncompressed(bytes: Buffer): Buffer {
  const [header = 0] = bytes;
  return header < 0x80 ? bytes.subarray(1) : inflate(bytes.subarray(1 + (header & 7)), (header & 8) !== 0);
}

function integerReader(width: number, isUnsigned: boolean): Read {
  if (width === 8) return (cursor) => String(isUnsigned ? cursor.long() : BigInt.asIntN(64, cursor.long()));
  return isUnsigned ? (cursor) => cursor.number(width) : (cursor) => cursor.bytes.readIntLE(cursor.skip(width), width);
}

function choiceForm({ code, size }: LoggedColumn, labels: readonly string[]): [string, Read] {
  const list = labels.map((label) => `'${label.replaceAll("'", "''")}'`).join();
  if (code === codes.enum) return [`enum(${list})`, (cursor) => labels[cursor.number(size) - 1] ?? ''];
  const read: Read = (cursor) => {
    const bits = cursor.take(size);
    return labels.filter((_, index) => ((bits[index >> 3] ?? 0) >> (index & 7)) & 1).join();
  };
  return [`set(${list})`, read];
}

function timeForm({ code, size }: LoggedColumn): [string, Read] | undefined {
  const fraction = (cursor: Cursor): string => packed.fractionOf(cursor.bigEndian(packed.fractionBytes(size)), size);
  const dateOf = (bits: number): string => `${pad(bits >> 9, 4)}-${pad((bits >> 5) & 15, 2)}-${pad(bits & 31, 2)}`;
  const clockOf = (digits: number): string =>
    (digits < 0 ? '-' : '') + pad(Math.abs(digits), 6).replace(/(..)(..)$/, ':$1:$2');
  switch (code) {
    case codes.year:
      return ['year', (cursor) => (cursor.number(1) || -1900) + 1900];
    case codes.date:
      return ['date', (cursor) => dateOf(cursor.number(3))];
    case codes.time:
      return [`time(${size})`, (cursor) => packed.readTime(cursor, size)];
    case codes.dateTime:
      return [`datetime(${size})`, (cursor) => packed.dateTimeOf(cursor.bigEndian(5) - 2 ** 39) + fraction(cursor)];
    case codes.timestamp:
      return [`timestamp(${size})`, (cursor) => packed.timestampOf(cursor.bigEndian(4), fraction(cursor))];
    case codes.oldTimestamp:
      return ['timestamp', (cursor) => packed.timestampOf(cursor.number(4), '')];
    case codes.oldTime:
      return ['time', (cursor) => clockOf(cursor.bytes.readIntLE(cursor.skip(3), 3))];
    case codes.oldDateTime:
      return [
        'datetime',
        (cursor) => pad(Number(cursor.long()), 14).replace(/(.{4})(..)(..)(..)(..)/, '$1-$2-$3 $4:$5:'),
      ];
    default:
      return undefined;
  }
}

function textForm({ code, size, collation }: LoggedColumn, { decode }: Text): [string, Read] {
  const isBlob = code === codes.blob || code === codes.compressedBlob;
  const isCompressed = code === codes.compressedBlob || code === codes.compressedVarchar;
  if (!isBlob && !isCompressed && code !== codes.varchar && code !== codes.char)
    throw new RangeError(`A column has the type ${code}, which is not known.`);
  const width = isBlob ? size : size > 255 ? 2 : 1;
  const stored = (cursor: Cursor): Buffer => cursor.take(cursor.number(width));
  const bytes = isCompressed ? (cursor: Cursor) => uncompressed(stored(cursor)) : stored;
  if (collation !== binaryCollation) return ['text', decode === undefined ? bytes : (cursor) => decode(bytes(cursor))];
  // The log lacks the zeros at the end of a BINARY.
  return code === codes.char ? [`binary(${size})`, (cursor) => Buffer.concat([bytes(cursor)], size)] : ['blob', bytes];
}
