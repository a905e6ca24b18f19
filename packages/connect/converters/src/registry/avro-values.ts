/** Values in Avro's binary form without a registry, for files. */
import { DataError, type Schema } from '@ottla/connect';
import { CodecError, loadCodecs, parseSchema } from '@ottla/schema-formats';
import { toAvro } from './avro.ts';

export interface AvroWriter {
  /** The schema in Avro's JSON. */
  readonly text: string;
  /** Throws a `DataError` for a value that does not fit. */
  encode(value: unknown): Uint8Array;
}

export async function avroWriterOf(schema: Schema): Promise<AvroWriter> {
  const { text, convert } = toAvro(schema);
  const codec = (await loadCodecs(await parseSchema({ type: 'AVRO', text }))).codec();
  const encode = (value: unknown): Uint8Array => {
    try {
      return codec.encode(convert(value));
    } catch (cause) {
      throw cause instanceof CodecError ? new DataError(cause.message, { cause }) : cause;
    }
  };
  return { text, encode };
}
