/**
 * Stores a source's positions: how far it has read the other system, which Kafka Connect calls source offsets. Each source has its own
 * compacted topic for them, so that no other connector's transaction delays reading them.
 */
import { hasError } from '@ottla/client-core';
import { createPluginContext, type JsonObject, type SourcePosition, sourcePartitionKey } from '@ottla/connect';
import { Consumer } from '@ottla/consumer';
import { Producer, type ProducerOptions } from '@ottla/producer';
import { positionsReadMsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import type { Bytes, Encoded } from './stages.ts';
import { ensureTopic, positionsTopicOf } from './topics.ts';

/** A topic that has records of the source. The positions are valid only for the topic with this id. */
export interface WrittenTopic {
  /** Empty while the topic is deleted. A restore of the whole cluster keeps it, and takes the positions back together with the records. */
  readonly topicId: string;
  /** The topics of its records before the transforms. */
  readonly origins: readonly string[];
  /** When its records were found lost, if the source cannot publish them again. */
  readonly lostAtMs?: number | undefined;
}

export class Positions {
  readonly #runtime: Runtime;
  readonly #connector: string;
  readonly #topic: string;
  #isCreated = false;

  constructor(runtime: Runtime, connector: string) {
    this.#runtime = runtime;
    this.#connector = connector;
    this.#topic = positionsTopicOf(runtime.group, connector);
  }

  /** Small segments keep the part that is not compacted, and so the start of a task, short. */
  async createTopic(): Promise<void> {
    const settings = { partitions: '1', 'cleanup.policy': 'compact', 'segment.bytes': String(4 * 1024 * 1024) };
    await ensureTopic(this.#runtime.admin, this.#topic, settings);
    this.#isCreated = true;
  }

  /** Its `initTransactions` fences the previous producer of the task. */
  producerOf(task: number, options: ProducerOptions<Bytes, Bytes> = {}): Producer<Bytes, Bytes> {
    const { client, group } = this.#runtime;
    const transactionalId = `${group}-${this.#connector}-${task}`;
    return new Producer({
      ...client,
      ...options,
      transactionalId,
      allowAutoTopicCreation: false,
      awaitVisibility: false,
    });
  }

  /** Ends the transactions of the first `taskCount` tasks. Their producers cannot commit afterwards. */
  async fence(taskCount: number): Promise<void> {
    for (let task = 0; task < taskCount; task += 1) {
      const producer = this.producerOf(task);
      await producer.initTransactions().finally(() => producer.close(0));
    }
  }

  /** Key and value are those of Kafka Connect. */
  recordOf({ partition, offset }: SourcePosition): Encoded {
    const key = Buffer.from(`[${JSON.stringify(this.#connector)},${sourcePartitionKey(partition)}]`);
    return {
      topic: this.#topic,
      partition: 0,
      key,
      value: offset === null ? null : Buffer.from(JSON.stringify(offset)),
    };
  }

  /** The key has null for the connector, so that no reader takes the record for a position. */
  recordOfTopic(topic: string, written: WrittenTopic | null): Encoded {
    const key = Buffer.from(JSON.stringify([null, { topic }]));
    return { topic: this.#topic, partition: 0, key, value: written && Buffer.from(JSON.stringify(written)) };
  }

  async read(signal?: AbortSignal): Promise<SourcePosition[]> {
    return (await this.readWithTopics(signal)).positions;
  }

  /** The committed positions. It waits for transactions that are open at the call, so it misses no earlier commit. */
  async readWithTopics(
    signal?: AbortSignal,
  ): Promise<{ positions: SourcePosition[]; topics: Map<string, WrittenTopic>; isEmpty: boolean }> {
    const topicPartition = { topic: this.#topic, partition: 0 };
    const endOffset = await this.#endOffset();
    const { clock } = createPluginContext();
    const deadlineMs = clock.monotonicMs() + positionsReadMsMax;
    const options = { isolationLevel: 'read_committed', autoOffsetReset: 'earliest', maxPollRecords: 10_000 } as const;
    const consumer = new Consumer({ ...this.#runtime.client, ...options });
    const latest = new Map<string, string>();
    const decoder = new TextDecoder();
    let isEmpty = true;
    try {
      if (endOffset > 0) consumer.assign([topicPartition]);
      while (endOffset > 0 && (consumer.positionNow(topicPartition) ?? 0) < endOffset) {
        signal?.throwIfAborted();
        if (clock.monotonicMs() > deadlineMs)
          throw new Error(`The topic ${this.#topic} was not read to its end in time.`);
        for (const { key, value } of await consumer.poll(50)) {
          if (key === null) continue;
          isEmpty = false;
          if (value === null) latest.delete(decoder.decode(key));
          else latest.set(decoder.decode(key), decoder.decode(value));
        }
      }
    } finally {
      await consumer.close();
    }
    const positions: SourcePosition[] = [];
    const topics = new Map<string, WrittenTopic>();
    for (const [key, value] of latest) {
      const [connector, partition] = JSON.parse(key) as [string | null, JsonObject];
      if (connector === this.#connector) positions.push({ partition, offset: JSON.parse(value) as JsonObject });
      if (connector === null) topics.set(partition['topic'] as string, JSON.parse(value) as WrittenTopic);
    }
    return { positions, topics, isEmpty };
  }

  async #endOffset(): Promise<number> {
    const { admin } = this.#runtime;
    try {
      await admin.describeTopics([this.#topic], { sizes: false });
    } catch (error) {
      // Only a task, which has created the topic, must not take a missing one for an empty one.
      const isMissing = hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION');
      if (isMissing && !this.#isCreated) return 0;
      if (!isMissing) throw error;
    }
    const [end] = await admin.listOffsets([{ topic: this.#topic, partition: 0 }], 'latest');
    return end?.offset ?? 0;
  }
}
