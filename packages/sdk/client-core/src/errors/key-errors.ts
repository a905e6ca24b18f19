/** The errors of keyed topics. They are here so that `ottla` can export them without loading that package. */
import { type FailureOutcome, OttlaClientError } from './client-error.ts';
import { OffsetOutOfRangeError } from './errors.ts';

/**
 * The key is not at the position that the append expected. Read the records after the expected position, and decide
 * again. `outcome` is `unknown` only if an earlier attempt may have been stored, and compaction or retention may have
 * removed its records since.
 */
export class ConflictError extends OttlaClientError<'conflict'> {
  static override readonly ottlaName: string = 'ConflictError';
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

/**
 * Another open transaction holds the key. This transaction has failed, so that two transactions never wait for each
 * other. A `TransactionPool` retries it automatically.
 */
export class KeyHeldError extends ConflictError {
  static override readonly ottlaName: string = 'KeyHeldError';
  override readonly retriable: boolean = true;

  constructor(about: string, position: number | null) {
    super(about, position, position, 'definitelyFailed');
    this.message = `${about} is held by another open transaction; abort your own if you have one, and try again`;
  }
}

/** An earlier append to this key used the same id with different records. Nothing was stored. */
export class IdReusedError extends OttlaClientError<'idReused'> {
  static override readonly ottlaName: string = 'IdReusedError';
  /** The position of the last record of the earlier append. */
  readonly position: number;

  constructor(about: string, position: number) {
    super(
      'idReused',
      `${about} has an append with the same id and other records, which ends at position ${position}. Give each command its own id, and repeat it with the same values and headers, so without a new time or random number in them`,
    );
    this.position = position;
  }
}

/** The key has records in several partitions, so their order is undefined. */
export class SplitKeyError extends OttlaClientError<'splitKey'> {
  static override readonly ottlaName: string = 'SplitKeyError';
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
 * The topic was restored or recreated, so a position may now refer to a different record. Discard what you have read
 * for the key, and read it again from the start. You can keep using the client.
 */
export class StalePositionError extends OffsetOutOfRangeError {
  static override readonly ottlaName: string = 'StalePositionError';
}
