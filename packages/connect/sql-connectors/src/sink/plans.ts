/**
 * Caches a plan for each shape of record (table, key schema and row schema): the target columns and their encoders. Making a plan
 * creates or alters the table if the shape needs that.
 */
import { type Logger, messageOf, setNewest, topicsText } from '@ottla/base';
import { ConnectConfigError, DataError, type Field, type SinkRecord, type StructSchema } from '@ottla/connect';
import { type CatalogTable, type Encode, fullName, quoteTable, type TableName } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import type { SinkConfig } from '../settings.ts';
import { checkedEncoderOf, type NarrowColumn } from './encoders.ts';
import { LostFields } from './lost-fields.ts';
import type { Migrations } from './migrations.ts';
import { contentOf, formerKeyOf, unknownSchema } from './shapes.ts';
import type { NamingTask } from './table-names.ts';
import { Tables } from './tables.ts';
import { isBytesForText, wideningsOf } from './widening.ts';
import type { Target, Writer } from './writer.ts';

export interface Plan {
  readonly table: CatalogTable;
  readonly target: Target;
  /** One for each column of the target. */
  readonly fields: readonly { readonly name: string; readonly isInherited: boolean; readonly encode: Encode }[];
  /** The targets for rows that omit unchanged large values, by the indexes of the omitted columns. */
  readonly partial: Map<string, Target>;
}

export interface Shape {
  readonly table: TableName;
  readonly keySchema: StructSchema | undefined;
  /** Undefined for a delete. */
  readonly schema: StructSchema | undefined;
}

export interface PlanningTask extends NamingTask {
  /** Undefined in `ottla connect verify`. */
  readonly logger?: Logger;
  /** Resolves when the connection has no open transaction. */
  untilIdle(): Promise<void>;
  /** Called before a table is created or gets a column. A dry run rejects. */
  readonly beforeTableChange?: () => Promise<void>;
  /** Set with `auto.migrate`. */
  readonly migrations?: Migrations | undefined;
  /** Commits the records before this one, whose rows were made for the table as it is. Throws if the task may not change the table. */
  beforeMigration?(record: SinkRecord): Promise<void>;
}

/** The table has no unique index on the key of the records. */
export class OtherKeyError extends ConnectConfigError {
  constructor(table: TableName, key: readonly Field[]) {
    super(
      `An upsert needs a primary key or unique index on (${key.map(({ name }) => name).join(', ')}) of ${fullName(table)}.`,
    );
  }
}

export class Plans {
  readonly #config: SinkConfig;
  readonly #writer: Writer;
  readonly #tables: Tables;
  readonly #task: PlanningTask;
  /** By table, by the schema of the row, and by that of the key. */
  readonly #plans = new Map<TableName, Map<unknown, Map<unknown, Plan>>>();
  /** By table, the first topic that was written to it. Two topics with different keys would change its key back and forth. */
  readonly #keyOwners = new Map<string, string>();
  /** By table, the topics that this task has written to it. Only with `auto.migrate`. */
  readonly #writers = new Map<string, Set<string>>();
  /** By table, a key that it does not have. A topic may have millions of records with it, from before a change of the key. */
  readonly #otherKeys = new Map<TableName, unknown>();
  readonly #lostFields = new LostFields();
  #count = 0;

  constructor(config: SinkConfig, writer: Writer, task: PlanningTask) {
    this.#config = config;
    this.#writer = writer;
    this.#task = task;
    this.#tables = new Tables(config, writer, task.beforeTableChange);
  }

  get({ table, schema, keySchema }: Shape): Plan | undefined {
    return this.#plans.get(table)?.get(schema)?.get(keySchema);
  }

  /** Call it when a table may have changed. */
  clear(): void {
    this.#plans.clear();
    this.#otherKeys.clear();
  }

