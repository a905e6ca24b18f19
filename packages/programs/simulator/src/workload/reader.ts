/** Reads partitions from its own positions, and records the responses. */
import { describeError, ErrorCode, type TopicId } from '@ottla/base';
import type { FetchRequestInput, FetchResponsePartitionData } from '@ottla/kafka-protocol';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { ClusterClient } from './cluster-client.ts';
import { errorName, fetchCall, firstOffsetCall, metadataCall, topicIdsOf } from './kafka-calls.ts';
import type { KafkaClient } from './kafka-client.ts';
import type { Context } from './surroundings.ts';
import { openBatches } from './values.ts';

/** The parameters of Fetch. */
export interface FetchForm {
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly partitionMaxBytes: number;
  readonly isolationLevel: number;
  /** From version 13 on, requests contain topic ids. */
  readonly version: number;
}

/** The identity of a reader. */
export interface ReaderOptions {
  readonly name: string;
  readonly client: ClusterClient;
  readonly context: Context;
  /** 0 for a consumer of the workload; n for the nth read of everything at the end. */
  readonly finalRead: number;
}

/** The first version of Fetch with topic ids. */
const firstVersionWithTopicIds = 13;

/** A reader with assigned partitions. */
export class Reader {
  readonly #options: ReaderOptions;
  readonly #positions = new Map<PartitionKey, number>();
  readonly #highWatermarks = new Map<PartitionKey, number>();
  /** Positions that were out of range. The error has no valid offset, so `#goToStart` asks for one. A failed poll leaves them here. */
  readonly #outOfRange: (readonly [PartitionKey, number])[] = [];
  #assignment = 0;
  #topicIds: ReadonlyMap<string, TopicId> = new Map();

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  get positions(): ReadonlyMap<PartitionKey, number> {
    return this.#positions;
  }

