/** The changes that a leader of the standby makes to its log. Its followers repeat them by ordinary replication. */
import { type BufferRef, type Offset, pollUntil } from '@ottla/base';
import type { StandbyState } from '@ottla/metadata-core';
import { batchesOfRange, type Partition } from '@ottla/partitions';
import { batchIsControl, batchRecordCount, forEachBatch } from '@ottla/record-batch';
import type { SiteCut } from '@ottla/rpc';
import { changeSite, type StandbyContext } from '../context.ts';
import { decideStart, type LogFacts } from '../core/log-rules.ts';
import { pollMs, replicaWaitMsMax } from '../limits.ts';
import { writeSetAside } from '../set-aside-files.ts';

/** The work of one broker in one round. */
export interface Job {
  readonly context: StandbyContext;
  readonly site: StandbyState;
  /** False when a later round has begun, or the site has another version. */
  readonly isWanted: () => boolean;
}

/** Rejects if the job ends first, or after `replicaWaitMsMax`. */
export async function waitFor(
  { context, isWanted }: Job,
  isReached: () => boolean,
  obstacle: () => string,
): Promise<void> {
  await pollUntil(context, { intervalMs: pollMs, timeoutMs: replicaWaitMsMax }, () => isReached() || !isWanted());
  if (!isReached()) throw new Error(obstacle());
}

/**
 * One partition that this broker leads, for the length of one job. `cut` is the range of offsets that the job must bring its log to.
 *
 * A job can become outdated at each `await`. For example, an operator promotes the standby while a response of the primary is in flight,
 * and its batches must not follow the promotion's truncation. So each change first checks that the job and the leader epoch are current.
 */
export class LedLog {
  readonly job: Job;
  readonly partition: Partition;
  readonly cut: SiteCut;
  readonly #leaderEpoch: number;

  constructor(job: Job, partition: Partition, cut: SiteCut) {
    this.job = job;
    this.partition = partition;
    this.cut = cut;
    this.#leaderEpoch = partition.leaderEpoch;
  }

  get facts(): LogFacts {
    const { log, records, highWatermark, tiers } = this.partition;
    return {
      startOffset: records.startOffset,
      localStartOffset: log.startOffset,
      highWatermark,
      endOffset: log.endOffset,
      lastEpoch: log.lastEpoch,
      sizeBytes: log.sizeBytes,
      uploadedEndOffset: tiers?.uploadedEndOffset,
    };
  }

  error(problem: string): Error {
    return new Error(`${this.partition.topicName}-${this.partition.index}: ${problem}`);
  }

  /** Throws unless the job and the leader epoch are still current. No `await` may lie between this check and a change of the log. */
  mustLead(): void {
    const { isLeader, leaderEpoch } = this.partition;
    if (!this.job.isWanted() || !isLeader || leaderEpoch !== this.#leaderEpoch)
      throw this.error('its leader or the round has changed');
  }

  /** Whether each replica that can be elected has this log. A follower with other records cannot subscribe before it has removed them. */
  get isReplicated(): boolean {
    const { state, replicas, log, highWatermark, hasEnoughReplicas } = this.partition;
    this.mustLead();
    if (!hasEnoughReplicas) {
      const remedy =
        this.job.site.phase === 'following'
          ? ''
          : `, or run "ottla config set topic ${this.partition.topicName} min.insync.replicas=1"`;
      throw this.error(
        `it has fewer in-sync replicas than min.insync.replicas. Start the brokers that "ottla doctor" names${remedy}`,
      );
    }
    return (
      highWatermark === log.endOffset &&
      state.isr.every((id) => id === state.leader || replicas?.hasCommitted(id) === true)
    );
  }

  mustHaveAllReplicas(): void {
    const { replicas, isr } = this.partition.state;
    const missing = replicas.find((id) => !isr.includes(id));
    if (missing !== undefined)
      throw this.error(
        `a rewind needs all replicas, and the one on node ${missing} is not in sync; see "ottla doctor"`,
      );
  }

  replicated(): Promise<void> {
    return waitFor(
      this.job,
      () => this.isReplicated,
      () => this.error('its replicas do not follow; see "ottla doctor"').message,
    );
  }

  /** Throws if the log refuses the batches. The promise resolves when they no longer wait for the local disk. */
  append(batches: Uint8Array, writer: 'standby' | 'promotion', bufferRef?: BufferRef): Promise<void> {
    this.mustLead();
    const { promise: written, resolve } = Promise.withResolvers<void>();
    const end = (): void => resolve();
    const outcome = this.partition.append(batches, this.job.context.clock.wallMs(), {
      writer,
      bufferRef,
      acks: 'leader',
      waiter: { acknowledged: end, rejected: end },
    });
    if (outcome.kind === 'refused') throw this.error(outcome.message);
    return written;
  }

  /** Deletes what the primary has deleted, as far as `decideStart` allows. */
  async followStart(freesSpace = false): Promise<void> {
    const { partition } = this;
    const start = decideStart(this.job.site, this.cut, this.facts, freesSpace);
    if (start === undefined) return;
    if (start.breaksPoint) await this.markIncomplete();
    await partition.tiers?.prepareDeletion(start.offset as Offset);
    this.mustLead();
    await partition.deleteRecordsBefore(start.offset as Offset);
  }

  markIncomplete(): Promise<void> {
    const { context, site } = this.job;
    return changeSite(context, site.version, { kind: 'markIncomplete', name: this.partition.topicName });
  }

  /** Stores the records from `offset` on in a file, and counts them in the metadata. */
  async setAside(offset: number, prefix = `era-${this.job.site.era}`): Promise<void> {
    const { context, site } = this.job;
    const { log, topicId, topicName: topic, index: partition } = this.partition;
    const startOffset = Math.max(offset, log.startOffset);
    const { endOffset } = log;
    if (startOffset >= endOffset) return;
    const count = { records: 0 };
    const name = `${prefix}.${topic.slice(0, 100)}-${partition}.${startOffset}-${endOffset}-${log.lastEpoch}.${topicId}.log`;
    const path = await writeSetAside(context, name, this.#batches({ startOffset, endOffset }, count));
    const range = { topic, partition, startOffset, endOffset, records: count.records, nodeId: context.nodeId, path };
    await changeSite(context, site.version, { kind: 'setAside', range });
    context.logger.warn('standby.records_set_aside', range);
  }

  /** `truncateTo` keeps the records below `offset`, and `startAt` keeps none. The leader steps down meanwhile, so its followers compare again. */
  async truncate(how: 'truncateTo' | 'startAt', offset: number): Promise<void> {
    const { partition } = this;
    this.mustNotBeUploaded(offset);
    this.mustLead();
    await partition.truncateWith(() => {
      partition.pauseLeading();
      return partition.log[how](offset as Offset);
    });
  }

  mustNotBeUploaded(offset: number): void {
    if (offset < (this.partition.tiers?.uploadedEndOffset ?? 0))
      throw this.error(
        'the bucket of this site has tiered records that the primary lacks, and cannot give them up. Keep the data directories and the bucket, and pair an empty cluster instead',
      );
  }

  async *#batches(
    range: Parameters<typeof batchesOfRange>[1],
    count: { records: number },
  ): AsyncGenerator<readonly Uint8Array[]> {
    for await (const chunks of batchesOfRange(this.partition.log, range, () => this.mustLead())) {
      for (const chunk of chunks)
        forEachBatch(chunk, (at) => {
          if (!batchIsControl(chunk, at)) count.records += batchRecordCount(chunk, at);
        });
      yield chunks;
    }
    this.mustLead();
  }
}
