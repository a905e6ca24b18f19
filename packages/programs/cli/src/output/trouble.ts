/** Reports on standard error which partitions cannot be read or written while a client retries. */
import { partitionsText, ThrottledRepeater } from '@ottla/base';
import type { UnreachablePartition } from '@ottla/consumer';
import { brokersText, byBrokers } from './partition-list.ts';

/** Milliseconds after which an unavailable partition is reported. A change of its leader takes less time. */
const noticeAfterMs = 1_000;

/** Milliseconds between two reports; the last value repeats. */
const noticeEveryMs: readonly number[] = [5_000, 10_000, 30_000];

export class Fault {
  readonly #notify: (line: string) => void;
  readonly #verb: 'read' | 'written';
  readonly #nowMs: () => number;
  /** By the brokers that are responsible. */
  readonly #notices = new Map<string, Notice>();

  constructor(notify: (line: string) => void, verb: 'read' | 'written', nowMs: () => number = () => performance.now()) {
    this.#notify = notify;
    this.#verb = verb;
    this.#nowMs = nowMs;
  }

  check(unreachable: readonly UnreachablePartition[]): void {
    const groups = byBrokers(unreachable.filter(({ forMs }) => forMs >= noticeAfterMs));
    for (const [brokers, notice] of this.#notices) {
      if (groups.has(brokers)) continue;
      this.#notices.delete(brokers);
      // Do not report a recovery of writes: the producer may have dropped the records.
      if (this.#verb === 'read') this.#notify(`${notice.what} can be read again`);
    }
    for (const [brokers, group] of groups) this.#notice(brokers, group);
  }

  #notice(brokers: string, group: readonly UnreachablePartition[]): void {
    const notice = this.#notices.get(brokers) ?? { what: '', repeater: new ThrottledRepeater(noticeEveryMs) };
    notice.what = `${partitionsText(group)} (${brokersText(group[0]?.nodeIds ?? [])})`;
    this.#notices.set(brokers, notice);
    if (notice.repeater.happened(this.#nowMs()) === undefined) return;
    this.#notify(`${notice.what} cannot be ${this.#verb}, trying again: ${group[0]?.reason ?? ''}`);
  }
}

interface Notice {
  what: string;
  readonly repeater: ThrottledRepeater;
}
