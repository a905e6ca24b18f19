import { type BrokerEpoch, type BrokerId, ErrorCode, type Offset, type RpcStream, releaseAll } from '@ottla/base';
import type { ReadOutcome } from '@ottla/log';
import { isInternalTopic } from '@ottla/metadata-core';
import type { ReplicaEnd } from '@ottla/replication';
import type {
  ReplicaBatches,
  ReplicaProgress,
  ReplicaSubscription,
  ReplicateRequest,
  ReplicateResponse,
} from '@ottla/rpc';
import { replicaGatheredBytesMax, replicaPieceBytes, replicaProgressMs, replicaReadsMax } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicaReader, ReplicaTracker } from '../partition/replica-tracker.ts';
import { GatheredReads } from './gathered-reads.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';
import type { FollowerIdentity, ReplicationParts } from './replication-types.ts';

/** The parts of the broker that a feed uses. */
export interface FeedContext extends ReplicationParts<'partitions' | 'timers' | 'nowMs'> {
  readonly throttle: ReplicationThrottle;
  /** Whether several partitions may share a message. Earlier versions would keep its memory for each of them. */
  readonly sharesMessages: () => boolean;
  /** Whether the feature level has `ReplicaBatches.arrivedMs`. */
  readonly sendsArrivalTimes: () => boolean;
  /** A follower outside the ISR has everything that a member must have. */
  readonly mayJoin: (partition: Partition) => void;
  /** See `LongerFollowers.yieldsTo`. */
  readonly yieldsTo: (partition: Partition, follower: FollowerIdentity, end: ReplicaEnd) => boolean;
}

/**
 * Sends the records of all partitions that one follower replicates from this broker, over one stream. Partitions with new records take
 * turns, one read each, so a large one does not delay the others. It sends no more than the follower has granted.
 */
export class ReplicaFeed {
  readonly #stream: RpcStream<ReplicateResponse>;
  readonly #follower: FollowerIdentity;
  readonly #context: FeedContext;
  readonly #subscriptions = new Map<number, FeedSubscription>();
  /** Subscriptions with records to send, in the order of their turns. */
  #ready: FeedSubscription[] = [];
  /** Subscriptions whose high watermark or first offset has changed since it was sent. */
  readonly #progressed = new Set<FeedSubscription>();
  readonly #gathered: GatheredReads;
  #creditBytes = 0;
  #lacksSpace = false;
  #isFull = false;
  #reads = 0;
  #isProgressScheduled = false;
  #isPumping = false;
  #isClosed = false;

