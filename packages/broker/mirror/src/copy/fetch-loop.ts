import { type BufferRef, describeError, ErrorCode, messageOf, noTopicId, type TopicId, wait } from '@ottla/base';
import type { FetchRequestInput, FetchResponse } from '@ottla/kafka-protocol';
import type { SourceClient } from '@ottla/kafka-source';
import type { RateLimit } from '../core/pacing.ts';
import { fetchOffsetOf } from '../core/position.ts';
import { type CopiedPartition, forcedPromotionOf } from '../core/stop-reasons.ts';
import { busyWaitMs, fetchWaitMs, partitionsPerPauseMs, retryMsMin } from '../limits.ts';
import type { CopyContext, Cursor, PartitionCopier } from './partition-copier.ts';

export interface LoopMirror {
  readonly client: SourceClient;
  readonly rate: RateLimit;
  /** The partition needs new metadata of the source before its next fetch. */
  readonly lostRoute: (copier: PartitionCopier, problem: string) => void;
}

interface Requested {
  readonly copier: PartitionCopier;
  readonly cursor: Cursor;
  readonly sourceLeaderEpoch: number;
}

/** By `keyOf`, in the order of the request. */
type Request = Map<string, Requested>;

const earliestTimestamp = -2;

/**
 * Fetches all partitions of a mirror that one broker of the source leads. The offsets of a request follow from the previous response, so
 * one request is in flight. Meanwhile the disk and the followers work on up to two earlier responses.
 */
export class FetchLoop {
  readonly #context: CopyContext;
  readonly #mirror: LoopMirror;
  readonly #brokerId: number;
  /** The partitions to fetch, with their leader epochs in the source. One that gets records moves to the end, so that none starves. */
  readonly #copiers = new Map<PartitionCopier, number>();
  #isRunning = false;
  /** Resolves when the disk has the latest response. */
  #written: Promise<unknown> | undefined;

  constructor(context: CopyContext, mirror: LoopMirror, brokerId: number) {
    this.#context = context;
    this.#mirror = mirror;
    this.#brokerId = brokerId;
  }

  add(copier: PartitionCopier, sourceLeaderEpoch: number): void {
    // A source without topic ids may be too old to check the epoch of a fetch, so the last batch is compared after each election.
    if (copier.sourceTopicId === noTopicId && this.#copiers.get(copier) !== sourceLeaderEpoch) copier.forgetPosition();
    this.#copiers.set(copier, sourceLeaderEpoch);
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#context.timers.soon(() => void this.#run());
  }

  /** The loop ends with its last partition. */
  remove(copier: PartitionCopier): void {
    this.#copiers.delete(copier);
  }

  async #run(): Promise<void> {
    const { clock, timers } = this.#context;
    while (this.#copiers.size > 0) {
      const limitedMs = Math.min(this.#mirror.rate.waitMs(clock.monotonicMs()), fetchWaitMs);
      const pauseMs = limitedMs > 0 ? limitedMs : await this.#round();
      if (pauseMs > 0) await wait(timers, Math.ceil(pauseMs));
    }
    this.#isRunning = false;
  }

  /** Resolves with the pause before the next round. */
  async #round(): Promise<number> {
    const request: Request = new Map();
    let isBusy = false;
    for (const [copier, sourceLeaderEpoch] of this.#copiers) {
      const cursor = copier.next();
      const { topicName, index } = copier.partition;
      if (cursor === 'busy') isBusy = true;
      else if (cursor !== 'idle') request.set(keyOf(topicName, index), { copier, cursor, sourceLeaderEpoch });
    }
    if (request.size === 0) return isBusy ? busyWaitMs : retryMsMin;
    try {
      const earlier = this.#written;
      const body = this.#bodyOf(request, isBusy ? busyWaitMs : fetchWaitMs);
      const { response, buffer } = await this.#mirror.client.fetch(this.#brokerId, body);
      const { outOfRange, hasBacklog } = this.#handleResponse(request, response, buffer);
      if (outOfRange.size > 0) await this.#findStarts(outOfRange);
      await earlier;
      return Math.max(response.throttleTimeMs, hasBacklog ? 0 : request.size / partitionsPerPauseMs);
    } catch (error) {
      for (const { copier } of request.values()) this.#dropRoute(copier, messageOf(error));
      return retryMsMin;
    }
  }

