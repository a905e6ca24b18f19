import { type FailureOutcome, OffsetOutOfRangeError, OttlaClientError } from '@ottla/client-core';

/**
 * The key has another position than the append expected. Read the records after the expected position, and decide again. `outcome` is
 * `unknown` only if an earlier attempt may have been stored, and compaction or retention may have removed its records since.
 */
export class ConflictError extends OttlaClientError<'conflict'> {
  /** The current position of the key; null if it has no record. */
  readonly position: number | null;

  constructor(about: string, expected: number | null, position: number | null, outcome: FailureOutcome) {
    const state = (at: number | null): string => (at === null ? 'no record' : `position ${at}`);
    const doubt =
      outcome === 'unknown' ? '. An earlier attempt may have been stored, and removed by compaction or retention' : '';
    super(
      'conflict',
      `${about} has ${state(position)}, and the append expected ${state(expected)}; read the key, and decide again${doubt}`,
      { outcome },
    );
    this.position = position;
  }
}

/** Several partitions have records of the key, so these have no common order. */
export class SplitKeyError extends OttlaClientError<'splitKey'> {
  readonly partitions: readonly number[];

  constructor(about: string, partitions: readonly number[]) {
    super(
      'splitKey',
      `${about} has records in the partitions ${partitions.join(', ')}, which have no common order. Give all writers the partitioner that has placed the other keys of this topic, because another one would split these too, and use the option partition to read each part`,
    );
    this.partitions = partitions;
  }
}

/**
 * The topic was restored or created again, so a position may name another record than it did. Discard what you have read of the key, and
 * read it from its beginning. The client stays usable.
 */
export class StalePositionError extends OffsetOutOfRangeError {}
