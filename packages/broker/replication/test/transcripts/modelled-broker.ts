/** One replica of the partition in a transcript: a log of epochs and values, and the real rules of leaders. */
import type { BrokerEpoch, BrokerId, LeaderEpoch, Offset } from '@ottla/base';
import { type PartitionState, replicaCountOf } from '@ottla/metadata-core';
import {
  type EpochHistory,
  type IsrState,
  type LeaderEffect,
  type LeaderInput,
  type LeaderState,
  openIsr,
  openLeader,
  stepLeader,
} from '../../src/index.ts';

export interface Entry {
  readonly epoch: number;
  readonly value: string;
}

export class ModelledBroker implements EpochHistory {
  readonly id: BrokerId;
  readonly #minInsyncReplicas: number;
  entries: readonly Entry[] = [];
  /** The records that the disk has confirmed. */
  synced = 0;
  highWatermark = 0 as Offset;
  /** What this process knows of the metadata. */
  known: PartitionState;
  brokerEpoch: BrokerEpoch;
  isRunning = true;
  /** Whether it gets no news from the metadata service. */
  isDeaf = false;
  leader: LeaderState | undefined;
  isr: IsrState | undefined;
  readonly startOffset = 0 as Offset;
  readonly removedTombstonesEnd = 0 as Offset;

  constructor(id: BrokerId, brokerEpoch: BrokerEpoch, known: PartitionState, minInsyncReplicas: number) {
    this.id = id;
    this.brokerEpoch = brokerEpoch;
    this.known = known;
    this.#minInsyncReplicas = minInsyncReplicas;
  }

  get endOffset(): Offset {
    return this.entries.length as Offset;
  }

  epochOfOffset(offset: Offset): LeaderEpoch {
    return (this.entries[offset]?.epoch ?? -1) as LeaderEpoch;
  }

  endOffsetForEpoch(wanted: LeaderEpoch): { readonly leaderEpoch: LeaderEpoch; readonly endOffset: Offset } {
    const last = this.entries.findLastIndex(({ epoch }) => epoch <= wanted);
    return { leaderEpoch: this.epochOfOffset(last as Offset), endOffset: (last < 0 ? -1 : last + 1) as Offset };
  }

  /** Applies the metadata, as a partition of the broker does. */
  tell(state: PartitionState): void {
    this.known = state;
    const committed = {
      isr: new Set(state.isr),
      minInsyncReplicas: this.#minInsyncReplicas,
      replicaCount: replicaCountOf(state),
    };
    if (state.leader !== this.id) {
      this.step({ kind: 'resigned' });
      this.leader = undefined;
    } else if (this.leader === undefined) {
      const { id: self, endOffset: logEnd, startOffset: logStart, highWatermark } = this;
      const options = { self, logStart, logEnd, highWatermark, leaderEpoch: state.leaderEpoch, ...committed };
      this.leader = openLeader({ ...options, ownDurable: this.synced as Offset });
      this.highWatermark = this.leader.highWatermark;
      this.isr = openIsr(logEnd, 0);
    } else if (state.leaderEpoch > this.leader.leaderEpoch) {
      this.step({ kind: 'epochChanged', leaderEpoch: state.leaderEpoch, ...committed });
      this.isr = openIsr(this.endOffset, 0);
    } else this.step({ kind: 'isrCommitted', ...committed });
  }

  append(value: string): void {
    this.entries = [...this.entries, { epoch: this.known.leaderEpoch, value }];
    this.step({ kind: 'appended', endOffset: this.endOffset, wait: undefined, acks: undefined });
  }

  sync(): void {
    this.synced = this.endOffset;
    this.step({ kind: 'ownDurable', endOffset: this.endOffset });
  }

  truncate(to: number): void {
    this.entries = this.entries.slice(0, to);
    this.synced = Math.min(this.synced, to);
    this.highWatermark = Math.min(this.highWatermark, to) as Offset;
  }

  /** The process ends. With `kept`, the disk has lost the other records. */
  crash(kept: number): void {
    this.isRunning = false;
    this.leader = undefined;
    this.truncate(kept);
  }

  step(input: LeaderInput): void {
    if (this.leader !== undefined) this.#run(stepLeader(this.leader, input));
  }

  #run(effects: readonly LeaderEffect[]): void {
    for (const effect of effects) if (effect.kind === 'advanceHighWatermark') this.highWatermark = effect.to;
  }
}
