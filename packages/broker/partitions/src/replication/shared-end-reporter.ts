/**
 * After a cluster starts from disk copies, reports where the logs led here ended in them. Clients' stored positions are valid up to there.
 */
import { awaitsSharedEnd, type LeaderEpoch, type Repeater, repeat, untilWoken } from '@ottla/base';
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
  readonly #due = new Set<Partition>();
  readonly #sender: Repeater;

  constructor(metadata: MetadataAccess, timers: ReplicationTimers) {
    this.#metadata = metadata;
    this.#sender = repeat(timers, untilWoken, () => this.#send());
  }

  roleChanged(partition: Partition): void {
    if (!this.#isDue(partition)) return;
    this.#due.add(partition);
    this.#sender.wake(0);
  }

  close(): void {
    this.#sender.stop();
  }

  #isDue({ isLeader, topicId, index }: Partition): boolean {
    return isLeader && awaitsSharedEnd(this.#metadata.image().topics.get(topicId)?.life, index);
  }

  /** Returns the pause until the next report. There is none if this one has made progress. */
  async #send(): Promise<number> {
    const before = this.#metadata.image();
    for (const partition of this.#due) if (!this.#isDue(partition)) this.#due.delete(partition);
    const ends = [...this.#due].slice(0, itemsPerCommandMax).map(sharedEndOf);
    if (ends.length > 0) await this.#metadata.submit({ kind: 'reportSharedEnds', ends });
    if (this.#due.size === 0) return untilWoken;
    return this.#metadata.image().topics === before.topics ? isrCheckMs : 0;
  }
}

/**
 * The end of the records from before this start. Later ones may exist, and have epochs of the new generation, such as 1,000,007 after 7.
 */
function sharedEndOf({ topicId, index, leaderEpoch, log }: Partition): SharedEnd {
  const firstEpoch = leaderEpoch - (leaderEpoch % leaderEpochsPerGeneration);
  const { endOffset } = log.endOffsetForEpoch((firstEpoch - 1) as LeaderEpoch);
  return { topicId, partition: index, leaderEpoch, endOffset: endOffset < 0 ? log.endOffset : endOffset };
}
