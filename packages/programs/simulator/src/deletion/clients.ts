/**
 * The writer and the reader of one topic in the `deletion` scenario. A `Ledger` is the simulator's own list of what was written to it.
 * The writer creates the topic during the faults, so that they also hit the topic's first upload to the bucket.
 */
import { ErrorCode, type ProducerId } from '@ottla/base';
import { Queue } from '@ottla/queue';
import { batchEndOffset, forEachBatch, noProducer, RecordBatchBuilder } from '@ottla/record-batch';
import { BaseActor } from '../workload/actor.ts';
import {
  createTopicCall,
  deleteRecordsCall,
  fetchCall,
  firstOffsetCall,
  produceCall,
} from '../workload/kafka-calls.ts';
import { type Context, sdkOptionsOf } from '../workload/surroundings.ts';
import type { Ledger, SentRecord } from './ledger.ts';

const encoder = new TextEncoder();

/** Writes each record once, in a batch of its own. Sometimes it deletes the oldest ones. */
export class LedgerWriter extends BaseActor {
  readonly #ledger: Ledger;
  #hasTopic = false;
  override acknowledged = 0;
  #queue: Queue<string> | undefined;

  constructor(name: string, context: Context, ledger: Ledger) {
    super(name, context);
    this.#ledger = ledger;
  }

  override async run(): Promise<void> {
    await this.pause(this.random.below(this.random.pick([1, 3000])));
    await super.run();
    await this.#queue?.close(100);
  }

  override async step(): Promise<void> {
    const ledger = this.#ledger;
    if (!this.isWorking()) return;
    if (!this.#hasTopic) return this.#createTopic();
    await this.client.prepare([ledger.key]);
    await Promise.all(Array.from({ length: this.random.pick([1, 1, 4]) }, () => this.#write()));
    if (ledger.isCompacted || ledger.isQueue || !this.random.chance(0.02)) return;
    const [oldest = 0] = ledger.present.keys();
    ledger.requestedStart = Math.max(ledger.requestedStart, oldest + 1);
    await this.client.leaderOf(ledger.key)?.call(deleteRecordsCall(ledger.topic, 0, oldest + 1));
  }

  async #createTopic(): Promise<void> {
    const { topic, configs, isQueue } = this.#ledger;
    const { topics } = await this.client.call(
      createTopicCall(topic, 1, configs, this.context.brokers.replicationFactor),
    );
    this.#hasTopic = [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS].some((code) => code === topics[0]?.errorCode);
    if (this.#hasTopic && isQueue) this.#work();
  }

  /** Starts a worker for the topic's jobs. Some jobs take much longer than `retention.ms`, and must not be deleted meanwhile. */
  #work(): void {
    const connection = sdkOptionsOf(this.name, this.context, this.random.stream('queue'));
    const options = { ...connection, lockDuration: 3000, attempts: 25 };
    this.#queue = new Queue<string>(this.#ledger.topic, options);
    const handle = async ({ data }: { readonly data: string }): Promise<void> => {
      if (this.random.chance(0.1)) await this.pause(4000);
      this.#ledger.finished.add(JSON.stringify(data));
    };
    this.#queue.work(handle, { concurrency: 4, onError: () => undefined });
  }

  async #write(): Promise<void> {
    const ledger = this.#ledger;
    const { clock, tools } = this.context;
    const leader = this.client.leaderOf(ledger.key);
    if (leader === undefined) return;
    const serial = ledger.sent.length;
    // A key is used for a while, so that some keys end with a tombstone.
    const key = String(ledger.isCompacted ? Math.floor(serial / 4) + this.random.below(2) : serial);
    const isTombstone = ledger.isCompacted && this.random.chance(0.3);
    const value = isTombstone ? null : JSON.stringify(`${serial} ${'.'.repeat(this.random.below(400))}`);
    const sentMs = clock.wallMs();
    // Every eighth batch has a producer id, because producer state makes the log run its maintenance every second.
    const producer =
      serial % 8 === 0 ? { producerId: (1e6 + serial) as ProducerId, producerEpoch: 0, baseSequence: 0 } : noProducer;
    const builder = new RecordBatchBuilder({ batchBytesMax: 1000, producer });
    builder.tryAppend({
      key: encoder.encode(key),
      value: value === null ? null : encoder.encode(value),
      timestampMs: sentMs,
      headers: [],
    });
    const records = builder.build(tools.compression, tools.crc32c);
    const record: SentRecord = { key, value, sentMs, bytes: records.length };
    ledger.sent.push(record);
    const { responses } = await leader.call(produceCall({ topic: ledger.topic, partition: 0, acks: -1, records }));
    const response = responses[0]?.partitionResponses[0];
    record.hasResponse = true;
    if (response?.errorCode !== ErrorCode.NONE) {
      this.client.forget(ledger.key);
      return;
    }
    ledger.acknowledge(record, response.baseOffset);
    this.acknowledged += 1;
  }
}

/** Reads a partition from its start to its end, in whichever tier the records are. */
export class LedgerReader extends BaseActor {
  readonly batches: Uint8Array[] = [];
  readonly #ledger: Ledger;
  #offset = 0;
  #isDone = false;

  constructor(name: string, context: Context, ledger: Ledger) {
    super(name, context);
    this.#ledger = ledger;
  }

  override isOver(): boolean {
    return this.#isDone;
  }

  override async step(): Promise<void> {
    const { key, topic } = this.#ledger;
    this.client.forget(key);
    await this.client.prepare([key]);
    const leader = this.client.leaderOf(key);
    if (leader === undefined) return;
    const first = await leader.call(firstOffsetCall(topic, 0));
    this.#offset = Math.max(this.#offset, first.topics[0]?.partitions[0]?.offset ?? 0);
    while (!this.#isDone) {
      const partitions = [{ partition: 0, fetchOffset: this.#offset, partitionMaxBytes: 1e6 }];
      const { responses } = await leader.call(
        fetchCall({ maxWaitMs: 200, minBytes: 1, topics: [{ topic, partitions }] }, 11),
      );
      const response = responses[0]?.partitions[0];
      if (response?.errorCode !== ErrorCode.NONE) return;
      const bytes = Uint8Array.from(response.records ?? []);
      this.batches.push(bytes);
      forEachBatch(bytes, (at) => void (this.#offset = batchEndOffset(bytes, at)));
      this.#isDone = this.#offset >= response.highWatermark;
    }
  }
}
