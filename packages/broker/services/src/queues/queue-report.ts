import type { Queue, QueueMemory, QueueTotals } from '@ottla/queue-core';
import type { QueuesContext } from './context.ts';

type QueueEvent = keyof QueueTotals;

export interface QueueNames {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
}

export interface ReportHost extends QueuesContext {
  readonly memory: QueueMemory;
  readonly count: (names: QueueNames, event: QueueEvent, records: number) => void;
}

/** Passes the events of one queue to the metrics and the log. */
export class QueueReport {
  readonly names: QueueNames;
  readonly #host: ReportHost;
  readonly #counted: QueueTotals = {
    accepted: 0,
    retried: 0,
    expired: 0,
    failed: 0,
    lost: 0,
    forgotten: 0,
    cancelled: 0,
    duplicate: 0,
    evicted: 0,
  };

  constructor(host: ReportHost, names: QueueNames) {
    this.#host = host;
    this.names = names;
  }

  /** Reports the events since the last call. `unread` is the number of offsets in the log that the queue has not read yet. */
  update(core: Queue, unread = 0): void {
    for (const event of Object.keys(this.#counted) as QueueEvent[]) {
      const records = core.totals[event] - this.#counted[event];
      if (records === 0) continue;
      this.#counted[event] += records;
      this.#host.count(this.names, event, records);
      if (event === 'lost') this.warn('queue.records.lost', { records, hint: lostHint });
      if (event === 'forgotten') this.warn('queue.records.forgotten', { records, hint: forgottenHint });
      if (event === 'evicted') this.warn('queue.ids.evicted', { ids: records, hint: evictedHint });
      if (event === 'failed' && !core.rules.hasDeadLetters)
        this.warn('queue.records.dropped', { records, hint: droppedHint });
    }
    if (unread > 0 && core.rules.readsOptions && !core.readsAhead && core.readyCount >= core.rules.locksMax)
      this.warn('queue.backlog.unread', { unread, hint: unreadHint });
    if (core.isFull) this.warn('queue.memory.full', { usedBytes: this.#host.memory.usedBytes, hint: fullHint });
  }

  warn(event: string, fields: Readonly<Record<string, string | number>>): void {
    const { names } = this;
    this.#host.problems.warn(`${event}:${names.group}:${names.topic}`, event, { ...names, ...fields });
  }
}

const largerHeap = 'give the nodes a larger heap (NODE_OPTIONS=--max-old-space-size)';
const lostHint =
  'unfinished records were deleted from the topic; set retention.keep.unfinished=true on it, and do not compact it';
const forgottenHint = `the oldest dead records cannot be redriven any more, but their letters stay; lower keep.dead of the queue (share.redrive.window.ms), or ${largerHeap}`;
const evictedHint = `ids were freed before the end of their period, so their duplicates can run; shorten deduplicateFor, use more partitions, or ${largerHeap}`;
const droppedHint =
  'records have failed for good; to keep such records, set errors.deadletterqueue.topic.name on the group';
const unreadHint = `the priorities and ids of the newest records apply only when the backlog is shorter; ${largerHeap}`;
const fullHint = `newer records wait until delayed or blocked ones are finished; ${largerHeap}`;