  /**
   * Creates or extends the table and changes its key where needed and allowed, then builds and caches the plan.
   * Undefined for a delete that can match no row, as when the table does not exist.
   */
  async make(shape: Shape, record: SinkRecord): Promise<Plan | undefined> {
    const { database } = this.#writer;
    const isFormer = formerKeyOf(record) !== undefined;
    const isKnownMisfit = this.#otherKeys.has(shape.table) && this.#otherKeys.get(shape.table) === shape.keySchema;
    if (isKnownMisfit && isFormer) return undefined;
    const [key, others] = this.#fieldsOf(shape);
    if (isKnownMisfit && this.#task.migrations === undefined) throw new OtherKeyError(shape.table, key);
    const isEvent = contentOf(record).op !== '';
    await this.#task.untilIdle();
    const existing = await database.describe(shape.table);
    if (existing === undefined && shape.schema === undefined) return undefined;
    if (existing !== undefined) await this.#task.migrations?.review(existing);
    if (
      existing !== undefined &&
      key.length > 0 &&
      this.#config['insert.mode'] === 'upsert' &&
      !this.#hasKey(existing, key)
    ) {
      this.#otherKeys.set(shape.table, shape.keySchema);
      if (isFormer) return undefined;
    }
    const mayChangeKey = this.#mayChangeKey(existing, key, record);
    const hidesTypes = isEvent && (record.value === null ? record.keySchema : record.valueSchema) === undefined;
    let table = await this.#tables.withFields(shape.table, existing, { key, others, hidesTypes, mayChangeKey });
    if (key.length > 0 && this.#config['insert.mode'] === 'upsert' && !this.#hasKey(table, key)) {
      if (!mayChangeKey) throw new OtherKeyError(table, key);
      table = await this.#withKey(table, key, record);
    }
    setNewest(this.#keyOwners, fullName(table), this.#keyOwners.get(fullName(table)) ?? record.topic, cachedShapesMax);
    this.#addWriter(table, record);
    const plan = this.#planOf(table, key, others, isEvent && !hidesTypes && record.value !== null);
    if (isEvent && !hidesTypes && shape.schema !== undefined) this.#warnOfLostFields(plan, record);
    if (++this.#count % cachedShapesMax === 0) this.clear();
    this.#plans.getOrInsert(shape.table, new Map()).getOrInsert(shape.schema, new Map()).set(shape.keySchema, plan);
    return plan;
  }

  /** Widens a column. If someone has changed it since the plan was made, this only discards the plans. */
  async widen({ table }: Plan, { column, wider }: NarrowColumn, record: SinkRecord): Promise<void> {
    await this.#task.beforeMigration?.(record);
    this.clear();
    const isUnchanged = async (): Promise<boolean> => {
      const current = await this.#writer.database.describe(table);
      return JSON.stringify(current && this.#tables.columnOf(current, column.name)) === JSON.stringify(column);
    };
    if (!(await isUnchanged())) return;
    await this.#task.migrations?.widen(table, column, wider);
    if (await isUnchanged())
      throw new ConnectConfigError(`${fullName(table)}.${column.name} has no wider type. Change it yourself.`);
  }

  async completeKey(table: TableName, record: SinkRecord): Promise<void> {
    await this.#task.beforeMigration?.(record);
    this.clear();
    if ((await this.#task.migrations?.completeKey(table)) === true) this.#warnOfOtherWriters(table, record);
  }

  #addWriter(table: TableName, { origin }: SinkRecord): void {
    if (this.#task.migrations === undefined) return;
    const topics = this.#writers.get(fullName(table)) ?? new Set<string>();
    setNewest(this.#writers, fullName(table), topics.add(origin.topic), cachedShapesMax);
  }

  /** A row does not tell its topic. So the copy of one topic deletes the old rows of all topics, and brings back only its own. */
  #warnOfOtherWriters(table: TableName, { origin }: SinkRecord): void {
    const hasOneTable = !this.#config['table.name.format'].includes('${');
    const topics = new Set(hasOneTable ? this.#task.written : []);
    for (const topic of this.#writers.get(fullName(table)) ?? []) topics.add(topic);
    topics.delete(origin.topic);
    if (topics.size > 0)
      this.#task.warn(
        `${fullName(table)} has a new key, and its rows without that key were deleted, also those of ${topicsText([...topics])}. Let their sources copy their tables again, as with ottla connect snapshot. This warning stays until the task restarts.`,
      );
  }

  /** Logs columns whose field has left the records. They may stay on purpose, and a warning in the status would then never end. */
  #warnOfLostFields({ table, target }: Plan, record: SinkRecord): void {
    const names = target.columns.map(({ name }) => name);
    for (const name of this.#lostFields.add(fullName(table), names, record))
      if (this.#tables.columnOf(table, name) !== undefined)
        this.#task.logger?.warn('connect.column.stale', {
          reason: `The records of ${record.origin.topic} have lost the field ${name}, so ${fullName(table)}.${name} keeps its last values.`,
          remedy: 'If you do not need them, drop that column when the sink has caught up.',
        });
  }

  async #withKey(table: CatalogTable, key: readonly Field[], record: SinkRecord): Promise<CatalogTable> {
    await this.#task.beforeMigration?.(record);
    this.clear();
    const parts = key.flatMap((field) => {
      const column = this.#tables.columnOf(table, field.name);
      return column === undefined ? [] : { ...field, column };
    });
    await this.#task.migrations?.changeKey(table, parts);
    const changed = (await this.#writer.database.describe(table)) ?? table;
    await this.#task.migrations?.review(changed);
    return changed;
  }

  /** Whether this record may change the table's key. One without a key schema may not, because it could be a stray record. */
  #mayChangeKey(
    table: CatalogTable | undefined,
    key: readonly Field[],
    { topic, origin, keySchema }: SinkRecord,
  ): boolean {
    const config = this.#config;
    if (this.#task.migrations === undefined || table === undefined) return false;
    const owner = this.#keyOwners.get(fullName(table));
    // After a restart, a refused topic comes before the idle owner, and its copy would delete all rows of that one. A topic that is
    // read again from its start has no offsets either, but the table still has the columns of its old key.
    const mayOwn =
      this.#task.written?.has(origin.topic) === true ||
      key.every(({ name }) => this.#tables.columnOf(table, name) !== undefined);
    return (
      (owner === undefined ? mayOwn : owner === topic) &&
      keySchema !== undefined &&
      config['primary.key.fields'].length === 0 &&
      config['insert.mode'] === 'upsert'
    );
  }

  #hasKey(table: CatalogTable, key: readonly Field[]): boolean {
    const names = key.map(({ name }) => this.#tables.columnOf(table, name)?.name);
    return table.uniqueKeys.some((one) => one.length === key.length && one.every((part) => names.includes(part)));
  }

  #planOf(table: CatalogTable, key: readonly Field[], others: readonly Field[], isOfTable: boolean): Plan {
    const fields = [...key, ...others].flatMap((field) => {
      const column = this.#tables.columnOf(table, field.name);
      if (column === undefined || (column.isGenerated && !key.includes(field))) return [];
      if (
        isOfTable &&
        this.#task.migrations === undefined &&
        key.includes(field) &&
        isBytesForText(field.schema, column)
      )
        this.#task.warn(
          `The key ${fullName(table)}.${column.name} is text and gets bytes, so the table may have rows twice. Mend it with ottla connect rebuild.`,
        );
      const encode = checkedEncoderOf(field.schema, column, {
        writer: this.#writer,
        timeZone: this.#config['db.timezone'] ?? 'UTC',
        widenings: this.#task.migrations === undefined ? [] : wideningsOf(field.schema, column, isOfTable),
        acceptsRounding: this.#config['accept.rounding'],
        rounded: () =>
          this.#task.warn(
            `${fullName(table)}.${column.name} (${column.sqlType}) has rounded values. To keep all their digits, give it a wider type or text.`,
          ),
      });
      return { name: field.name, isInherited: field.name in Object.prototype, column, encode };
    });
    const columns = fields.map(({ column }) => column);
    if (new Set(columns).size < columns.length)
      throw new DataError(`Two fields mean the same column of ${fullName(table)}.`);
    const target = { table: quoteTable(this.#writer.database, table), columns, keyLength: key.length };
    return { table, target, fields, partial: new Map() };
  }

  /** The fields of the key, and the others. */
  #fieldsOf({ keySchema, schema, table }: Shape): [Field[], Field[]] {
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
      for (const { name } of [
        ...key,
        ...others,
        ...(this.#config['table.name.format'].includes('${source.') ? [table] : []),
      ])
        this.#writer.database.quote(name);
    } catch (cause) {
      throw new DataError(messageOf(cause), { cause });
    }
    return [key, others];
  }
}
