import type { TopicId } from '@ottla/base';
import { batchHeaderBytes, batchProducerId } from '@ottla/record-batch';
import { earlyWritesMax } from '../limits.ts';

/**
 * Headers of idempotent batches that arrived before their partition was open on this broker. The log gets these headers
 * when it opens. If a later batch of the same producer then arrives before the retry of the first one, the log rejects
 * it. At the limit the oldest headers are dropped.
 */
export class EarlyWrites {
  readonly #headers = new Map<string, Uint8Array[]>();
  #count = 0;

  note(topicId: TopicId, index: number, batch: Uint8Array): void {
    if (batch.length < batchHeaderBytes || batchProducerId(batch, 0) < 0) return;
    const key = `${topicId}:${index}`;
    this.#headers.getOrInsert(key, []).push(batch.slice(0, batchHeaderBytes));
    this.#count += 1;
    if (this.#count > earlyWritesMax) this.#forgetOldest();
  }

  /** Returns the headers for a partition that has just been opened, and forgets them here. */
  take(topicId: TopicId, index: number): readonly Uint8Array[] {
    const key = `${topicId}:${index}`;
    const headers = this.#headers.get(key) ?? [];
    this.#headers.delete(key);
    this.#count -= headers.length;
    return headers;
  }

  #forgetOldest(): void {
    for (const [key, headers] of this.#headers) {
      this.#headers.delete(key);
      this.#count -= headers.length;
      return;
    }
  }
}
