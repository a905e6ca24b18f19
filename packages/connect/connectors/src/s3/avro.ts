/** Avro's object container files: a header with the schema, and blocks of values. See "Object Container Files" in Avro's specification. */
import { ConnectConfigError, type Schema } from '@ottla/connect';
import { type AvroWriter, loadAvroWriter } from '@ottla/converters';
import { avroBlockBytesMax } from '../limits.ts';
import { md5Of } from '../main.ts';
import type { Format } from './format.ts';

export function avroFormat(deflate: ((bytes: Uint8Array) => Promise<Uint8Array>) | undefined): Format {
  const writers = new WeakMap<Schema, AvroWriter>();
  const writerOf = (schema: Schema | undefined): AvroWriter => {
    const writer = schema && writers.get(schema);
    if (writer !== undefined) return writer;
    throw new ConnectConfigError(
      'Avro needs values with a schema. Use a value.converter that has schemas, or set format.class to json.',
    );
  };
  return {
    extension: '.avro',
    contentType: 'application/avro',
    prepare: (schema) =>
      writers.has(schema) ? undefined : loadAvroWriter(schema).then((writer) => void writers.set(schema, writer)),
    shapeOf: (schema) => writerOf(schema).text,
    rowOf: ({ value, valueSchema }) => {
      // A view would keep the encoder's whole buffer in memory.
      const row = new Uint8Array(writerOf(valueSchema).encode(value));
      return { row, bytes: row.length };
    },
    encode: async (rows, schema) => {
      const { text } = writerOf(schema);
      const marker = Buffer.from(md5Of(Buffer.from(text)), 'base64');
      const metadata = ['avro.schema', text, 'avro.codec', deflate === undefined ? 'null' : 'deflate'];
      const parts = [
        Buffer.from('Obj\x01'),
        longOf(2),
        ...metadata.flatMap((one) => sized(Buffer.from(one))),
        longOf(0),
        marker,
      ];
      for (const block of blocksOf(rows as readonly Uint8Array[])) {
        const bytes = Buffer.concat(block);
        parts.push(longOf(block.length), ...sized((await deflate?.(bytes)) ?? bytes), marker);
      }
      return Buffer.concat(parts);
    },
  };
}

function* blocksOf(rows: readonly Uint8Array[]): Generator<Uint8Array[]> {
  let [start, bytes] = [0, 0];
  for (const [index, row] of rows.entries()) {
    bytes += row.length;
    if (bytes < avroBlockBytesMax && index < rows.length - 1) continue;
    yield rows.slice(start, index + 1);
    [start, bytes] = [index + 1, 0];
  }
}

function sized(bytes: Uint8Array): Uint8Array[] {
  return [longOf(bytes.length), bytes];
}

/** A count is doubled, and written in groups of seven bits. */
function longOf(count: number): Uint8Array {
  const bytes: number[] = [];
  let rest = 2 * count;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128));
  return Uint8Array.of(...bytes, rest);
}
