/**
 * The one budget of a process for records, counted after decompression. Each running task has an equal share, and no task waits for
 * memory: a sink whose server hangs would otherwise hold the others up.
 */
import { assert } from '@ottla/base';
import { mergedBytesMax, sinkBatchBytesMax, sinkPrefetchBytes, sourceQueueBytesMax } from './limits.ts';

/** The parts of a task's share. */
export interface MemoryShare {
  /** Of one `put`. A batch exists several times at once: as bytes, as objects and as a statement, beside the batch before it. */
  readonly batchBytes: number;
  /** Fetched ahead. As much may be in flight. */
  readonly prefetchBytes: number;
  /** Waiting in the merge of partitions. */
  readonly mergedBytes: number;
  /** Kept by the sink itself between its calls. */
  readonly bufferBytes: number;
  /** Waiting for the next transaction of a source. */
  readonly queueBytes: number;
}

/** The rest is for the program, and for garbage. `containerBytes` is 0 or undefined without a limit. */
export function budgetBytesOf(heapBytes: number, containerBytes: number | undefined): number {
  return Math.floor(Math.min(heapBytes / 4, (containerBytes ?? 0) / 8 || Infinity));
}

export class MemoryBudget {
  readonly #totalBytes: number;
  #tasks = 0;
  #share: MemoryShare;

  constructor(totalBytes: number) {
    this.#totalBytes = totalBytes;
    this.#share = shareOf(totalBytes);
  }

  /** The same object until a task starts or stops. */
  get share(): MemoryShare {
    return this.#share;
  }

  /** Counts a task until its work has ended. */
  async during<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#count(1);
    try {
      return await work();
    } finally {
      this.#count(-1);
    }
  }

  #count(change: number): void {
    this.#tasks += change;
    assert(this.#tasks >= 0, 'no more tasks end than have started');
    this.#share = shareOf(this.#totalBytes / Math.max(1, this.#tasks));
  }
}

function shareOf(bytes: number): MemoryShare {
  const part = (divisor: number, most: number): number => Math.min(most, Math.ceil(bytes / divisor));
  return {
    batchBytes: part(16, sinkBatchBytesMax),
    prefetchBytes: part(8, sinkPrefetchBytes),
    mergedBytes: part(2, mergedBytesMax),
    bufferBytes: part(2, Infinity),
    queueBytes: part(4, sourceQueueBytesMax),
  };
}
