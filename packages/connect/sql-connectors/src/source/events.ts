/** Turns row changes into records in Debezium's format: a key, an envelope with `before` and `after`, and a tombstone after a delete. */

import { ottlaVersion } from '@ottla/base';
import {
  ConnectConfigError,
  type ConnectRecord,
  type Field,
  type Header,
  logicalNames,
  type PrimitiveType,
  type SourceContext,
  type Struct,
  type StructSchema,
  warn,
} from '@ottla/connect';
import type { Table, TableName } from '../database.ts';
import type { ChangeConfig } from '../settings.ts';
import { formerKeyHeader, sourceHeaderPrefix } from '../values/structs.ts';
import type { Change, ChangeLog, Values } from './change-log.ts';
import type { Filter } from './filter.ts';
import { clashesOf, renamingAdvice } from './names-check.ts';
import { RowFormat } from './row-format.ts';

interface Format {
  readonly rows: RowFormat;
  readonly envelope: StructSchema;
  /** The mask of each column; undefined if none is masked. */
  readonly masks: readonly ReturnType<Filter['maskOf']>[] | undefined;
}

type Event = Omit<Change, 'op' | 'at'> & { readonly op: Change['op'] | 'r' };

export function field(name: string, type: PrimitiveType, optional = true): Field {
  return { name, schema: { type, optional } };
}

/** The fields of `source` that all databases have. */
export function commonSource(connector: string, name: string, db: string, micros: bigint, isSnapshot: boolean): Struct {
  const [ts_ms, ts_us, ts_ns] = [Number(micros / 1_000n), Number(micros), micros * 1_000n];
  return {
    version: ottlaVersion,
    connector,
    name,
    ts_ms,
    snapshot: String(isSnapshot),
    db,
    sequence: null,
    ts_us,
    ts_ns,
  };
}

/** Whether an update gives the row another key. Without the old key, it has not changed. */
export function changesKey({ table, before, after }: Pick<Change, 'table' | 'before' | 'after'>): boolean {
  if (before === undefined || after === undefined) return false;
  return table.columns.some(({ name }, index) => {
    const [old, now] = [before[index], after[index]];
    if (old === now || old === undefined || !table.key.includes(name)) return false;
    return !(old instanceof Uint8Array && now instanceof Uint8Array && Buffer.compare(old, now) === 0);
  });
}

/** Collects the records of one batch. */
export class Events {
  readonly #config: ChangeConfig;
  readonly #filter: Filter;
  readonly #context: SourceContext;
  readonly #sourceSchema: StructSchema;
  readonly #formats = new WeakMap<Table, Format>();
  /** By topic, the table that has used it first. */
  readonly #owners = new Map<string, TableName>();
  #records: ConnectRecord[] = [];
  #now: { readonly ms: number; readonly ns: bigint } | undefined;

  constructor(config: ChangeConfig, filter: Filter, log: ChangeLog, context: SourceContext) {
    this.#config = config;
    this.#filter = filter;
    this.#context = context;
    const fields = [
      ...['version', 'connector', 'name'].map((name) => field(name, 'string', false)),
      ...[field('ts_ms', 'int64', false), field('snapshot', 'string'), field('db', 'string', false)],
      ...[field('sequence', 'string'), field('ts_us', 'int64'), field('ts_ns', 'int64'), ...log.sourceFields],
    ];
    this.#sourceSchema = { type: 'struct', name: `io.debezium.connector.${log.connector}.Source`, fields };
  }

  /** Adds an event. An update of the key becomes a delete and a create, so that each key has its whole history in one partition. */
  add(event: Event): void {
    const format = this.#formatOf(event);
    const { op } = event;
    const { rows } = format;
    const before = masked(event.before, format);
    const after = masked(event.after, format);
    try {
      const old = before === undefined ? null : rows.valueOf(before, false);
      const now = after === undefined ? null : rows.valueOf(after, true);
      const key = op === 't' ? null : rows.keyOf(after ?? before ?? []);
      if (op !== 'u' || !changesKey({ table: rows.table, before, after })) {
        this.#push(format, key, this.#envelope(op, old, now, event.source));
        return;
      }
      const oldKey = rows.keyOf(before ?? []);
      const header = (name: string, value: unknown): Header[] => [{ name, value, schema: rows.keySchema }];
      this.#push(format, oldKey, this.#envelope('d', old, null, event.source), header('__debezium.newkey', key));
      this.#push(format, key, this.#envelope('c', null, now, event.source), header('__debezium.oldkey', oldKey));
    } catch (error) {
      this.#context.reject(rows.rejected(after ?? before ?? []), error);
    }
  }

  /** The event for a row of which only the key is known. */
  addDelete(table: Table, key: Struct, source: Struct): void {
    const format = this.#formatOf({ table });
    const zeros = Object.entries(format.rows.valueOf([], false));
    const before = Object.fromEntries(zeros.map(([name, zero]) => [name, Object.hasOwn(key, name) ? key[name] : zero]));
    this.#push(format, key, this.#envelope('d', before, null, source));
  }

