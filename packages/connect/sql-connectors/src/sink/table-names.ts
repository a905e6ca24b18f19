/** Which table a record is written to. */
import { setNewest } from '@ottla/base';
import { ConnectConfigError, DataError, getField, type SinkRecord, type Struct } from '@ottla/connect';
import { fullName, type TableName } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import type { SinkConfig } from '../settings.ts';
import { matcherOf } from '../source/filter.ts';
import { topicNameOf } from '../source/row-format.ts';
import { sourceHeaderPrefix } from '../values/structs.ts';
import { offsetsTableOf } from './offsets.ts';
import type { Writer } from './writer.ts';

export interface NamingTask {
  warn(message: string): unknown;
  /** The topics of which earlier or other tasks have written records. A comparison or a dry run has none, and refuses no topic. */
  readonly written: ReadonlySet<string> | undefined;
}

/** A topic as the transforms have named it, and as it was read. */
interface Routed {
  readonly topic: string;
  readonly origin: string;
}

export class TableNames {
  /** Whether the records influence the name. */
  readonly usesSource: boolean;
  readonly #format: string;
  readonly #fields: readonly string[];
  readonly #defaultSchema: string;
  readonly #offsets: string;
  readonly #isIncluded: ((name: string) => boolean) | undefined;
  /** By the topics and the fields of `source`. */
  readonly #cache = new Map<string, TableName>();
  /** By table, the first topic that was written to it. */
  readonly #topics = new Map<string, Routed>();
  /** By topic and partition, the offset of the last delete event. */
  readonly #deleteOffsets = new Map<string, number>();
  readonly #task: NamingTask;

  constructor(config: SinkConfig, writer: Writer, task: NamingTask) {
    this.#task = task;
    this.#format = config['table.name.format'];
    this.#fields = Array.from(this.#format.matchAll(/\$\{source\.(\w+)\}/g), ([, field = '']) => field);
    this.usesSource = this.#fields.length > 0;
    this.#defaultSchema = writer.database.defaultSchema;
    this.#offsets = fullName(offsetsTableOf(config['offsets.table'], writer)).toLowerCase();
    this.#isIncluded = matcherOf('table.include.list', config['table.include.list']);
  }

