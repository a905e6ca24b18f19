/** Writes one record in its stored form: lengths and deltas are varints, and null has the length -1. */
import { utf8Bytes, writeUtf8 } from '../encoding/utf8.ts';
import { varintBytes, writeVarint } from '../encoding/varint.ts';
import { type NewRecord, noHeaders, type RecordData, type RecordHeader } from '../record.ts';
import type { GrowableBytes } from './growable-bytes.ts';

/** Writes one byte for each character of a binary string, from the index `at` on. */
export type BinaryWriter = (target: Uint8Array, binary: string, at: number) => void;

/** A record with its position in the batch. */
export interface PositionedRecord {
  readonly record: NewRecord<RecordData>;
  readonly offsetDelta: number;
  readonly timestampDelta: number;
}

/** The size of a record without its length field. */
export function recordBodyBytes({ record, offsetDelta, timestampDelta }: PositionedRecord): number {
  const headers = record.headers ?? noHeaders;
  let bytes = 1 + varintBytes(timestampDelta) + varintBytes(offsetDelta) + varintBytes(headers.length);
  bytes += nullableBytes(record.key) + nullableBytes(record.value);
  if (headers.length > 0) for (const header of headers) bytes += headerBytes(header);
  return bytes;
}

/** Appends a record and copies its content. `bodyBytes` is the result of `recordBodyBytes`. */
export function writeRecord(
  target: GrowableBytes,
  positioned: PositionedRecord,
  bodyBytes: number,
  writeBinary: BinaryWriter = writeCharacters,
): void {
  target.reserve(varintBytes(bodyBytes) + bodyBytes);
  const { record, offsetDelta, timestampDelta } = positioned;
  const { bytes } = target;
  const headers = record.headers ?? noHeaders;
  let at = writeVarint(bytes, target.length, bodyBytes);
  bytes[at++] = 0;
  at = writeVarint(bytes, at, timestampDelta);
  at = writeVarint(bytes, at, offsetDelta);
  at = writeNullable(bytes, at, record.key, writeBinary);
  at = writeNullable(bytes, at, record.value, writeBinary);
  at = writeVarint(bytes, at, headers.length);
  if (headers.length > 0) for (const header of headers) at = writeHeader(bytes, at, header);
  target.length = at;
}

/** The `BinaryWriter` of plain JavaScript. For short strings, it is faster than a call of native code. */
export function writeCharacters(target: Uint8Array, binary: string, at: number): void {
  for (let index = 0; index < binary.length; index += 1) target[at + index] = binary.charCodeAt(index);
}

function nullableBytes(value: RecordData | null): number {
  return value === null ? 1 : varintBytes(value.length) + value.length;
}

function headerBytes({ key, value }: RecordHeader): number {
  const keyBytes = utf8Bytes(key);
  return varintBytes(keyBytes) + keyBytes + nullableBytes(value);
}

function writeNullable(bytes: Uint8Array, at: number, value: RecordData | null, writeBinary: BinaryWriter): number {
  if (value === null) return writeVarint(bytes, at, -1);
  const start = writeVarint(bytes, at, value.length);
  if (typeof value === 'string') writeBinary(bytes, value, start);
  else bytes.set(value, start);
  return start + value.length;
}

function writeHeader(bytes: Uint8Array, at: number, { key, value }: RecordHeader): number {
  const keyAt = writeVarint(bytes, at, utf8Bytes(key));
  return writeNullable(bytes, writeUtf8(bytes, keyAt, key), value, writeCharacters);
}
