/** The deleted offsets that one request skips. The start of the read and its consumer add to the same list. */
import type { MissedOffsets } from '@ottla/consumer';
import { integer, list, members, partitionNumber, type Shape, text } from './operation.ts';

export const missedShape: Shape = list(
  members({
    topic: text(),
    partition: partitionNumber,
    offset: integer('The first deleted offset.', 0),
    continuesAt: integer('The offset after the last deleted one.', 0),
  }),
  'The offsets that were deleted before they could be read, as by retention.',
);

export class Gaps {
  /** No two gaps of a partition overlap or touch. */
  #gaps: readonly MissedOffsets[] = [];

  get all(): readonly MissedOffsets[] {
    return this.#gaps;
  }

  /** Ignores an empty range. A backward scan meets the same deletion in several windows, so ranges are merged. */
  readonly add = (gap: MissedOffsets): void => {
    if (gap.offset >= gap.continuesAt) return;
    const touching = this.take(
      ({ partition, offset, continuesAt }) =>
        partition === gap.partition && offset <= gap.continuesAt && gap.offset <= continuesAt,
    );
    const offset = Math.min(gap.offset, ...touching.map((one) => one.offset));
    const continuesAt = Math.max(gap.continuesAt, ...touching.map((one) => one.continuesAt));
    this.#gaps = [...this.#gaps, { topic: gap.topic, partition: gap.partition, offset, continuesAt }];
  };

  /** Removes and returns the gaps that match, by default all. */
  take(matches: (gap: MissedOffsets) => boolean = () => true): readonly MissedOffsets[] {
    if (this.#gaps.length === 0) return this.#gaps;
    const taken = this.#gaps.filter(matches);
    this.#gaps = this.#gaps.filter((gap) => !matches(gap));
    return taken;
  }
}
