import { messageOf, type Offset } from '@ottla/base';
import type { Partition, PartitionTiers, StoredRecords } from '@ottla/partitions';
import type { CollectedPartition, PartitionCut, StoredPartition } from '@ottla/rpc';
import { downloadInto } from '../archive/download.ts';
import { UploadOutdated } from '../archive/upload.ts';
import type { StorageContext } from '../context.ts';
import { deletionDelayMsMax, failurePauseMsMax, failurePauseMsMin, pinMsMax, retentionCheckMsMax } from '../limits.ts';
import { contradicts, epochBefore } from '../rules.ts';
import { Archiver } from './archiver.ts';
import { PartitionArchive } from './partition-archive.ts';
import { Pin } from './pin.ts';
import { reattach } from './reattach.ts';
import { expiredEnd } from './retention.ts';
import { TieredRecords } from './tiered-records.ts';

/** Connects one replica with the bucket: what clients read, when a round runs, what the log may delete, and what it must fetch first. */
export class TieredPartition implements PartitionTiers {
  readonly partition: Partition;
  readonly #context: StorageContext;
  readonly #of: PartitionArchive;
  readonly #archiver: Archiver;
  /** Their cached chunks are valid for one era. */
  #records: { readonly era: number; readonly view: TieredRecords } | undefined;
  #pin: Pin | undefined;
  /** Ends the wait for a turn at uploading. */
  #hurry: AbortController | undefined;
  #isWorking = false;
  #failure: { readonly reason: string; readonly count: number; readonly sinceMs: number } | undefined;
  #retryAtMs = 0;
  #isMovingStart = false;
  #moveStartAtMs = 0;
  #retentionAtMs = 0;
  #announcedStart = 0;
  /** The end of an empty log for which the archive has no history. */
  #endWithoutHistory = -1;

  constructor(context: StorageContext, partition: Partition) {
    this.#context = context;
    this.partition = partition;
    this.#of = new PartitionArchive(context, partition);
    this.#archiver = new Archiver(this.#of, () => this.#openPin);
  }