  /** Whether every partition was read up to the last known high watermark. */
  get isAtEnd(): boolean {
    return [...this.#positions].every(([key, position]) => {
      const end = this.#highWatermarks.get(key);
      return end !== undefined && position >= end;
    });
  }

  /** Takes these partitions at these positions. */
  async assign(positions: ReadonlyMap<PartitionKey, number>): Promise<void> {
    const topics = [...new Set([...positions.keys()].map(topicOf))];
    const metadata = await this.#options.client.call(metadataCall(topics, false));
    this.#topicIds = topicIdsOf(metadata);
    this.#assignment += 1;
    this.#positions.clear();
    this.#highWatermarks.clear();
    for (const [key, position] of positions) if (this.#topicIds.has(topicOf(key))) this.#positions.set(key, position);
  }

  /** Fetches from all partitions. Returns the number of records. */
  async poll(form: FetchForm): Promise<number> {
    if (this.#positions.size === 0) return 0;
    const { client } = this.#options;
    await client.prepare(this.#positions.keys());
    const leaders = new Map<KafkaClient, Map<PartitionKey, number>>();
    for (const [key, position] of this.#positions) {
      const leader = client.leaderOf(key);
      if (leader !== undefined) leaders.getOrInsertComputed(leader, () => new Map()).set(key, position);
    }
    let records = 0;
    for (const [leader, requested] of leaders) records += await this.#fetch(leader, requested, form);
    for (const [key, position] of this.#outOfRange.splice(0)) await this.#goToStart(key, position);
    return records;
  }

  async #fetch(leader: KafkaClient, requested: ReadonlyMap<PartitionKey, number>, form: FetchForm): Promise<number> {
    const { responses, errorCode } = await leader.call(
      fetchCall(requestOf(requested, this.#topicIds, form), form.version),
    );
    if (errorCode !== ErrorCode.NONE) this.#note(`fetch: ${errorName(errorCode)}`);
    const names = new Map([...this.#topicIds].map(([name, id]) => [id, name]));
    let records = 0;
    for (const { topic, topicId, partitions } of responses) {
      const name = form.version >= firstVersionWithTopicIds ? names.get(topicId) : topic;
      if (name === undefined) continue;
      for (const data of partitions)
        records += this.#handlePartition(partitionKey(name, data.partitionIndex), data, requested);
    }
    return records;
  }

  #handlePartition(
    key: PartitionKey,
    data: FetchResponsePartitionData,
    requested: ReadonlyMap<PartitionKey, number>,
  ): number {
    const position = requested.get(key);
    if (position === undefined) return 0;
    if (data.errorCode !== ErrorCode.NONE) {
      this.#handleError(key, data, position);
      return 0;
    }
    const bytes = data.records ?? new Uint8Array(0);
    // A broker returns whole batches, so the reader must skip records before its position.
    const records = openBatches(bytes, this.#options.context.tools).filter(({ offset }) => offset >= position);
    const { name, finalRead, context } = this.#options;
    const { logStartOffset: logStart, highWatermark } = data;
    context.history.poll({
      consumer: name,
      assignment: this.#assignment,
      key,
      position,
      records,
      logStart,
      highWatermark,
      finalRead,
    });
    this.#highWatermarks.set(key, highWatermark);
    const last = records.at(-1);
    if (last === undefined) return 0;
    this.#positions.set(key, last.offset + 1);
    this.#note(`${key}: ${records.length} from ${position}, hw ${highWatermark}, start ${logStart}`);
    return records.length;
  }

  #handleError(key: PartitionKey, data: FetchResponsePartitionData, position: number): void {
    const { name } = describeError(data.errorCode as ErrorCode);
    this.#options.client.forget(key);
    this.#note(`${key}@${position}: ${name}, hw ${data.highWatermark}, start ${data.logStartOffset}`);
    if (data.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || data.errorCode === ErrorCode.UNKNOWN_TOPIC_ID) {
      if (!this.#options.context.history.isAlive(key)) this.#positions.delete(key);
      return;
    }
    if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) this.#outOfRange.push([key, position]);
  }

  /** Continues at the first record if the position is before it. Otherwise the range error was wrong, and is recorded. */
  async #goToStart(key: PartitionKey, position: number): Promise<void> {
    if (this.#positions.get(key) !== position) return;
    await this.#options.client.prepare([key]);
    const leader = this.#options.client.leaderOf(key);
    if (leader === undefined) return;
    const { topics } = await leader.call(firstOffsetCall(topicOf(key), indexOf(key)));
    const result = topics[0]?.partitions[0];
    if (result?.errorCode !== ErrorCode.NONE) return;
    if (result.offset > position) {
      this.#positions.set(key, result.offset);
      return;
    }
    this.#options.context.history.refusals.push({
      producer: this.#options.name,
      key,
      error: `OFFSET_OUT_OF_RANGE, and the first offset is ${result.offset}`,
      value: `offset ${position}`,
    });
    this.#positions.delete(key);
  }

  #note(what: string): void {
    this.#options.context.timeline.note(this.#options.name, what);
  }
}

function requestOf(
  positions: ReadonlyMap<PartitionKey, number>,
  ids: ReadonlyMap<string, TopicId>,
  form: FetchForm,
): FetchRequestInput {
  const topics = [...new Set([...positions.keys()].map(topicOf))].map((topic) => ({
    ...(form.version >= firstVersionWithTopicIds ? { topicId: ids.get(topic) } : { topic }),
    partitions: [...positions]
      .filter(([key]) => topicOf(key) === topic)
      .map(([key, fetchOffset]) => ({
        partition: indexOf(key),
        fetchOffset,
        partitionMaxBytes: form.partitionMaxBytes,
      })),
  }));
  const { maxWaitMs, minBytes, maxBytes, isolationLevel } = form;
  return {
    replicaId: -1,
    maxWaitMs,
    minBytes,
    maxBytes,
    isolationLevel,
    sessionId: 0,
    sessionEpoch: -1,
    topics,
  };
}
