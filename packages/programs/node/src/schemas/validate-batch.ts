/** Decodes the records of a batch with their schemas, in a thread for schemas. */
import type { TaskTools } from '@ottla/base';
import type { RecordFault, ValidateJob } from '@ottla/broker';
import { RecordCursor, schemaHeaderOf, schemaIdOf } from '@ottla/record-batch';
import { loadCodecs, parseSchema, type SchemaType } from '@ottla/schema-formats';
import { keptCodecCharsMax, keptCodecsMax } from '../limits.ts';

type Codecs = Awaited<ReturnType<typeof loadCodecs>>;

const codecCache = new Map<string, Codecs>();
let cachedChars = 0;

/** The first invalid records. The broker has checked the batch and the ids of its records. */
export async function validateBatch(
  { parts, schemas, faultsMax }: ValidateJob,
  batch: Uint8Array,
  { compression }: TaskTools,
): Promise<RecordFault[]> {
  const codecs = new Map<number | string, Codecs>();
  for (const [id, schema] of Object.entries(schemas))
    codecs.set(id.includes('-') ? id : Number(id), await codecsOf(schema));
  const faults: RecordFault[] = [];
  const cursor = new RecordCursor(batch, 0, { compression, ownership: 'borrowed' });
  for (let index = 0; faults.length < faultsMax && cursor.next(); index += 1) {
    for (const part of parts) {
      const bytes = cursor[part]();
      if (bytes === null) continue;
      const header = schemaHeaderOf(cursor, part);
      const id = schemaIdOf(bytes, header);
      const problem = codecs.get(id)?.problemOf(bytes, header);
      if (problem !== undefined) faults.push({ index, message: `The ${part} does not match schema ${id}: ${problem}` });
    }
  }
  return faults;
}

export async function codecsOf({ key, type, text, references }: ValidateJob['schemas'][string]): Promise<Codecs> {
  const cached = codecCache.get(key);
  if (cached !== undefined) return cached;
  const codecs = await loadCodecs(await parseSchema({ type: type as SchemaType, text, references }));
  if (codecCache.size >= keptCodecsMax || cachedChars > keptCodecCharsMax) {
    codecCache.clear();
    cachedChars = 0;
  }
  codecCache.set(key, codecs);
  cachedChars += references.reduce((sum, reference) => sum + reference.text.length, text.length);
  return codecs;
}
