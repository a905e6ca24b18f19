/** For `ottla connect verify`: turns both records and table rows into the text that the sink would write, so that they can be compared. */
import {
  type ComparedRow,
  DataError,
  type PluginContext,
  type SinkComparison,
  type SinkRecord,
  warn,
} from '@ottla/connect';
import { type CatalogTable, type Column, fullName, quoteTable, type Raw } from '../database.ts';
import type { SinkConfig } from '../settings.ts';
import { TableScan } from '../source/table-scan.ts';
import { kindOf } from './kinds.ts';
import { OtherKeyError } from './plans.ts';
import { type Row, Rows } from './rows.ts';
import type { Writer } from './writer.ts';

export class TableComparison implements SinkComparison {
  readonly #writer: Writer;
  readonly #rows: Rows;
  readonly #rowsMax: number;
  /** By their quoted names. `key` is that of the records. */
  readonly #tables = new Map<string, { readonly table: CatalogTable; key: readonly string[] }>();
  /** By topic: its latest record, with the error if the table has another key than that record. */
  readonly #latest = new Map<string, { readonly timestamp: number; readonly error: Error | undefined }>();

  constructor(config: SinkConfig, writer: Writer, context: PluginContext) {
    this.#writer = writer;
    this.#rowsMax = config['batch.size'];
    const unchanging = { ...config, 'schema.evolution': 'none' } as const;
    this.#rows = new Rows(unchanging, writer, {
      untilIdle: () => Promise.resolve(),
      warn: (message) => warn(context, message),
      written: undefined,
    });
  }

  async rowOf(record: SinkRecord): Promise<ComparedRow | undefined> {
    const row = await this.#unlessOtherKey(record);
    if (row === undefined) return undefined;
    const { action, target, values } = row;
    const known = this.#tables.get(target.table) ?? (await this.#find(target.table));
    const name = fullName(known.table);
    if (action === 'truncate') return { name, values: null };
    if (target.keyLength === 0) throw new DataError('they have no key.');
    const texts = target.columns.map((column, index) => {
      const raw = values[index] ?? null;
      // An interval in ISO 8601 is compared by its length, as those of the table are read.
      const isIso = column.sqlType === 'interval' && typeof raw === 'string' && raw.startsWith('P');
      return isIso ? this.#readerOf(column)(raw) : ([column.name, textOf(raw, column)] as const);
    });
    const key = texts.slice(0, target.keyLength);
    known.key = key.map(([column]) => column);
    return { name, key: keyOf(key), values: action === 'delete' ? null : texts, isPartial: true };
  }

  async *scan(): AsyncGenerator<ComparedRow[]> {
    const { database } = this.#writer;
    for (const { error } of this.#latest.values()) if (error !== undefined) throw error;
    for (const { table, key } of this.#tables.values()) {
      if (key.length === 0) continue;
      const scan = new TableScan(database, table, {
        order: [],
        offset: undefined,
        rowsMax: this.#rowsMax,
        isWanted: () => true,
      });
      const readers = scan.table.columns.map((column) => this.#readerOf(column));
      while (!scan.isDone)
        yield (await scan.read()).map((row) => {
          const values = readers.map((read, index) => read(row[index] ?? null));
          return { name: fullName(table), key: keyOf(values.filter(([column]) => key.includes(column))), values };
        });
    }
  }

  close(): Promise<void> {
    return this.#writer.database.close();
  }

  /** Records from before a change of the key are left out, because the source has copied their rows again. */
  async #unlessOtherKey(record: SinkRecord): Promise<Row | undefined> {
    const { topic, timestamp = 0 } = record;
    let row: Row | undefined;
    let error: Error | undefined;
    try {
      row = await this.#rows.of(record);
    } catch (thrown) {
      if (!(thrown instanceof OtherKeyError)) throw thrown;
      error = thrown;
    }
    if ((row ?? error) !== undefined && timestamp >= (this.#latest.get(topic)?.timestamp ?? 0))
      this.#latest.set(topic, { timestamp, error });
    return row;
  }

  #readerOf(column: Column): (raw: Raw) => readonly [string, string | null] {
    const { name, type } = column;
    const encode = type && this.#writer.encoderOf(type.schema, column);
    return (raw) => {
      try {
        const value = raw === null ? null : type?.decode(raw);
        return [name, textOf(value === null || encode === undefined ? null : encode(value), column)];
      } catch {
        // The column's own schema cannot hold the value, such as NaN, so a record had it as text.
        return [name, textOf(raw, column)];
      }
    };
  }

  async #find(quoted: string): Promise<{ readonly table: CatalogTable; key: readonly string[] }> {
    const { database } = this.#writer;
    const name = (await database.tables(true)).find((one) => quoteTable(database, one) === quoted);
    const table = name && (await database.describe(name));
    if (table === undefined) throw new Error(`The table ${quoted} was dropped.`);
    const known = { table, key: [] };
    this.#tables.set(quoted, known);
    return known;
  }
}

function keyOf(parts: readonly (readonly [string, string | null])[]): string {
  const shown = parts.map(
    ([column, text]) => `${column}=${/^[\w.:-]+$/.test(text ?? '') ? String(text) : JSON.stringify(text)}`,
  );
  return shown.sort().join(' ');
}

/** Removes the differences between texts that the column stores as the same value. */
function textOf(raw: Raw, { type, sqlType }: Column): string | null {
  if (raw === null) return null;
  if (raw instanceof Uint8Array) return Buffer.from(raw).toString('hex');
  const [text, kind] = [String(raw), type === undefined ? 'string' : kindOf(type.schema)];
  if (kind === 'float32') return String(Math.fround(Number(text)));
  if (kind === 'float64') return String(Number(text));
  if (kind === 'boolean') return String(/^[1ty]/i.test(text));
  if (kind === 'json') return sortedJson(text);
  if (kind === 'uuid') return text.toLowerCase();
  if (kind === 'decimal' || /^int\d/.test(kind)) return text.includes('.') ? text.replace(/\.?0*$/, '') : text;
  if (/^(date|time|timestamp|zonedTimestamp)$/.test(kind))
    return text
      .replace('T', ' ')
      .replace(/(Z|\+00(:00)?)( BC)?$/, '$3')
      .replace(/(\.\d*[1-9])0+\b|\.0+\b/, '$1')
      .replace(' 00:00:00', '');
  return /^(character|char\(\d+\))$/.test(sqlType) ? text.replace(/ +$/, '') : text;
}

/** Numbers stay text, because a double would hide differences. */
function sortedJson(text: string): string {
  const marked = text.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (token) => {
    if (token.startsWith('"')) return token;
    return `["number","${/^-?\d{16,}$|^[\d.-]{18,}$/.test(token) ? token : String(Number(token))}"]`;
  });
  const sorted = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;
  try {
    return JSON.stringify(JSON.parse(marked, sorted));
  } catch {
    return text;
  }
}
