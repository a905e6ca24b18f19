import { OffsetHeap } from '../collections/offset-heap.ts';
import { keptProgress, recordsPerStepMax } from '../limits.ts';
import type { JobEvent } from '../types.ts';
import { bytesOf, type StoredList } from './stored-list.ts';

/**
 * Trims the progress events of a list before its outcomes. Otherwise ten progress reports for each job would push the outcomes out. Some
 * progress always stays, or none would reach a listener once outcomes have filled the list.
 */
export class ProgressEvents {
  readonly #events: StoredList<JobEvent>;
  /** Of exactly the progress events in the list. */
  readonly #sequences = new OffsetHeap();
  #bytes = 0;
  /** The share of the list's last limit that progress may keep. */
  #keptBytes = Infinity;
  #droppedBelow = 0;

  constructor(events: StoredList<JobEvent>) {
    this.#events = events;
  }

  /** The sequence behind the last event that `trim` has dropped since the load. */
  get droppedBelow(): number {
    return this.#droppedBelow;
  }

  /** The wall time at which `trim` drops the next event, even if the list has room. */
  get firstExpiryMs(): number {
    return (this.#firstExcess?.atMs ?? Infinity) + keptProgress.ms;
  }

  added(event: JobEvent): void {
    this.#sequences.push(event.sequence);
    this.#bytes += bytesOf(event);
  }

  /** The oldest progress event leaves the list. */
  removed(event: JobEvent): void {
    this.#sequences.pop();
    this.#bytes -= bytesOf(event);
  }

  /** False if a further step must continue. */
  trim(wallMs: number, listBytesMax: number): boolean {
    this.#keptBytes = keptProgress.share * listBytesMax;
    for (let left = recordsPerStepMax; left > 0; left -= 1) {
      const event = this.#firstExcess;
      if (event === undefined || (this.firstExpiryMs > wallMs && this.#events.bytes <= listBytesMax)) return true;
      this.removed(event);
      this.#events.delete(event);
      this.#droppedBelow = event.sequence + 1;
    }
    return false;
  }

  /** The last progress event is never excess, because the list must keep its newest event. */
  get #firstExcess(): JobEvent | undefined {
    const hasExcess = this.#bytes > this.#keptBytes && this.#sequences.size > 1;
    return hasExcess ? this.#events.at(this.#sequences.first) : undefined;
  }
}
