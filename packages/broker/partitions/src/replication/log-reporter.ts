/** This broker's part in a "comparison": an election in which the replicas report their logs, and the most complete one leads. */
import {
  type LeaderEpoch,
  type Offset,
  type PartitionIndex,
  type Repeater,
  repeat,
  type TopicId,
  untilWoken,
} from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import {
  type ComparisonStep,
  comparisonStepsMax,
  currentReport,
  isActive,
  type MetadataDelta,
  type PartitionState,
  partitionOf,
  type ReportedLog,
  reportedEpochsMax,
} from '@ottla/metadata-core';
import { isrCheckMs } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicationParts } from './replication-types.ts';

interface LogReporterOptions extends ReplicationParts<'nodeId' | 'metadata' | 'partitions' | 'timers'> {
  readonly isRegistered: () => boolean;
}

interface Due {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  /** The entry is dropped when this epoch ends, because each comparison begins and ends with a change of the leader. */
  readonly leaderEpoch: LeaderEpoch;
}

export class LogReporter {
  readonly #options: LogReporterOptions;
  readonly #due = new Map<string, Due>();
  readonly #sender: Repeater;
  #isSending = false;

  constructor(options: LogReporterOptions) {
    this.#options = options;
    this.#sender = repeat(options.timers, untilWoken, () => this.#send());
  }

  follow({ partitions, brokers }: MetadataDelta): void {
    for (const { topicId, index, after } of partitions)
      if (after?.comparison !== undefined) this.#add({ topicId, partition: index, leaderEpoch: after.leaderEpoch });
    if (partitions.length + brokers.length > 0) this.#sendSoon();
  }

  /** This broker gives up its leadership for a comparison. */
  requestComparison({ topicId, index, leaderEpoch }: Partition): void {
    this.#add({ topicId, partition: index, leaderEpoch });
    this.#sendSoon();
  }

  close(): void {
    this.#sender.stop();
  }

  #add(due: Due): void {
    this.#due.set(`${due.topicId}/${due.partition}`, due);
  }

  #sendSoon(): void {
    if (this.#due.size > 0 && !this.#isSending) this.#sender.reschedule(0);
  }

  /** Submits the due reports and requests. Returns the pause until the next attempt, which is 0 if the metadata has changed. */
  async #send(): Promise<number> {
    const { metadata } = this.#options;
    const before = metadata.image();
    const steps = this.#steps();
    this.#isSending = true;
    if (steps.length > 0) await metadata.submit({ kind: 'compareLogs', steps });
    this.#isSending = false;
    if (this.#due.size === 0) return untilWoken;
    return metadata.image().topics === before.topics ? isrCheckMs : 0;
  }

  #steps(): readonly ComparisonStep[] {
    const { metadata, nodeId } = this.#options;
    const steps: ComparisonStep[] = [];
    for (const [key, due] of this.#due) {
      if (steps.length === comparisonStepsMax) break;
      const state = partitionOf(metadata.image(), due.topicId, due.partition);
      if (state?.leaderEpoch !== due.leaderEpoch || !state.replicas.includes(nodeId)) {
        this.#due.delete(key);
        continue;
      }
      const step = state.comparison === undefined ? 'begin' : this.#reportOf(due, state);
      if (step !== undefined) steps.push({ ...due, step });
    }
    return steps;
  }

  /** The report of this broker's log; undefined if the metadata already has it, or while the log may still change. */
  #reportOf({ topicId, partition: index }: Due, state: PartitionState): ReportedLog | undefined {
    const { metadata, nodeId: brokerId, partitions, isRegistered } = this.#options;
    const { brokers } = metadata.image();
    const broker = brokers.get(brokerId);
    if (!isRegistered() || !isActive(broker)) return undefined;
    const partition = partitions.get(topicId, index);
    if (partition === undefined ? !partitions.isOffline(topicId, index) : !isAtRest(partition)) return undefined;
    const log = partition?.log;
    const endOffset = log?.durableEndOffset ?? -1;
    if (currentReport(state, brokers, brokerId)?.endOffset === endOffset) return undefined;
    return {
      brokerId,
      brokerEpoch: broker.epoch,
      endOffset,
      highWatermark: partition?.highWatermark ?? 0,
      isDamaged: log?.state !== 'open' || log.damage !== undefined,
      epochs: log === undefined ? [] : lastEpochs(log),
    };
  }
}

/** Whether the log cannot change: the partition has no leader, no truncation is running, and all appends are durable. */
function isAtRest({ log, isTruncating, state }: Partition): boolean {
  return state.leader < 0 && !isTruncating && (log.state !== 'open' || log.durableEndOffset === log.endOffset);
}

function lastEpochs(log: PartitionLog): ReportedLog['epochs'] {
  const epochs = [];
  for (let end: number = log.durableEndOffset; end > log.startOffset && epochs.length < reportedEpochsMax;) {
    const leaderEpoch = log.epochOfOffset((end - 1) as Offset);
    if (leaderEpoch < 0) break;
    end = Math.max(log.startOffset, log.endOffsetForEpoch((leaderEpoch - 1) as LeaderEpoch).endOffset);
    epochs.unshift({ leaderEpoch, startOffset: end });
  }
  return epochs;
}
