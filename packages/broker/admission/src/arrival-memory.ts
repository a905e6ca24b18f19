import { arrivalShareOfMemory, arrivalsAtOnceMin } from './limits.ts';
import { MemoryBudget } from './memory-budget.ts';

/**
 * The memory of large gRPC requests that are still arriving. They wait in a queue of their own for a share of the request memory, so
 * 1,000 slow gRPC producers delay no Kafka client. As for a complete gRPC request, one free byte of the request memory suffices.
 */
export class ArrivalMemory {
  readonly #requestMemory: MemoryBudget;
  readonly #share: MemoryBudget;

  constructor(requestMemory: MemoryBudget) {
    this.#requestMemory = requestMemory;
    this.#share = new MemoryBudget(requestMemory.totalBytes * arrivalShareOfMemory);
  }

  /** Calls `granted` when the memory is taken, possibly at once. Returns the function that ends the wait or gives the memory back. */
  reserve(requestBytes: number, granted: () => void): () => void {
    const bytes = Math.min(requestBytes, Math.floor(this.#share.totalBytes / arrivalsAtOnceMin));
    let stage: 'waiting' | 'inShare' | 'granted' = 'waiting';
    let leaveMemory = (): void => undefined;
    const leaveShare = this.#share.take(bytes, () => {
      stage = 'inShare';
      leaveMemory = this.#requestMemory.take(1, () => {
        stage = 'granted';
        this.#requestMemory.charge(bytes - 1);
        granted();
      });
    });
    return () => {
      if (stage === 'inShare') leaveMemory();
      if (stage === 'granted') this.#requestMemory.give(bytes);
      if (stage === 'waiting') leaveShare();
      else this.#share.give(bytes);
    };
  }
}
