/** Reads a table in the order of some columns, and can continue behind the last row of an earlier read. */
import { isDeepStrictEqual } from 'node:util';
import type { Json, JsonObject } from '@ottla/connect';
import { type CatalogTable, columnsNamed, type Database, type Raw, type Table } from '../database.ts';
import type { Inbox } from './inbox.ts';

export interface ScanOptions {
  readonly order: readonly string[];
  /** An earlier `TableScan.offset`. It is ignored if it has other columns than `order`. */
  readonly offset: JsonObject | undefined;
  readonly rowsMax: number;
  /** A further condition, without parameters. */
  readonly condition?: string | undefined;
  /** Columns that it refuses are not read, unless they are in the key or in `order`. */
  readonly isWanted: (column: CatalogTable['columns'][number]) => boolean;
}

export class TableScan {
  /** Has the columns that are read. */
  readonly table: Table;
  /** The place behind the rows so far. Empty if the order cannot be continued. */
  offset: JsonObject;
  readonly #inbox: Inbox<Raw[]>;
  readonly #order: readonly string[];

  constructor(database: Database, table: CatalogTable, { order, offset, rowsMax, condition, isWanted }: ScanOptions) {
    const needed = [...order, ...table.key];
    const columns = table.columns.filter((one) => needed.includes(one.name) || (one.type && isWanted(one)));
    this.table = { ...table, columns };
    const sorted = columnsNamed(table, order);
    this.#order = sorted.every((column) => database.isOrdered(column)) ? order : [];
    const last = isDeepStrictEqual(offset?.['columns'], this.#order) ? offset?.['after'] : undefined;
    const after = Array.isArray(last) ? database.after(sorted, last.map(rawOf)) : undefined;
    this.offset = last === undefined ? {} : { columns: this.#order, after: last };
    const list = (names: readonly string[]): string => names.map((name) => database.quote(name)).join();
    const conditions = [after?.text, condition].flatMap((one) => (one === undefined ? [] : `(${one})`));
    const text = [
      `select ${list(columns.map(({ name }) => name))} from ${table.from}`,
      ...(conditions.length === 0 ? [] : [`where ${conditions.join(' and ')}`]),
      ...(this.#order.length === 0 ? [] : [`order by ${list(order)}`]),
    ].join(' ');
    this.#inbox = database.scan({ text, values: after?.values ?? [] }, rowsMax);
  }

  get isDone(): boolean {
    return this.#inbox.isDrained;
  }

  async read(): Promise<Raw[][]> {
    const rows = await this.#inbox.take(true);
    const last = rows.at(-1);
    if (last !== undefined && this.#order.length > 0) {
      const valueOf = (name: string): Json => jsonOf(last[this.table.columns.findIndex((one) => one.name === name)]);
      this.offset = { columns: this.#order, after: this.#order.map(valueOf) };
    }
    return rows;
  }
}

function jsonOf(raw: Raw | undefined): Json {
  return raw instanceof Uint8Array ? { hex: Buffer.from(raw).toString('hex') } : (raw ?? null);
}

function rawOf(json: unknown): Raw {
  if (typeof json === 'object' && json !== null && 'hex' in json) return Buffer.from(String(json.hex), 'hex');
  return typeof json === 'string' || typeof json === 'number' ? json : null;
}
