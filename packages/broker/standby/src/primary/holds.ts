/** Serves the calls of `chooseMoment` on one broker of the primary. */
import { type Offset, wait } from '@ottla/base';
import { replicaCountOf } from '@ottla/metadata-core';
import { type Partition, PointHold, pointEndOf } from '@ottla/partitions';
import type { HoldForStandbyRequest, HoldForStandbyResponse, SiteCut } from '@ottla/rpc';
import type { StandbyContext } from '../context.ts';
import { pointHoldMsMax, pollMs } from '../limits.ts';

export class Holds {
  readonly #context: StandbyContext;
  readonly #hold: PointHold;

  constructor(context: StandbyContext) {
    this.#context = context;
    this.#hold = new PointHold(context.timers, pointHoldMsMax);
  }

  async serve({ attempt, step, isFinal }: HoldForStandbyRequest): Promise<HoldForStandbyResponse> {
    if (step === 'hold') return this.#begin(attempt, isFinal);
    if (step === 'release') return responseOf(this.#hold.release(attempt) ? '' : 'its hold has ended early');
    if (isFinal) await this.#drain();
    return responseOf('');
  }

  close(): void {
    this.#hold.close();
  }

  #led(): Partition[] {
    return [...this.#context.partitions].filter(({ isLeader }) => isLeader);
  }

  /** The appends from before the site was closed need a moment. */
  async #drain(): Promise<void> {
    const { metadata, timers } = this.#context;
    await metadata.caughtUp();
    for (let ms = 0; ms < pointHoldMsMax && !this.#led().every(isDrained); ms += pollMs) await wait(timers, pollMs);
  }

  #begin(attempt: string, isFinal: boolean): HoldForStandbyResponse {
    const led = this.#led();
    // The next point of a standby comes within a second, so it does not take the place of a backup point.
    if (led.some(({ currentHold }) => currentHold !== undefined)) return responseOf('it is held for another point');
    const busy = isFinal ? led.find((partition) => !isDrained(partition)) : undefined;
    if (busy !== undefined) return responseOf(`${busy.topicName}-${busy.index} has not committed its last records`);
    this.#hold.begin(
      attempt,
      led.map((partition) => [partition, pointEndOf(partition)]),
    );
    return { cuts: led.map(cutOf), problem: '' };
  }
}

function responseOf(problem: string): HoldForStandbyResponse {
  return { cuts: [], problem };
}

function isDrained({ mode, highWatermark, log }: Partition): boolean {
  return mode.kind === 'standby' && highWatermark === log.endOffset;
}

function cutOf(partition: Partition): SiteCut {
  const { topicId, index, log, records, state } = partition;
  const lacksReplicas = partition.knowsCommitted && !partition.hasEnoughReplicas;
  const endOffset = pointEndOf(partition);
  return {
    topicId,
    partition: index,
    startOffset: records.startOffset,
    endOffset,
    stableOffset: Math.min(endOffset, Math.max(log.compactionEndOffset, log.firstUnstableOffset ?? Infinity)),
    uncommittedOffsets: lacksReplicas ? log.endOffset - endOffset : 0,
    lastEpoch: log.epochOfOffset((endOffset - 1) as Offset),
    leaderId: state.leader,
    leaderEpoch: state.leaderEpoch,
    replicas: replicaCountOf(state),
    deleteRetentionMs: Math.min(log.settings.deleteRetentionMs, Number.MAX_SAFE_INTEGER),
  };
}
