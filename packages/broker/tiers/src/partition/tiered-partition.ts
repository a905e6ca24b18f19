import { chanceOf, messageOf, type Offset } from '@ottla/base';
import type { ArchiveFacts, DeletionFacts } from '@ottla/log';
import { type Partition, type PartitionTiers, pointCutOf, type StoredRecords } from '@ottla/partitions';
import type { CollectedPartition, PartitionCut, SiteCut, StoredPartition } from '@ottla/rpc';
import { UploadOutdated } from '../archive/upload.ts';
import type { StorageContext } from '../context.ts';
import { lacksArchived } from '../core/catch-up.ts';
import {
  type LeaderFacts,
  newReplicaState,
  openPin,
  pauseMs,
  type ReplicaInput,
  stepReplica,
} from '../core/step-replica.ts';
import { deletionDelayMsMax, failurePauseMsMin, retentionCheckMsMax } from '../limits.ts';
import { contradicts } from '../rules.ts';
import { Archiver } from './archiver.ts';
import { LogCatchUp } from './log-catch-up.ts';
import { PartitionArchive } from './partition-archive.ts';
import { oldestSegments } from './retention.ts';
import { TieredRecords } from './tiered-records.ts';

/** Connects one replica with the bucket. It is the shell of `stepReplica`: it reads the facts, and performs the effects. */
export class TieredPartition implements PartitionTiers {
  readonly partition: Partition;
  readonly #context: StorageContext;
  readonly #partitionArchive: PartitionArchive;
  readonly #archiver: Archiver;
  readonly #catchUp: LogCatchUp;
  readonly #state = newReplicaState();
  /** DeleteRecords requests that wait for the upload of pinned records, which a backup point in progress needs. */
  readonly #waitingDeletions = new Set<() => void>();
  /** The reader of both tiers. It is replaced after a take-over of the bucket (a new era), which makes its cached chunks invalid. */
  #records: { readonly era: number; readonly view: TieredRecords } | undefined;
  /** Ends the wait for a turn at uploading. */
  #skipUploadQueue: AbortController | undefined;

  constructor(context: StorageContext, partition: Partition) {
    this.#context = context;
    this.partition = partition;
    this.#partitionArchive = new PartitionArchive(context, partition);
    this.#archiver = new Archiver(this.#partitionArchive, () => openPin(this.#state));
    this.#catchUp = new LogCatchUp(this.#partitionArchive);
  }

