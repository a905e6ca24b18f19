/**
 * Changes the types and keys of a sink's tables, for `auto.migrate`.
 *
 * A new key may have a column that the copied rows lack. It then begins as a unique constraint, which allows null, and those rows stay
 * until the source copies the table again. The name of that constraint is all the state that a restart needs.
 *
 * old primary key → pending key, with a warning → rows without it deleted → new primary key
 */
import { messageOf, murmur2 } from '@ottla/base';
import { ConnectConfigError, type Field, type PluginContext, type Schema, warn } from '@ottla/connect';
import { type CatalogTable, type Column, fullName, quoteTable, type TableName } from '../database.ts';
import type { Writer } from './writer.ts';

const pendingPrefix = 'ottla_new_key_';

interface KeyConstraint {
  readonly name: string;
  readonly columns: readonly string[];
}

export class Migrations {
  readonly #writer: Writer;
  readonly #context: PluginContext;
  /** `delete.enabled`. Without it the table keeps rows that the source has deleted, which no copy would bring back after a cleanup. */
  readonly #mayDelete: boolean;
  /** By table: the function that ends the warning about its pending key. */
  readonly #pending = new Map<string, () => void>();

  constructor(writer: Writer, context: PluginContext, mayDelete: boolean) {
    this.#mayDelete = mayDelete;
    this.#writer = writer;
    this.#context = context;
  }

  /** Throws a `ConnectConfigError` if the server refuses, or has no wider type. */
  async widen(table: CatalogTable, column: Column, wider: Schema): Promise<void> {
    const type = this.#writer.typeOf(wider, table.uniqueKeys.flat().includes(column.name));
    // A key of MySQL gets 255 characters.
    if (Number(/^varchar\((\d+)/.exec(type)?.[1]) <= (column.length ?? 0))
      throw new ConnectConfigError(
        `A value does not fit ${fullName(table)}.${column.name} (${column.sqlType}). Give that column another type.`,
      );
    await this.#alter(table, [await this.#writer.columnChange(table, column, type)]);
  }

  /** Replaces the table's key. The table must already have the new key's columns, and no unique index on them. */
  async changeKey(table: CatalogTable, key: readonly (Field & { readonly column: Column })[]): Promise<void> {
    const writer = this.#writer;
    const old = await this.#keyOf(table);
    const names = key.map(({ column }) => column.name);
    const clauses = old === undefined ? [] : [writer.keyRemoval(old.name)];
    // Later records may lack the columns of the old key.
    for (const column of table.columns)
      if (old?.columns.includes(column.name) === true && !names.includes(column.name))
        clauses.push(await writer.columnChange(table, column, undefined));
    for (const { column, schema } of key)
      if (/^(longtext|longblob)$/.test(column.sqlType))
        clauses.push(await writer.columnChange(table, column, writer.typeOf(schema, true)));
    const unkeyed = await writer.database.query(`select 1 ${this.#rowsWithout(table, names)} limit 1`);
    const pending = pendingPrefix + (murmur2(Buffer.from([table.name, ...names].join())) >>> 0).toString(16);
    const kind = unkeyed.length === 0 ? 'primary key' : `constraint ${pending} unique`;
    await this.#alter(table, [...clauses, `add ${kind} (${this.#listOf(names)})`]);
  }

  /** Reads whether the table has a pending key, and begins or ends the warning. */
  async review(table: CatalogTable): Promise<void> {
    const name = fullName(table);
    if (table.key.length === 0 && (await this.#keyOf(table)) !== undefined) {
      const remedy = this.#mayDelete
        ? 'They are replaced when the source copies the table again, as with ottla connect snapshot. That also deletes the rows without this key that other topics or programs have written.'
        : 'They stay, because delete.enabled is false. Fill in their key or delete them, add the primary key, and restart the task.';
      const message = `${name} has got a key that its older rows lack, so it may have them twice. ${remedy}`;
      this.#pending.set(name, warn(this.#context, message));
    } else this.#endWarning(name);
  }

  /** Whether the table has a pending key that the next copy completes. */
  awaitsCopy(table: TableName): boolean {
    return this.#mayDelete && this.#pending.size > 0 && this.#pending.has(fullName(table));
  }

  /**
   * Deletes the rows that lack the pending key, and makes it the primary key. Call it when the source has begun to copy the table again,
   * which brings each row back under its new key. False if another task was first.
   */
  async completeKey(table: TableName): Promise<boolean> {
    const key = await this.#keyOf(table);
    const isPending = key?.name.startsWith(pendingPrefix) === true;
    if (isPending) {
      await this.#writer.database.query(`delete ${this.#rowsWithout(table, key.columns)}`);
      await this.#alter(table, [this.#writer.keyRemoval(key.name), `add primary key (${this.#listOf(key.columns)})`]);
    }
    this.#endWarning(fullName(table));
    return isPending;
  }

  #endWarning(name: string): void {
    this.#pending.get(name)?.();
    this.#pending.delete(name);
  }

  /** The primary key, or else the pending one. */
  async #keyOf(table: TableName): Promise<KeyConstraint | undefined> {
    const rows = await this.#writer.keyColumns(table);
    const name = (rows.find(({ isPrimary }) => isPrimary) ?? rows.find(({ key }) => key.startsWith(pendingPrefix)))
      ?.key;
    return name === undefined
      ? undefined
      : { name, columns: rows.flatMap(({ key, column }) => (key === name ? column : [])) };
  }

  #rowsWithout(table: TableName, columns: readonly string[]): string {
    const { database } = this.#writer;
    return `from ${quoteTable(database, table)} where ${columns.map((name) => `${database.quote(name)} is null`).join(' or ')}`;
  }

  #listOf(columns: readonly string[]): string {
    return columns.map((name) => this.#writer.database.quote(name)).join(', ');
  }

  async #alter(table: TableName, clauses: readonly string[]): Promise<void> {
    const statement = `alter table ${quoteTable(this.#writer.database, table)} ${clauses.join(', ')}`;
    await this.#writer.alter(statement).catch((cause: unknown) => {
      throw new ConnectConfigError(
        `${fullName(table)} cannot follow its records: ${messageOf(cause)}. Remove that obstacle, or make this change yourself: ${statement}`,
      );
    });
    this.#context.logger.info('connect.table.altered', { statement });
  }
}
