/** Turns each record into a row for the sink: its table, its action (insert, upsert, update, delete or truncate) and its encoded values. */

import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  getField,
  isStruct,
  type SinkRecord,
  type Struct,
  type StructSchema,
} from '@ottla/connect';
import { quoteTable, type Raw } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import type { SinkConfig } from '../settings.ts';
import { unavailable } from '../values/column-types.ts';
import { NarrowColumn } from './encoders.ts';
import { type Plan, type PlanningTask, Plans, type Shape } from './plans.ts';
import { type Content, contentOf, formerKeyOf, schemaOf, singleKeySchema } from './shapes.ts';
import { TableNames } from './table-names.ts';
import type { Action, Target, Writer } from './writer.ts';

export interface Row {
  readonly record: SinkRecord;
  readonly action: Action;
  readonly target: Target;
  readonly values: readonly Raw[];
}

const unavailableBytes = Buffer.from(unavailable);

export class Rows {
  readonly #config: SinkConfig;
  readonly #writer: Writer;
  readonly #task: PlanningTask;
  readonly #names: TableNames;
  readonly #plans: Plans;

  constructor(config: SinkConfig, writer: Writer, task: PlanningTask) {
    this.#task = task;
    this.#config = config;
    this.#writer = writer;
    this.#plans = new Plans(config, writer, task);
    this.#names = new TableNames(config, writer, task);
  }

  /** The row for a record, or undefined if there is nothing to write. Async only if it needs the database. Throws a `DataError` if bad. */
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
    if (isDelete && formerKeyOf(record) !== undefined) return this.#ofFormerKey(record, content);
    if (isDelete && !this.#config['delete.enabled']) return undefined;
    if (!isDelete && content.row === null) throw new DataError(`An event with op ${content.op} has no row to write.`);
    const keyed = this.#keyOf(record, content);
    const key = keyed?.[0];
    const keySchema = keyed?.[1];
    if (key === undefined && isDelete && record.value === null) return undefined;
    const mode = this.#config['insert.mode'];
    if (key === undefined && (isDelete || mode === 'update' || (content.op === 'u' && mode === 'upsert')))
      throw new DataError(
        'An update or delete needs a key. Set primary.key.mode to record_value, and primary.key.fields. Or give the table of the source a primary key, skip the records from before it, and copy the table again.',
      );
    const table = isDelete ? this.#names.ofDeletion(record, content.source) : this.#names.of(record, content.source);
    if (table === undefined) return undefined;
    const shape = { table, keySchema, schema: isDelete ? undefined : content.schema };
    const plan = this.#plans.get(shape);
    const completesKey = content.op === 'r' && this.#task.migrations?.awaitsCopy(shape.table) === true;
    try {
      if (plan !== undefined && !completesKey) return this.#row(plan, record, key ?? {}, content);
    } catch (error) {
      if (!(error instanceof NarrowColumn)) throw error;
    }
    return this.#rowAfterTableChanges(shape, record, key ?? {}, content);
  }

  /** Call it when a table may have changed. */
  forgetTables(): void {
    this.#plans.clear();
  }

  /** Makes the plan, and widens columns until the row fits. The loop ends because a column has only a few wider types. */
  async #rowAfterTableChanges(
    shape: Shape,
    record: SinkRecord,
    key: Struct,
    content: Content,
  ): Promise<Row | undefined> {
    const isOfCopy = content.op === 'r' || formerKeyOf(record) !== undefined;
    while (true) {
      const plan = this.#plans.get(shape) ?? (await this.#plans.make(shape, record));
      if (isOfCopy && this.#task.migrations?.awaitsCopy(shape.table) === true)
        await this.#plans.completeKey(shape.table, record);
      if (plan === undefined || (formerKeyOf(record) !== undefined && hasNumberForUuid(plan, key))) return undefined;
      try {
        return this.#row(plan, record, key, content);
      } catch (error) {
        if (!(error instanceof NarrowColumn)) throw error;
        await this.#plans.widen(plan, error, record);
      }
    }
  }

  /**
   * Handles a tombstone that retires an old key after the source's table got a new one. It is ignored if the source could map it to
   * the new key. Otherwise the row is deleted, since nothing else ever would, and the copy that follows brings it back.
   */
  #ofFormerKey(record: SinkRecord, content: Content): Promise<Row | undefined> | undefined {
    const config = this.#config;
    // A comparison must not expect the row under its former key, whatever the sink has done with it.
    const isComparison = this.#task.written === undefined;
    if ((this.#task.migrations === undefined && !isComparison) || formerKeyOf(record) !== 'unmapped') return undefined;
    if (!config['delete.enabled'] || config['insert.mode'] !== 'upsert' || config['primary.key.fields'].length > 0)
      return undefined;
    const [key, keySchema] = this.#keyOf(record, content) ?? [];
    const table = this.#names.ofTombstone(record);
    if (key === undefined || table === undefined) return undefined;
    return this.#rowAfterTableChanges({ table, keySchema, schema: undefined }, record, key, content);
  }

  /** Encodes the fields by the plan, and chooses the action. Columns with Debezium's placeholder for an unchanged value are left out. */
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
        if (cause instanceof NarrowColumn) throw cause;
        throw new DataError(`The field ${name} cannot be written: ${messageOf(cause)}`, { cause });
      }
    }
    const mode = target.keyLength === 0 ? 'insert' : this.#config['insert.mode'];
    const action = op === 'd' ? 'delete' : mode === 'upsert' && op !== 'u' ? 'create' : mode;
    if (unchanged === undefined) return { record, action, target, values };
    const isKept = (_: unknown, index: number): boolean => !unchanged.includes(index);
    if (plan.partial.size >= cachedShapesMax) plan.partial.clear();
    const partial = plan.partial.get(unchanged.join()) ?? { ...target, columns: target.columns.filter(isKept) };
    plan.partial.set(unchanged.join(), partial);
    // An upsert without a required column fails even if the row exists.
    const canInsert = unchanged.every((index) => target.columns[index]?.isOptional);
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

  /** The row that empties the table; undefined if the table does not exist. */
  async #truncate(record: SinkRecord, { source }: Content): Promise<Row | undefined> {
    const { database } = this.#writer;
    const name = this.#names.of(record, source);
    await this.#task.untilIdle();
    if ((await database.describe(name)) === undefined) return undefined;
    const target = { table: quoteTable(database, name), columns: [], keyLength: 0 };
    return { record, action: 'truncate', target, values: [] };
  }
}

/** Whether an old key has a number where the sink's column is now a `uuid`. No row can match, and the server would refuse it. */
function hasNumberForUuid({ fields, target }: Plan, key: Struct): boolean {
  return fields.some(
    ({ name }, index) => target.columns[index]?.sqlType === 'uuid' && ['number', 'bigint'].includes(typeof key[name]),
  );
}

function isUnavailable(value: unknown): boolean {
  if (typeof value !== 'object') return value === unavailable;
  if (Array.isArray(value)) return value.length === 1 && isUnavailable(value[0]);
  return value instanceof Uint8Array && value.length === unavailableBytes.length && unavailableBytes.equals(value);
}
