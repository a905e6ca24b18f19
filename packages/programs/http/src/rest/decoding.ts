/** Keys and values as JSON: by their schema of the registry, or in a format without one. */

import { HttpError } from '@ottla/http-guards';
import type { FramedValue } from '@ottla/registry';
import { CodecError, readFrame, schemaHeaderNames } from '@ottla/schema-formats';
import type { InternalRecords } from '@ottla/streams';
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';
import { decodingJobBytesMax } from '../limits.ts';
import { converted, guessed, type PlainFormat, stored } from './formats/plain-formats.ts';
import type { RestResponse } from './generated/rest-types.ts';
import { partsOf } from './json-text.ts';
import { choice, members, type Operation, type Shape, text } from './operation.ts';
import { bufferOf, type StoredRecord } from './record-shape.ts';

type Part = 'key' | 'value';
export type Format = 'schema' | 'auto' | 'none' | PlainFormat;

/** How the records of a request are decoded. */
export interface Formats extends Readonly<Record<Part, Format>> {
  /** For `auto`, if a stream application has the topic: its format, or why that is not known. */
  readonly internal: InternalRecords | string | undefined;
}

/** A decoded key or value. It can have both `json` and `problem`: a guess, for bytes that also seem to name an unknown schema. */
type Decoded = NonNullable<RestResponse<'browseRecords'>['records'][number]['decodedValue']>;

export interface DecodedRecord {
  readonly record: StoredRecord;
  decodedKey?: Decoded | undefined;
  decodedValue?: Decoded | undefined;
}

export const format: Shape = choice(
  ['schema', 'auto', 'none', 'int', 'uint', 'float', 'msgpack'],
  'How to decode it. Default: by the schema that the bytes name. `auto` also reads the stores of stream applications, and guesses numbers and MessagePack.',
);

export const decoded: Shape = members({
  schema: text('The id or GUID that the bytes name. Empty with `format`.'),
  'format?': text('Without a schema: `msgpack`, `streams`, or a number such as `int64` or `float32`.'),
  'json?': text('As text, so that no number is rounded.'),
  'problem?': text('Why there is no JSON, or only that of a guess.'),
});

const decodedNames = { key: 'decodedKey', value: 'decodedValue' } as const;

/** Decodes a prefix of `records`: at least one, and at most what fits one decoding job. The caller passes the rest again. */
export async function decodeRecords(
  c: Context<HttpEnv>,
  records: readonly StoredRecord[],
  formats: Formats,
): Promise<DecodedRecord[]> {
  const all: DecodedRecord[] = [];
  const framed: { readonly one: DecodedRecord; readonly part: Part; readonly value: FramedValue }[] = [];
  let bytes = 0;
  for (const record of records) {
    if (bytes >= decodingJobBytesMax) break;
    const one: DecodedRecord = { record };
    all.push(one);
    for (const part of ['key', 'value'] as const) {
      const known = knownFormOf(record, part, formats);
      const mayHaveSchema = known === undefined && (formats[part] === 'schema' || formats[part] === 'auto');
      const value = mayHaveSchema ? framedValue(record, part) : undefined;
      const plain = known ?? (value === undefined ? guessOf(record, part, formats) : undefined);
      if (value !== undefined) framed.push({ one, part, value });
      one[decodedNames[part]] = plain;
      bytes += value?.bytes.length ?? plain?.json?.length ?? 0;
    }
  }
  const withUnknownSchema = new Map<DecodedRecord, Part[]>();
  // A job may end between the key and the value of the first record.
  while (framed.length > 0) {
    const results = await c.var.node.registry.decode(
      c.var.caller,
      framed.map(({ value }) => value),
    );
    for (const [index, { one, part, value }] of framed.splice(0, results.length).entries()) {
      const { code, ...result } = { code: undefined, ...(results[index] ?? { problem: '' }) };
      one[decodedNames[part]] = { schema: String(value.id), ...result };
      if (code === 'unknownSchema') withUnknownSchema.getOrInsert(one, []).push(part);
    }
    const [left] = framed;
    if (left !== undefined && left.one !== all[0]) {
      all.length = all.indexOf(left.one);
      break;
    }
  }
  for (const [one, parts] of withUnknownSchema) guessIntegers(one, parts, formats);
  return all;
}

/**
 * Guesses a number for each part with an unknown schema id, because an 8-byte integer also begins with the byte 0. Guesses nothing if any
 * of these parts cannot be a number: the record then really has an unknown schema.
 */
function guessIntegers(one: DecodedRecord, unknown: readonly Part[], formats: Formats): void {
  const guesses = unknown.map((part) => guessOf(one.record, part, formats));
  if (guesses.includes(undefined)) return;
  for (const [index, part] of unknown.entries()) {
    const name = decodedNames[part];
    one[name] = { schema: '', ...one[name], ...guesses[index] };
  }
}

/** In the format that the request names, or in that of a stream application. */
function knownFormOf(record: StoredRecord, part: Part, formats: Formats): Decoded | undefined {
  const [bytes, wanted, { internal }] = [record[part], formats[part], formats];
  if (bytes === null || wanted === 'schema' || wanted === 'none') return undefined;
  if (wanted !== 'auto') return { schema: '', ...converted(bytes, wanted) };
  if (typeof internal === 'string') return { schema: '', format: 'streams', problem: internal };
  const found =
    internal && stored(bytes, () => (part === 'key' ? internal.key(bytes) : internal.value(bytes, record.key)));
  return found && { schema: '', ...found };
}

function guessOf(record: StoredRecord, part: Part, formats: Formats): Decoded | undefined {
  const bytes = record[part];
  const found = bytes !== null && formats[part] === 'auto' ? guessed(bytes) : undefined;
  return found && { schema: '', ...found };
}

function framedValue(record: StoredRecord, part: Part): FramedValue | undefined {
  const bytes = record[part];
  const header = record.headers.findLast(({ key }) => key === schemaHeaderNames[part])?.value ?? undefined;
  // Confluent's framing begins with the byte 0 (an id) or 1 (a GUID).
  if (bytes === null || ((header ?? bytes)[0] ?? 2) > 1) return undefined;
  try {
    const { id, guid = '' } = readFrame(bytes, header);
    // Small binary numbers begin with zeros too, and no schema has the id 0.
    if (id === 0) return undefined;
    return {
      id: id ?? guid,
      bytes: bufferOf(bytes).toString('base64'),
      header: header && bufferOf(header).toString('base64'),
    };
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

export const encodeValue: Operation = {
  id: 'encodeValue',
  method: 'post',
  path: '/subjects/{subject}/encode',
  rights: ['read subject'],
  summary: 'Encodes JSON with the latest schema of a subject. The answer can be written as a record.',
  body: members({ value: { description: 'Any JSON. No number is rounded.' } }),
  response: members({ value: text(), valueEncoding: choice(['base64']) }),
  run: async ({ c, param, text: json }) => {
    const subject = param('subject');
    const result = await c.var.node.registry.encode(c.var.caller, subject, partsOf(json).get('value') ?? '');
    if ('problem' in result)
      throw new HttpError(400, `the value does not fit the schema of ${subject}: ${result.problem}`);
    return { value: result.bytes, valueEncoding: 'base64' };
  },
};
