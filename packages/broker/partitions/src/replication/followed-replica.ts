import {
  assert,
  type BrokerId,
  type BufferRef,
  concatBytes,
  describeError,
  ErrorCode,
  type LeaderEpoch,
  type Logger,
  messageOf,
  type Offset,
  type ThrottledLog,
} from '@ottla/base';
import { isInternalTopic } from '@ottla/metadata-core';
import { type Divergence, type RemovedRecords, replicaEndOf } from '@ottla/replication';
import type { ReplicaBatches, ReplicaProgress, ReplicaSubscription } from '@ottla/rpc';
import { leaderUnreadyMsMax, replicaRefusalsUnloggedMax } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';

/** The stream to the leader, as its replicas use it. */
export interface ReplicaLink {
  /** A new id for a subscription of this replica. */
  nextId(replica: FollowedReplica): number;
  subscribe(subscription: ReplicaSubscription): void;
  unsubscribe(id: number): void;
  durable(id: number, endOffset: Offset): void;
  /** Grants credit (flow control): the leader may send this many more bytes. */
  grant(bytes: number): void;
  /** Calls `retry` of this replica after a pause. */
  retryLater(replica: FollowedReplica): void;
  /** Whether the leader is told to send no records of clients. */
  readonly lacksSpace: () => boolean;
  /** Saves records to a file before a truncation removes them. */
  readonly setAside: (partition: Partition, records: RemovedRecords) => Promise<void>;
  readonly nodeId: BrokerId;
  readonly wallMs: () => number;
  readonly logger: Logger;
  /** For problems that may repeat. */
  readonly problems: ThrottledLog;
}

/** Appended bytes that are not durable yet. Their credit is returned afterwards. */
interface PendingCredit {
  readonly endOffset: Offset;
  readonly bytes: number;
}

/**
 * One partition that this broker replicates from its leader.
 *
 *     idle --subscribe--> subscribed --refused, broken--> idle
 *      ^                      |
 *      '---- truncating <-----'  the logs differ
 */
export class FollowedReplica {
  readonly partition: Partition;
  readonly #link: ReplicaLink;
  #phase: 'idle' | 'subscribed' | 'truncating' | 'closed' = 'idle';
  #id = 0;
  #leaderEpoch: LeaderEpoch;
  #subscribedAtMs = 0;
  #pending: PendingCredit[] = [];
  /** The first pieces of a large batch. */
  #pieces: Uint8Array[] = [];
  /** The first offset of the leader's log, as it has reported last. */
  #leaderStart = 0 as Offset;
  /** The first offset of this log, as the leader knows it. */
  #reportedStart = 0 as Offset;
  #isDeleting = false;
  /** Whether the leader has deleted all that this log has, and its first batch begins before the end of this log. */
  #mustStartAnew = false;
  /** Refused subscriptions since the last accepted one. */
  #refusals = 0;
  #firstRefusalMs = 0;

  constructor(partition: Partition, link: ReplicaLink) {
    this.partition = partition;
    this.#link = link;
    this.#leaderEpoch = partition.leaderEpoch;
    assert(partition.following.onDurable === undefined, 'a replica copies a partition from one leader at a time');
    partition.following.onDurable = (endOffset) => this.#onDurable(endOffset);
  }

