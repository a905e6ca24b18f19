/** Reads a table in the order of some columns, and can continue behind the last row of an earlier read. */
import { isDeepStrictEqual } from 'node:util';
import type { Json, JsonObject } from '@ottla/connect';
import { type CatalogTable, columnsNamed, type Database, type Raw, type Statement, type Table } from '../database.ts';
import type { Inbox } from '../inbox.ts';

export interface ScanOptions {
  readonly order: readonly string[];
  /** An earlier `Selection.offset`. It is ignored if it has other columns than `order`. */
  readonly offset: JsonObject | undefined;
  /** A further condition, without parameters. */
  readonly condition?: string | undefined;
  /** The highest value of the first column of `order` that is read. */
  readonly limit?: Raw | undefined;
  /** Chooses the columns to read. Those in the key or in `order` are always read. */
  readonly isWanted: (column: CatalogTable['columns'][number]) => boolean;
}

/** The query for the rows behind an offset. */
export class Selection {
  /** Has the columns that are read. */
  readonly table: Table;
  readonly statement: Statement;
  /** The query for the highest value of the first `order` column among the selected rows. It returns no row if none is selected. */
  readonly lastValue: Statement;
  /** The position behind the rows so far. Empty if the order cannot be continued. */
  offset: JsonObject;
  readonly #order: readonly string[];

  constructor(database: Database, table: CatalogTable, { order, offset, condition, limit, isWanted }: ScanOptions) {
    const needed = [...order, ...table.key];
    const columns = table.columns.filter((one) => needed.includes(one.name) || (one.type && isWanted(one)));
    this.table = { ...table, columns };
    const sorted = columnsNamed(table, order);
    this.#order = sorted.every((column) => database.isOrdered(column)) ? order : [];
    const last = isDeepStrictEqual(offset?.['columns'], this.#order) ? offset?.['after'] : undefined;
    const after = Array.isArray(last) ? database.after(sorted, last.map(rawOf)) : undefined;
    this.offset = last === undefined ? {} : { columns: this.#order, after: last };
    const list = (names: readonly string[]): string => names.map((name) => database.quote(name)).join();
    const beyond = limit === undefined ? undefined : database.after(sorted.slice(0, 1), [limit], after?.values.length);
    const conditions = [after?.text, beyond && `not (${beyond.text})`, condition].flatMap((one) =>
      one === undefined ? [] : `(${one})`,
    );
    const rows = `from ${table.from}${conditions.length === 0 ? '' : ` where ${conditions.join(' and ')}`}`;
    const values = [...(after?.values ?? []), ...(beyond?.values ?? [])];
    const sorting = this.#order.length === 0 ? '' : ` order by ${list(order)}`;
    this.statement = { text: `select ${list(columns.map(({ name }) => name))} ${rows}${sorting}`, values };
    const first = list(order.slice(0, 1));
    this.lastValue = { text: `select ${first} ${rows} order by ${first} desc limit 1`, values };
  }

  /** Moves the offset behind these rows. */
  pass(rows: readonly (readonly Raw[])[]): void {
    const last = rows.at(-1);
    if (last === undefined || this.#order.length === 0) return;
    const valueOf = (name: string): Json => jsonOf(last[this.table.columns.findIndex((one) => one.name === name)]);
    this.offset = { columns: this.#order, after: this.#order.map(valueOf) };
  }
}

/** Streams a selection. The query begins at the first `read`. */
export class TableScan extends Selection {
  readonly #open: () => Inbox<Raw[]>;
  #inbox: Inbox<Raw[]> | undefined;

  constructor(database: Database, table: CatalogTable, options: ScanOptions & { readonly rowsMax: number }) {
    super(database, table, options);
    this.#open = () => database.scan(this.statement, options.rowsMax);
  }

  get isDone(): boolean {
    return this.#inbox?.isDrained === true;
  }

  async read(): Promise<Raw[][]> {
    this.#inbox ??= this.#open();
    const rows = await this.#inbox.take(true);
    this.pass(rows);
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