  constructor(stream: RpcStream<ReplicateResponse>, follower: FollowerIdentity, context: FeedContext) {
    this.#stream = stream;
    this.#follower = follower;
    this.#context = context;
    this.#gathered = new GatheredReads(context.timers, (batches, release) => {
      if (this.#isClosed) release();
      else this.#write({ batches, progress: this.#takeProgress() }, release);
    });
  }

  take({ unsubscribe, subscribe, durable, creditBytes, lacksSpace }: ReplicateRequest): void {
    if (this.#isClosed) return;
    for (const id of unsubscribe) this.#end(this.#subscriptions.get(id));
    this.#creditBytes += creditBytes;
    if (lacksSpace !== this.#lacksSpace) {
      this.#lacksSpace = lacksSpace;
      for (const subscription of this.#subscriptions.values()) subscription.spaceChanged();
    }
    for (const request of subscribe) this.#subscribe(request);
    for (const { subscription, endOffset, startOffset } of durable)
      this.#subscriptions.get(subscription)?.durable(endOffset as Offset, startOffset as Offset);
    this.#pump();
  }

  /** The stream has room again. */
  drained(): void {
    this.#isFull = false;
    this.#pump();
  }

  /** The stream has ended. */
  close(): void {
    this.#isClosed = true;
    for (const subscription of [...this.#subscriptions.values()]) this.#end(subscription);
  }

  /** A subscription has records to send. */
  enqueue(subscription: FeedSubscription): void {
    this.#ready.push(subscription);
    this.#pump();
  }

  /** The progress of a partition is sent with its next records, or after a short time. */
  noteProgress(subscription: FeedSubscription): void {
    this.#progressed.add(subscription);
    if (this.#isProgressScheduled) return;
    this.#isProgressScheduled = true;
    this.#context.timers.after(replicaProgressMs, () => {
      this.#isProgressScheduled = false;
      if (!this.#isClosed && this.#progressed.size > 0) this.#write({ progress: this.#takeProgress() });
    });
  }

  refuse(subscription: FeedSubscription, code: ErrorCode): void {
    this.#end(subscription);
    if (!this.#isClosed) this.#write({ refusals: [{ subscription: subscription.id, code }] });
  }

  /** Whether the follower has too little free space for records of clients. */
  get lacksSpace(): boolean {
    return this.#lacksSpace;
  }

  get mayJoin(): (partition: Partition) => void {
    return this.#context.mayJoin;
  }

  /**
   * Starts to feed a partition to the follower from the end of its log. Otherwise responds with a refusal, or with where the logs diverge.
   */
  #subscribe(request: ReplicaSubscription): void {
    const { id, topicId, partition: index, leaderEpoch, endOffset, durableEndOffset } = request;
    const { partitions, nowMs } = this.#context;
    const partition = partitions.get(topicId as never, index);
    const replicas = partition?.replicas;
    if (partition === undefined || replicas === undefined || !partition.state.replicas.includes(this.#follower.id)) {
      const code = partition === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NOT_LEADER_OR_FOLLOWER;
      this.#write({ refusals: [{ subscription: id, code }] });
      return;
    }
    const code = partition.checkEpoch(leaderEpoch);
    if (code !== ErrorCode.NONE) {
      this.#write({ refusals: [{ subscription: id, code }] });
      return;
    }
    const end = {
      endOffset: endOffset as Offset,
      lastEpoch: request.lastEpoch as never,
      removedTombstonesEnd: request.removedTombstonesEnd as Offset,
    };
    const divergence = partition.rules.findDivergence(partition.log, end);
    if (divergence !== undefined) {
      if (this.#context.yieldsTo(partition, this.#follower, { ...end, endOffset: durableEndOffset as Offset }))
        this.#write({ refusals: [{ subscription: id, code: ErrorCode.NOT_LEADER_OR_FOLLOWER }] });
      else this.#write({ divergences: [{ subscription: id, ...divergence }] });
      return;
    }
    const subscription = new FeedSubscription({ id, partition, replicas, feed: this, follower: this.#follower });
    subscription.nextOffset = endOffset as Offset;
    subscription.startOffset = (request.startOffset ?? 0) as Offset;
    this.#subscriptions.set(id, subscription);
    this.noteProgress(subscription);
    replicas.subscribe(subscription, durableEndOffset as Offset, nowMs());
    // A deletion may wait for the start of this log.
    if (subscription.startOffset > 0) partition.wakeReaders();
    subscription.joinIfReady();
    subscription.written();
  }

  #end(subscription: FeedSubscription | undefined): void {
    if (subscription === undefined || subscription.isOver) return;
    subscription.isOver = true;
    this.#subscriptions.delete(subscription.id);
    this.#progressed.delete(subscription);
    subscription.replicas.unsubscribe(subscription, this.#context.nowMs());
  }

  /** Sends one portion for each partition in turn, while the stream and the follower have room. */
  #pump(): void {
    if (this.#isPumping) return;
    this.#isPumping = true;
    while (!this.#isFull && !this.#isClosed && this.#creditBytes > 0 && this.#reads < replicaReadsMax) {
      // The gathered reads may fill the stream, and a large one must not overfill it.
      if (!this.#gathered.isEmpty && this.#ready[0]?.readsMuch === true) {
        this.#gathered.send();
        continue;
      }
      const next = this.#ready.shift();
      if (next === undefined) break;
      if (next.isHeld) next.isQueued = false;
      else if (!next.isOver && !this.#isDelayed(next)) this.#read(next);
    }
    this.#isPumping = false;
  }

  /** The records of a throttled replica get their next turn when its rate allows it. The other partitions continue. */
  #isDelayed(subscription: FeedSubscription): boolean {
    const { throttle, timers } = this.#context;
    const delayMs = throttle.delayMs(subscription.partition, subscription.follower);
    if (delayMs > 0) timers.after(delayMs, () => this.enqueue(subscription));
    return delayMs > 0;
  }

  #read(subscription: FeedSubscription): void {
    const { log } = subscription.partition;
    subscription.readEnd = log.writtenEndOffset;
    const outcome = log.read({
      startOffset: subscription.nextOffset,
      endOffsetMax: subscription.readEnd,
      bytesMax: this.#context.throttle.readBytes(subscription.partition, subscription.follower),
      minOneBatch: true,
      readAhead: false,
    });
    if (!(outcome instanceof Promise)) {
      this.#send(subscription, outcome);
      return;
    }
    this.#reads += 1;
    void outcome.then((read) => {
      this.#reads -= 1;
      this.#send(subscription, read);
      this.#pump();
    });
  }

  /** Sends the batches of a read against the follower's credit: a large read in pieces, and small ones gathered into messages. */
  #send(subscription: FeedSubscription, outcome: ReadOutcome): void {
    subscription.isQueued = false;
    if (outcome.kind !== 'batches') {
      if (outcome.kind === 'damaged') subscription.partition.replicas?.noteBlocked(subscription.follower);
      // The follower subscribes again, and learns then where the log begins.
      if (!subscription.isOver) this.refuse(subscription, outcome.errorCode as ErrorCode);
      return;
    }
    if (subscription.isOver || this.#isClosed) {
      releaseAll(outcome.bufferRefs);
      return;
    }
    // Compaction has removed everything up to the end of this read. What was written meanwhile is read next.
    if (outcome.bytes === 0) {
      if (subscription.partition.log.writtenEndOffset > subscription.readEnd) subscription.written();
      return;
    }
    this.#creditBytes -= outcome.bytes;
    subscription.readsMuch = outcome.bytes >= replicaGatheredBytesMax;
    this.#context.throttle.sent(subscription.partition, subscription.follower, outcome.bytes);
    const arrivedMs = this.#arrivedMs(subscription, outcome.nextOffset);
    if (outcome.bytes > replicaPieceBytes) {
      this.#sendInPieces(subscription, outcome.chunks, arrivedMs);
      releaseAll(outcome.bufferRefs);
    } else {
      const isAlone = subscription.readsMuch || !this.#context.sharesMessages();
      this.#gathered.add(batchesOf(subscription, outcome.chunks, 0, arrivedMs), outcome, isAlone);
    }
    subscription.nextOffset = outcome.nextOffset;
    subscription.written();
  }

  #arrivedMs({ partition }: FeedSubscription, endOffset: Offset): number {
    if (!this.#context.sendsArrivalTimes()) return 0;
    return Math.max(0, partition.log.arrivedByMs((endOffset - 1) as Offset));
  }

  /** A batch that is larger than a message should be. Each piece is copied by the stream. */
  #sendInPieces(subscription: FeedSubscription, chunks: readonly Uint8Array[], arrivedMs: number): void {
    for (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += replicaPieceBytes) {
        const piece = chunk.subarray(at, at + replicaPieceBytes);
        this.#write({ batches: [batchesOf(subscription, [piece], chunk.length - at - piece.length, arrivedMs)] });
      }
    }
  }

  #takeProgress(): readonly ReplicaProgress[] {
    const progress = Array.from(this.#progressed, ({ id, partition }) => ({
      subscription: id,
      highWatermark: partition.highWatermark,
      logStartOffset: partition.log.startOffset,
      removedTombstonesEnd: partition.log.removedTombstonesEnd,
    }));
    this.#progressed.clear();
    return progress;
  }

  #write(response: Partial<ReplicateResponse>, released?: () => void): void {
    this.#gathered.send();
    const hasRoom = this.#stream.write({ ...nothing, ...response }, released);
    if (!hasRoom) this.#isFull = true;
  }
}

