/** A queue with a log and a store in memory, and a clock that the test moves. */
import {
  type AcquiredRange,
  type ListableState,
  type Moment,
  Queue,
  type QueueRules,
  type QueueWrite,
  type RecordOptions,
  type Verdict,
} from '../src/index.ts';

export const plainRules: QueueRules = {
  lockMs: 30_000,
  lockGraceMs: 0,
  deliveriesMax: 5,
  locksMax: 2_000,
  activeMax: 0,
  isFair: false,
  backoff: { type: 'fixed', firstMs: 0, maxMs: 0, jitter: 0 },
  ordersByKey: false,
  readsDelays: true,
  keepsLocks: false,
  isPaused: false,
  hasDeadLetters: false,
  deadMs: 1_000_000,
  deadMax: 0,
  readsOptions: false,
  keepsFailures: false,
  storesWorkers: false,
  stallsMax: -1,
  storesCheckpoints: false,
  storesMoves: false,
  rate: { max: 0, windowMs: 1_000 },
  keyRate: { max: 0, windowMs: 1_000 },
  keyConcurrency: 0,
  resultsMs: 0,
  completedMax: 0,
  storesDurations: false,
  storesTimes: false,
};

export interface LoggedRecord {
  readonly key?: number | undefined;
  readonly dueMs?: number | undefined;
  readonly options?: RecordOptions | undefined;
}

export const offsetsOf = (ranges: readonly AcquiredRange[]): number[] =>
  ranges.flatMap(({ startOffset, endOffset }) =>
    Array.from({ length: endOffset - startOffset }, (_, index) => startOffset + index),
  );

export class Rig {
  /** By offset; undefined where the log has no record. */
  readonly log: (LoggedRecord | undefined)[] = [];
  readonly pages = new Map<number, Uint8Array>();
  readonly memory = { bytesMax: Infinity, usedBytes: 0, deadBytes: 0, historyBytes: 0, takenIdBytes: 0, moveBytes: 0 };
  storedOffset = 0;
  nowMs = 0;
  /** The wall clock minus the monotonic one. */
  skewMs = 0;
  isClockInDoubt = false;
  /** Whether compaction has removed the missing records of the log. Otherwise they are markers of transactions. */
  isCompacted = false;
  partition = 0;
  partitionCount = 1;
  brokerCount = 1;
  readOffsets = 100;
  offsetsRead = 0;
  random = (): number => 0.5;
  queue: Queue;

  constructor(rules: Partial<QueueRules> = {}) {
    this.queue = this.#create({ ...plainRules, ...rules });
  }

  get now(): Moment {
    const wallMs = this.nowMs + this.skewMs;
    return { monotonicMs: this.nowMs, wallMs, expiryMs: this.isClockInDoubt ? -Infinity : wallMs };
  }

  append(count: number, record: LoggedRecord = {}): void {
    for (let index = 0; index < count; index += 1) this.log.push(record);
  }

  /** Performs up to this many reads. */
  read(readsMax = Infinity): void {
    for (let reads = 0; reads < readsMax; reads += 1) {
      const wanted = this.queue.nextRead(this.log.length);
      if (wanted === undefined) return;
      const endOffset = Math.min(this.log.length, wanted.startOffset + Math.min(wanted.length, this.readOffsets));
      this.offsetsRead += endOffset - wanted.startOffset;
      const runs = this.log.slice(wanted.startOffset, endOffset).flatMap((record, index) => {
        const startOffset = wanted.startOffset + index;
        return record === undefined ? [] : [{ ...record, startOffset, endOffset: startOffset + 1 }];
      });
      const removed = this.isCompacted ? endOffset - wanted.startOffset - runs.length : 0;
      this.queue.admit({ ...wanted, endOffset, runs, removed }, this.now);
    }
  }

  take(holder: number, recordsMax = 100_000): number[] {
    this.read();
    return offsetsOf(this.queue.acquire(holder, recordsMax, this.now));
  }

  /** The offsets of the records in these states, ascending. */
  list(...states: ListableState[]): number[] {
    const { jobs } = this.queue.jobs.list(states, { fromOffset: 0, direction: 1, countMax: Infinity });
    return jobs.map(({ offset }) => offset);
  }

  report(holder: number, verdict: Verdict, offsets: readonly number[]): boolean {
    const all = offsets.map((offset) => ({ startOffset: offset, endOffset: offset + 1, verdict }));
    return this.queue.acknowledge(holder, all, this.now);
  }

  store(): void {
    for (let isComplete = false; !isComplete;) {
      const write = this.queue.takeWrite();
      this.storePages(write.pages);
      this.storedOffset = write.nextOffset;
      this.queue.written(write);
      ({ isComplete } = write);
    }
  }

  storePages(pages: QueueWrite['pages']): void {
    for (const { index, bytes } of pages) {
      if (bytes.length === 0) this.pages.delete(index);
      else this.pages.set(index, bytes);
    }
  }

  /** Another leader continues with what is stored. With `cutOffset`, its log ends there. */
  failOver(cutOffset?: number): void {
    this.log.splice(cutOffset ?? Infinity);
    this.storedOffset = Math.min(this.storedOffset, cutOffset ?? Infinity);
    this.queue.close();
    this.queue = this.#create(this.queue.rules);
    const pages = [...this.pages].sort(([one], [other]) => one - other).map(([index, bytes]) => ({ index, bytes }));
    if (!this.queue.restore(pages, this.now)) throw new Error('a stored page cannot be read');
  }

  #create(rules: QueueRules): Queue {
    return new Queue(this.storedOffset, {
      rules,
      memory: this.memory,
      random: () => this.random(),
      partition: this.partition,
      partitionCount: () => this.partitionCount,
      brokerCount: () => this.brokerCount,
    });
  }
}

export function randomOf(seed: number): (below: number) => number {
  let state = Math.imul(seed, 0x9e37_79b1) | 1;
  return (below) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % below;
  };
}
