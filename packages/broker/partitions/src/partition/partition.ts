import {
  assert,
  type BrokerId,
  ErrorCode as Code,
  type ErrorCode,
  type LeaderEpoch,
  type Offset,
  type PartitionIndex,
  type TopicId,
} from '@ottla/base';
import type { ArchiveFacts, LogListener, LogOwner, PartitionLog } from '@ottla/log';
import type { PartitionState } from '@ottla/metadata-core';
import {
  canCommit,
  isHeldAtCut,
  knowsCommitted,
  type ReplicationRules,
  replicationRules,
  type WaitId,
} from '@ottla/replication';
import type { Acks, CurrentLeader, IsolationLevel } from '../request-types.ts';
import { AppendQueue } from './append-queue.ts';
import { Following } from './following.ts';
import { Leading } from './leading.ts';
import type {
  AppendWaiter,
  PartitionContext,
  PartitionIdentity,
  PartitionTiers,
  ReadWaiter,
  StoredRecords,
  Write,
  WriteOutcome,
} from './partition-types.ts';
import { ReadWaiters } from './read-waiters.ts';
import type { ReplicaTracker } from './replica-tracker.ts';
import type { TopicTraffic } from './topic-traffic.ts';
import {
  type PartitionMode,
  type RefusedWrite,
  refusalOf,
  type WriteFacts,
  type Writer,
  writerRules,
} from './write-rule.ts';

/**
 * One partition that this broker stores. It connects the log with the replication rules. Each event is handled in one
 * synchronous step, so appends have one order and no event sees a half-finished change. It knows neither protocols nor
 * requests.
 *
 *   following ── takeRole(leader = me) ──▶ leading ── takeRole(other) / close ──▶ following / closed
 */
export class Partition implements LogListener, LogOwner, WriteFacts {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly index: PartitionIndex;
  readonly log: PartitionLog;
  readonly traffic: TopicTraffic;
  /** Appends that wait for the preparation of a batch. */
  readonly appendQueue: AppendQueue = new AppendQueue();
  readonly rules: ReplicationRules;
  /** Undefined if the node has no bucket. */
  readonly tiers: PartitionTiers | undefined;
  readonly #context: PartitionContext<Partition>;
  readonly #readers = new ReadWaiters();
  readonly #leading: Leading;
  #state: PartitionState;
  #mode: PartitionMode = { kind: 'open', schemaRule: undefined };
  #following: Following | undefined;
  /** A role that waits for the end of a truncation. */
  #nextRole: (() => void) | undefined;
  #isTruncating = false;
  #closed = false;

  constructor(identity: PartitionIdentity, state: PartitionState, context: PartitionContext<Partition>) {
    this.topicId = identity.topicId;
    this.topicName = identity.topicName;
    this.index = identity.index;
    this.log = identity.log;
    this.traffic = identity.traffic;
    this.#state = state;
    this.#context = context;
    this.rules = context.rules ?? replicationRules;
    this.#leading = new Leading(this.log, this.#readers, context, this.rules);
    this.tiers = context.tiersOf?.(this);
    this.log.listen(this);
    this.log.belongTo(this);
  }

  /** What clients read. `log` has only the part on this broker, which is what replication copies. */
  get records(): StoredRecords {
    return this.tiers?.records ?? this.log;
  }

  /** The partition's state in the metadata. */
  get state(): PartitionState {
    return this.#state;
  }

  /** Whether the log is damaged. Another replica then leads, if there is one, and this one is copied again (`ReplicaRepairs`). */
  get isDamaged(): boolean {
    return this.log.damage !== undefined;
  }

  get isTruncating(): boolean {
    return this.#isTruncating;
  }

  get isLeader(): boolean {
    return this.#leading.state?.resigned === false;
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#state.leaderEpoch;
  }

