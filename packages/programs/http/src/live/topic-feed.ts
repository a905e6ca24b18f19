/**
 * The feed of a topic: one consumer that passes each new record to the live readers of its key on this node. A thousand browsers that
 * follow their orders thus cost one fetch. It reads every partition, because a producer may put a new key into any.
 *
 * Each reader belongs to a caller, which is a login with its address. The consumer runs with the rights of one of them. If it runs as Ada
 * and Bob loses his `read` permission, no fetch fails. So the rights of all callers are checked before each delivery.
 */
import { Budget, type Clock, messageOf } from '@ottla/base';
import { OffsetOutOfRangeError } from '@ottla/client-core';
import { Consumer, type TopicPartition } from '@ottla/consumer';
import { HttpError, refusalOf } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import { httpBatchBytesMax, readerPrefetchBytes } from '../limits.ts';
import type { CutOffReason, NodeAccess, ReadRefusal, TopicAccess } from '../node-access.ts';
import { sharedEvent, type Unsent } from './event-buffer.ts';
import { eventText, outOfRange, topicDeleted } from './events.ts';
import { type FeedRecord, IndexReads } from './index-reads.ts';
import {
  liveCallersMax,
  liveCheckMs,
  liveLookUpMsMax,
  liveLookUpsMax,
  liveOpeningsMax,
  liveStallMsMax,
} from './limits.ts';
import type { LiveReader, ReaderSource } from './live-reader.ts';

/** What the feeds of a node share. */
export interface FeedOwner {
  readonly node: NodeAccess;
  readonly unsent: Unsent;
  readonly jsonOf: (record: FeedRecord) => object;
  /** Call it after events were added to buffers. */
  limitUnsent(): void;
  readerEnded(reader: LiveReader, cutOff: CutOffReason | undefined): void;
  feedEnded(feed: TopicFeed): void;
}

export const errorOfRefusal = ({ status, message, code }: ReadRefusal): HttpError =>
  new HttpError(status, message, { code });

export class TopicFeed implements ReaderSource {
  readonly topic: string;
  readonly topicId: string;
  readonly clock: Clock;
  readonly unsent: Unsent;
  readonly lookUps: Budget = new Budget(liveLookUpsMax);
  readonly #lifeId: string;
  readonly #owner: FeedOwner;
  readonly #partitions: readonly TopicPartition[];
  readonly #byKey = new Map<string, Set<LiveReader>>();
  /** By login and address. */
  readonly #callers = new Map<string, IndexReads>();
  readonly #callerOf = new Map<LiveReader, IndexReads>();
  /** By partition, the next offset to deliver. Replaced after each delivery, and never changed. Empty before the start. */
  #offsets: readonly number[] = [];
  /** The consumer, and the caller whose rights it uses. */
  #reading: { readonly consumer: Consumer; readonly as: IndexReads } | undefined;
  #started: Promise<void> | undefined;
  /** Readers that still wait for their first page. */
  #openings = 0;
  #isClosed = false;

  constructor(owner: FeedOwner, topic: string, { topicId, life, partitionCount }: TopicAccess) {
    this.#owner = owner;
    this.topic = topic;
    this.topicId = topicId;
    this.#lifeId = life.id;
    this.clock = owner.node.platform.clock;
    this.unsent = owner.unsent;
    this.#partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }));
  }

  get offsets(): readonly number[] {
    return this.#offsets;
  }

