/** Schema files as editors save them: UTF-8, or UTF-16 with a byte-order mark, with any line ends. */
import { createReadStream } from 'node:fs';
import { extname } from 'node:path';
import { decodeText, notUtf8 } from '@ottla/base';
import { type SchemaType, schemaLengthMax } from '@ottla/schema-formats';
import { inputError } from '../files/input-file.ts';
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
  const schema = textOf(await bytesOf(path), path).replace(/\r\n?/g, '\n');
  return { schema, type: type ?? typesByEnding.get(extname(path).toLowerCase()) ?? typeOfText(schema) };
}

async function bytesOf(path: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of (path === '-' ? process.stdin : createReadStream(path)) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      length += chunk.length;
      if (length > bytesMax) break;
    }
  } catch (error) {
    throw inputError(path === '-' ? undefined : path, error);
  }
  if (length > bytesMax)
    throw new UsageError(`${path} is too large: a schema has at most ${schemaLengthMax} characters`);
  return Buffer.concat(chunks);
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
