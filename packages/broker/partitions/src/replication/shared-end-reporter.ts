/** After a start from copies, reports where the logs that this broker leads had ended. Stored positions are valid up to there. */
import { awaitsSharedEnd, type LeaderEpoch, type Timer } from '@ottla/base';
import {
  itemsPerCommandMax,
  leaderEpochsPerGeneration,
  type MetadataAccess,
  type SharedEnd,
} from '@ottla/metadata-core';
import { isrCheckMs } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicationTimers } from './replication-types.ts';

export class SharedEndReporter {
  readonly #metadata: MetadataAccess;
  readonly #timers: ReplicationTimers;
  readonly #due = new Set<Partition>();
  /** Set from the planning of a report until its response. */
  #timer: Timer | undefined;

  constructor(metadata: MetadataAccess, timers: ReplicationTimers) {
    this.#metadata = metadata;
    this.#timers = timers;
  }

  roleChanged(partition: Partition): void {
    if (!this.#isDue(partition)) return;
    this.#due.add(partition);
    this.#sendAfter(0);
  }

  close(): void {
    this.#due.clear();
    this.#timer?.cancel();
  }

  #isDue({ isLeader, topicId, index }: Partition): boolean {
    return isLeader && awaitsSharedEnd(this.#metadata.image().topics.get(topicId)?.life, index);
  }

  #sendAfter(delayMs: number): void {
    if (this.#due.size > 0) this.#timer ??= this.#timers.after(delayMs, () => void this.#send());
  }

  async #send(): Promise<void> {
    const before = this.#metadata.image();
    for (const partition of this.#due) if (!this.#isDue(partition)) this.#due.delete(partition);
    const ends = [...this.#due].slice(0, itemsPerCommandMax).map(sharedEndOf);
    if (ends.length > 0) await this.#metadata.submit({ kind: 'reportSharedEnds', ends });
    this.#timer = undefined;
    this.#sendAfter(this.#metadata.image().topics === before.topics ? isrCheckMs : 0);
  }
}

/** Kafka clients and schedules may have written already. Their records have epochs of this generation: 1,000,007 follows 7. */
function sharedEndOf({ topicId, index, leaderEpoch, log }: Partition): SharedEnd {
  const firstEpoch = leaderEpoch - (leaderEpoch % leaderEpochsPerGeneration);
  const { endOffset } = log.endOffsetForEpoch((firstEpoch - 1) as LeaderEpoch);
  return { topicId, partition: index, leaderEpoch, endOffset: endOffset < 0 ? log.endOffset : endOffset };
}