  /** Resolves when the reader has its first page, or has failed. */
  async add(reader: LiveReader, caller: Caller): Promise<void> {
    const name = JSON.stringify([caller.principal, caller.host]);
    if (this.#openings >= liveOpeningsMax || (this.#callers.size >= liveCallersMax && !this.#callers.has(name))) {
      reader.fail(new HttpError(503, `topic ${this.topic} has too many new readers or logins on this node; try again`));
      return;
    }
    const reads = this.#callers.getOrInsertComputed(name, () => new IndexReads(this.#owner.node, caller, this));
    reads.readers.add(reader);
    this.#callerOf.set(reader, reads);
    this.#byKey.getOrInsertComputed(reader.terms.key, () => new Set()).add(reader);
    this.#openings += 1;
    this.#started ??= this.#start(reads);
    await this.#started;
    await reads.search(reader).catch((error: unknown) => reader.fail(this.#failureOf(error)));
    await this.catchUp(reader);
    this.#openings -= 1;
  }

  async catchUp(reader: LiveReader): Promise<void> {
    await this.#callerOf
      .get(reader)
      ?.nextPage(reader)
      .catch((error: unknown) => reader.fail(this.#failureOf(error)));
    this.#owner.limitUnsent();
  }

  remove(reader: LiveReader, cutOff: CutOffReason | undefined): void {
    const ofKey = this.#byKey.get(reader.terms.key);
    ofKey?.delete(reader);
    if (ofKey?.size === 0) this.#byKey.delete(reader.terms.key);
    this.#callerOf.get(reader)?.readers.delete(reader);
    this.#callerOf.delete(reader);
    this.#owner.readerEnded(reader, cutOff);
  }

  eventOf(record: FeedRecord): string {
    const { partition, offset } = record;
    return eventText({ lifeId: this.#lifeId, partition, offset: offset + 1 }, undefined, {
      position: offset,
      ...this.#owner.jsonOf(record),
    });
  }

  /** Call it every `liveCheckMs`. Keep-alives must not make a page look current if this node is cut off from the leader. */
  check(): void {
    for (const reads of this.#callers.values()) reads.closeIfIdle();
    const lost = this.#reading?.consumer.unreachable().filter(({ forMs }) => forMs >= liveStallMsMax) ?? [];
    for (const { partition, reason } of lost) this.#failPartition(partition, this.#unavailable(reason));
  }

  close(failure: HttpError): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const reads of this.#callers.values()) this.#dropCaller(reads, failure);
    this.#owner.feedEnded(this);
  }

  /** If the consumer fails, the readers reconnect and catch up through the index, which tells each one whether it has lost anything. */
  async #start(first: IndexReads): Promise<void> {
    const failed = (error: unknown): void => this.close(this.#unavailable(messageOf(error)));
    const consumer = newConsumer(first);
    try {
      this.#offsets = (await consumer.endOffsets(this.#partitions, liveLookUpMsMax)).map(({ offset }) => offset);
      this.#run().catch(failed);
    } catch (error) {
      failed(error);
    }
    await consumer.close();
  }

  async #run(): Promise<void> {
    for (let [first] = this.#callers.values(); first !== undefined; [first] = this.#callers.values()) {
      this.#reading ??= { consumer: this.#consumerAtOffsets(first), as: first };
      const { consumer, as } = this.#reading;
      try {
        const records = await consumer.poll(liveCheckMs);
        const offsets = this.#partitions.map((one) => consumer.positionNow(one) ?? this.#offsets[one.partition] ?? 0);
        await this.#checkAccess();
        for (const record of records) this.#deliver(record);
        this.#offsets = offsets;
      } catch (error) {
        await this.#checkAccess();
        if (error instanceof OffsetOutOfRangeError) await this.#failIfTruncated(consumer, error);
        // The leader may know before this node that the caller has lost its right. The other callers continue.
        if (![401, 403].includes(refusalOf(error)?.status ?? 0)) throw error;
        this.#dropCaller(as, this.#unavailable(messageOf(error)));
      }
    }
    this.close(this.#unavailable('it has no readers'));
  }

  #consumerAtOffsets(reads: IndexReads): Consumer {
    const consumer = newConsumer(reads);
    consumer.assign(this.#partitions);
    for (const one of this.#partitions) consumer.seek(one, this.#offsets[one.partition] ?? 0);
    return consumer;
  }

  async #checkAccess(): Promise<void> {
    const all = [...this.#callers.values()];
    const access = await this.#owner.node.topicAccess(
      this.topic,
      all.map(({ caller }) => caller),
      false,
    );
    if (access.topicId !== this.topicId) this.close(topicDeleted(this.topic));
    if (!access.hasKeyIndex || access.partitionCount !== this.#partitions.length)
      this.close(this.#unavailable('its index by key was switched off'));
    for (const [index, reads] of all.entries()) {
      const refusal = access.refusals[index];
      if (refusal !== undefined) this.#dropCaller(reads, errorOfRefusal(refusal));
      else if (reads.readers.size === 0) this.#dropCaller(reads, this.#unavailable('it has no readers'));
    }
  }

  #deliver(record: FeedRecord): void {
    const { key, partition, offset } = record;
    const readers =
      key === null
        ? undefined
        : this.#byKey.get(Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1'));
    if (readers === undefined) return;
    const event = sharedEvent(this.eventOf(record));
    for (const reader of readers) {
      try {
        reader.offer(partition, offset, event);
      } catch (error) {
        reader.fail(this.#failureOf(error));
      }
    }
    this.#owner.limitUnsent();
  }

  #dropCaller(reads: IndexReads, failure: HttpError): void {
    for (const reader of reads.readers) reader.fail(failure);
    for (const [name, other] of this.#callers) if (other === reads) this.#callers.delete(name);
    reads.close();
    if (this.#reading?.as !== reads) return;
    void this.#reading.consumer.close();
    this.#reading = undefined;
  }

  /** After an unclean election, other records get the positions that the readers have passed. A reconnect would not notice that. */
  async #failIfTruncated(consumer: Consumer, { topic, partition, offset = 0 }: OffsetOutOfRangeError): Promise<void> {
    const [start] = await consumer.beginningOffsets([{ topic, partition }], liveLookUpMsMax);
    if (start !== undefined && start.offset <= offset)
      this.#failPartition(
        partition,
        outOfRange(`partition ${partition} has lost records that were read; begin without a position`),
      );
  }

  #failPartition(partition: number, failure: HttpError): void {
    for (const reader of this.#callerOf.keys())
      if ((reader.position.partition ?? partition) === partition) reader.fail(failure);
  }

  #unavailable(reason: string): HttpError {
    return new HttpError(503, `this node cannot follow topic ${this.topic}: ${reason}; try again`);
  }

  #failureOf(error: unknown): HttpError {
    const refusal = refusalOf(error);
    if (refusal !== undefined) return refusal.code === 'OFFSET_OUT_OF_RANGE' ? outOfRange(refusal.message) : refusal;
    this.#owner.node.platform.logger.error('http.request.failed', { detail: messageOf(error) });
    return new HttpError(500, 'the stream failed on the node, which has logged why');
  }
}

function newConsumer({ options }: IndexReads): Consumer {
  return new Consumer({
    ...options,
    isolationLevel: 'read_committed',
    autoOffsetReset: 'none',
    fetchMaxBytes: readerPrefetchBytes,
    prefetchBytes: readerPrefetchBytes,
    maxDecompressedBatchBytes: httpBatchBytesMax,
  });
}
