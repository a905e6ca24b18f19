/** Records in JSON. A record that was read can be written again as it is, and keeps its bytes. */

import { isUtf8 } from 'node:buffer';
import type { ConsumerRecord } from '@ottla/consumer';
import type { RestResponse } from './generated/rest-types.ts';
import { choice, integer, list, members, partitionNumber, type Shape, text } from './operation.ts';

export type Encoding = 'text' | 'base64';
export type StoredRecord = ConsumerRecord<Uint8Array | null, Uint8Array | null>;

export const encoding: Shape = choice(['text', 'base64'], 'How the string holds the bytes. Absent: text, in UTF-8.');
export const textOrNull: Shape = { type: ['string', 'null'] };
export const headerList: Shape = list(members({ key: text(), value: textOrNull, 'valueEncoding?': encoding }));

export const recordMembers: Readonly<Record<string, Shape>> = {
  topic: text(),
  partition: partitionNumber,
  offset: integer(),
  timestamp: integer('Milliseconds since 1970.'),
  key: textOrNull,
  'keyEncoding?': encoding,
  value: textOrNull,
  'valueEncoding?': encoding,
  headers: headerList,
};
export const shownRecord: Shape = members(recordMembers);

/** With `text`, only bytes that are not UTF-8 become base64. */
export function recordJson(record: StoredRecord, wanted: Encoding): RestResponse<'followRecords'> {
  const { topic, partition, offset, timestamp } = record;
  const headers = record.headers.map(({ key, value }) => ({ key, ...bytesJson('value', value, wanted) }));
  return {
    topic,
    partition,
    offset,
    timestamp,
    ...bytesJson('key', record.key, wanted),
    ...bytesJson('value', record.value, wanted),
    headers,
  };
}

type BytesJson<Name extends string, Bytes> = Record<Name, Bytes extends null ? null : string> &
  Partial<Record<`${Name}Encoding`, 'base64'>>;

/** The member `name`, and its encoding unless that is text. */
export function bytesJson<Name extends string, Bytes extends Uint8Array | null>(
  name: Name,
  bytes: Bytes,
  wanted?: Encoding,
): BytesJson<Name, Bytes>;
export function bytesJson(name: string, bytes: Uint8Array | null, wanted: Encoding = 'text'): object {
  if (bytes === null) return { [name]: null };
  const buffer = bufferOf(bytes);
  if (wanted === 'text' && isUtf8(buffer)) return { [name]: buffer.toString() };
  return { [name]: buffer.toString('base64'), [`${name}Encoding`]: 'base64' };
}

export const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export function bytesOf({ key, value, headers }: StoredRecord): number {
  const own = (key?.length ?? 0) + (value?.length ?? 0);
  return headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0) + 1, own);
}

/** The bytes of a consumer's record are parts of its whole batch, which stays in memory as long as they do. */
export function withOwnBytes(record: StoredRecord): StoredRecord {
  const copy = (bytes: Uint8Array | null): Uint8Array | null => bytes && new Uint8Array(bytes);
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }));
  return { ...record, key: copy(record.key), value: copy(record.value), headers };
}
