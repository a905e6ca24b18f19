/** Reads the committed records of topics from their start, without a group. */
import { hasError } from '@ottla/client-core';
import type { PartitionOffset } from '@ottla/connect';
import { Consumer } from '@ottla/consumer';
import type { Runtime } from '../runtime.ts';
import type { StoredRecord } from './stages.ts';

/** The first or the next offset of each partition. A topic that does not exist has none. */
export async function offsetsOf(
  { admin }: Runtime,
  topic: string,
  which: 'earliest' | 'latest',
): Promise<PartitionOffset[]> {
  try {
    const [described] = await admin.describeTopics([topic], { sizes: false });
    const topicPartitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
    return (await admin.listOffsets(topicPartitions, which)).map(({ partition, offset }) => ({
      topic,
      partition,
      offset,
    }));
  } catch (error) {
    if (hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return [];
    throw error;
  }
}

export class TopicReader {
  readonly #runtime: Runtime;
  readonly #signal: AbortSignal;
  /** By topic and partition, where the next read begins. */
  readonly #next = new Map<string, number>();

  constructor(runtime: Runtime, signal: AbortSignal) {
    this.#runtime = runtime;
    this.#signal = signal;
  }

  /** The next read begins at these offsets. */
  seek(offsets: readonly PartitionOffset[]): void {
    for (const { topic, partition, offset } of offsets) this.#next.set(`${topic}/${partition}`, offset);
  }

  /** The records behind those of the last call, at least up to the present end. It waits for open transactions. */
  async *read(topic: string): AsyncGenerator<readonly StoredRecord[]> {
    const nextOf = (partition: number): number | undefined => this.#next.get(`${topic}/${partition}`);
    const ends = (await offsetsOf(this.#runtime, topic, 'latest')).filter(
      (end) => end.offset > (nextOf(end.partition) ?? 0),
    );
    if (ends.length === 0) return;
    const { prefetchBytes, batchBytes } = this.#runtime.memory.share;
    const consumer = new Consumer({
      ...this.#runtime.client,
      ...({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' } as const),
      maxPollRecords: 2_000,
      maxPollBytes: batchBytes,
      prefetchBytes,
      fetchMaxBytes: prefetchBytes,
    });
    try {
      consumer.assign(ends.map(({ partition }) => ({ topic, partition })));
      for (const end of ends) {
        const offset = nextOf(end.partition);
        if (offset !== undefined) consumer.seek(end, offset);
      }
      while (ends.some((end) => (consumer.positionNow(end) ?? 0) < end.offset)) {
        this.#signal.throwIfAborted();
        const records = await consumer.poll(50);
        if (records.length > 0) yield records;
      }
      for (const end of ends) this.#next.set(`${topic}/${end.partition}`, consumer.positionNow(end) ?? end.offset);
    } finally {
      await consumer.close();
    }
  }
}
