/** Schema files as editors save them: UTF-8, or UTF-16 with a byte-order mark, with any line ends. */
import { extname } from 'node:path';
import { decodeText, notUtf8 } from '@ottla/base';
import { type SchemaType, schemaLengthMax } from '@ottla/schema-formats';
import { readUpTo } from '../files/input-file.ts';
import { UsageError } from '../usage-error.ts';

const bytesMax = 4 * schemaLengthMax;

const typesByEnding = new Map<string, SchemaType>([
  ['.avsc', 'AVRO'],
  ['.avro', 'AVRO'],
  ['.proto', 'PROTOBUF'],
]);

export const hasSchemaEnding = (path: string): boolean => /\.(avsc|proto|json)$/i.test(path);

/** `-` is standard input. Without `type`, the name or the content decides. */
export async function readSchemaFile(
  path: string,
  type: SchemaType | undefined,
): Promise<{ type: SchemaType; schema: string }> {
  const bytes = await readUpTo(path === '-' ? undefined : path, bytesMax);
  if (bytes.length > bytesMax)
    throw new UsageError(`${path} is too large: a schema has at most ${schemaLengthMax} characters`);
  const schema = textOf(bytes, path).replace(/\r\n?/g, '\n');
  return { schema, type: type ?? typesByEnding.get(extname(path).toLowerCase()) ?? typeOfText(schema) };
}

function textOf(bytes: Buffer, path: string): string {
  if (bytes.toString('latin1', 0, 4) === 'Obj\x01')
    throw new UsageError(`${path} is an Avro data file; give its schema, which usually has the ending .avsc`);
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  throw new UsageError(notUtf8(path));
}

/** Only Avro has these types at the top. The parser reports a text that is none of the formats. */
function typeOfText(text: string): SchemaType {
  if (/^\s*(syntax|edition|message|enum|package|import)\s*[\w="']/m.test(text)) return 'PROTOBUF';
  const isAvro =
    /^\s*["[]/.test(text) || /"type"\s*:\s*"(record|enum|fixed|map|int|long|float|double|bytes)"/.test(text);
  return isAvro && !text.includes('"$schema"') ? 'AVRO' : 'JSON';
}
