/** The clients of a large cluster. They only write down what they see; `checkHistory` judges it. */
import { Admin } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import { Consumer, serdes, type TopicPartition } from '@ottla/consumer';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { Producer, type ProducerOptions } from '@ottla/producer';
import { Life, type SeededRandomness } from '@ottla/testing';
import { History, partitionKey } from '../history/history.ts';
import type { RunControl } from '../run-control.ts';
import { clientLogger } from '../world/client-logger.ts';
import { clientsHost, type DataCenter } from './data-center.ts';

export const replicationFactor = 3;
export const minInsyncReplicas = 2;

/** Shorter than the waits of the run, so that a write that hangs is reported with its reason. */
const deliveryTimeoutMs = 45_000;

export interface Topics {
  readonly topics: number;
  readonly partitionsPerTopic: number;
  /** One of so many partitions gets records, because the files of a simulated disk are expensive. */
  readonly writtenEvery: number;
}

export class Traffic {
  readonly history: History = new History();
  /** The partitions that get records. */
  readonly written: TopicPartition[] = [];
  readonly #partitions: TopicPartition[] = [];
  readonly #control: RunControl;
  readonly #connection: Required<Pick<ProducerOptions<string, string>, 'bootstrapServers' | 'platform'>>;
  readonly #admin: Admin;
  readonly #producer: Producer<string, string>;
  #slowestMs = 0;

  constructor(control: RunControl, randomness: SeededRandomness, { links, bootstrapServers }: DataCenter) {
    const { clock, timers } = control.time;
    const rpc = links.of(clientsHost, new Life());
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
    this.#control = control;
    this.#connection = {
      bootstrapServers,
      platform: { clock, timers, rpc, randomness, ...tools, logger: clientLogger },
    };
    this.#admin = new Admin(this.#connection);
    this.#producer = new Producer<string, string>({ ...this.#connection, deliveryTimeoutMs });
  }

  async createTopics({ topics, partitionsPerTopic: partitions, writtenEvery }: Topics): Promise<void> {
    const configs = { 'min.insync.replicas': String(minInsyncReplicas) };
    for (let index = 0; index < topics; index += 1) {
      const topic = `topic-${index}`;
      await this.#admin.createTopics([{ name: topic, partitions, replicationFactor, configs }]);
      for (let partition = 0; partition < partitions; partition += 1) this.#partitions.push({ topic, partition });
    }
    this.written.push(...this.#partitions.filter((_, index) => index % writtenEvery === 0));
  }

  /** Writes one record. A failure is a violation, because each partition keeps enough replicas throughout. */
  async write({ topic, partition }: TopicPartition): Promise<void> {
    const { time } = this.#control;
    const key = partitionKey(topic, partition);
    const value = `writer:${this.history.sends.length}`;
    const operation = this.history.send({ producer: 'writer', key, acks: 'all', idempotent: true, values: [value] });
    const startMs = time.elapsedMs;
    try {
      operation.baseOffset = (await this.#producer.send({ topic, partition, value })).offset;
      operation.outcome = 'ok';
      this.#slowestMs = Math.max(this.#slowestMs, time.elapsedMs - startMs);
    } catch (error) {
      this.#control.violate('write-refused', `${key}: ${messageOf(error)}`);
    }
  }

  /** The longest wait for an acknowledgement since the last call. */
  takeSlowestMs(): number {
    const slowestMs = this.#slowestMs;
    this.#slowestMs = 0;
    return slowestMs;
  }

  /** Asks the leader of every partition for its end, so it fails if a leader exists only in the metadata. */
  async countRecords(): Promise<number> {
    const ends = await this.#admin.listOffsets(this.#partitions, 'latest');
    return ends.reduce((sum, { offset }) => sum + offset, 0);
  }

  /** A new consumer reads all records. */
  async readAll(): Promise<void> {
    const consumer = new Consumer<string | null, string | null>({
      ...this.#connection,
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_uncommitted',
    });
    const stored = await this.countRecords();
    consumer.assign(this.written);
    while (this.history.polls.length < stored)
      for (const { topic, partition, offset, value } of await consumer.poll(100))
        this.history.poll({
          consumer: 'reader',
          assignment: 1,
          key: partitionKey(topic, partition),
          position: offset,
          records: [{ offset, value: value ?? '' }],
          logStart: 0,
          highWatermark: Number.MAX_SAFE_INTEGER,
          finalRead: 1,
        });
    this.history.finalReads = 1;
    await consumer.close();
  }
}