  /**
   * Requests the records after the end of this log. Does nothing while the log is being truncated. A log that accepts no
   * records or is damaged waits, so that the replica does not join the ISR. On a full volume it subscribes although it gets no records,
   * because only the deletions of its leader give it space again.
   */
  subscribe(): void {
    if (this.#phase === 'truncating' || this.#phase === 'closed') return;
    this.#stop();
    const { log, topicId, index, leaderEpoch } = this.partition;
    const onlyDeletes =
      log.state === 'noSpace' && this.#link.lacksSpace() && !isInternalTopic(this.partition.topicName);
    if ((log.state !== 'open' && !onlyDeletes) || this.partition.isDamaged) {
      this.#link.retryLater(this);
      return;
    }
    if (this.#mustStartAnew) {
      this.#mustStartAnew = false;
      void this.#changeLog(() => log.startAt(log.endOffset));
      return;
    }
    const { tiers } = this.partition;
    if (tiers?.lacksRecords('follower') === true) {
      void this.#changeLog(() => tiers.fetchRecords('follower'));
      return;
    }
    this.#phase = 'subscribed';
    this.#leaderEpoch = leaderEpoch;
    this.#id = this.#link.nextId(this);
    this.#subscribedAtMs = this.#link.wallMs();
    this.#reportedStart = log.startOffset;
    this.#link.subscribe({
      id: this.#id,
      topicId,
      partition: index,
      leaderEpoch,
      ...replicaEndOf(log),
      durableEndOffset: log.durableEndOffset,
      startOffset: log.startOffset,
    });
  }

  /** The pause after a problem has ended. */
  retry(): void {
    if (this.#phase === 'subscribed') void this.#deleteWithLeader();
    else this.subscribe();
  }

  /** The metadata of the partition has changed. A new leader epoch needs a new subscription. */
  roleChanged(): void {
    if (this.partition.leaderEpoch === this.#leaderEpoch) return;
    this.#refusals = 0;
    this.subscribe();
  }

  get #isClosed(): boolean {
    return this.#phase === 'closed';
  }

  /** The stream is broken. Its subscriptions and credit have ended with it. */
  disconnected(): void {
    this.#pending = [];
    this.#pieces = [];
    this.#refusals = 0;
    if (this.#phase === 'subscribed') this.#phase = 'idle';
    this.partition.following.disconnected();
  }

  /** This broker no longer follows this leader. */
  close(): void {
    this.#stop();
    this.#phase = 'closed';
    this.partition.following.onDurable = undefined;
  }

  /** With `bufferRef`, the batches are in pooled memory that is valid only during this call. */
  take(message: ReplicaBatches, bufferRef: BufferRef | undefined): void {
    const { batches, remainingBytes } = message;
    if (this.#phase !== 'subscribed') {
      this.#link.grant(bytesOf(batches));
      return;
    }
    const isPiece = remainingBytes > 0 || this.#pieces.length > 0;
    if (isPiece) this.#pieces.push(...batches.map((piece) => new Uint8Array(piece)));
    if (remainingBytes > 0) return;
    const whole = isPiece ? [concatBytes(this.#pieces)] : batches;
    this.#pieces = [];
    const problem = this.#append(whole, message, isPiece ? undefined : bufferRef);
    if (problem === undefined) return;
    this.#stop();
    this.#link.retryLater(this);
    this.#warn(problem);
  }

  progressed({ highWatermark, logStartOffset, removedTombstonesEnd }: ReplicaProgress): void {
    if (this.#phase !== 'subscribed') return;
    this.#refusals = 0;
    this.#noteRemovedTombstones(removedTombstonesEnd as Offset);
    this.partition.following.progressed(highWatermark as Offset);
    this.#leaderStart = logStartOffset as Offset;
    void this.#deleteWithLeader();
  }

  /**
   * Adopts the offset up to which the leader has removed tombstones, if this log cannot have missed one. Tombstones stay for
   * `delete.retention.ms`, so that holds if the subscription is younger than that, or if the log has all records up to the offset.
   */
  #noteRemovedTombstones(end: Offset): void {
    const { log } = this.partition;
    const isRecent = this.#link.wallMs() - this.#subscribedAtMs < log.settings.deleteRetentionMs;
    if (isRecent || log.endOffset >= end) log.noteRemovedTombstones(end);
  }

  /**
   * Deletes the records that the leader has deleted, as soon as they are durable. The leader learns the new start of this log, also after
   * retention has raised it. A failed deletion is repeated after a pause: a partition without new records gets no further progress.
   */
  async #deleteWithLeader(): Promise<void> {
    const { log, following } = this.partition;
    const offset = this.#leaderStart;
    if (offset > log.startOffset) {
      if (this.#isDeleting || offset > log.durableEndOffset) return;
      this.#isDeleting = true;
      const problem = await log.deleteRecordsBefore(offset, 'leader').then(() => undefined, messageOf);
      this.#isDeleting = false;
      if (problem !== undefined) {
        this.#warn(problem);
        if (!this.#isClosed) this.#link.retryLater(this);
      } else if (this.#leaderStart > offset && this.#phase === 'subscribed') void this.#deleteWithLeader();
    }
    if (log.startOffset > this.#reportedStart) following.reportRange();
  }

  refused(code: ErrorCode): void {
    if (this.#phase !== 'subscribed') return;
    this.#phase = 'idle';
    this.#dropPending();
    this.#link.retryLater(this);
    if (this.#refusals === 0) this.#firstRefusalMs = this.#link.wallMs();
    this.#refusals += 1;
    if (unreadyCodes.includes(code) && this.#link.wallMs() - this.#firstRefusalMs < leaderUnreadyMsMax) return;
    if (this.#refusals > replicaRefusalsUnloggedMax) this.#warn(`the leader refused: ${describeError(code).name}`);
  }

  /** The logs differ. Sets aside and removes what the leader does not have, and subscribes again. */
  async diverged(divergence: Divergence): Promise<void> {
    if (this.#phase !== 'subscribed') return;
    this.#dropPending();
    const { log, highWatermark, topicName: topic, index: partition } = this.partition;
    const isNew = divergence.leaderEpoch < 0;
    const offset = isNew ? divergence.endOffset : this.partition.rules.truncationOffset(log, divergence);
    const fields = { topic, partition, from: log.endOffset, to: offset, highWatermark, leaderEpoch: this.#leaderEpoch };
    const { isr, uncleanEpoch } = this.partition.state;
    const isInSync = this.partition.following.hasFollowed && isr.includes(this.#link.nodeId);
    const removed = this.partition.rules.recordsToSetAside(log, {
      divergence,
      offset,
      highWatermark,
      isInSync,
      uncleanEpoch,
    });
    await this.#changeLog(async () => {
      // If the leader's log starts at 5, the bucket may have the epochs and producers of 0 to 4. Outdated metadata would hide that (FAULT-914).
      if (isNew && offset > 0) await this.partition.tiers?.learnUploads();
      if (this.#hasLostLeader()) return;
      // In a standby cluster, the leader rolls back on purpose and saves those records itself. Only an out-of-sync replica may have others.
      if (removed !== undefined && !(isInSync && this.partition.mode.kind === 'standby'))
        await this.#link.setAside(this.partition, removed);
      // Do not truncate after a change of the leader: the next one may have these records, or this replica may be elected because of them.
      if (this.#hasLostLeader()) return;
      this.#link.logger.info('replica.truncated', fields);
      await (isNew ? log.startAt(offset) : log.truncateTo(offset));
    });
  }

  /** During a truncation, the partition defers its new role, so a new leader does not close this replica yet (FAULT-916). */
  #hasLostLeader(): boolean {
    return this.#isClosed || this.partition.leaderEpoch !== this.#leaderEpoch;
  }

  async #changeLog(change: () => Promise<unknown>): Promise<void> {
    assert(!this.partition.isLeader, 'a leader does not change its log for another broker');
    this.#phase = 'truncating';
    const problem = await this.partition.truncateWith(change).then(() => undefined, messageOf);
    if (problem !== undefined) this.#warn(problem);
    if (this.#isClosed) return;
    this.#phase = 'idle';
    if (problem === undefined) this.subscribe();
    else this.#link.retryLater(this);
  }

  /** Returns the reason if the log does not accept the batches. */
  #append(
    batches: readonly Uint8Array[],
    { startOffset, arrivedMs }: ReplicaBatches,
    bufferRef: BufferRef | undefined,
  ): string | undefined {
    const { log } = this.partition;
    let left = bytesOf(batches);
    if (startOffset !== log.endOffset) {
      this.#link.grant(left);
      return `the leader continues at ${startOffset}, but this log ends at ${log.endOffset}`;
    }
    const nowMs = this.#link.wallMs();
    for (const bytes of batches) {
      const outcome = log.append(bytes, {
        leaderEpoch: this.#leaderEpoch,
        origin: 'replica',
        nowMs,
        arrivedMs: arrivedMs > 0 ? Math.min(arrivedMs, nowMs) : nowMs,
        bufferRef,
      });
      if (outcome.kind !== 'appended') {
        this.#link.grant(left);
        // Only a log without a file can begin inside a batch, as the leader's does after DeleteRecords.
        const overlaps = outcome.kind === 'refused' && outcome.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
        this.#mustStartAnew = overlaps && this.#leaderStart >= log.endOffset;
        return outcome.kind === 'refused' ? outcome.message : 'the leader sent a batch twice';
      }
      this.#pending.push({ endOffset: outcome.endOffset, bytes: bytes.length });
      left -= bytes.length;
    }
    return undefined;
  }

  #onDurable(endOffset: Offset): void {
    if (this.#phase !== 'subscribed') return;
    if (this.partition.isDamaged || this.partition.log.state !== 'open') {
      // A reader has found damage, and this replica leaves the ISR. Or the disk has lost records that the leader must send again. Their
      // credit must return at once, because the other partitions of the leader need it.
      this.subscribe();
      return;
    }
    let bytes = 0;
    let settled = 0;
    for (const pending of this.#pending) {
      if (pending.endOffset > endOffset) break;
      bytes += pending.bytes;
      settled += 1;
    }
    if (settled > 0) this.#pending.splice(0, settled);
    this.#link.grant(bytes);
    this.#link.durable(this.#id, endOffset);
    this.#reportedStart = this.partition.log.startOffset;
    if (this.#leaderStart > this.#reportedStart) void this.#deleteWithLeader();
  }

  #stop(): void {
    if (this.#phase === 'subscribed') {
      this.#phase = 'idle';
      this.#link.unsubscribe(this.#id);
    }
    this.#dropPending();
  }

  /** The subscription has ended. */
  #dropPending(): void {
    this.partition.following.disconnected();
    const bytes = this.#pending.reduce((sum, pending) => sum + pending.bytes, 0);
    const pieces = bytesOf(this.#pieces);
    this.#pending = [];
    this.#pieces = [];
    this.#link.grant(bytes + pieces);
  }

  #warn(reason: string): void {
    const { topicName: topic, index: partition } = this.partition;
    this.#link.problems.warn(`${topic}-${partition}`, 'replica.stalled', { topic, partition, reason });
  }
}

/** The refusals of a broker that does not lead the partition in the epoch of the subscription. */
const unreadyCodes: readonly ErrorCode[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.FENCED_LEADER_EPOCH,
];

/** The size of all these batches. */
export function bytesOf(batches: readonly Uint8Array[]): number {
  return batches.reduce((sum, { length }) => sum + length, 0);
}
