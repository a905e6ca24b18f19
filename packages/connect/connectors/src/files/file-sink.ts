/** Appends records to a file. Each batch opens the file anew, so that users may move or delete it at any time. */
import { printable } from '@ottla/base';
import {
  type ConfigOf,
  ConnectConfigError,
  DataError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from '@ottla/connect';
import { stringify } from 'csv-stringify/sync';
import { failAfterCommit } from '../fail-after-commit.ts';
import { fileReadBytes } from '../limits.ts';
import { bytesOf, jsonOf } from '../value-text.ts';
import { cellOf, protectionOf } from './csv-cells.ts';
import { type OpenFile, openFile } from './disk.ts';
import { formatOf, separatorOf, type sinkSettings } from './settings.ts';
import { cellsOf, piecesOf } from './text.ts';

type Config = ConfigOf<typeof sinkSettings>;

const newline = Buffer.from('\n');

export async function startFileSink(config: Config, context: SinkContext): Promise<SinkTask> {
  await (await openFile(config.file, 'append', context)).close();
  const format = formatOf(config, config.file);
  const lineOf = (value: unknown): Buffer => bytesOf(format === 'json' ? jsonOf(value) : value);
  return failAfterCommit({
    put: async (records) => {
      const file = await openFile(config.file, 'append', context);
      try {
        const { size } = await file.state();
        // A crash may have left a part of a line.
        const isTorn = size > 0 && !(await file.read(size - 1, 1)).equals(newline);
        const parts =
          format === 'csv'
            ? [Buffer.from(await csvOf(records, file, config, context))]
            : records.flatMap(({ value }) => [lineOf(value), newline]);
        await file.append(Buffer.concat(isTorn ? [newline, ...parts] : parts));
      } finally {
        await file.close();
      }
    },
  });
}

/** The rows, behind a header if the file is empty. A tombstone has no row. */
async function csvOf(all: readonly SinkRecord[], file: OpenFile, config: Config, context: SinkContext) {
  const delimiter = separatorOf(config) ?? (/\.tsv$/i.test(config.file) ? '\t' : ',');
  const protect = protectionOf(config['csv.protect.text']);
  const records = all.filter(({ value }) => value !== null && value !== undefined);
  const chosen = config['csv.columns'].map(protect);
  const existing = await headerOf(file, delimiter);
  if (existing !== undefined && chosen.length > 0 && jsonOf(existing) !== jsonOf(chosen))
    throw new ConnectConfigError(`The header of ${config.file} differs from csv.columns. Choose another file.`);
  const named = records.map((record) => ({ record, cells: cellsByColumn(record, protect) }));
  const header =
    existing ?? (chosen.length > 0 ? chosen : [...new Set(named.flatMap(({ cells }) => [...cells.keys()]))]);
  const known = new Set(header);
  const rows: string[][] = [];
  for (const { record, cells } of named) {
    const extra = chosen.length > 0 ? undefined : [...cells.keys()].find((name) => !known.has(name));
    if (extra === undefined) rows.push(header.map((name) => cells.get(name) ?? ''));
    else {
      const message = `${config.file} has no column "${printable(extra)}". Choose another file, or set csv.columns.`;
      await context.reject(record, new DataError(message));
    }
  }
  if (rows.length === 0 || header.length === 0) return '';
  // A spreadsheet in another locale splits at another separator, and would find a formula behind it.
  const options = {
    delimiter,
    record_delimiter: '\r\n',
    quoted_match: /[,;\t\r\n]/,
    quoted_empty: header.length === 1,
  };
  if (existing !== undefined) return stringify(rows, options);
  return (config['csv.byte.order.mark'] ? '\ufeff' : '') + stringify([header, ...rows], options);
}

async function headerOf(file: OpenFile, separator: string): Promise<string[] | undefined> {
  const [first] = piecesOf(await file.read(0, fileReadBytes), 'utf-8', separator);
  return first && (cellsOf((first.text ?? '').replace(/^\ufeff/, ''), separator) ?? []);
}

/** A value without fields has the one column `value`. */
function cellsByColumn({ value, valueSchema }: SinkRecord, protect: (text: string) => string): Map<string, string> {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || value instanceof Uint8Array)
    return new Map([['value', cellOf(value, valueSchema, protect)]]);
  const values =
    value instanceof Map ? (value as Map<unknown, unknown>) : new Map<unknown, unknown>(Object.entries(value));
  const fields =
    valueSchema?.type === 'struct'
      ? valueSchema.fields
      : [...values.keys()].map((name) => ({ name, schema: undefined }));
  return new Map(fields.map(({ name, schema }) => [protect(String(name)), cellOf(values.get(name), schema, protect)]));
}
