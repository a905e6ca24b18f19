/** Reads the headers at the end of a record. */
import { readUtf8 } from '../encoding/utf8.ts';
import { noHeaders, type RecordHeader } from '../record.ts';
import { malformed, VarintReader } from './varint-reader.ts';

/** Their values are views. Throws a `RecordBatchError`. */
export function readHeaders(bytes: Uint8Array, at: number, endsAt: number): readonly RecordHeader[] {
  if (at + 1 === endsAt && bytes[at] === 0) return noHeaders;
  const reader = new VarintReader(bytes, at, endsAt);
  const count = reader.headerCount();
  const headers = count === 0 ? noHeaders : Array.from({ length: count }, () => readHeader(reader));
  if (reader.at !== endsAt) throw malformed('a record is longer than its fields');
  return headers;
}

function readHeader(reader: VarintReader): RecordHeader {
  const keyBytes = reader.length();
  const key = readUtf8(reader.bytes, reader.at, reader.at + keyBytes);
  reader.at += keyBytes;
  const valueBytes = reader.nullableLength();
  const value = valueBytes < 0 ? null : reader.bytes.subarray(reader.at, reader.at + valueBytes);
  reader.at += Math.max(valueBytes, 0);
  return { key, value };
}
