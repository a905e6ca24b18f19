/** The consumer of the SDK, over gRPC, with assigned partitions. It changes between `poll` and `run`. */

import { Consumer, type ConsumerRecord, serdes, type TopicPartition } from '@ottla/consumer';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey, PolledRecord } from '../history/operations.ts';
import { clientLogger } from '../world/client-logger.ts';
import { BaseActor } from './actor.ts';
import { isFinished, runForAWhile } from './sdk-handlers.ts';
import type { Context } from './surroundings.ts';
import { textValue } from './values.ts';

export class SdkConsumer extends BaseActor {
  readonly #consumer: Consumer<string | null, string | null>;
  #assignment = 0;
  #isAssigned = false;
  /** The position of each partition; undefined until its first record, because the reset policy determines it. */
  readonly #positions = new Map<PartitionKey, number | undefined>();

  constructor(name: string, context: Context) {
    super(name, context);
    const { clock, timers, tools } = context;
    const rpc = context.rpcOf(name);
    this.#consumer = new Consumer<string | null, string | null>({
      bootstrapServers: context.brokers.bootstrapServers,
      clientId: name,
      platform: { clock, timers, rpc, randomness: this.random.stream('sdk'), ...tools, logger: clientLogger },
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_uncommitted',
      requestTimeoutMs: 2000,
      fetchMaxWaitMs: this.random.pick([50, 300]),
      maxPartitionFetchBytes: this.random.pick([2000, 1_000_000]),
      maxPollRecords: this.random.pick([10, 500]),
    });
  }

  override kill(): void {
    super.kill();
    void this.#consumer.close();
  }

  override async step(): Promise<void> {
    if (!this.#isAssigned || this.random.chance(0.01)) this.#assign();
    if (this.random.chance(0.1)) return this.#runForAWhile();
    const records = await this.#consumer.poll(this.random.pick([0, 50, 300]));
    if (this.isKilled) return;
    const byPartition = Map.groupBy(records, ({ topic, partition }) => partitionKey(topic, partition));
    for (const [key, found] of byPartition) this.#recordPoll(key, found);
  }

  override async run(): Promise<void> {
    await super.run();
    await this.#consumer.close();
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

  #recordPoll(key: PartitionKey, found: readonly ConsumerRecord<string | null, string | null>[]): void {
    const records: PolledRecord[] = found.map(({ offset, key: name, value }) => ({
      offset,
      value: textValue(name ?? '', value ?? ''),
    }));
    const first = records[0]?.offset ?? 0;
    const last = records.at(-1)?.offset ?? first;
    const position = this.#positions.get(key) ?? first;
    this.context.history.poll({
      consumer: this.name,
      assignment: this.#assignment,
      key,
      // After a deletion of records, a reset skips to a later offset. The skipped records are below the log start then.
      position: this.#isDeleted(key, first) ? first : position,
      records,
      // `poll` does not return the bounds of the log. These values turn their checks off.
      logStart: -1,
      highWatermark: Number.MAX_SAFE_INTEGER,
      finalRead: 0,
    });
    this.#positions.set(key, last + 1);
    this.note(`${key}: ${records.length} from ${first}`);
  }

  /** Whether the log start is at or after this offset. */
  #isDeleted(key: PartitionKey, offset: number): boolean {
    return this.context.logStartOf(key) >= offset;
  }
}

function topicPartitionOf(key: PartitionKey): TopicPartition {
  return { topic: topicOf(key), partition: indexOf(key) };
}
