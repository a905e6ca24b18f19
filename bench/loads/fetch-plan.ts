/** The next offsets to fetch, and the check of the responses. All batches are equal, so both can be computed. */
import type { PreparedBatch } from '../lib/prepared-batches.ts';
import type { FetchLoad, LoadOutcome } from './load.ts';

/** The checked fields of a response. */
export interface FetchedPart {
  readonly errorCode: number;
  readonly partition: number;
  readonly baseOffset: number;
  readonly bytes: number;
}

/** The partition and offset of a request, by its number. */
export interface Requested {
  readonly request: number;
  readonly partition: number;
  readonly offset: number;
}

export class FetchPlan {
  readonly #load: FetchLoad;
  readonly #batch: PreparedBatch;
  readonly #requested = new Map<number, Requested>();
  readonly #turns: number;
  #requests = 0;
  #answers = 0;
  #bytes = 0;

  constructor(load: FetchLoad, batch: PreparedBatch) {
    this.#load = load;
    this.#batch = batch;
    this.#turns = Math.floor(load.batchesPerPartition / load.batchesPerFetch);
    if (this.#turns < 1)
      throw new Error(`${load.topic} has ${load.batchesPerPartition} batches in a partition, too few for one fetch`);
  }

  /** The size of the batches that each request fetches. */
  get answerBytes(): number {
    return this.#batch.bytes.length * this.#load.batchesPerFetch;
  }

  get inFlight(): number {
    return this.#requested.size;
  }

  get isIdle(): boolean {
    return this.#requested.size === 0;
  }

  /** The next offset: for the partitions in turn, each from its start to its end and again. */
  next(): Requested {
    const partition = this.#requests % this.#load.partitions;
    const turn = Math.floor(this.#requests / this.#load.partitions) % this.#turns;
    const offset = turn * this.#load.batchesPerFetch * this.#batch.records;
    this.#requests += 1;
    const requested = { request: this.#requests, partition, offset };
    this.#requested.set(requested.request, requested);
    return requested;
  }

  /** Checks the response to a request, by default the oldest. Throws if it is not the expected one. */
  received({ errorCode, partition, baseOffset, bytes }: FetchedPart, request?: number): void {
    const number = request ?? this.#requested.keys().next().value ?? 0;
    const requested = this.#requested.get(number);
    this.#requested.delete(number);
    if (errorCode !== 0) throw new Error(`a fetch failed with error ${errorCode}`);
    if (requested === undefined) throw new Error('a response arrived without a request');
    // A broker may return less, for instance where its cache starts. The next request is already in flight.
    if (bytes === 0 || bytes > this.answerBytes || bytes % this.#batch.bytes.length !== 0)
      throw new Error(
        `a fetch returned ${bytes} bytes, not whole batches of ${this.#batch.bytes.length} up to ${this.answerBytes}`,
      );
    if (baseOffset !== requested.offset || partition !== requested.partition)
      throw new Error(`a fetch at ${requested.partition}/${requested.offset} returned ${partition}/${baseOffset}`);
    this.#answers += 1;
    this.#bytes += bytes;
  }

  outcome(seconds: number): LoadOutcome {
    const records = (this.#bytes / this.#batch.bytes.length) * this.#batch.records;
    return { requests: this.#answers, records, bytes: this.#bytes, seconds };
  }
}
