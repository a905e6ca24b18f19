import { batchBaseOffset, batchIsControl, batchIsTransactional, batchProducerId } from '@ottla/record-batch';
import type { FetchedAbort } from '@ottla/services';

/**
 * Returns a function that tells whether a batch has no messages for a subscriber: it is a marker, or belongs to one of the
 * aborted transactions of its fetch result. Call it for each batch of that result, in order.
 */
export function hiddenBatches(aborted: readonly FetchedAbort[] = []): (batch: Uint8Array) => boolean {
  const later = aborted.toSorted((left, right) => right.firstOffset - left.firstOffset);
  const aborting = new Set<number>();
  return (batch) => {
    for (
      let next = later.at(-1);
      next !== undefined && next.firstOffset <= batchBaseOffset(batch, 0);
      next = later.at(-1)
    ) {
      aborting.add(next.producerId);
      later.pop();
    }
    if (!batchIsControl(batch, 0)) return batchIsTransactional(batch, 0) && aborting.has(batchProducerId(batch, 0));
    aborting.delete(batchProducerId(batch, 0));
    return true;
  };
}
