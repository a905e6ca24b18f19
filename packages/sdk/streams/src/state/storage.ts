/**
 * The committed state of an instance: a store partition for each partition of a changelog or global table. Ids and values are binary strings.
 *
 * A store partition contains only committed records of its topic, and at least all below its checkpoint.
 */
import { SortedIds } from './sorted-ids.ts';

export type Row = readonly [id: string, stored: string];

/** Undefined deletes the id. */
export type Change = readonly [id: string, stored: string | undefined];

/** How far a store partition has followed its topic. */
export interface Checkpoint {
  /** The id of the topic's life. */
  readonly topicId: string;
  /** The offset of the next record, by partition. */
  readonly offsets: Readonly<Record<number, number>>;
  readonly wallMs: number;
}

export interface StorePartition {
  readonly checkpoint: Checkpoint | undefined;
  /** Whether it has neither a row nor a checkpoint. */
  readonly isEmpty: boolean;
  get(id: string): string | undefined;
  /** The first `limit` rows with `from <= id < to`, in order. */
  range(from: string, to: string, limit: number): Row[];
  /** Only within `Storage.transaction`. */
  write(changes: readonly Change[], checkpoint: Checkpoint | undefined): void;
  /** Removes the rows and the checkpoint. */
  clear(): void;
  /** Removes the checkpoint, and as many rows as take a short time. */
  shrink(): void;
}

export interface Storage {
  /** Stays the same over restarts if the state does. */
  readonly instanceId: string;
  readonly isDurable: boolean;
  /** The id with which the last user of this state has joined the group, if the state is durable. */
  readonly memberId: string | undefined;
  keepMemberId(memberId: string): void;
  storePartition(name: string): StorePartition;
  /** Also those of earlier runs. */
  storePartitions(): Iterable<StorePartition>;
  /** The writes of `work` survive a crash together or not at all. */
  transaction(work: () => void): void;
  close(): Promise<void>;
}

export function memoryStorage(instanceId: string): Storage {
  const storePartitions = new Map<string, StorePartition>();
  return {
    instanceId,
    isDurable: false,
    memberId: undefined,
    keepMemberId: () => undefined,
    storePartition: (name) => storePartitions.getOrInsertComputed(name, () => new MemoryStorePartition()),
    storePartitions: () => storePartitions.values(),
    transaction: (work) => work(),
    close: () => Promise.resolve(),
  };
}

class MemoryStorePartition implements StorePartition {
  checkpoint: Checkpoint | undefined;
  readonly #rows = new Map<string, string>();
  /** Built for the first range. Many stores never have one. */
  #sorted: SortedIds | undefined;

  get isEmpty(): boolean {
    return this.checkpoint === undefined && this.#rows.size === 0;
  }

  get(id: string): string | undefined {
    return this.#rows.get(id);
  }

  range(from: string, to: string, limit: number): Row[] {
    this.#sorted ??= new SortedIds(this.#rows.keys());
    return this.#sorted.range(from, to, limit).map((id) => [id, this.#rows.get(id) as string]);
  }

  write(changes: readonly Change[], checkpoint: Checkpoint | undefined): void {
    for (const [id, stored] of changes) {
      const { size } = this.#rows;
      if (stored === undefined) this.#rows.delete(id);
      else this.#rows.set(id, stored);
      if (this.#rows.size > size) this.#sorted?.add(id);
      else if (this.#rows.size < size) this.#sorted?.delete(id);
    }
    this.checkpoint = checkpoint;
  }

  shrink(): void {
    this.clear();
  }

  clear(): void {
    this.#rows.clear();
    this.#sorted = undefined;
    this.checkpoint = undefined;
  }
}
