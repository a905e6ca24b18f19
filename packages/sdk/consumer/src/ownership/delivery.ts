/**
 * The records that `poll` or an iteration has returned, without I/O. They are finished when the application asks for more, so the offsets
 * of records that it still processes are not committed.
 */
import type { RecordCopy } from '@ottla/record-batch';
import type { Ownership, Span, Work } from './ownership.ts';

/** Successive records of one partition that have just left the buffer. There is at least one. */
export interface Taken<Record> extends Pick<Span, 'fromOffset' | 'fromEpoch'> {
  readonly owner: Ownership;
  readonly records: Record[];
  /** The stored bytes of each record, if the take has asked for them. No code of the application sees them. */
  readonly originals: RecordCopy[] | undefined;
  /** The stored size of each record, in a take for a run. */
  readonly sizes: number[] | undefined;
  /** The decompressed size of the batches that were opened for these records. */
  readonly bytes: number;
}

type TakenOffsets = Pick<Taken<{ readonly offset: number }>, 'fromOffset' | 'fromEpoch' | 'records'>;

export class Delivery {
  #works: Work[] = [];
  #isInterrupted = false;

  /** The application receives these records. */
  begin(taken: TakenOffsets & Pick<Taken<never>, 'owner'>): void {
    const work = taken.owner.add(spanOf(taken));
    if (taken.owner.start(work)) this.#works.push(work);
  }

  /** Whether the member has lost the partition of a record that the application has received, so its offset cannot be committed. */
  get isLost(): boolean {
    return this.#works.some(({ owner }) => !owner.isOwned && owner.terms !== undefined);
  }

  /** The number of records that the application has received, and has neither finished nor committed itself. */
  get uncommittedCount(): number {
    const open = this.#works.filter(({ owner, isPassed }) => !isPassed && owner.hasUncommittedRecords);
    return open.reduce((count, { span }) => count + span.size, 0);
  }

  /** The application has left its loop. It may have finished the last record or not. */
  interrupt(): void {
    this.#isInterrupted = true;
  }

  /**
   * The application has finished the records, or gives them up. Without a `status`, those of an interrupted loop are given up. Returns
   * whether records were given up. They are read again.
   */
  end(status: 'finished' | 'failed' = this.#isInterrupted ? 'failed' : 'finished'): boolean {
    this.#isInterrupted = false;
    if (this.#works.length === 0) return false;
    for (const work of this.#works) {
      work.owner.finish(work, status);
      if (status === 'failed') work.owner.rewind();
    }
    this.#works = [];
    return status === 'failed';
  }
}

/** The records as one unit. */
export function spanOf({ fromOffset, fromEpoch, records }: TakenOffsets): Span {
  const offset = records[0]?.offset ?? fromOffset;
  const endOffset = (records.at(-1)?.offset ?? offset) + 1;
  return { fromOffset, fromEpoch, offset, endOffset, size: records.length, isUnordered: false };
}
