/**
 * Finds the offset up to which the logs of a standby and of its primary have the same batches, by bisection. The caller compares the batch
 * at `nextOffset` on both sites, and passes the result to `afterComparison`.
 *
 * Replicas compare leader epochs for this, but that fails after a revert. A primary starts from a disk snapshot that ends at offset 60, and
 * writes 60 to 99 in epoch 5. If it starts from that snapshot again, it writes other records with the same offsets and the same epoch. The
 * search assumes that if one batch is equal, all records before it are too.
 */
import { assert } from '@ottla/base';

export interface SharedEndSearch {
  /** The end of the last batch that was found equal. Undefined while there is none. */
  readonly sharedEnd: number | undefined;
  /** The offsets from `startOffset` to `endOffset` are undecided. Each comparison makes that range smaller. */
  readonly startOffset: number;
  readonly endOffset: number;
  /** The offset whose batch is compared next. Undefined when `sharedEnd` is the result. */
  readonly nextOffset: number | undefined;
}

interface OffsetRange {
  readonly startOffset: number;
  readonly endOffset: number;
}

/** The last common offset comes first, because most logs are equal there. */
export function startSearch(one: OffsetRange, other: OffsetRange): SharedEndSearch {
  const startOffset = Math.max(one.startOffset, other.startOffset);
  const endOffset = Math.min(one.endOffset, other.endOffset);
  return {
    sharedEnd: undefined,
    startOffset,
    endOffset,
    nextOffset: startOffset < endOffset ? endOffset - 1 : undefined,
  };
}

/** `equalEnd` is the end of the compared batch if both logs have it, and otherwise undefined. */
export function afterComparison(search: SharedEndSearch, equalEnd: number | undefined): SharedEndSearch {
  const { nextOffset } = search;
  assert(nextOffset !== undefined, 'a finished search compares nothing');
  assert(equalEnd === undefined || equalEnd > nextOffset, 'the compared batch ends after the requested offset');
  const startOffset = equalEnd ?? search.startOffset;
  const endOffset = equalEnd === undefined ? nextOffset : search.endOffset;
  return {
    sharedEnd: equalEnd ?? search.sharedEnd,
    startOffset,
    endOffset,
    nextOffset: startOffset < endOffset ? Math.floor((startOffset + endOffset) / 2) : undefined,
  };
}
