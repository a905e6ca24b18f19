/** One task's writing of a sorted topic. It stamps the records, and limits how many of them wait in the memory of the readers. */
import { sortedLeadRecordsMin, sortedLeadSteps } from '../limits.ts';
import { encodeStamp } from './marks.ts';
import type { Lead } from './order-board.ts';

export class SortedOutput {
  /** The time of the last stamp. */
  writtenMs = -1;
  readonly #partition: number;
  #lead: Lead = { slowestMs: -1, recordsMax: sortedLeadRecordsMin };
  /** The time of the stamp after each step of records, as far as it is beyond the slowest writer or reader. */
  #steps: number[] = [];
  #stepWeight = 0;

  constructor(partition: number) {
    this.#partition = partition;
  }

  /** `timeMs` is -1 for a record that is too far ahead of the clock. */
  stamp(timeMs: number, sequence: number, weight: number): Uint8Array {
    this.writtenMs = Math.max(this.writtenMs, timeMs, 0);
    const step = this.#lead.recordsMax / sortedLeadSteps;
    if (this.writtenMs > this.#lead.slowestMs) this.#stepWeight += weight;
    for (; this.#stepWeight >= step; this.#stepWeight -= step) this.#steps.push(this.writtenMs);
    return encodeStamp(this.writtenMs, this.#partition, sequence);
  }

  receive(lead: Lead): void {
    this.#lead = lead;
    this.#steps = this.#steps.filter((timeMs) => timeMs > lead.slowestMs);
  }

  /** Whether an input record with this time must wait. The earliest record of the application never does. */
  holdsBack(timeMs: number): boolean {
    return this.#steps.length >= sortedLeadSteps && timeMs > this.#lead.slowestMs;
  }
}