  /** The tombstone for a key of a former form. Its header tells a sink that the row has not been deleted. */
  retire(record: Pick<ConnectRecord, 'topic' | 'key' | 'keySchema'>, isMapped: boolean, source: Struct): void {
    const names = ['name', 'db', 'schema', 'table'].filter((field) => !isMapped && typeof source[field] === 'string');
    this.#records.push({
      ...record,
      value: null,
      headers: [
        { name: formerKeyHeader, value: isMapped ? 'true' : 'unmapped' },
        ...names.map((field) => ({ name: sourceHeaderPrefix + field, value: source[field] })),
      ],
    });
  }

  keyOf(table: Table, values: Values): Struct {
    return this.#formatOf({ table }).rows.keyOf(values) ?? {};
  }

  /** A record with the topic and the schemas of the table's events. */
  sampleOf(table: Table, source: Struct): ConnectRecord {
    const { rows, envelope } = this.#formatOf({ table });
    const value = this.#envelope('r', null, rows.valueOf([], false), source);
    return { topic: rows.topic, key: rows.keyOf([]), keySchema: rows.keySchema, value, valueSchema: envelope };
  }

  /** Returns the table's topic. Throws if another table already uses it. */
  claim(table: TableName): string {
    const topic = this.#filter.topicOf(table);
    const owner = this.#owners.get(topic) ?? table;
    const [clash] = clashesOf([owner, table], () => topic, renamingAdvice);
    if (clash !== undefined) throw new ConnectConfigError(clash.message);
    this.#owners.set(topic, owner);
    return topic;
  }

  take(): ConnectRecord[] {
    const records = this.#records;
    [this.#records, this.#now] = [[], undefined];
    return records;
  }

  #push({ rows, envelope }: Format, key: Struct | null, value: Struct, headers?: Header[]): void {
    const [{ topic }, keySchema] = [rows, key === null ? undefined : rows.keySchema];
    const record = { topic, key, keySchema, value, valueSchema: envelope, headers };
    this.#records.push(value['op'] === 't' ? { ...record, compactionKey: truncateKeyOf(rows) } : record);
    if (value['op'] === 'd' && key !== null && this.#config['tombstones.on.delete'])
      this.#records.push({ topic, key, keySchema, value: null, valueSchema: undefined, headers });
  }

  #envelope(op: Event['op'], before: Struct | null, after: Struct | null, source: Struct): Struct {
    if (this.#now === undefined) {
      const ms = this.#context.clock.wallMs();
      this.#now = { ms, ns: BigInt(ms) * 1_000_000n };
    }
    const { ms, ns } = this.#now;
    return { before, after, source, transaction: null, op, ts_ms: ms, ts_us: ms * 1_000, ts_ns: ns };
  }

  /** The cached schemas of a table's events. They are rebuilt, with that column optional, if a row has null in a required column. */
  #formatOf({ table, before, after }: Pick<Event, 'table'> & Partial<Event>): Format {
    const known = this.#formats.get(table);
    if (known?.rows.fits(after) === true && known.rows.fits(before)) return known;
    const columns = (known?.rows.table ?? table).columns.map((column, index) => ({
      ...column,
      isOptional: column.isOptional || after?.[index] === null || before?.[index] === null,
    }));
    const masks = columns.map(({ name }) => this.#filter.maskOf(table, name));
    const rows = new RowFormat(
      { ...table, columns, key: this.#filter.keyOf(table) },
      this.claim(table),
      (column) => this.#filter.hasColumn(table, column),
      (message) => warn(this.#context, message),
    );
    const row = { ...rows.schema, optional: true };
    const fields = [
      ...[
        { name: 'before', schema: row },
        { name: 'after', schema: row },
      ],
      ...[
        { name: 'source', schema: this.#sourceSchema },
        { name: 'transaction', schema: transactionSchema },
      ],
      ...[field('op', 'string', false), field('ts_ms', 'int64'), field('ts_us', 'int64'), field('ts_ns', 'int64')],
    ];
    const envelope = { type: 'struct', name: `${rows.topic}.Envelope`, version: 2, fields } as const;
    const format = { rows, envelope, masks: masks.some(Boolean) ? masks : undefined };
    this.#formats.set(table, format);
    return format;
  }
}

/**
 * The key of a TRUNCATE event in a compacted topic. It has the schema of the table's keys, as a registry demands. Its values are
 * unlikely, because compaction would replace the event with a later row that has them.
 */
function truncateKeyOf(rows: RowFormat): ConnectRecord['compactionKey'] {
  const { keySchema } = rows;
  if (keySchema === undefined) return undefined;
  const zeros = rows.keyOf([]) ?? {};
  const entries = keySchema.fields.map(({ name, schema }) => [name, unlikelyValueOf(schema, zeros[name])] as const);
  return { key: Object.fromEntries(entries), keySchema };
}

function unlikelyValueOf({ type, name }: Field['schema'], zero: unknown): unknown {
  const text = '__ottla_truncate';
  if (name === 'io.debezium.data.Uuid') return 'ffffffff-ffff-ffff-ffff-fffffffffffe';
  if (name === logicalNames.decimal) return '-1';
  if (type === 'string') return text;
  if (type === 'bytes') return Buffer.from(text);
  if (type === 'int64') return BigInt(Number.MIN_SAFE_INTEGER);
  return type.startsWith('int') ? -(2 ** (Number(type.slice(3)) - 1)) : zero;
}

function masked(values: Values | undefined, { masks, rows }: Format): Values | undefined {
  if (masks === undefined || values === undefined) return values;
  return rows.table.columns.map((column, index) => {
    const [mask, value] = [masks[index], values[index]];
    return mask === undefined || value === undefined ? value : mask(value === null ? null : String(value), column);
  });
}

const transactionSchema: StructSchema = {
  type: 'struct',
  name: 'event.block',
  version: 1,
  optional: true,
  fields: [
    field('id', 'string', false),
    field('total_order', 'int64', false),
    field('data_collection_order', 'int64', false),
  ],
};
