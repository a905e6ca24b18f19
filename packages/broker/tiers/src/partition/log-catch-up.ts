import type { Offset } from '@ottla/base';
import { downloadInto } from '../archive/download.ts';
import { type CatchUp, type CatchUpFacts, nextCatchUp } from '../core/catch-up.ts';
import type { PartitionArchive } from './partition-archive.ts';
import { reattach } from './reattach.ts';

type Role = CatchUpFacts['role'];

/** Takes from the bucket what one replica's log needs before it can lead or follow. `nextCatchUp` decides the steps. */
export class LogCatchUp {
  readonly #partitionArchive: PartitionArchive;
  #acceptedEnd = -1;

  constructor(partitionArchive: PartitionArchive) {
    this.#partitionArchive = partitionArchive;
  }

  next(role: Role): CatchUp | undefined {
    const { isTiered, log, pointer, isVerified, context } = this.#partitionArchive;
    if (!isTiered) return undefined;
    return nextCatchUp({ role, log, pointer, isVerified, acceptedEnd: this.#acceptedEnd }, context.rules);
  }

  async learnUploads(): Promise<void> {
    if (!(await this.#partitionArchive.context.metadata.caughtUp())) throw new Error('the metadata has no leader');
  }

  /** One step. The caller asks `next` again afterwards. */
  async run(role: Role): Promise<void> {
    const { context, log, partition } = this.#partitionArchive;
    await this.learnUploads();
    const step = this.next(role);
    if (step === undefined) return;
    const from = log.endOffset;
    await this.#take(step);
    const fields = { topic: partition.topicName, partition: partition.index };
    if (step === 'join') context.logger.info('remote.replica.started', { ...fields, endOffset: log.endOffset });
    else if (role === 'leader' && step !== 'reattach')
      context.logger.warn('remote.archive.adopted', { ...fields, from, to: log.endOffset });
  }

  async #take(step: CatchUp): Promise<void> {
    const partitionArchive = this.#partitionArchive;
    const { log, pointer, context } = partitionArchive;
    switch (step) {
      case 'reattach': {
        const problem = context.whyNotOwner();
        if (problem !== undefined) throw new Error(problem);
        return reattach(partitionArchive);
      }
      case 'skip':
        return log.startAt(pointer.startOffset as Offset);
      case 'download': {
        const { stableOffset: startOffset, endOffset } = pointer;
        await downloadInto(log, await partitionArchive.open(), { startOffset, endOffset, clock: context.clock });
        return;
      }
      case 'join': {
        const archive = await partitionArchive.open();
        const { endOffset } = await archive.segmentAt(log.endOffset - 1);
        return log.startAt(endOffset as Offset, await archive.historyToContinueAt(endOffset));
      }
      case 'accept':
        this.#acceptedEnd = log.endOffset;
    }
  }
}
