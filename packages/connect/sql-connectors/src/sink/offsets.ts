/** The table in which sinks keep their offsets, in the same transactions as their rows. */

import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  type EarlierOffset,
  type OffsetScope,
  type PartitionOffset,
  partitionKey,
  type TopicPartition,
} from '@ottla/connect';
import { columnsNamed, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import { statementRowsMax } from '../limits.ts';
import type { Target, Writer } from './writer.ts';

const columnNames = ['reader', 'topic_id', 'topic_partition', 'topic', 'next_offset'];
/** A partition has a row before its first write, so that two tasks have something to lock. */
const noOffset = -1;

export function offsetsTableOf(setting: string, { database }: Writer): TableName {
  const parts = setting.split('.');
  return { schema: parts.at(-2) ?? database.defaultSchema, name: parts.at(-1) ?? '' };
}

export class TakenOverError extends Error {}

export class Offsets {
  readonly #writer: Writer;
  readonly #target: Target;
  readonly #scope: OffsetScope;
  /** The topics' ids by name, as they were at the assignment. */
  readonly #topicIds = new Map<string, string>();
  /** The offsets that this task has last read or stored. Another value in the table means that another task has taken over. */
  readonly #expected = new Map<string, number>();

  private constructor(writer: Writer, target: Target, scope: OffsetScope) {
    this.#writer = writer;
    this.#target = target;
    this.#scope = scope;
  }

  /** Creates the table if it is missing. */
  static async open(writer: Writer, setting: string, scope: OffsetScope): Promise<Offsets> {
    const { database } = writer;
    const name = offsetsTableOf(setting, writer);
    const definition = writer.offsetsDefinition(quoteTable(database, name));
    let failure = '';
    if ((await database.describe(name)) === undefined)
      // Another task may create it at the same time.
      await database.query(definition).catch((error: unknown) => {
        failure = ` (${messageOf(error)})`;
      });
    const table = await database.describe(name);
    const columns = table === undefined ? [] : columnsNamed(table, columnNames);
    if (columns.length < columnNames.length)
      throw new ConnectConfigError(
        `The sink cannot keep its offsets in ${fullName(name)}${failure}. Run: ${definition}`,
      );
    return new Offsets(writer, { table: quoteTable(database, name), columns, keyLength: 3 }, scope);
  }

  /** Returns the stored offsets of newly assigned partitions. Waits for the open transaction of an earlier owner. */
  async assign(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    const { database, keepExisting } = this.#writer;
    await this.#findIds(partitions);
    for (const some of chunksOf(partitions)) {
      const rows = some.map(
        (_, row) =>
          `(${columnNames.map((_name, index) => database.parameter(row * columnNames.length + index)).join()})`,
      );
      const values = some.flatMap((one) => this.#rowOf({ ...one, offset: noOffset }));
      await database.query(
        `insert into ${this.#target.table} (${columnNames.join()}) values ${rows.join()} ${keepExisting}`,
        values,
      );
    }
    const stored = await this.#lock(partitions);
    for (const one of stored) this.#expected.set(partitionKey(one), one.offset);
    return stored.filter(({ offset }) => offset !== noOffset);
  }

  /** See `SinkTask.earlierOffsets`. A restored topic has a new id (`lifeId`). Rows of earlier ids stay, as a restore may be undone. */
  async earlier(partitions: readonly TopicPartition[]): Promise<EarlierOffset[]> {
    if (partitions.length === 0) return [];
    const { database } = this.#writer;
    const wanted = new Set(partitions.map(partitionKey));
    const query = `select topic, topic_partition, next_offset, topic_id from ${this.#target.table} where reader = ${database.parameter(0)} and next_offset > 0`;
    return (await database.query(query, [this.#scope.reader]))
      .map(([topic, partition, offset, lifeId]) => ({
        topic: String(topic),
        partition: Number(partition),
        offset: Number(offset),
        lifeId: String(lifeId),
      }))
      .filter((one) => wanted.has(partitionKey(one)));
  }

  /** The topics of which any task of this sink has written records. */
  async writtenTopics(): Promise<string[]> {
    const { database } = this.#writer;
    const query = `select distinct topic from ${this.#target.table} where reader = ${database.parameter(0)} and next_offset > 0`;
    return (await database.query(query, [this.#scope.reader])).map(String);
  }

  /** Begins a transaction that stores these offsets. Throws if another task has taken one of the partitions over. */
  async begin(offsets: readonly PartitionOffset[]): Promise<void> {
    await this.#writer.begin();
    await this.checkOwner(offsets);
    await this.#store(offsets);
  }

  async commit(offsets: readonly PartitionOffset[]): Promise<void> {
    await this.#writer.end('commit');
    for (const one of offsets) this.#expected.set(partitionKey(one), one.offset);
  }

  /** Throws if another task has written one of the partitions. */
  async checkOwner(offsets: readonly TopicPartition[]): Promise<void> {
    const stored = new Map((await this.#lock(offsets)).map((one) => [partitionKey(one), one.offset]));
    const taken = offsets.find((one) => stored.get(partitionKey(one)) !== this.#expected.get(partitionKey(one)));
    if (taken !== undefined)
      throw new TakenOverError(
        `Another task has written partition ${taken.partition} of ${taken.topic}. This one continues behind it.`,
      );
  }

  /** Stores offsets that the user has chosen. With null, the sink uses the consumer group's offset instead. */
  async change(offsets: readonly (TopicPartition & { readonly offset: number | null })[]): Promise<void> {
    const { database } = this.#writer;
    await this.#findIds(offsets);
    // Clear the offsets under the topic's earlier ids, or they would override the user's choice.
    const statement = `update ${this.#target.table} set next_offset = ${noOffset} where reader = ${database.parameter(0)} and topic_id = ${database.parameter(1)} and topic_partition = ${database.parameter(2)}`;
    for (const { topic, partition, lifeId } of await this.earlier(offsets))
      if (lifeId !== this.#topicIds.get(topic))
        await database.query(statement, [this.#scope.reader, lifeId, partition]);
    await this.#store(offsets.map((one) => ({ ...one, offset: one.offset ?? noOffset })));
  }

  /** Clears all stored offsets, so that the sink uses the consumer group's. */
  async clear(): Promise<void> {
    const { database } = this.#writer;
    const statement = `update ${this.#target.table} set next_offset = ${noOffset} where reader = ${database.parameter(0)}`;
    await database.query(statement, [this.#scope.reader]);
  }

  async #findIds(partitions: readonly TopicPartition[]): Promise<void> {
    for (const topic of new Set(partitions.map((one) => one.topic)))
      this.#topicIds.set(topic, await this.#scope.topicIdOf(topic));
  }

  #store(offsets: readonly PartitionOffset[]): Promise<void> {
    return this.#writer.write(
      'upsert',
      this.#target,
      offsets.map((one) => this.#rowOf(one)),
    );
  }

  /** Locks and reads the partitions' rows, many topics in one query. Tasks lock in the same order, so that they cannot deadlock. */
  async #lock(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    const { database } = this.#writer;
    const stored: PartitionOffset[] = [];
    const sorted = partitions.toSorted((one, other) => one.topic.localeCompare(other.topic, 'en'));
    for (const some of chunksOf(sorted)) {
      const topics = new Map(some.map(({ topic }) => [this.#topicIds.get(topic) ?? '', topic]));
      const values: Raw[] = [this.#scope.reader];
      const parameterOf = (value: Raw): string => database.parameter(values.push(value) - 1);
      const conditions = [...topics].map(([id, topic]) => {
        const idParameter = parameterOf(id);
        const numbers = some.flatMap((one) => (one.topic === topic ? parameterOf(one.partition) : []));
        return `(topic_id = ${idParameter} and topic_partition in (${numbers.join()}))`;
      });
      const query = `select topic_id, topic_partition, next_offset from ${this.#target.table}
        where reader = ${database.parameter(0)} and (${conditions.join(' or ')}) order by 1, 2 for update`;
      for (const [id, partition, offset] of await database.query(query, values))
        stored.push({ topic: topics.get(String(id)) ?? '', partition: Number(partition), offset: Number(offset) });
    }
    return stored;
  }

  #rowOf({ topic, partition, offset }: PartitionOffset): Raw[] {
    return [this.#scope.reader, this.#topicIds.get(topic) ?? '', String(partition), topic, String(offset)];
  }
}

function chunksOf<Item>(items: readonly Item[]): Item[][] {
  const length = Math.ceil(items.length / statementRowsMax);
  return Array.from({ length }, (_, index) => items.slice(index * statementRowsMax, (index + 1) * statementRowsMax));
}