  get currentLeader(): CurrentLeader {
    return { leaderId: this.#state.leader, leaderEpoch: this.#state.leaderEpoch };
  }

  /** The end of what readers may see (INV-HW-1). On a follower: the last value from the leader, within its own log. */
  get highWatermark(): Offset {
    return (this.#leading.state ?? this.#following ?? this.log).highWatermark;
  }

  get following(): Following {
    this.#following ??= new Following(this.log, () => this.wakeReaders());
    return this.#following;
  }

  /**
   * Whether the leader knows how much is committed. After an election it learns this when the in-sync replicas have confirmed what they
   * have. Until then its high watermark may be lower than one that clients have seen (KIP-207).
   */
  get knowsCommitted(): boolean {
    return this.#leading.state !== undefined && knowsCommitted(this.#leading.state);
  }

  /** The followers; undefined if this broker does not lead, or if there is no other replica. */
  get replicas(): ReplicaTracker | undefined {
    return this.#leading.replicas;
  }

  /** The end of what a reader with this isolation level may see. */
  readEnd(isolation: IsolationLevel): Offset {
    const unstable = isolation === 'readCommitted' ? this.log.firstUnstableOffset : undefined;
    const end = this.highWatermark;
    return unstable !== undefined && unstable < end ? unstable : end;
  }

  /** The number of waiting requests, for tests and metrics. */
  get waiting(): { readonly appends: number; readonly reads: number } {
    return { appends: this.#leading.waiting, reads: this.#readers.count };
  }

  /** Applies the leader, epoch and ISR from the metadata. */
  takeRole(state: PartitionState, minInsyncReplicas: number): void {
    const isNew = state.partitionEpoch !== this.#state.partitionEpoch;
    this.#state = state;
    if (this.#closed) return;
    if (this.#isTruncating) {
      this.#nextRole = () => this.takeRole(this.#state, minInsyncReplicas);
      return;
    }
    const mayLead = state.leader === this.#context.nodeId && this.#mayLead(state);
    const lacking = mayLead && !this.isLeader && this.tiers?.lacksRecords('leader') === true ? this.tiers : undefined;
    if (mayLead && lacking === undefined) this.#leading.lead(state, minInsyncReplicas, isNew, this.#following);
    else this.#leading.stepDown(this.#following);
    this.#context.roleChanged(this);
    this.wakeReaders();
    if (lacking === undefined) return;
    this.#nextRole = () => this.takeRole(this.#state, minInsyncReplicas);
    void this.truncateWith(() => lacking.fetchRecords('leader'));
  }

  /** The bucket has turned out to have records that this leader lacks. It leads again when it has them. */
  pauseLeading(): void {
    const { state } = this.#leading;
    if (state === undefined) return;
    this.#leading.stepDown(this.#following);
    this.takeRole(this.#state, state.minInsyncReplicas);
  }

  /** Runs a truncation of this follower's log. A new role waits until it has ended. */
  async truncateWith(truncation: () => Promise<unknown>): Promise<void> {
    assert(!this.#isTruncating, 'a truncation begins only while no other is running');
    this.#isTruncating = true;
    try {
      await truncation();
    } finally {
      this.#isTruncating = false;
      this.#following?.truncated();
      const next = this.#nextRole;
      this.#nextRole = undefined;
      next?.();
    }
  }

  /** The leader has proposed this ISR to the metadata service. */
  proposeIsr(isr: readonly BrokerId[]): void {
    this.#leading.step({ kind: 'isrProposed', isr: new Set(isr) });
  }

  /** The proposed ISR was refused, or is in effect already. */
  dropProposedIsr(): void {
    if (this.#leading.state?.proposedIsr !== undefined) this.#leading.step({ kind: 'isrRefused' });
  }

  /** Holds the leader for a backup point that ends at `cutEnd`, until `release` or the end of the leadership. */
  hold(cutEnd: Offset): void {
    this.#leading.step({ kind: 'held', cutEnd });
  }

  /** The running hold, if this broker has led since `hold`. Each hold has its own `id`. `isAtCut`: nothing beyond the cut is committed. */
  get currentHold(): { readonly id: object; readonly isAtCut: boolean } | undefined {
    const { state } = this.#leading;
    return state?.hold && { id: state.hold, isAtCut: isHeldAtCut(state) };
  }

  release(): void {
    this.#leading.step({ kind: 'released' });
  }

  /** Applies `min.insync.replicas`. */
  requireReplicas(minInsyncReplicas: number): void {
    this.#leading.step({ kind: 'minInsyncReplicasChanged', minInsyncReplicas });
  }

  /**
   * Why a request with this leader epoch cannot be served; NONE if it can. -1 means that the client knows no epoch. A follower serves only
   * reads, and only if the client allows it.
   */
  checkEpoch(currentLeaderEpoch: number, mayFollow = false): ErrorCode {
    if (!this.isLeader && !(mayFollow && this.#following?.mayServe === true)) return Code.NOT_LEADER_OR_FOLLOWER;
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === this.#state.leaderEpoch) return Code.NONE;
    return currentLeaderEpoch < this.#state.leaderEpoch ? Code.FENCED_LEADER_EPOCH : Code.UNKNOWN_LEADER_EPOCH;
  }

  /** Whether the ISR is large enough for `acks=all`. */
  get hasEnoughReplicas(): boolean {
    return this.#leading.state !== undefined && canCommit(this.#leading.state);
  }

  get mode(): PartitionMode {
    return this.#mode;
  }

  /** Applies the mode that follows from the metadata. */
  takeMode(mode: PartitionMode): void {
    this.#mode = mode;
  }

  get whyNoSpace(): string | undefined {
    return this.#context.diskSpace?.refusal;
  }

  /**
   * Why `append` would refuse this writer now; undefined if it would not. A writer may ask before it prepares or fetches its batches.
   * A refusal on a volume that is short of space makes a replica with free space take over (`IsrKeeper`).
   */
  refusalOf(writer: Writer, acks: Acks = 'none'): RefusedWrite | undefined {
    const refusal = refusalOf(this, writer, acks);
    if (refusal !== undefined && refusal.reason !== 'mode' && this.whyNoSpace !== undefined)
      this.replicas?.noteRefusedWrite();
    return refusal;
  }

  /** The only way for a leader to write: admits the batches, appends them, and informs the replication rules. */
  append(batches: Uint8Array, nowMs: number, write: Write = {}): WriteOutcome {
    const { writer = 'client', bufferRef, recordTimes, keepsSequence, arrivedMs } = write;
    const refusal = this.refusalOf(writer, write.acks);
    if (refusal !== undefined) {
      if (writer === 'client') this.noteRefused(batches);
      return refusal;
    }
    const bytes = batches.length;
    const { leaderEpoch, replicas } = this.#state;
    const { origin } = writerRules[writer];
    const gatherBytes = replicas.length > 1 ? write.gatherBytes : 0;
    const options = { leaderEpoch, origin, nowMs, arrivedMs, bufferRef, recordTimes, keepsSequence, gatherBytes };
    const outcome = this.log.append(batches, options);
    // An append as `replica` makes the log forget that it leads, so start the epoch again.
    if (origin === 'replica') this.log.startEpoch(leaderEpoch);
    if (outcome.kind === 'refused') return outcome;
    if (outcome.kind === 'appended') {
      this.#readers.appended(bytes);
      this.traffic.bytesIn.add(bytes);
      this.traffic.messagesIn.add(outcome.endOffset - outcome.startOffset);
    }
    this.#leading.noteAppended(outcome, write);
    return outcome;
  }

  /** Keeps a later batch of the same producer from passing this one. The producers of a mirror belong to another cluster. */
  noteRefused(batch: Uint8Array): void {
    if (this.#mode.kind === 'open') this.log.producers.noteRefused(batch);
  }

  /** Calls the waiter when everything below `endOffset` is committed. That may be immediately. */
  whenCommitted(endOffset: Offset, waiter: AppendWaiter, slot: number): void {
    this.#leading.whenCommitted(endOffset, waiter, slot);
  }

  /** The request has stopped waiting for this append. */
  forget(wait: WaitId): void {
    this.#leading.forget(wait);
  }

  /** Calls `waiter` when there are new records, until `unwatch`. */
  watch(waiter: ReadWaiter): void {
    this.#readers.add(waiter);
  }

  unwatch(waiter: ReadWaiter): void {
    this.#readers.delete(waiter);
  }

  /** The offset below which no replica that can lead has records. Only a leader knows it. */
  get lowWatermark(): Offset {
    // The start of a tiered partition is in the metadata, so every later leader has it.
    if (this.records !== this.log) return this.records.startOffset;
    return this.#leading.replicas?.lowWatermark(this.#state.eligibleLeaders) ?? this.log.startOffset;
  }

  get appliesRetention(): boolean {
    return this.isLeader && this.#context.hasCurrentMetadata?.() !== false;
  }

  get archive(): ArchiveFacts | undefined {
    return this.tiers?.archive;
  }

  /** Passes the new start offset on to the followers, which delete with their leader. Without new records, nothing else would tell them. */
  onStartMoved(): void {
    const { startOffset } = this.log;
    if (this.#leading.state !== undefined && startOffset > this.#leading.state.logStart)
      this.#leading.step({ kind: 'logStartMoved', to: startOffset });
    this.#leading.replicas?.progressed();
    this.wakeReaders();
  }

  /** DeleteRecords. The caller has checked that `offset` is not above the high watermark. A repetition reminds the followers. */
  async deleteRecordsBefore(offset: Offset): Promise<Offset> {
    const startOffset = await this.log.deleteRecordsBefore(offset);
    this.onStartMoved();
    return startOffset;
  }

  /** This broker gives the partition up: all waiting requests are informed. */
  close(): void {
    this.#leading.stepDown(this.#following);
    this.#closed = true;
    this.#context.roleChanged(this);
    this.wakeReaders();
  }

  /** The state of this partition has changed, so readers and deletions that wait must check it again. */
  wakeReaders(): void {
    this.#readers.changed();
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  onWritten(): void {
    this.#leading.replicas?.written();
  }

  onDurable(endOffset: Offset): void {
    if (this.#leading.state === undefined) this.#following?.durable(endOffset);
    else this.#leading.step({ kind: 'ownDurable', endOffset });
  }

  onRolledBack(endOffset: Offset, _error: Error): void {
    this.#onAppendsLost(endOffset);
    this.#leading.replicas?.rolledBack(endOffset);
  }

  onFailed(endOffset: Offset, _error: Error): void {
    this.#onAppendsLost(endOffset);
  }

  /** A follower ends its subscription at once, so that the leader sends no more clients here. */
  onDamaged(): void {
    this.#following?.reportRange();
  }

  #onAppendsLost(endOffset: Offset): void {
    if (this.#leading.state !== undefined)
      this.#leading.step({ kind: 'rolledBack', endOffset, code: Code.KAFKA_STORAGE_ERROR });
    else this.#following?.reportRange();
  }

  /** Without other replicas, no log can differ from this one. */
  #mayLead({ replicas }: PartitionState): boolean {
    return this.isLeader || replicas.length === 1 || this.#context.isRegistered?.() !== false;
  }
}