  get records(): StoredRecords | undefined {
    if (!this.#partitionArchive.isTiered) this.#records = undefined;
    else if (this.#records?.era !== this.#partitionArchive.pointer.era)
      this.#records = { era: this.#partitionArchive.pointer.era, view: new TieredRecords(this.#partitionArchive) };
    return this.#records?.view;
  }

  get uploadedEndOffset(): Offset | undefined {
    const { isTiered, pointer, startOffset } = this.#partitionArchive;
    return isTiered && pointer.endOffset > startOffset ? (pointer.endOffset as Offset) : undefined;
  }

  get whyReplaced(): string | undefined {
    return this.#context.whyReplaced();
  }

  get whyNoAppends(): string | undefined {
    const partitionArchive = this.#partitionArchive;
    if (!partitionArchive.isTiered) return undefined;
    if (this.#context.metadata.image().bucket.owner === '')
      return 'The metadata was restored, so the bucket may have newer records of this partition; run "ottla storage take-over".';
    const isReady = partitionArchive.isVerified && !contradicts(partitionArchive.log, partitionArchive.pointer);
    return isReady
      ? undefined
      : 'The leader is comparing its log with the bucket; if this lasts, see "ottla storage status".';
  }

  get archive(): ArchiveFacts {
    const { pointer, isVerified } = this.#partitionArchive;
    return {
      isTiered: pointer.isTiered,
      isVerified,
      isEmpty: pointer.manifest === '',
      startOffset: pointer.startOffset,
      endOffset: pointer.endOffset,
      copiedEnd: this.#context.rules.deletableEnd(pointer),
      pinnedOffset: openPin(this.#state) === undefined ? Infinity : this.#archiver.pendingOffset,
    };
  }

  /** Periodic work, and the work after each event that may have made a round due. */
  runDueWork(): void {
    const partitionArchive = this.#partitionArchive;
    const { partition } = this;
    if (
      partition.isLeader &&
      partitionArchive.isVerified &&
      partitionArchive.isTiered &&
      lacksArchived(partitionArchive.log, partitionArchive.pointer)
    )
      partition.pauseLeading();
    if (partition.isLeader) {
      // The result of the pin decides whether a round is due.
      if (openPin(this.#state) !== undefined) this.#step({ kind: 'pinChecked', facts: partitionArchive });
      this.#step({ kind: 'leads', facts: this.#leaderFacts() });
    } else {
      this.#archiver.deletedEnd = 0;
      this.#step({ kind: 'follows' });
    }
  }

  learnUploads(): Promise<void> {
    return this.#catchUp.learnUploads();
  }

  lacksRecords(role: 'leader' | 'follower'): boolean {
    return this.#catchUp.next(role) !== undefined;
  }

  async fetchRecords(role: 'leader' | 'follower'): Promise<void> {
    const problem = await this.#catchUp.run(role).then(() => undefined, messageOf);
    this.#step({ kind: 'fetched', problem });
    if (problem === undefined) return;
    this.#partitionArchive.warn('remote.replica.waiting', problem);
    await this.#context.bucket.pause(pauseMs(this.#state, chanceOf(this.#context.randomness), 8 * failurePauseMsMin));
  }

  async prepareDeletion(offset: Offset): Promise<void> {
    const pinnedEnd = openPin(this.#state)?.cut.endOffset ?? 0;
    if (Math.min(offset, pinnedEnd) > this.#archiver.pendingOffset) await this.#waitForPin();
    await this.#advanceStart({ request: { offset, reason: 'request' } });
    this.#archiver.deletedEnd = Math.max(this.#archiver.deletedEnd, offset);
  }

  /**
   * On the leader: returns the range of offsets that belongs to a backup point, and pins it, so that it is not deleted before its upload.
   */
  cut(attempt: string): SiteCut {
    const { pointer, isVerified } = this.#partitionArchive;
    // An earlier leader may have deleted more than this replica.
    const archiveStart = isVerified && !contradicts(this.partition.log, pointer) ? pointer.firstOffset : 0;
    const cut = {
      ...pointCutOf(this.partition),
      startOffset: Math.max(this.#partitionArchive.startOffset, archiveStart),
    };
    this.#archiver.ownCut = { ...cut, attempt };
    // The coordinator sends the archive's version later, with `collect`. Until then, Infinity keeps the pin from succeeding.
    if (cut.startOffset < cut.endOffset)
      this.#step({ kind: 'pinned', attempt, cut: { ...cut, archiveVersion: Infinity } });
    return cut;
  }

  /** Returns the manifest that has the point's records. Until they are uploaded, its name is empty, and the coordinator asks again. */
  collect(attempt: string, cut: PartitionCut): CollectedPartition {
    const pending = (problem: string): CollectedPartition => ({ manifest: '', isLost: false, problem });
    if (!this.partition.isLeader) return pending(this.#state.failure?.reason ?? 'its leader is not ready');
    this.#step({ kind: 'pinned', attempt, cut });
    this.runDueWork();
    return this.#state.pin?.result ?? pending(this.#state.failure?.reason ?? '');
  }

  /** Undefined unless this broker is to lead the partition, and it has an archive or needs one. */
  describe(): StoredPartition | undefined {
    const { log, pointer, wantsTiers, startOffset } = this.#partitionArchive;
    const { topicName: topic, index: partition, state, highWatermark } = this.partition;
    if (state.leader !== this.#context.nodeId || !this.#archiver.isWanted) return undefined;
    const isCopied = log.settings.tiers?.uploads !== false || this.#context.config().backupEnable;
    return {
      topic,
      partition,
      tiered: wantsTiers,
      startOffset,
      localStartOffset: Math.max(startOffset, log.startOffset),
      uploadedEndOffset: pointer.endOffset,
      endOffset: highWatermark,
      localBytes: log.sizeBytes,
      remoteBytes: pointer.bytes,
      remoteSegments: pointer.segments,
      pendingBytes: isCopied ? log.sizeFrom(this.#archiver.pendingOffset) : 0,
      problem: this.#state.failure?.reason ?? this.whyNoAppends ?? this.#records?.view.problem ?? '',
    };
  }

  #step(input: ReplicaInput): void {
    for (const effect of stepReplica(this.#state, input, this.#context.clock.monotonicMs())) {
      if (effect === 'beginRound') void this.#runRound();
      else if (effect === 'checkRetention') void this.#checkRetention();
      else for (const release of this.#waitingDeletions) release();
    }
  }

  #leaderFacts(): LeaderFacts {
    const { pointer, wantsTiers, log } = this.#partitionArchive;
    const isRoundDue = this.#archiver.isDue;
    // Switching an archive off needs no bucket.
    const needsBucket =
      isRoundDue && (this.#archiver.isWanted || pointer.era !== this.#context.metadata.image().bucket.era);
    return {
      isRoundDue,
      bucketProblem: needsBucket ? this.#context.whyNotOwner() : undefined,
      hasCommittedStart: wantsTiers || pointer.isTiered,
      isStartBehind: !wantsTiers && pointer.isTiered && pointer.startOffset < log.startOffset,
    };
  }

  async #runRound(): Promise<void> {
    const before = this.#partitionArchive.pointer;
    this.#skipUploadQueue = new AbortController();
    const giveBack = await this.#context.uploadTurns.take(1, this.#skipUploadQueue.signal).catch(() => () => undefined);
    try {
      if (this.partition.isLeader && this.#archiver.isDue) await this.#archiver.round();
      this.#step({ kind: 'roundEnded' });
    } catch (error) {
      const reason = error instanceof UploadOutdated || !this.partition.isLeader ? undefined : messageOf(error);
      if (reason !== undefined) this.#partitionArchive.warn('remote.upload.failed', reason);
      this.#step({ kind: 'roundFailed', reason, chance: chanceOf(this.#context.randomness) });
    }
    giveBack();
    if (this.#partitionArchive.pointer !== before && !this.#context.bucket.isClosed) this.runDueWork();
  }

  async #checkRetention(): Promise<void> {
    const partitionArchive = this.#partitionArchive;
    const { era } = partitionArchive.pointer;
    let nextInMs = Math.min(partitionArchive.log.settings.retentionCheckIntervalMs, retentionCheckMsMax);
    try {
      const manifest = await oldestSegments(partitionArchive);
      // After a take-over, the same offsets may have other records.
      const startOffset = era === partitionArchive.pointer.era ? await this.#advanceStart({ manifest }) : undefined;
      const mayHaveMore = startOffset !== undefined && startOffset === manifest?.segments.at(-1)?.endOffset;
      if (mayHaveMore) nextInMs = 0;
    } catch (error) {
      nextInMs = 4 * failurePauseMsMin;
      if (this.partition.isLeader) partitionArchive.warn('remote.retention.failed', messageOf(error));
    }
    this.#step({ kind: 'retentionEnded', nextInMs });
  }

  /** Returns the new start, if there is one. */
  async #advanceStart(facts: Pick<DeletionFacts, 'manifest' | 'request'>): Promise<number | undefined> {
    const advance = await this.#partitionArchive.log.advanceTieredStart(facts, (offset) =>
      this.#partitionArchive.raiseStart(offset),
    );
    this.#archiver.deletedEnd = Math.max(this.#archiver.deletedEnd, advance?.to ?? 0);
    return advance?.to;
  }

  #waitForPin(): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        this.#waitingDeletions.delete(release);
        resolve();
      };
      this.#waitingDeletions.add(release);
      void this.#context.bucket.pause(deletionDelayMsMax).then(release);
      this.runDueWork();
      // A deletion that waits for this upload cannot wait for those of all other partitions too.
      this.#skipUploadQueue?.abort();
    });
  }
}
