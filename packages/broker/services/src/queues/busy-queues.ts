import type { Timer, TopicId } from '@ottla/base';
import { type MetadataImage, shareConfigs } from '@ottla/metadata-core';
import { shareRulesOf } from '../groups/share-rules.ts';
import { queueResumeMs } from '../limits.ts';
import type { SessionHost } from './queue-session.ts';
import { listShares } from './queue-store.ts';

/**
 * Loads the queues whose last leader has left records that are held or wait for their dead letter. So the letters are
 * written also if no worker comes. A cluster in which no group has a topic for dead letters has no timer and no call.
 */
export class BusyQueues {
  readonly #host: SessionHost;
  #configs: MetadataImage['configs'] | undefined;
  #hasLetterTopics = false;
  #timer: Timer | undefined;
  #timerMs = Infinity;
  #isClosed = false;

  constructor(host: SessionHost) {
    this.#host = host;
  }

  /** Leaders or configs may have changed. */
  watch(): void {
    this.#checkIn(queueResumeMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #checkIn(ms: number): void {
    const { metadata, clock, timers } = this.#host;
    const { configs } = metadata.image();
    if (configs !== this.#configs)
      this.#hasLetterTopics = [...configs.values()].some((own) => own.has(shareConfigs.deadLetterTopic.name));
    this.#configs = configs;
    if (this.#isClosed || !this.#hasLetterTopics || this.#timerMs <= clock.monotonicMs() + ms) return;
    this.#timer?.cancel();
    this.#timerMs = clock.monotonicMs() + ms;
    this.#timer = timers.after(ms, () => void this.#check());
  }

  async #check(): Promise<void> {
    const host = this.#host;
    this.#timerMs = Infinity;
    const shares = await listShares(host);
    // The last leader may still have written after this list, so the check is repeated.
    this.#checkIn(typeof shares === 'number' ? queueResumeMs : host.retentionCheckIntervalMs);
    if (typeof shares === 'number' || this.#isClosed) return;
    for (const { groupId, topicId, busyPartitions } of shares)
      for (const index of busyPartitions) {
        const partition = host.partitions.get(topicId as TopicId, index);
        if (partition?.isLeader === true && !partition.isRestoring && shareRulesOf(host, groupId).hasDeadLetters)
          host.queueOf(groupId, partition);
      }
  }
}
