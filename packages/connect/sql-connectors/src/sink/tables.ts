/** The tables of a sink. Creates and extends them, so that they have a column for each field. */
import { ConnectConfigError, DataError, type Field } from '@ottla/connect';
import { type CatalogTable, type Column, fullName, quoteTable, type TableName } from '../database.ts';
import type { SinkConfig } from '../settings.ts';
import { unknownSchema } from './shapes.ts';
import type { Writer } from './writer.ts';

interface Wanted {
  readonly key: readonly Field[];
  readonly others: readonly Field[];
  /** Whether the fields are those of a change event without a schema. */
  readonly hidesTypes: boolean;
  readonly mayChangeKey: boolean;
}

export class Tables {
  readonly #config: SinkConfig;
  readonly #writer: Writer;
  readonly #beforeChange: (() => Promise<void>) | undefined;

  constructor(config: SinkConfig, writer: Writer, beforeChange?: () => Promise<void>) {
    this.#beforeChange = beforeChange;
    this.#config = config;
    this.#writer = writer;
  }

  /** Creates the table or adds missing columns, nullable unless in the key. Must not run in a transaction, which MySQL would commit. */
  async withFields(
    name: TableName,
    existing: CatalogTable | undefined,
    { key, others, hidesTypes, mayChangeKey }: Wanted,
  ): Promise<CatalogTable> {
    const { database } = this.#writer;
    const fields = [...key, ...others.filter(({ schema }) => schema !== unknownSchema)];
    const missingIn = (table: CatalogTable): Field[] =>
      fields.filter((field) => this.columnOf(table, field.name) === undefined);
    let table = existing;
    if (hidesTypes && (table === undefined || missingIn(table).length > 0))
      throw new ConnectConfigError(
        `${fullName(name)} or one of its columns is missing, and change events without schemas do not tell dates from numbers or decimals from text. Set value.converter.schemas.enable to true in the source and the sink, or create it.`,
      );
    if (table === undefined) {
      if (!this.#mayChange('auto.create'))
        throw new ConnectConfigError(`The table ${fullName(name)} is missing. Create it, or set auto.create to true.`);
      const parts = fields.map((field) => this.#definition(field, key.includes(field)));
      if (key.length > 0) parts.push(`primary key (${key.map((field) => database.quote(field.name)).join()})`);
      table = await this.#change(name, `create table ${quoteTable(database, name)} (${parts.join()})`, () => true);
    }
    for (const field of missingIn(table)) {
      if (!this.#mayChange('auto.evolve') || (key.includes(field) && !mayChangeKey)) {
        const advice = key.includes(field) ? 'Add it, or set primary.key.fields' : 'Add it, or set auto.evolve to true';
        throw new ConnectConfigError(`The table ${fullName(name)} has no column ${field.name}. ${advice}.`);
      }
      const statement = `alter table ${quoteTable(database, name)} add column ${this.#definition(field, key.includes(field))}`;
      table = await this.#change(name, statement, (changed) => !missingIn(changed).includes(field));
    }
    return table;
  }

  columnOf(table: CatalogTable, field: string): Column | undefined {
    return table.columns.find(({ name }) => this.#writer.isSameName(field, name));
  }

  #mayChange(setting: 'auto.create' | 'auto.evolve'): boolean {
    const evolution = this.#config['schema.evolution'];
    return evolution === undefined ? this.#config[setting] : evolution === 'basic';
  }

  #definition({ name, schema }: Field, isKey: boolean): string {
    return `${this.#writer.database.quote(name)} ${this.#writer.typeOf(schema, isKey)}`;
  }

  /** Runs a DDL statement. Its error is ignored if the table has the change anyway, because another task may have made it. */
  async #change(name: TableName, statement: string, isDone: (table: CatalogTable) => boolean): Promise<CatalogTable> {
    const { database } = this.#writer;
    await this.#beforeChange?.();
    // Only a sink that can postpone a table gives up on its lock.
    const changing = this.#config['auto.migrate'] ? this.#writer.alter(statement) : database.query(statement);
    const failure = await changing.then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    const table = await database.describe(name);
    if (table !== undefined && isDone(table)) return table;
    throw failure === undefined
      ? new DataError(`The table ${fullName(name)} was changed by someone else.`)
      : failure.error;
  }
}
