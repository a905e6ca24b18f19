/** Converts keys and values between the wire format and JSON, in a thread for schemas. */
import type { DecodedValue, SchemaJobs } from '@ottla/broker';
import { CodecError, frameBytes, SchemaError } from '@ottla/schema-formats';
import { decodedCharsMax, decodingMsMax } from '../limits.ts';
import { codecsOf } from './validate-batch.ts';

/** The results for the first values, at least one. */
export async function decodeValues({ schemas, values }: SchemaJobs['decode']['input']): Promise<DecodedValue[]> {
  const results: DecodedValue[] = [];
  const deadlineMs = performance.now() + decodingMsMax;
  let chars = 0;
  for (const { id, bytes, header } of values) {
    if (results.length > 0 && (chars > decodedCharsMax || performance.now() > deadlineMs)) break;
    try {
      const schema = schemas[id];
      if (schema === undefined) throw new CodecError(`there is no schema ${id}`);
      const stored = Buffer.from(bytes, 'base64');
      const codecs = await codecsOf(schema);
      const { codec, start } = codecs.open(stored, header === undefined ? undefined : Buffer.from(header, 'base64'));
      const json = codec.decodeJson(stored, start);
      chars += json.length;
      results.push({ json });
    } catch (error) {
      results.push(problemOf(error));
    }
  }
  return results;
}

export async function encodeValue({
  schema,
  id,
  json,
}: SchemaJobs['encode']['input']): Promise<SchemaJobs['encode']['result']> {
  try {
    const codec = (await codecsOf(schema)).codec();
    return { bytes: Buffer.from(codec.encodeJson(json, frameBytes(id, codec.indexes))).toString('base64') };
  } catch (error) {
    return problemOf(error);
  }
}

/** A RangeError is a full stack, or a string that is too long. */
function problemOf(error: unknown): { readonly problem: string } {
  const isOfData = [CodecError, SchemaError, RangeError].some((kind) => error instanceof kind);
  if (isOfData) return { problem: (error as Error).message };
  throw error;
}
