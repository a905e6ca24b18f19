/** The fetches of `kafka-console-consumer`. */
import { ErrorCode, type TopicId } from '@ottla/base';
import type { SourceResponse } from '@ottla/kafka-source';
import { createNodeCompression } from '@ottla/platform-node';
import {
  type BatchRecord,
  batchEndOffset,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  batchTimestampType,
  forEachBatch,
  readRecords,
  TimestampType,
} from '@ottla/record-batch';
import { kafkaToolFetchBytes } from '../limits.ts';
import { mustSucceed, NotYet, type ToolClient } from './tool.ts';

export interface ConsoleRecord extends BatchRecord {
  readonly partition: number;
  readonly hasAppendTime: boolean;
}

/** A partition that the tool reads. */
export interface Cursor {
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partition: number;
  leaderId: number;
  /** The offset behind the last record that was taken. Undefined: the next fetch starts at the reset position. */
  position: number | undefined;
}

export interface ReadOptions {
  readonly reset: 'earliest' | 'latest';
  readonly onlyCommitted: boolean;
  readonly warn: (line: string) => void;
}

type Fetched = SourceResponse<'Fetch'>['responses'][number]['partitions'][number];

/** Errors that go away when the metadata has been read again. */
const leaderChanges = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
];

export class TopicReader {
  readonly #client: ToolClient;
  readonly #options: ReadOptions;
  readonly #compression = createNodeCompression();

  constructor(client: ToolClient, options: ReadOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** One fetch from one leader. A cursor moves only as far as its records are taken from the result. */
  async fetch(leaderId: number, cursors: readonly Cursor[], maxWaitMs: number): Promise<Iterable<ConsoleRecord>> {
    if (leaderId < 0)
      throw new NotYet(`No leader for ${cursors.map(({ topic, partition }) => `${topic}-${partition}`).join(', ')}.`);
    const isolationLevel = Number(this.#options.onlyCommitted);
    for (const cursor of cursors) cursor.position ??= await this.#resetPosition(cursor, isolationLevel);
    const topics = byTopic(cursors).map(([{ topic, topicId }, all]) => ({
      topic,
      topicId,
      partitions: all.map(({ partition, position = 0 }) => ({
        partition,
        fetchOffset: position,
        partitionMaxBytes: kafkaToolFetchBytes,
      })),
    }));
    const body = { maxWaitMs, minBytes: 1, maxBytes: 16 * kafkaToolFetchBytes, isolationLevel, topics };
    // The records are views of the response's buffer, which is left to the garbage collector.
    const { response } = await this.#client.fetch(leaderId, body);
    mustSucceed([response]);
    return this.#recordsOfAll(cursors, response);
  }

  async #resetPosition({ leaderId, topic, partition }: Cursor, isolationLevel: number): Promise<number | undefined> {
    // ListOffsets takes the timestamp -2 for the earliest offset, and -1 for the latest.
    const partitions = [{ partitionIndex: partition, timestamp: this.#options.reset === 'earliest' ? -2 : -1 }];
    const request = { replicaId: -1, isolationLevel, topics: [{ name: topic, partitions }] };
    const results = (await this.#client.request(leaderId, 'ListOffsets', request)).topics.flatMap(
      (one) => one.partitions,
    );
    mustSucceed(results, leaderChanges);
    return results[0]?.offset;
  }

  *#recordsOfAll(cursors: readonly Cursor[], { responses }: SourceResponse<'Fetch'>): Generator<ConsoleRecord> {
    for (const cursor of cursors) {
      const fetched = responses
        .find(({ topic }) => topic === cursor.topic)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === cursor.partition);
      if (fetched?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        const { reset, warn } = this.#options;
        warn(`${cursor.topic}-${cursor.partition} has no offset ${cursor.position}, so it is read from the ${reset}.`);
        cursor.position = undefined;
      } else if (fetched !== undefined) yield* this.#recordsOf(cursor, fetched);
    }
    // The partitions without an error have come first, so that one without a leader does not hold them up.
    const results = responses.flatMap(({ partitions }) => partitions);
    mustSucceed(
      results.filter(({ errorCode }) => errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE),
      leaderChanges,
    );
  }

  *#recordsOf(cursor: Cursor, { records, abortedTransactions }: Fetched): Generator<ConsoleRecord> {
    const bytes = records ?? new Uint8Array();
    const starts: number[] = [];
    forEachBatch(bytes, (at) => void starts.push(at));
    let aborted = abortedTransactions ?? [];
    for (const at of starts) {
      const endOffset = batchEndOffset(bytes, at);
      const producerId = batchIsTransactional(bytes, at) ? batchProducerId(bytes, at) : undefined;
      const open = aborted.filter((one) => one.producerId === producerId && one.firstOffset < endOffset);
      // The next marker of its producer ends an aborted transaction.
      if (batchIsControl(bytes, at)) aborted = aborted.filter((one) => !open.includes(one));
      else if (open.length === 0) {
        const hasAppendTime = batchTimestampType(bytes, at) === TimestampType.logAppendTime;
        for (const record of readRecords(bytes, at, { compression: this.#compression })) {
          if (record.offset < (cursor.position ?? 0)) continue;
          cursor.position = record.offset + 1;
          yield { ...record, partition: cursor.partition, hasAppendTime };
        }
      }
      cursor.position = Math.max(cursor.position ?? 0, endOffset);
    }
  }
}

/** For each topic, its first cursor and all of them. */
export function byTopic(cursors: readonly Cursor[]): (readonly [Cursor, Cursor[]])[] {
  return [...Map.groupBy(cursors, ({ topic }) => topic).values()].map((all) => [all[0] as Cursor, all]);
}
