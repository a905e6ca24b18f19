/** The topics that the clients use. */

import { partitionKeys } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';

/** Topics and their numbers of partitions. */
export class Catalog {
  readonly #topics = new Map<string, number>();
  readonly #hidden = new Set<string>();
  #keys: readonly PartitionKey[] = [];

  add(topic: string, partitions: number): void {
    this.#topics.set(topic, partitions);
    this.#keys = partitionKeys(this.#topics);
  }

  remove(topic: string): void {
    this.#topics.delete(topic);
    this.#keys = partitionKeys(this.#topics);
  }

  /** Marks a topic as private to one client. */
  hide(topic: string): void {
    this.#hidden.add(topic);
  }

  isHidden(topic: string): boolean {
    return this.#hidden.has(topic);
  }

  get topics(): readonly string[] {
    return [...this.#topics.keys()];
  }

  get keys(): readonly PartitionKey[] {
    return this.#keys;
  }
}
