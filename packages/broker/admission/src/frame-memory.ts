import {
  frameShareOfMemory,
  largeFrameBytesMin,
  ordinaryFrameShareOfMemory,
  ungrantedFrameBytesMax,
} from './limits.ts';
import { MemoryBudget } from './memory-budget.ts';

/**
 * The memory of request frames that are still arriving. It is part of the request memory, but incomplete frames may use only a
 * share of it, and large ones have a share of their own. So slow clients can delay only other clients with frames of
 * the same kind. Requests that arrive complete are not affected.
 *
 *   requested ── room in the share of its kind ──▶ in the share ── room in the request memory ──▶ granted ── complete or dropped ──▶ finished
 */
export class FrameMemory {
  readonly #requestMemory: MemoryBudget;
  readonly #ordinary: MemoryBudget;
  readonly #large: MemoryBudget;

  constructor(requestMemory: MemoryBudget) {
    this.#requestMemory = requestMemory;
    this.#ordinary = new MemoryBudget(requestMemory.totalBytes * ordinaryFrameShareOfMemory);
    this.#large = new MemoryBudget(requestMemory.totalBytes * frameShareOfMemory);
  }

  /** Whether a frame waits for memory. Slow frames then have stricter time limits. */
  get isShort(): boolean {
    return this.#requestMemory.waiting + this.#ordinary.waiting + this.#large.waiting > 0;
  }

  /** Takes the memory of a frame immediately, or returns false. */
  tryTake(bytes: number): boolean {
    const share = this.#shareOf(bytes);
    if (share === undefined) return this.#requestMemory.tryTake(bytes);
    if (!share.tryTake(bytes)) return false;
    if (this.#requestMemory.tryTake(bytes)) return true;
    share.give(bytes);
    return false;
  }

  /**
   * Waits for memory after `tryTake` returned false, and calls `granted` once. Returns a function that cancels the
   * wait.
   */
  wait(bytes: number, granted: () => void): () => void {
    const share = this.#shareOf(bytes);
    if (share === undefined) return this.#requestMemory.wait(bytes, granted);
    const waiter = { holdsShare: false, leave: (): void => undefined };
    const leaveShare = share.take(bytes, () => {
      waiter.holdsShare = true;
      waiter.leave = this.#requestMemory.take(bytes, () => {
        waiter.holdsShare = false;
        granted();
      });
    });
    return () => {
      leaveShare();
      waiter.leave();
      if (waiter.holdsShare) share.give(bytes);
      waiter.holdsShare = false;
    };
  }

  /** A frame is complete. Its memory stays in use, but as that of an ordinary request. */
  finished(bytes: number): void {
    this.#shareOf(bytes)?.give(bytes);
  }

  /** The client disconnected, or was disconnected, before its frame was complete. */
  dropped(bytes: number): void {
    this.finished(bytes);
    this.#requestMemory.give(bytes);
  }

  /** Small frames are already complete when they request memory, so no share limits them. */
  #shareOf(bytes: number): MemoryBudget | undefined {
    if (bytes <= ungrantedFrameBytesMax) return undefined;
    return bytes < largeFrameBytesMin ? this.#ordinary : this.#large;
  }
}
