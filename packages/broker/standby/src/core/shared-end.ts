/**
 * Finds the offset up to which two logs have the same batches, by bisection. Leader epochs cannot tell: a primary that starts twice from
 * one snapshot uses the same epoch for different records. As for a link, an equal batch stands for equal records before it.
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