  #bodyOf(request: Request, maxWaitMs: number): FetchRequestInput {
    const maxBytes = this.#mirror.rate.requestBytesMax;
    const topics = byTopic(
      request,
      ({ copier: { partition }, cursor: { position, endOffset }, sourceLeaderEpoch }) => ({
        partition: partition.index,
        currentLeaderEpoch: sourceLeaderEpoch,
        fetchOffset: fetchOffsetOf(position, endOffset),
        lastFetchedEpoch: position.kind === 'following' ? position.sourceEpoch : -1,
        // One append goes into one segment.
        partitionMaxBytes: Math.min(maxBytes, partition.log.settings.segmentBytes),
      }),
    );
    // The default isolation includes open transactions. Our log finds its own last stable offset from their markers.
    return { maxWaitMs, minBytes: 1, maxBytes, topics, forgottenTopicsData: [] };
  }

  /** Passes each partition's batches to its copier, and releases the buffer. */
  #handleResponse(
    request: Request,
    response: FetchResponse,
    buffer: BufferRef,
  ): { outOfRange: Request; hasBacklog: boolean } {
    const outOfRange: Request = new Map();
    const writes: Promise<void>[] = [];
    let hasBacklog = false;
    try {
      if (response.errorCode !== ErrorCode.NONE) throw new Error(refusalOf(response.errorCode));
      for (const { topic, partitions } of response.responses)
        for (const fetched of partitions) {
          const key = keyOf(topic, fetched.partitionIndex);
          const requested = request.get(key);
          if (requested === undefined || !this.#copiers.has(requested.copier)) continue;
          const { copier, cursor } = requested;
          if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) outOfRange.set(key, requested);
          else if (fetched.errorCode !== ErrorCode.NONE)
            this.#dropRoute(copier, refusalOf(fetched.errorCode, copier.copiedPartition));
          else {
            this.#noteReceived(copier, fetched.records?.length ?? 0);
            const written = copier.take(cursor, fetched, buffer);
            if (written === undefined) continue;
            writes.push(written);
            hasBacklog ||= copier.partition.log.endOffset < fetched.highWatermark;
          }
        }
    } finally {
      buffer.release();
    }
    this.#written = Promise.all(writes);
    return { outOfRange, hasBacklog };
  }

  #noteReceived(copier: PartitionCopier, bytes: number): void {
    if (bytes === 0) return;
    this.#mirror.rate.noteReceived(bytes, this.#context.clock.monotonicMs());
    const sourceLeaderEpoch = this.#copiers.get(copier) ?? -1;
    this.#copiers.delete(copier);
    this.#copiers.set(copier, sourceLeaderEpoch);
  }

  /** Asks for the log start offsets of partitions whose fetch was out of range, because the error response does not include them. */
  async #findStarts(request: Request): Promise<void> {
    const topics = byTopic(request, ({ copier, sourceLeaderEpoch }) => ({
      partitionIndex: copier.partition.index,
      currentLeaderEpoch: sourceLeaderEpoch,
      timestamp: earliestTimestamp,
    })).map(({ topic: name, partitions }) => ({ name, partitions }));
    const response = await this.#mirror.client.request(this.#brokerId, 'ListOffsets', {
      replicaId: -1,
      isolationLevel: 0,
      topics,
    });
    for (const { name, partitions } of response.topics)
      for (const { partitionIndex, errorCode, offset } of partitions) {
        const requested = request.get(keyOf(name, partitionIndex));
        if (requested === undefined) continue;
        if (errorCode === ErrorCode.NONE) requested.copier.outOfRange(requested.cursor, offset);
        else this.#dropRoute(requested.copier, refusalOf(errorCode, requested.copier.copiedPartition));
      }
  }

  #dropRoute(copier: PartitionCopier, problem: string): void {
    if (this.#copiers.has(copier)) this.#mirror.lostRoute(copier, problem);
  }
}

/** The sentence for an error code of the source. */
export function refusalOf(code: number, copied?: CopiedPartition): string {
  if (code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return 'The user of the mirror may not read this topic; allow it Read and Describe on the source.';
  if (copied !== undefined && (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.UNKNOWN_TOPIC_ID))
    return `The source does not have this partition. If its topic was deleted, delete the mirror too, or keep it with ${forcedPromotionOf(copied)}.`;
  const { name, sentence } = describeError(code as ErrorCode);
  return `The source responds with ${name} (${code}): ${sentence}`;
}

function keyOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}

interface TopicItems<Item> {
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partitions: Item[];
}

/** Groups a request by topic. Only adjacent partitions share an entry, to keep the order in which the source fills its response. */
function byTopic<Item>(request: Request, itemOf: (requested: Requested) => Item): TopicItems<Item>[] {
  const topics: TopicItems<Item>[] = [];
  for (const requested of request.values()) {
    const { partition, sourceTopicId } = requested.copier;
    const last = topics.at(-1);
    if (last?.topic === partition.topicName) last.partitions.push(itemOf(requested));
    else topics.push({ topic: partition.topicName, topicId: sourceTopicId, partitions: [itemOf(requested)] });
  }
  return topics;
}