  get records(): StoredRecords | undefined {
    if (!this.#of.isTiered) this.#records = undefined;
    else if (this.#records?.era !== this.#of.pointer.era)
      this.#records = { era: this.#of.pointer.era, view: new TieredRecords(this.#of) };
    return this.#records?.view;
  }

  get uploadedEndOffset(): Offset | undefined {
    const { isTiered, pointer, startOffset } = this.#of;
    return isTiered && pointer.endOffset > startOffset ? (pointer.endOffset as Offset) : undefined;
  }

  get whyNoAppends(): string | undefined {
    const of = this.#of;
    if (!of.isTiered) return undefined;
    if (this.#context.metadata.image().bucket.owner === '')
      return 'The metadata was restored, so the bucket may have newer records of this partition; run "ottla storage take-over".';
    const isReady = of.isVerified && !contradicts(of.log, of.pointer);
    return isReady
      ? undefined
      : 'The leader is comparing its log with the bucket; if this lasts, see "ottla storage status".';
  }

  get #openPin(): Pin | undefined {
    return this.#pin?.result === undefined ? this.#pin : undefined;
  }

  /** Periodic work, and the work after each event that may have made a round due. */
  look(): void {
    const { partition } = this;
    const nowMs = this.#context.clock.monotonicMs();
    if (partition.isLeader && this.#of.isVerified && this.#of.isTiered && this.#lacksArchived) partition.pauseLeading();
    if (!partition.isLeader) this.#pin?.giveUp('its leader has changed');
    else this.#openPin?.check(this.#of);
    if (nowMs - (this.#openPin?.askedAtMs ?? nowMs) > pinMsMax) this.#pin?.giveUp('its leader was not asked in time');
    this.#limitRetention();
    if (!partition.isLeader) this.#archiver.deletedEnd = 0;
    // Followers delete with their leader. Without new records, nothing else would tell them.
    if (this.#of.wantsTiers && partition.log.startOffset !== this.#announcedStart) partition.replicas?.progressed();
    this.#announcedStart = partition.log.startOffset;
    if (!partition.isLeader) return;
    if (this.#isStartDue(nowMs)) void this.#moveStart();
    if (this.#isWorking || nowMs < this.#retryAtMs) return;
    if (this.#archiver.isDue) void this.#work();
    else this.#failure = undefined;
  }

  lacksRecords(role: 'leader' | 'follower'): boolean {
    const { isTiered, log, pointer } = this.#of;
    if (!isTiered) return false;
    if (role === 'leader' && this.#lacksArchived) return true;
    return log.endOffset !== this.#endWithoutHistory && this.#context.rules.lacksHistory(log, pointer);
  }

  async fetchRecords(role: 'leader' | 'follower'): Promise<void> {
    try {
      if (!(await this.#context.metadata.caughtUp())) throw new Error('the metadata has no leader');
      if (this.lacksRecords(role)) await (role === 'leader' ? this.#adoptArchive() : this.#joinArchive());
      this.#failure = undefined;
    } catch (error) {
      await this.#context.bucket.pause(Math.min(this.#failed('remote.replica.waiting', error), 8 * failurePauseMsMin));
    }
  }

  async prepareDeletion(offset: Offset): Promise<void> {
    const pin = this.#openPin;
    if (pin !== undefined && Math.min(offset, pin.cut.endOffset) > this.#archiver.pendingOffset) {
      this.look();
      this.#hurry?.abort();
      await Promise.race([pin.settled, this.#context.bucket.pause(deletionDelayMsMax)]);
    }
    await this.#raiseStart(offset);
  }

  /**
   * On the leader: the records that are durable now, which are pinned from here on. With too few replicas these are the committed ones,
   * because the others could not be uploaded, and no consumer has seen them.
   */
  cut(attempt: string): PartitionCut {
    const { topicId, index: partition, leaderEpoch, log, knowsCommitted, hasEnoughReplicas } = this.partition;
    const { pointer, isVerified } = this.#of;
    const endOffset = knowsCommitted && !hasEnoughReplicas ? this.partition.highWatermark : log.durableEndOffset;
    // An earlier leader may have deleted more than this replica.
    const archiveStart = isVerified && !contradicts(log, pointer) ? pointer.firstOffset : 0;
    const startOffset = Math.max(this.#of.startOffset, archiveStart);
    const cut = { topicId, partition, startOffset, endOffset, leaderEpoch, lastEpoch: epochBefore(log, endOffset) };
    // The version is known only after the hold, so the pin has no result before `collect`.
    if (startOffset < endOffset) this.#pinTo(attempt, { ...cut, archiveVersion: Infinity });
    return { ...cut, archiveVersion: 0 };
  }

  collect(attempt: string, cut: PartitionCut): CollectedPartition {
    const pending = (problem: string): CollectedPartition => ({ manifest: '', isLost: false, problem });
    if (!this.partition.isLeader) return pending(this.#failure?.reason ?? 'its leader is not ready');
    const known = this.#pin?.attempt === attempt && this.#pin.cut.archiveVersion === cut.archiveVersion;
    const pin = (known ? this.#pin : undefined) ?? this.#pinTo(attempt, cut);
    pin.askedAtMs = this.#context.clock.monotonicMs();
    this.look();
    return pin.result ?? pending(this.#failure?.reason ?? '');
  }

  /** Undefined unless this broker is to lead the partition, and it has an archive or needs one. */
  describe(): StoredPartition | undefined {
    const { log, pointer, wantsTiers, startOffset } = this.#of;
    const { topicName: topic, index: partition, state, highWatermark } = this.partition;
    if (state.leader !== this.#context.nodeId || !this.#archiver.isWanted) return undefined;
    const isCopied = log.settings.tiers?.uploads !== false || this.#context.config().backupEnable;
    return {
      ...{
        topic,
        partition,
        tiered: wantsTiers,
        startOffset,
        localStartOffset: Math.max(startOffset, log.startOffset),
      },
      ...{ uploadedEndOffset: pointer.endOffset, endOffset: highWatermark, localBytes: log.sizeBytes },
      ...{ remoteBytes: pointer.bytes, remoteSegments: pointer.segments },
      pendingBytes: isCopied ? log.sizeFrom(this.#archiver.pendingOffset) : 0,
      problem: this.#failure?.reason ?? this.whyNoAppends ?? this.#records?.view.problem ?? '',
    };
  }

  #pinTo(attempt: string, cut: PartitionCut): Pin {
    const earlier = this.#pin;
    const pin = new Pin(attempt, cut);
    this.#pin = pin;
    pin.askedAtMs = this.#context.clock.monotonicMs();
    // Deletions that wait for the earlier pin go on waiting.
    void pin.settled.then(() => earlier?.giveUp('another point has begun'));
    if (earlier?.attempt !== attempt) this.#retryAtMs = 0;
    this.#limitRetention();
    return pin;
  }

  /** A topic that uploads nothing more, and whose archive has expired, has the retention of any other topic. */
  #limitRetention(): void {
    const { log, pointer, wantsTiers, startOffset } = this.#of;
    const { tiers, keepsUnfinished } = log.settings;
    let keptOffset = wantsTiers ? this.#context.rules.deletableEnd(pointer) : Infinity;
    if (tiers?.uploads === false && pointer.manifest === '')
      keptOffset = keepsUnfinished === true ? log.finishedEnd : Infinity;
    if (this.#openPin !== undefined) keptOffset = Math.min(keptOffset, this.#archiver.pendingOffset);
    log.noteArchive(wantsTiers || keptOffset !== Infinity ? { startOffset, keptOffset } : undefined);
  }

  get #lacksArchived(): boolean {
    const { log, pointer } = this.#of;
    return contradicts(log, pointer) || log.endOffset < pointer.startOffset;
  }

  /** The start that the log still has to reach; undefined if it has, or must wait. */
  get #dueLogStart(): Offset | undefined {
    const { log, pointer, wantsTiers } = this.#of;
    const { startOffset } = pointer;
    const isDue = wantsTiers && log.startOffset < startOffset && startOffset <= this.partition.highWatermark;
    return isDue && this.#openPin === undefined ? (startOffset as Offset) : undefined;
  }

  /** Tiering is off, but no round has committed that yet. If it is switched on again, the start must not fall. */
  get #hidesArchive(): boolean {
    const { log, pointer, wantsTiers } = this.#of;
    return !wantsTiers && pointer.isTiered && pointer.startOffset < log.startOffset;
  }

  #isStartDue(nowMs: number): boolean {
    if (this.#isMovingStart || nowMs < this.#moveStartAtMs) return false;
    return this.#dueLogStart !== undefined || this.#hidesArchive || this.#isRetentionDue(nowMs);
  }

  /** Metadata that may be older than the bucket must not raise a start above records that it does not know. */
  #isRetentionDue(nowMs: number): boolean {
    const { wantsTiers, isVerified, pointer } = this.#of;
    return wantsTiers && nowMs >= this.#retentionAtMs && (isVerified || !pointer.isTiered);
  }

  /** Applies retention, and lets the log follow the start. Neither waits for an upload. */
  async #moveStart(): Promise<void> {
    const { clock } = this.#context;
    const of = this.#of;
    this.#isMovingStart = true;
    try {
      if (this.#hidesArchive) await this.#raiseStart(of.log.startOffset);
      const due = this.#dueLogStart;
      if (due !== undefined) await this.partition.deleteRecordsBefore(due);
      if (this.#isRetentionDue(clock.monotonicMs())) {
        const offset = await expiredEnd(of);
        if (offset > of.startOffset && of.wantsTiers) await this.#raiseStart(offset);
        const { retentionCheckIntervalMs } = of.log.settings;
        this.#retentionAtMs = clock.monotonicMs() + Math.min(retentionCheckIntervalMs, retentionCheckMsMax);
      }
    } catch (error) {
      this.#moveStartAtMs = clock.monotonicMs() + 4 * failurePauseMsMin;
      if (this.partition.isLeader) of.warn('remote.retention.failed', messageOf(error));
    }
    this.#isMovingStart = false;
  }

  async #raiseStart(offset: number): Promise<void> {
    const { wantsTiers, pointer } = this.#of;
    if ((wantsTiers || pointer.isTiered) && offset > pointer.startOffset) await this.#of.raiseStart(offset);
    this.#archiver.deletedEnd = Math.max(this.#archiver.deletedEnd, offset);
  }

  async #work(): Promise<void> {
    const { uploadTurns, clock } = this.#context;
    const before = this.#of.pointer;
    this.#isWorking = true;
    try {
      const problem = this.#context.whyNotOwner();
      // Switching an archive off needs no bucket.
      const needsBucket = this.#archiver.isWanted || before.era !== this.#context.metadata.image().bucket.era;
      if (problem !== undefined && needsBucket) {
        this.#failure = { reason: problem, count: 0, sinceMs: clock.monotonicMs() };
        this.#pin?.giveUp(problem);
      } else {
        this.#hurry = new AbortController();
        // A deletion that waits for this upload cannot wait for those of all other partitions too.
        const giveBack = await uploadTurns.take(1, this.#hurry.signal).catch(() => () => undefined);
        if (this.partition.isLeader && this.#archiver.isDue) await this.#archiver.round().finally(giveBack);
        else giveBack();
        this.#failure = undefined;
      }
    } catch (error) {
      const isHarmless = error instanceof UploadOutdated || !this.partition.isLeader;
      this.#retryAtMs =
        clock.monotonicMs() + (isHarmless ? failurePauseMsMin : this.#failed('remote.upload.failed', error));
    }
    this.#isWorking = false;
    if (this.#of.pointer !== before && !this.#context.bucket.isClosed) this.look();
  }

  /** Returns the pause before the next attempt. */
  #failed(event: string, error: unknown): number {
    const { count = 0, sinceMs = this.#context.clock.monotonicMs() } = this.#failure ?? {};
    this.#failure = { reason: messageOf(error), count: count + 1, sinceMs };
    this.#of.warn(event, messageOf(error));
    if (this.#context.clock.monotonicMs() - sinceMs > pinMsMax) this.#pin?.giveUp(messageOf(error));
    return Math.min(failurePauseMsMax, failurePauseMsMin * 2 ** count);
  }

  /** Committed uploads are never taken back, so a leader that has lost records continues after them. */
  async #adoptArchive(): Promise<void> {
    const of = this.#of;
    const { log } = of;
    const { clock, logger } = this.#context;
    if (!of.isVerified) {
      const problem = this.#context.whyNotOwner();
      if (problem !== undefined) throw new Error(problem);
      return reattach(of);
    }
    const { pointer } = of;
    const fields = { topic: this.partition.topicName, partition: this.partition.index, from: log.endOffset };
    if (pointer.endOffset <= pointer.startOffset) await log.startAt(pointer.startOffset as Offset);
    else if (pointer.endOffset < log.startOffset) this.#endWithoutHistory = log.endOffset;
    else
      await downloadInto(log, await of.open(), {
        startOffset: pointer.stableOffset,
        endOffset: pointer.endOffset,
        clock,
      });
    logger.warn('remote.archive.adopted', { ...fields, to: log.endOffset });
  }

  /** Moves an empty follower to the next end of a segment, where the archive knows the producers. */
  async #joinArchive(): Promise<void> {
    const { log, pointer } = this.#of;
    if (log.endOffset > pointer.stableOffset) {
      this.#endWithoutHistory = log.endOffset;
      return;
    }
    const archive = await this.#of.open();
    const { endOffset } = await archive.segmentAt(log.endOffset - 1);
    await log.startAt(endOffset as Offset, await archive.historyAt(endOffset));
    this.#context.logger.info('remote.replica.started', {
      topic: this.partition.topicName,
      partition: this.partition.index,
      endOffset,
    });
  }
}
