/**
 * Reads ahead for consumers that read a log from files in order. Without it, the disk is idle while a response is sent,
 * and the network is idle while the next batches are read. Only a read that continues an earlier one uses these bytes.
 * They are dropped when the log is truncated.
 */
import { type Offset, releaseAll } from '@ottla/base';
import { READ_AHEAD_BYTES, READ_AHEAD_ENDS, READ_AHEAD_REPLACES_EVERY } from '../limits.ts';
import type { ReadOutcome, ReadRequest } from '../outcomes/read-outcome.ts';

/** Bytes that are read ahead, or are being read. */
interface Ahead {
  readonly owner: ReadAhead;
  readonly startOffset: number;
  /** The maximum size, in bytes. */
  readonly bytesMax: number;
  readonly reading: Promise<ReadOutcome>;
  /** Undefined while it is being read. */
  outcome: ReadOutcome | undefined;
  dropped: boolean;
}

/**
 * The maximum number of bytes that all logs together may read ahead. A consumer visits its partitions in turn, so the oldest bytes are
 * needed next. If new ones always replaced them, everything would be read twice.
 */
export class ReadAheadBudget {
  readonly #bytesMax: number;
  readonly #entries = new Set<Ahead>();
  #bytes = 0;
  #refusals = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether this many more bytes may be read ahead. */
  admits(bytes: number): boolean {
    if (this.#bytes + bytes <= this.#bytesMax) return true;
    this.#refusals = (this.#refusals + 1) % READ_AHEAD_REPLACES_EVERY;
    return this.#refusals === 0;
  }

  /** Drops the oldest bytes above the limit. */
  add(entry: Ahead): void {
    this.#entries.add(entry);
    this.#bytes += entry.bytesMax;
    for (const oldest of this.#entries) {
      if (this.#bytes <= this.#bytesMax) return;
      oldest.owner.drop(oldest);
    }
  }

  remove(entry: Ahead): void {
    if (this.#entries.delete(entry)) this.#bytes -= entry.bytesMax;
  }
}

/** The bytes that are read ahead for one log. */
export class ReadAhead {
  readonly #budget: ReadAheadBudget;
  readonly #read: (request: ReadRequest) => Promise<ReadOutcome>;
  readonly #entries = new Map<number, Ahead>();
  /** The end offsets of the last reads, oldest first. A read that starts at one of them continues it. */
  #lastReadEnds: number[] = [];

  /** `read` reads from files. It may be called at any time. */
  constructor(budget: ReadAheadBudget, read: (request: ReadRequest) => Promise<ReadOutcome>) {
    this.#budget = budget;
    this.#read = read;
  }

  has(startOffset: number): boolean {
    return this.#entries.has(startOffset);
  }

  /**
   * The bytes that were, or are being, read for this request; undefined if there are none. If they do not fit the
   * request, they are read again.
   */
  take(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> | undefined {
    const entry = this.#entries.get(request.startOffset);
    if (entry === undefined) return undefined;
    this.#forget(entry);
    if (entry.outcome !== undefined) return this.#useOrReadAgain(request, entry.outcome);
    return entry.reading.then((outcome) => this.#useOrReadAgain(request, outcome));
  }

  /**
   * Called after a read from files. If that read continued an earlier one, the next one begins here, at most up to
   * `endOffset` of the files.
   */
  readOn(request: ReadRequest, outcome: ReadOutcome, endOffset: number): void {
    if (outcome.kind !== 'batches' || outcome.bytes === 0) return;
    const continuedIndex = this.#lastReadEnds.indexOf(request.startOffset);
    if (continuedIndex >= 0) this.#lastReadEnds.splice(continuedIndex, 1);
    this.#lastReadEnds.push(outcome.nextOffset);
    if (this.#lastReadEnds.length > READ_AHEAD_ENDS) this.#lastReadEnds.shift();
    if (continuedIndex < 0 || outcome.nextOffset >= endOffset || this.#entries.has(outcome.nextOffset)) return;
    this.#begin({
      startOffset: outcome.nextOffset,
      endOffsetMax: Math.min(request.endOffsetMax, endOffset) as Offset,
      bytesMax: Math.min(request.bytesMax, READ_AHEAD_BYTES),
      minOneBatch: false,
    });
  }

  drop(entry: Ahead): void {
    this.#forget(entry);
    entry.dropped = true;
    release(entry.outcome);
  }

  clear(): void {
    this.#lastReadEnds = [];
    for (const entry of [...this.#entries.values()]) this.drop(entry);
  }

  #begin(request: ReadRequest): void {
    if (request.startOffset >= request.endOffsetMax || !this.#budget.admits(request.bytesMax)) return;
    const reading = this.#read(request);
    const entry: Ahead = {
      owner: this,
      startOffset: request.startOffset,
      bytesMax: request.bytesMax,
      reading,
      outcome: undefined,
      dropped: false,
    };
    this.#entries.set(entry.startOffset, entry);
    this.#budget.add(entry);
    reading.then(
      (outcome) => {
        if (entry.dropped) release(outcome);
        else entry.outcome = outcome;
      },
      // The error is ignored here. The next request for these bytes reads them again and reports it.
      () => {
        this.drop(entry);
      },
    );
  }

  #forget(entry: Ahead): void {
    if (this.#entries.get(entry.startOffset) === entry) this.#entries.delete(entry.startOffset);
    this.#budget.remove(entry);
  }

  #useOrReadAgain(request: ReadRequest, outcome: ReadOutcome): ReadOutcome | Promise<ReadOutcome> {
    if (
      outcome.kind === 'batches' &&
      outcome.bytes > 0 &&
      outcome.bytes <= request.bytesMax &&
      outcome.nextOffset <= request.endOffsetMax
    )
      return outcome;
    release(outcome);
    return this.#read(request);
  }
}

function release(outcome: ReadOutcome | undefined): void {
  if (outcome?.kind === 'batches') releaseAll(outcome.bufferRefs);
}
