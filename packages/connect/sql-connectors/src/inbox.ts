/** The queue between a connection, which pushes changes, and the task, which takes them in batches. */
import type { Timers } from '@ottla/base';
import { batchBytesMax, changeWaitMsMax, quietMsMax } from './limits.ts';

interface Flow {
  pause(): void;
  resume(): void;
}

/** Pauses the connection while it is full. The messages of one more read of the socket may still arrive. */
export class Inbox<Item> {
  readonly #flow: Flow;
  readonly #timers: Timers;
  readonly #rowsMax: number;
  #items: Item[] = [];
  #rows = 0;
  #bytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #isEnded = false;
  #hasChanges = false;
  /** Ends the wait of `take` if its condition holds. */
  #wake: (() => void) | undefined;

  constructor(flow: Flow, timers: Timers, rowsMax: number) {
    this.#flow = flow;
    this.#timers = timers;
    this.#rowsMax = rowsMax;
  }

  get isFull(): boolean {
    return this.#rows >= this.#rowsMax || this.#bytes >= batchBytesMax;
  }

  /** Whether the last item was taken. */
  get isDrained(): boolean {
    return this.#isEnded && this.#items.length === 0;
  }

  /** `isChange` is false for an item that gives no record, such as a keep-alive. */
  push(item: Item, rows: number, bytes: number, isChange = true): void {
    if (this.#failure !== undefined) return;
    this.#items.push(item);
    this.#rows += rows;
    this.#bytes += bytes;
    this.#hasChanges ||= isChange;
    if (this.isFull) this.#flow.pause();
    this.#wake?.();
  }

  end(): void {
    this.#isEnded = this.#failure === undefined;
    // The last read may have paused the connection, which the next statement needs.
    this.#flow.resume();
    this.#wake?.();
  }

  /** `take` throws the first error, after it has returned the items before it. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake?.();
  }

  get isEmpty(): boolean {
    return this.#items.length === 0 && this.#failure === undefined;
  }

  /** The first items up to the end, or up to the one that reaches `bytesMax`. The others are dropped as they come. */
  async collect(sizeOf: (item: Item) => number, bytesMax: number): Promise<Item[]> {
    const kept: Item[] = [];
    for (let bytes = 0; !this.isDrained;)
      for (const item of await this.take(true)) {
        if (bytes < bytesMax) kept.push(item);
        bytes += sizeOf(item);
      }
    return kept;
  }

  /**
   * Waits a while for the first item or, with `untilFull`, for a whole batch. Items without a change wait briefly for one, because the
   * worker pauses after an empty batch. PostgreSQL sends a keep-alive after each transaction, and the next change would meet that pause.
   */
  async take(untilFull = false): Promise<Item[]> {
    await this.#waitUntil(() => !untilFull && this.#items.length > 0, quietMsMax);
    if (this.#items.length > 0) await this.#waitUntil(() => this.#hasChanges, changeWaitMsMax);
    return this.takeNow();
  }

  /** Like `take`, without a wait. */
  takeNow(): Item[] {
    const [items, wasFull] = [this.#items, this.isFull];
    if (items.length === 0 && this.#failure !== undefined) throw this.#failure.error;
    [this.#items, this.#rows, this.#bytes] = [[], 0, 0];
    this.#hasChanges = false;
    if (wasFull) this.#flow.resume();
    return items;
  }

  /** Also resolves when no more items can come, and after `timeoutMs`. */
  async #waitUntil(condition: () => boolean, timeoutMs: number): Promise<void> {
    const isOver = (): boolean => condition() || this.isFull || this.#failure !== undefined || this.#isEnded;
    if (isOver()) return;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        this.#wake = undefined;
        timer.cancel();
        resolve();
      };
      const timer = this.#timers.after(timeoutMs, end);
      this.#wake = () => {
        if (isOver()) end();
      };
    });
  }
}
