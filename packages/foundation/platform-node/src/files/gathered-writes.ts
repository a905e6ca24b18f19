/**
 * Hands the small writes of one turn to the thread pool together. A request for a hundred partitions then wakes one thread, and
 * the event loop once. What a list does not write, its caller writes alone.
 */
import {
  gatheredWriteBytesMax,
  gatheredWritesMin,
  writeListBytesMax,
  writeListChunksMax,
  writeListsAfterWrites,
  writeListsMax,
  writeListWritesMax,
} from '../limits.ts';
import { createWriteList, type ListedWrite, type WriteList } from './write-list.ts';

/** A write that waits for its list. */
export interface GatheredWrite extends ListedWrite {
  readonly bytes: number;
  /** The first `count` bytes are written. The caller writes the others. A negative count is an `errno`. */
  readonly ended: (count: number) => void;
}

export class GatheredWrites {
  readonly #createList: () => WriteList | undefined;
  readonly #idleLists: WriteList[] = [];
  #listCount = 0;
  #listsMax = writeListsMax;
  /** How many more writes that could be gathered must occur before the first list is created. */
  #writesUntilLists: number;
  #waiting: GatheredWrite[] = [];
  #isScheduled = false;

  constructor(createList: () => WriteList | undefined = createWriteList, afterWrites: number = writeListsAfterWrites) {
    this.#createList = createList;
    this.#writesUntilLists = afterWrites;
  }

  /** Whether a write of this size may be added. */
  takes(chunks: number, bytes: number): boolean {
    return this.#listsMax > 0 && bytes <= gatheredWriteBytesMax && chunks <= writeListChunksMax;
  }

  add(write: GatheredWrite): void {
    this.#waiting.push(write);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(this.#start);
  }

  readonly #start = (): void => {
    this.#isScheduled = false;
    while (this.#isWorthList() && this.#writesUntilLists <= 0) {
      const list = this.#idleLists.pop() ?? this.#newList();
      if (list !== undefined) this.#run(list, this.#takeWaiting());
      else if (this.#listCount > 0) return;
      else break;
    }
    const ungathered = this.#waiting;
    if (this.#isWorthList()) this.#writesUntilLists -= ungathered.length;
    this.#waiting = [];
    // With a count of 0, each caller writes all of its bytes itself.
    for (const write of ungathered) write.ended(0);
  };

  #isWorthList(): boolean {
    return this.#waiting.length >= gatheredWritesMin;
  }

  #newList(): WriteList | undefined {
    if (this.#listCount === this.#listsMax) return undefined;
    const list = this.#createList();
    if (list === undefined) this.#listsMax = this.#listCount;
    else this.#listCount += 1;
    return list;
  }

  #takeWaiting(): GatheredWrite[] {
    let [count, chunks, bytes] = [0, 0, 0];
    for (const write of this.#waiting) {
      chunks += write.chunks.length;
      if (count === writeListWritesMax || chunks > writeListChunksMax || bytes >= writeListBytesMax) break;
      bytes += write.bytes;
      count += 1;
    }
    return this.#waiting.splice(0, count);
  }

  #run(list: WriteList, writes: readonly GatheredWrite[]): void {
    list.run(writes, (counts) => {
      this.#idleLists.push(list);
      this.#start();
      for (let index = 0; index < writes.length; index += 1) writes[index]?.ended(counts[index] ?? 0);
    });
  }
}
