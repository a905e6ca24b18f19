/** Collects records within one memory budget for all partitions, and decides when their objects are written. */
import type { TopicLife } from '@ottla/base';
import {
  DataError,
  type PartitionOffset,
  partitionKey,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@ottla/connect';
import { s3UploadsMax } from '../limits.ts';
import { directoriesOf } from './directories.ts';
import { type Chunk, PartitionWriter, type Store } from './partition-writer.ts';
import type { Config } from './settings.ts';

/** An estimate of the memory of a waiting record beside its row. */
const entryBytes = 96;

export class S3SinkTask implements SinkTask {
  readonly #store: Store;
  readonly #config: Config;
  readonly #context: SinkContext;
  readonly #directoryOf: (record: SinkRecord) => string;
  readonly #writers = new Map<string, PartitionWriter>();
  /** Each topic's incarnation at its assignment. It changes if the topic is restored or created again. */
  readonly #incarnations = new Map<string, TopicLife | undefined>();
  #loggedBudget = 0;

  constructor(store: Store, config: Config, context: SinkContext) {
    this.#store = store;
    this.#config = config;
    this.#context = context;
    this.#directoryOf = directoriesOf(config);
  }

  async open(partitions: readonly TopicPartition[]): Promise<void> {
    for (const topic of new Set(partitions.map((one) => one.topic)))
      this.#incarnations.set(topic, await this.#context.lifeOf?.(topic));
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    for (const record of records) {
      const writer = this.#writerOf(record.origin);
      // The worker repeats a `put` whose upload failed.
      if (record.origin.offset < writer.nextOffset) continue;
      const preparing = record.valueSchema && this.#store.format.prepare?.(record.valueSchema);
      if (preparing !== undefined) await preparing;
      const error = this.#add(writer, record);
      if (error !== undefined) await this.#context.reject(record, error);
      writer.nextOffset = record.origin.offset + 1;
    }
    await this.#write(this.#writersToFlushForBudget());
  }

  async flush(offsets: readonly PartitionOffset[], closing: boolean): Promise<PartitionOffset[]> {
    await this.#write(closing ? new Set(this.#writers.values()) : this.#writersToFlushForBudget());
    return offsets.map((end) => {
      const waiting = this.#writers.get(partitionKey(end))?.chunks.find(({ entries }) => entries.length > 0)
        ?.entries[0];
      return { ...end, offset: waiting?.offset ?? end.offset };
    });
  }

  close(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#writers.delete(partitionKey(partition));
  }

  stop(): void {
    this.#store.bucket.close();
  }

  #writerOf(partition: TopicPartition): PartitionWriter {
    let writer = this.#writers.get(partitionKey(partition));
    if (writer === undefined) {
      writer = new PartitionWriter(this.#store, partition, this.#incarnations.get(partition.topic));
      this.#writers.set(partitionKey(partition), writer);
    }
    return writer;
  }

  /** Buffers the record. Returns an error if it cannot be stored. */
  #add(writer: PartitionWriter, record: SinkRecord): unknown {
    const { value, valueSchema: schema, timestamp = 0 } = record;
    if (value === null || value === undefined)
      return this.#config['behavior.on.null.values'] === 'fail'
        ? new DataError('The value is null. Set behavior.on.null.values to ignore.')
        : undefined;
    const { format } = this.#store;
    const [shape, directory] = [format.shapeOf(schema), this.#directoryOf(record)];
    try {
      const { row, bytes } = format.rowOf(record);
      let chunk = writer.chunks.at(-1);
      if (chunk?.directory !== directory || chunk.shape !== shape || !this.#hasRoom(chunk, timestamp)) {
        chunk = { directory, shape, schema, openedMs: this.#context.clock.monotonicMs(), entries: [] };
        writer.chunks.push(chunk);
      }
      chunk.entries.push({ offset: record.origin.offset, timestamp, row, bytes: bytes + entryBytes });
      writer.bytes += bytes + entryBytes;
      return undefined;
    } catch (error) {
      return error;
    }
  }

  #hasRoom({ entries }: Chunk, timestamp: number): boolean {
    const { 'flush.size': size, 'rotate.interval.ms': spanMs = -1 } = this.#config;
    return entries.length < size && (spanMs <= 0 || timestamp - (entries[0]?.timestamp ?? timestamp) < spanMs);
  }

  /** If the budget is exceeded, the largest partitions that free a quarter of it. */
  #writersToFlushForBudget(): Set<PartitionWriter> {
    const writers = [...this.#writers.values()];
    const budget = Math.min(this.#config['buffer.bytes'], this.#context.bufferBytesMax?.() ?? Infinity);
    const chosen = new Set<PartitionWriter>();
    let bytes = writers.reduce((sum, writer) => sum + writer.bytes, 0);
    if (bytes <= budget) return chosen;
    if (budget < this.#config['buffer.bytes'] && budget !== this.#loggedBudget) {
      this.#loggedBudget = budget;
      this.#context.logger.info('connect.buffer.limited', {
        bytes: budget,
        reason: "The task's share of --memory-budget is below buffer.bytes, so objects are written earlier.",
      });
    }
    for (const writer of writers.sort((one, other) => other.bytes - one.bytes)) {
      if (bytes <= budget * 0.75) break;
      chosen.add(writer);
      bytes -= writer.bytes;
    }
    return chosen;
  }

  /** Writes all chunks that are full or old, and everything of `forced`. No upload outlives the call. */
  async #write(forced: ReadonlySet<PartitionWriter>): Promise<void> {
    const { 'flush.size': size, 'rotate.schedule.interval.ms': ageMsMax } = this.#config;
    const nowMs = this.#context.clock.monotonicMs();
    const isDue = (writer: PartitionWriter): boolean => {
      const [oldest, next] = writer.chunks;
      if (oldest === undefined) return false;
      const isOld = ageMsMax >= 0 && nowMs - oldest.openedMs >= ageMsMax;
      return forced.has(writer) || next !== undefined || oldest.entries.length >= size || isOld;
    };
    const waiting = [...this.#writers.values()].filter(isDue);
    const errors: unknown[] = [];
    const upload = async (): Promise<void> => {
      for (let writer = waiting.pop(); writer !== undefined; writer = waiting.pop())
        while (errors.length === 0 && isDue(writer))
          await writer.writeOldest().catch((error: unknown) => errors.push(error));
    };
    await Promise.all(Array.from({ length: s3UploadsMax }, upload));
    if (errors.length > 0) throw errors[0];
  }
}
