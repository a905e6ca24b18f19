/** The part of one broker in a point: it stops acknowledging, reports the ends of the partitions that it leads, and continues. */
import { type Offset, type Timer, wait } from '@ottla/base';
import { replicaCountOf } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import type { HoldForStandbyRequest, HoldForStandbyResponse, SiteCut } from '@ottla/rpc';
import type { StandbyContext } from '../context.ts';
import { pointHoldMsMax, pollMs } from '../limits.ts';

export class Holds {
  readonly #context: StandbyContext;
  #hold:
    | { readonly attempt: string; readonly held: ReadonlyMap<Partition, unknown>; readonly timer: Timer }
    | undefined;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  async serve({ attempt, step, isFinal }: HoldForStandbyRequest): Promise<HoldForStandbyResponse> {
    if (step === 'hold') return this.#begin(attempt, isFinal);
    if (step === 'release')
      return responseOf(this.#hold?.attempt === attempt && this.release() ? '' : 'its hold has ended early');
    if (isFinal) await this.#drain();
    return responseOf('');
  }

  /** Returns whether the hold has lasted until now. A backup point that has taken its place releases the partition itself. */
  release(): boolean {
    const held = [...(this.#hold?.held ?? [])];
    this.#hold?.timer.cancel();
    this.#hold = undefined;
    const hasLasted = held.every(([{ currentHold }, id]) => currentHold?.isAtCut === true && currentHold.id === id);
    for (const [partition, id] of held) if (partition.currentHold?.id === id) partition.release();
    return hasLasted;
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
    if (this.#hold !== undefined || led.some(({ currentHold }) => currentHold !== undefined))
      return responseOf('it is held for another point');
    const busy = isFinal ? led.find((partition) => !isDrained(partition)) : undefined;
    if (busy !== undefined) return responseOf(`${busy.topicName}-${busy.index} has not committed its last records`);
    const held = new Map<Partition, unknown>();
    const cuts = led.map((partition) => {
      const cut = cutOf(partition);
      partition.hold(cut.endOffset as Offset);
      held.set(partition, partition.currentHold?.id);
      return cut;
    });
    this.#hold = { attempt, held, timer: this.#context.timers.after(pointHoldMsMax, () => this.release()) };
    return { cuts, problem: '' };
  }
}

function responseOf(problem: string): HoldForStandbyResponse {
  return { cuts: [], problem };
}

function isDrained({ mode, highWatermark, log }: Partition): boolean {
  return mode.kind === 'standby' && highWatermark === log.endOffset;
}

/** The durable records. With too few replicas these are the committed ones, because the others cannot be copied, and nobody has read them. */
function cutOf(partition: Partition): SiteCut {
  const { topicId, index, log, records, state } = partition;
  const lacksReplicas = partition.knowsCommitted && !partition.hasEnoughReplicas;
  const endOffset = lacksReplicas ? partition.highWatermark : log.durableEndOffset;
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
