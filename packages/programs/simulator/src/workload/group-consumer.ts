/**
 * A consumer of the SDK that is a member of a group. It commits what it has read, and only that. So each record below a committed
 * offset was returned to a member, and each new owner of a partition finds the last committed offset. A member either polls and commits
 * itself, or processes records in `run` and lets the SDK commit.
 */
import { messageOf } from '@ottla/base';
import { Consumer, type ConsumerRecord, serdes, type TopicPartition } from '@ottla/consumer';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { groupSessionMs } from '../limits.ts';
import { BaseActor } from './actor.ts';
import { isFinished, recordPoll, runForAWhile } from './sdk-handlers.ts';
import type { Context } from './surroundings.ts';

const groupId = 'readers';

export class GroupConsumer extends BaseActor {
  readonly #consumer: Consumer<string | null, string | null>;
  /** Tags each poll in the history. The checkers expect increasing offsets only among polls with the same value. */
  #assignment = 0;
  #isSubscribed = false;
  /** True: the member calls `run` and the SDK commits. False: the member polls and commits itself. */
  readonly #usesEachRecord: boolean;
  /** The next offset of each partition from which records were returned since the last commit. */
  readonly #uncommittedOffsets = new Map<PartitionKey, number>();

  constructor(name: string, context: Context) {
    super(name, context);
    this.#usesEachRecord = this.random.chance(0.5);
    this.#consumer = new Consumer<string | null, string | null>({
      ...this.sdkOptions(),
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      groupId,
      sessionTimeoutMs: 2 * groupSessionMs,
      enableAutoCommit: this.#usesEachRecord,
      autoCommitIntervalMs: 200,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_uncommitted',
      fetchMaxWaitMs: this.random.pick([50, 300]),
      maxPollRecords: this.random.pick([10, 500]),
    });
  }

  override closeSdk(): Promise<void> {
    return this.#consumer.close();
  }

  override async step(): Promise<void> {
    if (!this.#isSubscribed) this.#subscribe();
    if (this.#usesEachRecord) return this.#runForAWhile();
    const records = await this.#consumer.poll(this.random.pick([0, 50, 300]));
    if (this.isKilled) return;
    for (const [key, found] of Map.groupBy(records, ({ topic, partition }) => partitionKey(topic, partition))) {
      for (const { offset } of found) this.#uncommittedOffsets.set(key, offset + 1);
      this.#recordPoll(key, found);
    }
    if (this.#uncommittedOffsets.size > 0 && this.random.chance(0.5)) await this.#commit();
  }

  /** Adds a record to the history when its handler finishes. It does so even after a kill, because `close` still commits the record. */
  async #runForAWhile(): Promise<void> {
    const consumer = this.#consumer;
    await runForAWhile(this, consumer, {
      concurrency: this.random.pick([1, 8]),
      orderBy: this.random.pick(['partition', 'key'] as const),
      eachRecord: async (record) => {
        if (!(await isFinished(this, consumer, record))) return;
        // Records of different keys may finish in any order. A new assignment number for each one exempts them from the order check.
        this.#assignment += 1;
        this.#recordPoll(partitionKey(record.topic, record.partition), [record]);
      },
    });
    if (!this.isKilled) await this.#recordCommittedOffsets(consumer.assignment());
  }

  #subscribe(): void {
    const { topics } = this.context.catalog;
    if (topics.length === 0) return;
    this.#isSubscribed = true;
    this.#consumer.subscribe(topics, {
      assigned: (partitions) => this.#onAssigned(partitions),
      revoked: (partitions) => this.#onPartitionsRemoved(partitions),
      lost: (partitions) => this.#onPartitionsRemoved(partitions),
    });
  }

  /** Adds the committed offsets, at which this member continues, to the history. */
  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    this.#assignment += 1;
    await this.#recordCommittedOffsets(partitions);
  }

  async #recordCommittedOffsets(partitions: readonly TopicPartition[]): Promise<void> {
    const { history } = this.context;
    if (partitions.length === 0) return;
    const startedAt = history.moment();
    const found = await this.#consumer.committed(partitions).catch((error: unknown) => {
      this.note(`offsets: ${messageOf(error)}`);
      return undefined;
    });
    if (found === undefined || this.isKilled) return;
    const endedAt = history.moment();
    for (const [index, { topic, partition }] of partitions.entries()) {
      const key = partitionKey(topic, partition);
      const offset = found[index]?.offset ?? 0;
      history.offsets.push({ kind: 'read', member: this.name, key, offset, startedAt, endedAt });
      this.note(`has ${key}@${offset}`);
    }
  }

  #onPartitionsRemoved(partitions: readonly TopicPartition[]): void {
    this.#assignment += 1;
    for (const { topic, partition } of partitions) this.#uncommittedOffsets.delete(partitionKey(topic, partition));
  }

  async #commit(): Promise<void> {
    const { history } = this.context;
    const offsets = [...this.#uncommittedOffsets];
    const startedAt = history.moment();
    await this.#consumer.commit(
      offsets.map(([key, offset]) => ({ topic: topicOf(key), partition: indexOf(key), offset })),
    );
    if (this.isKilled) return;
    const endedAt = history.moment();
    this.#uncommittedOffsets.clear();
    for (const [key, offset] of offsets)
      history.offsets.push({ kind: 'committed', member: this.name, key, offset, startedAt, endedAt });
    this.note(`committed ${offsets.map((entry) => entry.join('@')).join(' ')}`);
  }

  #recordPoll(key: PartitionKey, records: readonly ConsumerRecord<string | null, string | null>[]): void {
    recordPoll(this, { assignment: this.#assignment, key, position: records[0]?.offset ?? 0, group: groupId }, records);
  }
}