const nothing: ReplicateResponse = { batches: [], progress: [], divergences: [], refusals: [] };

function batchesOf(
  subscription: FeedSubscription,
  batches: readonly Uint8Array[],
  remainingBytes: number,
  arrivedMs: number,
): ReplicaBatches {
  return { subscription: subscription.id, batches, remainingBytes, startOffset: subscription.nextOffset, arrivedMs };
}

interface SubscriptionParts {
  readonly id: number;
  readonly partition: Partition;
  readonly replicas: ReplicaTracker;
  readonly feed: ReplicaFeed;
  readonly follower: FollowerIdentity;
}

/** One partition that the follower replicates. */
class FeedSubscription implements ReplicaReader {
  readonly id: number;
  readonly partition: Partition;
  readonly replicas: ReplicaTracker;
  readonly follower: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  readonly #feed: ReplicaFeed;
  readonly #isInternal: boolean;
  /** The offset of the next read. */
  nextOffset: Offset = 0 as Offset;
  /** The end of the log at the last read. */
  readEnd: Offset = 0 as Offset;
  /** Whether it waits for its turn, or a read is running. */
  isQueued = false;
  /** Whether its last read was too large to share a message. */
  readsMuch = false;
  isOver = false;
  startOffset: Offset = 0 as Offset;

  constructor({ id, partition, replicas, feed, follower }: SubscriptionParts) {
    this.id = id;
    this.partition = partition;
    this.replicas = replicas;
    this.follower = follower.id;
    this.brokerEpoch = follower.epoch;
    this.#feed = feed;
    this.#isInternal = isInternalTopic(partition.topicName);
  }

  get lacksSpace(): boolean {
    return this.#feed.lacksSpace && !this.#isInternal;
  }

  /** Without space, the follower gets no records. If the next ones are deleted, it must still learn that. */
  get isHeld(): boolean {
    return this.lacksSpace && this.nextOffset >= this.partition.log.startOffset;
  }

  written(): void {
    if (this.isQueued || this.isOver || this.nextOffset >= this.partition.log.writtenEndOffset || this.isHeld) return;
    this.isQueued = true;
    this.#feed.enqueue(this);
  }

  progressed(): void {
    this.#feed.noteProgress(this);
    if (this.lacksSpace) this.written();
  }

  spaceChanged(): void {
    this.replicas.changed(this);
    this.written();
  }

  ended(code: ErrorCode): void {
    this.#feed.refuse(this, code);
  }

  durable(endOffset: Offset, startOffset: Offset): void {
    const hasDeleted = startOffset > this.startOffset;
    if (hasDeleted) {
      this.startOffset = startOffset;
      this.replicas.changed(this);
    }
    this.replicas.durable(this, endOffset);
    this.joinIfReady();
    if (hasDeleted) this.partition.wakeReaders();
  }

  joinIfReady(): void {
    if (!this.isOver && this.replicas.mayJoin(this.follower)) this.#feed.mayJoin(this.partition);
  }
}
