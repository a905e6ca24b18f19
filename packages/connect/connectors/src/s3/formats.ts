/** Chooses the format of objects, and writes JSON lines. */
import { promisify } from 'node:util';
import { deflateRaw, gzip, gzipSync } from 'node:zlib';
import { jsonOf } from '../value-text.ts';
import type { Format } from './format.ts';
import { type Config, shortName } from './settings.ts';

export async function formatOf(config: Config): Promise<Format> {
  if (shortName(config['format.class']) === 'parquet')
    return (await import('./parquet.ts')).parquetFormat(config['parquet.codec'], gzipSync);
  if (shortName(config['format.class']) === 'avro')
    return (await import('./avro.ts')).avroFormat(
      config['avro.codec'] === 'deflate' ? promisify(deflateRaw) : undefined,
    );
  const isCompressed = config['s3.compression.type'] === 'gzip';
  return {
    extension: isCompressed ? '.json.gz' : '.json',
    contentType: isCompressed ? 'application/gzip' : 'application/x-ndjson',
    shapeOf: () => '',
    rowOf: ({ value }) => {
      const row = jsonOf(value);
      // Measuring also joins the pieces of the string, which would take several times the memory.
      return { row, bytes: Buffer.byteLength(row) };
    },
    encode: async (rows) => {
      const bytes = linesOf(rows as readonly string[]);
      return isCompressed ? promisify(gzip)(bytes) : bytes;
    },
  };
}

/** Joining the rows first would need their memory in the heap a second time. */
function linesOf(rows: readonly string[]): Buffer {
  const bytes = Buffer.alloc(
    rows.reduce((sum, row) => sum + Buffer.byteLength(row) + 1, 0),
    '\n',
  );
  let at = 0;
  for (const row of rows) at += bytes.write(row, at) + 1;
  return bytes;
}
