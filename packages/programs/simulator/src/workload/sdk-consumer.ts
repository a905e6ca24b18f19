/** The consumer of the SDK, over gRPC, with assigned partitions. It changes between `poll` and `run`. */

import { Consumer, type ConsumerRecord, serdes, type TopicPartition } from '@ottla/consumer';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { BaseActor } from './actor.ts';
import { isFinished, recordPoll, runForAWhile } from './sdk-handlers.ts';
import type { Context } from './surroundings.ts';

export class SdkConsumer extends BaseActor {
  readonly #consumer: Consumer<string | null, string | null>;
  #assignment = 0;
  #isAssigned = false;
  /** The position of each partition; undefined until its first record, because the reset policy determines it. */
  readonly #positions = new Map<PartitionKey, number | undefined>();

  constructor(name: string, context: Context) {
    super(name, context);
    this.#consumer = new Consumer<string | null, string | null>({
      ...this.sdkOptions(),
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_uncommitted',
      fetchMaxWaitMs: this.random.pick([50, 300]),
      maxPartitionFetchBytes: this.random.pick([2000, 1_000_000]),
      maxPollRecords: this.random.pick([10, 500]),
    });
  }

  override async step(): Promise<void> {
    if (!this.#isAssigned || this.random.chance(0.01)) this.#assign();
    if (this.random.chance(0.1)) return this.#runForAWhile();
    const records = await this.#consumer.poll(this.random.pick([0, 50, 300]));
    if (this.isKilled) return;
    const byPartition = Map.groupBy(records, ({ topic, partition }) => partitionKey(topic, partition));
    for (const [key, found] of byPartition) this.#recordPoll(key, found);
  }

  override closeSdk(): Promise<void> {
    return this.#consumer.close();
  }

  /** The handlers sometimes pause their partition, fail, or seek back. The records that they finish must still have no gap. */
  #runForAWhile(): Promise<void> {
    const consumer = this.#consumer;
    return runForAWhile(this, consumer, {
      concurrency: this.random.pick([1, 3]),
      eachBatch: async (batch) => {
        const { topic, partition, records } = batch;
        if ((await isFinished(this, consumer, records[0])) && !this.isKilled)
          this.#recordPoll(partitionKey(topic, partition), records);
      },
    });
  }

  #assign(): void {
    const keys = this.context.catalog.keys.filter(() => this.random.chance(0.7));
    if (keys.length === 0) return;
    this.#assignment += 1;
    this.#isAssigned = true;
    this.#consumer.assign(keys.map(topicPartitionOf));
    // A partition that remains assigned keeps its position, so seek to the beginning.
    this.#consumer.seekToBeginning(keys.map(topicPartitionOf));
    this.#positions.clear();
    for (const key of keys) this.#positions.set(key, undefined);
    this.note(`assigned ${keys.join(' ')}`);
  }

  #recordPoll(key: PartitionKey, records: readonly ConsumerRecord<string | null, string | null>[]): void {
    const first = records[0]?.offset ?? 0;
    // After a deletion of records, a reset skips to a later offset. The skipped records are below the log start then.
    const position = this.context.logStartOf(key) >= first ? first : (this.#positions.get(key) ?? first);
    recordPoll(this, { assignment: this.#assignment, key, position }, records);
    this.#positions.set(key, (records.at(-1)?.offset ?? first) + 1);
  }
}

function topicPartitionOf(key: PartitionKey): TopicPartition {
  return { topic: topicOf(key), partition: indexOf(key) };
}
