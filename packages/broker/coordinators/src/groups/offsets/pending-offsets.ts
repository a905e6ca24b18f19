import type { CommittedOffset } from './committed-offset.ts';

/** An offset that a transaction has written. It counts when the transaction commits. */
export interface PendingOffset {
  readonly producerId: number;
  readonly topic: string;
  readonly partition: number;
  readonly offset: CommittedOffset;
}

/**
 * The offsets of a group in open transactions. The last record of a partition in the log counts, not the last marker,
 * because compaction keeps that record. So a record that counts removes the pending offsets before it.
 */
export class PendingOffsets {
  /** The pending offsets of each partition, in the order of the log. Each producer has at most one. */
  readonly #partitions = new Map<string, readonly PendingOffset[]>();
  #size = 0;
  #textBytes = 0;

  get size(): number {
    return this.#size;
  }

  get textBytes(): number {
    return this.#textBytes;
  }

  /** One pending offset of each partition that has any. */
  get partitions(): readonly PendingOffset[] {
    return [...this.#partitions.values()].flatMap((pending) => pending.slice(0, 1));
  }

  has(topic: string, partition: number): boolean {
    return this.#partitions.has(keyOf(topic, partition));
  }

  add(added: PendingOffset): void {
    const key = keyOf(added.topic, added.partition);
    const others = (this.#partitions.get(key) ?? []).filter(({ producerId }) => producerId !== added.producerId);
    this.#replace(key, [...others, added]);
  }

  /** A later record has replaced all pending offsets of the partition. */
  drop(topic: string, partition: number): void {
    this.#replace(keyOf(topic, partition), []);
  }

  /** Removes the offsets of a transaction that has ended. Returns those that count. */
  end(producerId: number, commit: boolean): PendingOffset[] {
    const counting: PendingOffset[] = [];
    for (const [key, pending] of this.#partitions) {
      const index = pending.findIndex((one) => one.producerId === producerId);
      const own = pending[index];
      if (own === undefined) continue;
      if (commit) counting.push(own);
      this.#replace(key, commit ? pending.slice(index + 1) : pending.filter((one) => one !== own));
    }
    return counting;
  }

  #replace(key: string, pending: readonly PendingOffset[]): void {
    const before = this.#partitions.get(key) ?? [];
    this.#size += pending.length - before.length;
    this.#textBytes += textBytesOf(pending) - textBytesOf(before);
    if (pending.length === 0) this.#partitions.delete(key);
    else this.#partitions.set(key, pending);
  }
}

function keyOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}

function textBytesOf(pending: readonly PendingOffset[]): number {
  return pending.reduce((sum, { offset }) => sum + offset.metadata.length, 0);
}
