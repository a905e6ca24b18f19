/**
 * The batch that each producer without a state must send again before any later one. Suppose that sequence 0 is rejected, and sequence 1 is
 * already on its way. If the log stored 1, the retry of 0 would be out of order, and its records would be lost.
 */
import { REFUSED_PRODUCERS_MAX } from '../limits.ts';
import type { ProducerBatch } from './sequence-check.ts';

export type RefusedBatch = Pick<ProducerBatch, 'producerId' | 'producerEpoch' | 'baseSequence'>;

export class RefusedBatches {
  /** By producer, the oldest first. */
  readonly #batches = new Map<number, RefusedBatch>();

  /** Keeps the lowest sequence number of the producer's latest epoch. */
  add({ producerId, producerEpoch, baseSequence }: RefusedBatch): void {
    const batch = { producerId, producerEpoch, baseSequence };
    const known = this.#batches.get(producerId);
    if (known !== undefined && !isBefore(batch, known)) return;
    this.#batches.set(producerId, batch);
    if (this.#batches.size > REFUSED_PRODUCERS_MAX) this.#batches.delete(this.#batches.keys().next().value as number);
  }

  forget(producerId: number): void {
    this.#batches.delete(producerId);
  }

  /** The rejected batch that `batch` would overtake; undefined if there is none. */
  overtakenBy({ producerId, producerEpoch, baseSequence }: ProducerBatch): RefusedBatch | undefined {
    const first = this.#batches.get(producerId);
    return first?.producerEpoch === producerEpoch && first.baseSequence < baseSequence ? first : undefined;
  }

  all(): Iterable<RefusedBatch> {
    return this.#batches.values();
  }
}

/** Whether `one` must be sent before `other`. */
function isBefore(one: RefusedBatch, other: RefusedBatch): boolean {
  if (one.producerEpoch !== other.producerEpoch) return one.producerEpoch > other.producerEpoch;
  return one.baseSequence < other.baseSequence;
}
