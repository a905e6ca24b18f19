import {
  frameShareOfMemory,
  largeFrameBytesMin,
  ordinaryFrameShareOfMemory,
  ungrantedFrameBytesMax,
} from './limits.ts';
import { MemoryBudget } from './memory-budget.ts';

/**
 * The memory of frames that are still arriving. It is part of the request memory, but incomplete frames may use only a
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
    const lane = this.#laneOf(bytes);
    if (lane === undefined) return this.#requestMemory.tryTake(bytes);
    if (!lane.tryTake(bytes)) return false;
    if (this.#requestMemory.tryTake(bytes)) return true;
    lane.give(bytes);
    return false;
  }

  /**
   * Waits for memory after `tryTake` returned false, and calls `granted` once. Returns a function that cancels the
   * wait.
   */
  wait(bytes: number, granted: () => void): () => void {
    const lane = this.#laneOf(bytes);
    if (lane === undefined) return this.#requestMemory.wait(bytes, granted);
    const place = { inLane: false, leave: (): void => undefined };
    const leaveLane = lane.take(bytes, () => {
      place.inLane = true;
      place.leave = this.#requestMemory.take(bytes, () => {
        place.inLane = false;
        granted();
      });
    });
    return () => {
      leaveLane();
      place.leave();
      if (place.inLane) lane.give(bytes);
      place.inLane = false;
    };
  }

  /** A frame is complete. Its memory stays in use, but as that of an ordinary request. */
  finished(bytes: number): void {
    this.#laneOf(bytes)?.give(bytes);
  }

  /** The client disconnected, or was disconnected, before its frame was complete. */
  dropped(bytes: number): void {
    this.finished(bytes);
    this.#requestMemory.give(bytes);
  }

  /** Small frames are already complete when they request memory, so no share limits them. */
  #laneOf(bytes: number): MemoryBudget | undefined {
    if (bytes <= ungrantedFrameBytesMax) return undefined;
    return bytes < largeFrameBytesMin ? this.#ordinary : this.#large;
  }
}
