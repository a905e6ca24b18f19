/**
 * `ottla connect rebuild`: empties the table of one topic, and gives its columns the types that the new records need. The table itself
 * stays, with its indexes and grants. Its rows are kept in another table.
 */
import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  getField,
  isStruct,
  type Rebuild,
  type Schema,
  type SinkRecord,
} from '@ottla/connect';
import { type CatalogTable, type Column, fullName, quoteTable, type TableName } from '../database.ts';
import type { SinkConfig } from '../settings.ts';
import { itemOf, kindOf } from './kinds.ts';
import type { Offsets } from './offsets.ts';
import { contentOf } from './shapes.ts';
import { TableNames } from './table-names.ts';
import { textForJson, type Widening, wideningsOf } from './widening.ts';
import type { Writer } from './writer.ts';

interface RebuildParts {
  readonly config: SinkConfig;
  readonly writer: Writer;
  readonly offsets: Offsets;
  readonly request: Rebuild;
  readonly signal: AbortSignal;
}

/** A column needs this schema if a value of the field passes the test. */
interface Need {
  readonly field: string;
  readonly column: Column;
  readonly schema: Schema;
  readonly test: (value: unknown) => boolean;
}

export class TableRebuild {
  readonly #parts: RebuildParts;
  readonly #names: TableNames;

  constructor(parts: RebuildParts) {
    this.#parts = parts;
    this.#names = new TableNames(parts.config, parts.writer, { warn: () => undefined, written: undefined });
  }

  /**
   * Copies the table's rows to a backup table, empties it, changes its column types and moves the offsets. Returns a sentence per change.
   */
  async run(): Promise<string[]> {
    const { writer, offsets, request } = this.#parts;
    const name = await this.#tableOf(request.topic);
    if (name === undefined) throw new ConnectConfigError(`${request.topic} has no record that names a table.`);
    await this.#refuseIfShared(name);
    const table = await writer.database.describe(name);
    if (table === undefined) {
      await offsets.change(request.offsets);
      return [`${fullName(name)} does not exist yet.`];
    }
    const types = await this.#newTypes(table);
    // A name has at most 63 bytes.
    const aside = { schema: name.schema, name: `${name.name.replace(/\W/g, '_').slice(0, 40)}_before_${request.id}` };
    try {
      await this.#replace(table, aside, types);
    } catch (cause) {
      // After a lost connection this throws too, and the task repeats the request.
      await writer.end('rollback');
      const kept =
        (await writer.database.describe(aside)) === undefined ? '' : ` ${fullName(aside)} has a copy of its rows.`;
      throw new ConnectConfigError(
        `${fullName(name)} cannot be rebuilt: ${messageOf(cause)}. Remove that obstacle, and repeat the command.${kept}`,
      );
    }
    return [
      `${fullName(name)} was emptied. Its old rows are in ${fullName(aside)}; drop that table when you do not need them.`,
      ...[...types].map(
        ([column, type]) =>
          `The column ${column.name} has changed from ${column.sqlType} to ${type}. If it had a default, set that again.`,
      ),
    ];
  }