  /** Records of one topic and table get the same object. Throws a `DataError` for a table that the record may not name. */
  of({ topic, origin }: SinkRecord, source: Struct | undefined): TableName {
    let key = topic;
    for (const field of this.#fields) key += `\0${origin.topic}\0${textOf(source, field)}`;
    const known = this.#cache.get(key);
    if (known !== undefined) return known;
    const parts = this.#format
      .replace(/\$\{(topic|source\.(\w+))\}|\./g, (_all, part?: string, field?: string) =>
        part === undefined ? '\0' : field === undefined ? topic.replaceAll('.', '_') : textOf(source, field),
      )
      .split('\0');
    const name = { schema: parts.at(-2) ?? this.#defaultSchema, name: parts.at(-1) ?? '' };
    this.#check(fullName(name), origin.topic, source);
    if (this.#format.includes('${')) this.#claim(fullName(name), { topic, origin: origin.topic });
    if (this.#cache.size >= cachedShapesMax) this.#cache.clear();
    this.#cache.set(key, name);
    return name;
  }

  /**
   * Undefined if there is nothing to delete. A tombstone usually follows the delete event that has named its table and deleted its row.
   * But compaction removes that event, and then the tombstone must delete the row.
   */
  ofDeletion(record: SinkRecord, source: Struct | undefined): TableName | undefined {
    if (!this.usesSource) return this.of(record, source);
    const { topic, partition, offset } = record.origin;
    if (record.value !== null) {
      this.#deleteOffsets.set(`${topic}/${partition}`, offset);
      return this.of(record, source);
    }
    if (this.#deleteOffsets.get(`${topic}/${partition}`) === offset - 1) return undefined;
    // With a list, one topic may have the rows of several tables.
    const table =
      this.#isIncluded === undefined ? (this.ofTombstone(record) ?? this.#tableFromTopicName(record)) : undefined;
    if (table === undefined)
      this.#task.warn(
        `A tombstone in ${topic} came without the delete event that names its table, as after compaction, so a deleted row may stay. Mend the table with ottla connect rebuild.`,
      );
    return table;
  }

  /** A source names its topics `PREFIX.SCHEMA.TABLE`, and `#check` refuses records of another table. */
  #tableFromTopicName(record: SinkRecord): TableName | undefined {
    const [table, schema, prefix] = record.origin.topic.split('.').reverse();
    const isNamed = prefix !== undefined && this.#fields.every((field) => field === 'table' || field === 'schema');
    return isNamed ? this.of(record, { table, schema }) : undefined;
  }

  /** A tombstone has no `source`, so its headers name the table, or else the earlier records of its topic if those have had exactly one. */
  ofTombstone(record: SinkRecord): TableName | undefined {
    const entries = this.#fields.map(
      (field) => [field, record.headers?.find(({ name }) => name === sourceHeaderPrefix + field)?.value] as const,
    );
    if (entries.every(([, value]) => typeof value === 'string')) return this.of(record, Object.fromEntries(entries));
    const tables = [...this.#cache].filter(([key]) => key.startsWith(`${record.topic}\0`));
    return tables.length === 1 ? tables[0]?.[1] : undefined;
  }

  /** Two topics may get one table by accident, as `a.b` and `a_b` do. With `${source.table}` that may be meant, as for shards. */
  #claim(table: string, routed: Routed): void {
    const owner = this.#topics.get(table) ?? this.#earlierOwner(routed) ?? routed;
    setNewest(this.#topics, table, owner, cachedShapesMax);
    if (owner.topic === routed.topic) return;
    const clash = `The topics ${owner.topic} and ${routed.topic} have the same table, ${table}.`;
    if (this.usesSource) this.#task.warn(`${clash} If they should not, change table.name.format.`);
    else {
      const message = `${clash} Rename ${routed.origin} with the transform regex-router, to another name or to ${owner.topic}.`;
      if (![owner, routed].every(({ origin }) => this.#task.written?.has(origin) ?? true))
        throw new ConnectConfigError(message);
      this.#task.warn(message);
    }
  }

  /** A topic with the same table that was written before this task started. So a clash is refused again after a restart. */
  #earlierOwner({ topic, origin }: Routed): Routed | undefined {
    const { written } = this.#task;
    if (this.usesSource || written === undefined || written.has(origin) || written.has(topic)) return undefined;
    const other = [...written].find((one) => one.replaceAll('.', '_') === topic.replaceAll('.', '_'));
    return other === undefined ? undefined : { topic: other, origin: other };
  }

  /** Throws if the record names a table that it may not write. Whoever may write one topic must not reach the tables of the others. */
  #check(table: string, topic: string, source: Struct | undefined): void {
    if (table.toLowerCase() === this.#offsets) throw new DataError(`The record names ${table}, the table of offsets.`);
    if (this.#isIncluded?.(table) === false)
      throw new DataError(`The record names the table ${table}, which table.include.list does not match.`);
    const isInTopic = (field: string): boolean =>
      [false, true].some((escapes) => {
        const part = `.${topicNameOf(textOf(source, field), escapes)}`;
        if (field === 'table') return `.${topic}`.endsWith(part);
        return field === 'name' ? `.${topic}`.startsWith(`${part}.`) : topic.includes(`${part}.`);
      });
    if (this.#isIncluded === undefined && !this.#fields.every(isInTopic))
      throw new DataError(
        `The record names the table ${table}, which is not that of its topic. If it may, add it to table.include.list.`,
      );
  }
}

function textOf(source: Struct | undefined, field: string): string {
  const value = source && getField(source, field);
  if (typeof value === 'string' && !value.includes('\0')) return value;
  throw new DataError(`table.name.format has \${source.${field}}, which the record lacks.`);
}
