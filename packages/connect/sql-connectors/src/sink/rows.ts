/** Turns records into rows. The work for a shape of record is done once, and kept as a plan. */

import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  type Field,
  getField,
  type SinkRecord,
  type Struct,
  type StructSchema,
} from '@ottla/connect';
import { type Encode, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import type { SinkConfig } from '../settings.ts';
import { unavailable } from '../values/column-types.ts';
import { formerKeyHeader, isStruct } from '../values/structs.ts';
import { Zone } from '../values/zones.ts';
import { kindOf } from './kinds.ts';
import { withoutRounding } from './rounding.ts';
import { type Content, contentOf, schemaOf, singleKeySchema, unknownSchema } from './shapes.ts';
import { type NamingTask, TableNames } from './table-names.ts';
import { Tables } from './tables.ts';
import type { Action, Target, Writer } from './writer.ts';

export interface Row {
  readonly record: SinkRecord;
  readonly action: Action;
  readonly target: Target;
  readonly values: readonly Raw[];
}

interface Plan {
  readonly target: Target;
  /** One for each column of the target. */
  readonly fields: readonly { readonly name: string; readonly isInherited: boolean; readonly encode: Encode }[];
  /** The targets without some columns, by the places of those. */
  readonly partial: Map<string, Target>;
}

interface Shape {
  readonly table: TableName;
  readonly keySchema: StructSchema | undefined;
  /** Undefined for a delete. */
  readonly schema: StructSchema | undefined;
}

interface Task extends NamingTask {
  /** Resolves when the connection has no open transaction. */
  untilIdle(): Promise<void>;
}

const unavailableBytes = Buffer.from(unavailable);

export class Rows {
  readonly #config: SinkConfig;
  readonly #writer: Writer;
  readonly #tables: Tables;
  readonly #task: Task;
  readonly #names: TableNames;
  /** By table, by the schema of the row, and by that of the key. */
  readonly #plans = new Map<TableName, Map<unknown, Map<unknown, Plan>>>();
  #planCount = 0;

  constructor(config: SinkConfig, writer: Writer, task: Task) {
    this.#task = task;
    this.#config = config;
    this.#writer = writer;
    this.#tables = new Tables(config, writer);
    this.#names = new TableNames(config, writer, task);
  }

  /** Undefined if there is nothing to write. A promise only for a new shape. Throws a `DataError` for a bad record. */
  of(record: SinkRecord): Row | undefined | Promise<Row | undefined> {
    const content = contentOf(record);
    if (content.op === 't') {
      if (this.#config['truncate.enabled']) return this.#truncate(record, content);
      this.#task.warn(
        `A TRUNCATE in ${record.origin.topic} was skipped, so its rows stay. To apply those, set truncate.enabled to true.`,
      );
      return undefined;
    }
    const isDelete = content.op === 'd';
    if (isDelete && record.headers?.some(({ name }) => name === formerKeyHeader) === true) return undefined;
    // Debezium's tombstone follows its delete event, which names the table.
    if (isDelete && (!this.#config['delete.enabled'] || (this.#names.usesSource && record.value === null)))
      return undefined;
    if (!isDelete && content.row === null) throw new DataError(`An event with op ${content.op} has no row to write.`);
    const keyed = this.#keyOf(record, content);
    const key = keyed?.[0];
    const keySchema = keyed?.[1];
    if (key === undefined && isDelete && record.value === null) return undefined;
    const mode = this.#config['insert.mode'];
    if (key === undefined && (isDelete || mode === 'update' || (content.op === 'u' && mode === 'upsert')))
      throw new DataError(
        'An update or delete needs a key. Give the table a primary key, or set primary.key.mode to record_value.',
      );
    const shape = {
      table: this.#names.of(record, content.source),
      keySchema,
      schema: isDelete ? undefined : content.schema,
    };
    const plan = this.#plans.get(shape.table)?.get(shape.schema)?.get(keySchema);
    if (plan !== undefined) return this.#row(plan, record, key ?? {}, content);
    return this.#plan(shape, content.op !== '' && record.valueSchema === undefined).then(
      (made) => made && this.#row(made, record, key ?? {}, content),
    );
  }

  #row(plan: Plan, record: SinkRecord, key: Struct, { op, row }: Content): Row {
    const { target, fields } = plan;
    const values = new Array<Raw>(fields.length);
    let unchanged: number[] | undefined;
    let index = 0;
    for (const { name, isInherited, encode } of fields) {
      const isKey = index < target.keyLength;
      const struct = isKey || row === null ? key : row;
      const value = isInherited ? getField(struct, name) : (struct[name] ?? null);
      if (isKey && value === null) throw new DataError(`The field ${name} of the key is null.`);
      const isUnchanged = !isKey && isUnavailable(value);
      if (isUnchanged) (unchanged ??= []).push(index);
      try {
        values[index++] = value === null || isUnchanged ? null : encode(value);
      } catch (cause) {
        throw new DataError(`The field ${name} cannot be written: ${messageOf(cause)}`, { cause });
      }
    }
    const mode = target.keyLength === 0 ? 'insert' : this.#config['insert.mode'];
    const action = op === 'd' ? 'delete' : mode === 'upsert' && op !== 'u' ? 'create' : mode;
    if (unchanged === undefined) return { record, action, target, values };
    const isKept = (_: unknown, place: number): boolean => !unchanged.includes(place);
    if (plan.partial.size >= cachedShapesMax) plan.partial.clear();
    const partial = plan.partial.get(unchanged.join()) ?? { ...target, columns: target.columns.filter(isKept) };
    plan.partial.set(unchanged.join(), partial);
    // An upsert without a required column fails even if the row exists.
    const canInsert = unchanged.every((place) => target.columns[place]?.isOptional);
    return {
      record,
      action: mode === 'upsert' ? (canInsert ? mode : 'update') : mode,
      target: partial,
      values: values.filter(isKept),
    };
  }

  #keyOf({ key, keySchema }: SinkRecord, { row, schema }: Content): [Struct, StructSchema] | undefined {
    const mode = this.#config['primary.key.mode'];
    if (mode === 'record_value') return row === null || schema === undefined ? undefined : [row, schema];
    if (mode === 'none' || key === null || key === undefined) return undefined;
    if (isStruct(key)) return [key, schemaOf(key, keySchema)];
    const names = this.#config['primary.key.fields'];
    const [name] = names;
    if (name === undefined || names.length > 1)
      throw new ConnectConfigError('The key of the records is a single value. Name its column in primary.key.fields.');
    return [{ [name]: key }, singleKeySchema(name, key, keySchema)];
  }

  /** Undefined if the table does not exist. */
  async #truncate(record: SinkRecord, { source }: Content): Promise<Row | undefined> {
    const { database } = this.#writer;
    const name = this.#names.of(record, source);
    await this.#task.untilIdle();
    if ((await database.describe(name)) === undefined) return undefined;
    const target = { table: quoteTable(database, name), columns: [], keyLength: 0 };
    return { record, action: 'truncate', target, values: [] };
  }

  /** Undefined for a delete in a table that does not exist. */
  async #plan(shape: Shape, hidesTypes: boolean): Promise<Plan | undefined> {
    const { database } = this.#writer;
    const name = shape.table;
    const [key, others] = this.#fieldsOf(shape, name);
    await this.#task.untilIdle();
    if (shape.schema === undefined && (await database.describe(name)) === undefined) return undefined;
    const table = await this.#tables.withFields(name, key, others, hidesTypes);
    const written = [...key, ...others].flatMap((field) => {
      const column = this.#tables.columnOf(table, field.name);
      if (column === undefined || (column.isGenerated && !key.includes(field))) return [];
      const inUtc = this.#writer.encoderOf(field.schema, column);
      const zone =
        kindOf(field.schema) === 'timestamp' && Zone.concerns(column)
          ? Zone.of(this.#config['db.timezone'])
          : undefined;
      const encode = withoutRounding(
        zone ? (value) => zone.toLocal(String(inUtc(value))) : inUtc,
        field.schema,
        column,
      );
      return { name: field.name, isInherited: field.name in Object.prototype, column, encode };
    });
    const columns = written.map(({ column }) => column);
    if (new Set(columns).size < columns.length)
      throw new DataError(`Two fields mean the same column of ${fullName(name)}.`);
    const keyNames = columns.slice(0, key.length).map((column) => column.name);
    const isUnique = table.uniqueKeys.some(
      (one) => one.length === key.length && one.every((part) => keyNames.includes(part)),
    );
    if (key.length > 0 && !isUnique && this.#config['insert.mode'] === 'upsert')
      throw new ConnectConfigError(
        `An upsert needs a primary key or unique index on (${keyNames.join(', ')}) of ${fullName(name)}.`,
      );
    const plan = {
      target: { table: quoteTable(database, name), columns, keyLength: key.length },
      fields: written,
      partial: new Map(),
    };
    if (++this.#planCount % cachedShapesMax === 0) this.#plans.clear();
    const bySchema = this.#plans.get(shape.table) ?? new Map<unknown, Map<unknown, Plan>>();
    const byKey = bySchema.get(shape.schema) ?? new Map<unknown, Plan>();
    this.#plans.set(shape.table, bySchema.set(shape.schema, byKey.set(shape.keySchema, plan)));
    return plan;
  }

  /** The fields of the key, and the others. */
  #fieldsOf({ keySchema, schema }: Shape, table: TableName): [Field[], Field[]] {
    const [names, included] = [this.#config['primary.key.fields'], this.#config['field.include.list']];
    const key = (
      keySchema === undefined ? [] : names.length > 0 ? names : keySchema.fields.map(({ name }) => name)
    ).map((name) => {
      const field = keySchema?.fields.find((one) => one.name === name);
      if (field === undefined) throw new DataError(`The record has no field ${name}, which primary.key.fields names.`);
      return field;
    });
    const isOther = ({ name }: Field): boolean =>
      !key.some((one) => one.name === name) && (included.length === 0 || included.includes(name));
    const others = schema?.fields.filter(isOther) ?? [];
    if (key.length === 0 && others.every((field) => field.schema === unknownSchema))
      throw new DataError('The record has no field to write.');
    try {
      for (const { name } of [...key, ...others, ...(this.#names.usesSource ? [table] : [])])
        this.#writer.database.quote(name);
    } catch (cause) {
      throw new DataError(messageOf(cause), { cause });
    }
    return [key, others];
  }
}

function isUnavailable(value: unknown): boolean {
  if (typeof value !== 'object') return value === unavailable;
  if (Array.isArray(value)) return value.length === 1 && isUnavailable(value[0]);
  return value instanceof Uint8Array && value.length === unavailableBytes.length && unavailableBytes.equals(value);
}
