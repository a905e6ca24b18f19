/** Keys and values with a schema of the registry, as JSON. */

import { HttpError } from '@ottla/http-guards';
import type { DecodedValue, FramedValue } from '@ottla/registry';
import { CodecError, readFrame, schemaHeaderNames } from '@ottla/schema-formats';
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';
import { decodingJobBytesMax } from '../limits.ts';
import { partsOf } from './json-text.ts';
import { choice, members, type Operation, type Shape, text } from './operation.ts';
import { bufferOf, type StoredRecord } from './record-shape.ts';

export type Decoded = DecodedValue & { readonly schema: string };

/** A part without a schema id has no decoded form. */
export interface DecodedRecord {
  readonly record: StoredRecord;
  decodedKey?: Decoded;
  decodedValue?: Decoded;
}

export const decoded: Shape = members({
  schema: text('The id or GUID that the bytes name.'),
  'json?': text('As text, so that no number is rounded.'),
  'problem?': text('Why there is no JSON.'),
});

/** The first of the records, at least one: as many as one job decodes. */
export async function decodeRecords(c: Context<HttpEnv>, records: readonly StoredRecord[]): Promise<DecodedRecord[]> {
  const all: DecodedRecord[] = [];
  const framed: { readonly one: DecodedRecord; readonly part: 'key' | 'value'; readonly value: FramedValue }[] = [];
  let bytes = 0;
  for (const record of records) {
    if (bytes >= decodingJobBytesMax) break;
    const one = { record };
    all.push(one);
    for (const part of ['key', 'value'] as const) {
      const value = framedValue(record, part);
      if (value !== undefined) framed.push({ one, part, value });
      bytes += value?.bytes.length ?? 0;
    }
  }
  // A job may end between the key and the value of the first record.
  while (framed.length > 0) {
    const results = await c.var.node.registry.decode(
      c.var.caller,
      framed.map(({ value }) => value),
    );
    for (const [index, { one, part, value }] of framed.splice(0, results.length).entries())
      one[part === 'key' ? 'decodedKey' : 'decodedValue'] = {
        schema: String(value.id),
        ...(results[index] ?? { problem: '' }),
      };
    const [left] = framed;
    if (left !== undefined && left.one !== all[0]) return all.slice(0, all.indexOf(left.one));
  }
  return all;
}

function framedValue(record: StoredRecord, part: 'key' | 'value'): FramedValue | undefined {
  const bytes = record[part];
  const header = record.headers.findLast(({ key }) => key === schemaHeaderNames[part])?.value ?? undefined;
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

export const encodeValue: Operation<object> = {
  id: 'encodeValue',
  method: 'post',
  path: '/subjects/{subject}/encode',
  summary: 'Encodes JSON with the latest schema of a subject. The answer can be written as a record.',
  body: members({ value: { description: 'Any JSON. No number is rounded.' } }),
  answer: members({ value: text(), valueEncoding: choice(['base64']) }),
  run: async ({ c, param, text: json }) => {
    const subject = param('subject');
    const result = await c.var.node.registry.encode(c.var.caller, subject, partsOf(json).get('value') ?? '');
    if ('problem' in result)
      throw new HttpError(400, `the value does not fit the schema of ${subject}: ${result.problem}`);
    return { value: result.bytes, valueEncoding: 'base64' };
  },
};