  /** The offsets change with the delete, so a task that still runs writes no further row. MySQL commits both before it alters the table. */
  async #replace(table: CatalogTable, aside: TableName, types: ReadonlyMap<Column, string>): Promise<void> {
    const { writer, offsets, request, signal } = this.#parts;
    const { database } = writer;
    const quoted = quoteTable(database, table);
    if ((await database.describe(aside)) === undefined)
      await writer.alter(`create table ${quoteTable(database, aside)} as select * from ${quoted}`);
    await writer.begin();
    await offsets.change(request.offsets);
    await database.query(`delete from ${quoted}`);
    signal.throwIfAborted();
    const clauses = [...types].map(([column, type]) => writer.columnReplacement(column, type));
    if (clauses.length > 0) await writer.alter(`alter table ${quoted} ${clauses.join(', ')}`);
    await writer.end('commit');
  }

  async #refuseIfShared(table: TableName): Promise<void> {
    const { config, writer, offsets, request } = this.#parts;
    const name = fullName(table);
    for (const topic of await offsets.writtenTopics()) {
      const other = topic === request.topic ? undefined : await this.#tableOf(topic);
      if (other !== undefined && fullName(other) === name)
        throw new ConnectConfigError(
          `${name} also has the rows of ${topic}, which a rebuild would lose. Empty it yourself, and reset the offsets of the sink.`,
        );
    }
    if (config['foreign.keys'] === 'ignore') await writer.ignoreForeignKeys();
    else if ((await writer.database.describe(table)) !== undefined && (await writer.isReferenced(table)))
      throw new ConnectConfigError(
        `A foreign key refers to ${name}, so emptying it could delete other rows. Set foreign.keys to ignore.`,
      );
  }

  /** The table of the first record that names one. Without a record, the name of the topic may tell it. */
  async #tableOf(topic: string): Promise<TableName | undefined> {
    for await (const record of this.#parts.request.records(topic)) {
      const name = this.#nameOf(record);
      if (name !== undefined) return name;
    }
    // Transforms may choose another table, so that guess serves only to refuse.
    if (topic === this.#parts.request.topic) return undefined;
    return this.#nameOf({ topic, value: null, origin: { topic, partition: 0, offset: 0 } });
  }

  #nameOf(record: SinkRecord): TableName | undefined {
    try {
      return this.#names.of(record, contentOf(record).source);
    } catch (error) {
      if (error instanceof DataError) return undefined;
      throw error;
    }
  }

  /**
   * The columns that need another type, with that type. Reads all new records, because only a value shows that text is no JSON, or that a
   * time is negative.
   */
  async #newTypes(table: CatalogTable): Promise<Map<Column, string>> {
    const { writer, request } = this.#parts;
    const jsonColumns = await writer.checkedJsonColumns(table);
    const types = new Map<Column, string>();
    let known: { readonly schema: Schema; readonly needs: readonly Need[] } | undefined;
    for await (const record of request.records(request.topic, request.offsets)) {
      if (fullName(this.#nameOf(record) ?? table) !== fullName(table))
        throw new ConnectConfigError(
          `The records of ${request.topic} go to several tables. Empty them yourself, and reset the offsets of the sink.`,
        );
      if (record.valueSchema === undefined || !isStruct(record.value)) continue;
      const { op, row, schema } = contentOf(record);
      if (op === 'd' || row === null || schema === undefined) continue;
      if (known?.schema !== schema) known = { schema, needs: this.#needsOf(record, table, jsonColumns) };
      for (const { field, column, schema: needed, test } of known.needs)
        if (!types.has(column) && test(getField(row, field)))
          types.set(column, writer.typeOf(needed, table.uniqueKeys.flat().includes(column.name)));
    }
    return types;
  }

  #needsOf(record: SinkRecord, table: CatalogTable, jsonColumns: readonly string[]): Need[] {
    const { writer } = this.#parts;
    const { op, schema: row } = contentOf(record);
    return (row?.fields ?? []).flatMap(({ name: field, schema }) => {
      const column = table.columns.find(({ name }) => writer.isSameName(field, name));
      if (column === undefined || column.isGenerated) return [];
      const changes: Widening[] = isMisfit(schema, column)
        ? [{ schema, isNeededBy: undefined }]
        : jsonColumns.includes(column.name)
          ? [textForJson]
          : wideningsOf(schema, column, op !== '');
      const encode = writer.encoderOf(schema, column);
      return changes.map(({ schema: needed, isNeededBy }) => ({
        field,
        column,
        schema: needed,
        test: (value: unknown) => isNeededBy === undefined || (value !== null && isNeededBy(String(encode(value)))),
      }));
    });
  }
}

/** Whether the column is for another kind of value, as a number for a date. Text holds all but bytes, and may mean anything. */
function isMisfit(field: Schema, { type }: Column): boolean {
  if (type === undefined) return false;
  const isList = field.type === 'array' && type.schema.type === 'array';
  const from = familyOf(isList ? itemOf(field) : field);
  const to = familyOf(isList ? itemOf(type.schema) : type.schema);
  if (to === 'string') return from === 'bytes';
  if (from === 'string') return to === 'array';
  return from !== to && !(from === 'boolean' && to === 'number') && !(from === 'array' && to === 'json');
}

function familyOf(schema: Schema): string {
  const kind = kindOf(schema);
  if (/^(int\d|float|decimal|number)/.test(kind)) return 'number';
  if (/^date$|imestamp$/.test(kind)) return 'timestamp';
  if (/ime$|^interval$/.test(kind)) return 'time';
  return kind === 'bits' ? 'bytes' : kind;
}
