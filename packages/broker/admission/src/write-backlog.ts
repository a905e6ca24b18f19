import type { PendingWrites } from '@ottla/log';

/** Pauses the connections of producers while the disk is behind. A high and a low mark prevent rapid changes. */
export class WriteBacklog {
  readonly #pending: PendingWrites;
  readonly #bytesMax: number;
  #waiting: (() => void)[] = [];

  /** Producers pause above `bytesMax`, and continue at half of it. */
  constructor(pending: PendingWrites, bytesMax: number) {
    this.#pending = pending;
    this.#bytesMax = bytesMax;
  }

  /** Whether so much data waits for the disk that producers must pause. */
  get isHigh(): boolean {
    return this.#waiting.length > 0 || this.#pending.bytes > this.#bytesMax;
  }

  /** Calls `resume` when the backlog has fallen to the low mark. */
  whenLow(resume: () => void): void {
    if (this.#waiting.push(resume) === 1) this.#pending.whenAtMost(this.#bytesMax / 2, () => this.#resumeAll());
  }

  #resumeAll(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resume of waiting) resume();
  }
}
