import type { Timer, TopicId } from '@ottla/base';
import { ConfigResourceType, configOf, type MetadataImage, shareConfigs } from '@ottla/metadata-core';
import { isHidden } from '@ottla/partitions';
import { queueResumeMs } from '../limits.ts';
import type { SessionHost } from './queue-session.ts';
import { listShares } from './queue-store.ts';

/** The configs that can give a queue work without workers. */
const busyConfigs = [shareConfigs.deadLetterTopic, shareConfigs.resultsMs, shareConfigs.keyRateMax];

/**
 * Loads the queues whose last leader has left held records, dead letters to write, or results and windows to expire, so that this
 * work is done even if no worker connects. If no group has one of `busyConfigs`, there is no timer and no call.
 */
export class BusyQueues {
  readonly #host: SessionHost;
  #configs: MetadataImage['configs'] | undefined;
  #mayHaveBusyQueues = false;
  #timer: Timer | undefined;
  #timerDueMs = Infinity;
  #isClosed = false;

  constructor(host: SessionHost) {
    this.#host = host;
  }

  /** Leaders or configs may have changed. */
  watch(): void {
    this.#scheduleCheck(queueResumeMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #scheduleCheck(ms: number): void {
    const { metadata, clock, timers } = this.#host;
    const { configs } = metadata.image();
    if (configs !== this.#configs) this.#mayHaveBusyQueues = [...configs.values()].some(hasBusyConfig);
    this.#configs = configs;
    if (this.#isClosed || !this.#mayHaveBusyQueues || this.#timerDueMs <= clock.monotonicMs() + ms) return;
    this.#timer?.cancel();
    this.#timerDueMs = clock.monotonicMs() + ms;
    this.#timer = timers.after(ms, () => void this.#check());
  }

  async #check(): Promise<void> {
    const host = this.#host;
    this.#timerDueMs = Infinity;
    const shares = await listShares(host);
    // A number is an error code. A successful check is repeated too, because the last leader may have written after this list was made.
    this.#scheduleCheck(typeof shares === 'number' ? queueResumeMs : host.retentionCheckIntervalMs);
    if (typeof shares === 'number' || this.#isClosed) return;
    for (const { groupId, topicId, busyPartitions } of shares)
      for (const index of busyPartitions) {
        const partition = host.partitions.get(topicId as TopicId, index);
        const own = configOf(host.metadata.image(), { type: ConfigResourceType.group, name: groupId });
        if (partition?.isLeader === true && !isHidden(partition) && hasBusyConfig(own))
          host.queueOf(groupId, partition);
      }
  }
}

function hasBusyConfig(own: ReadonlyMap<string, string>): boolean {
  return busyConfigs.some(({ name }) => own.has(name));
}
