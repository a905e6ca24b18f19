/**
 * Calls the handler of `run` or `runInBatches`, up to `concurrency` at a time. `Intake` takes the records, `WorkQueues` forms the calls, and
 * `Failures` decides what follows a failed one. When the run ends, the records that are not finished are read again later.
 */
import { type ClientPlatform, CorruptBatchError, DeserializationError } from '@ottla/client-core';
import type { RecordSource } from '../reading/record-source.ts';
import { RunBudget } from '../reading/run-budget.ts';
import type { ActiveRun, RunCounts, RunningHandler } from '../run-state.ts';
import type { DeadLetters } from './dead-letters.ts';
import { Failures, positionOf } from './failures.ts';
import { Intake } from './intake.ts';
import type { RunSettings } from './run-options.ts';
import { type Call, firstUnitOf, recordsOf, WorkQueues } from './work-queues.ts';

export interface RunnerParts<Key, Value> {
  readonly platform: ClientPlatform;
  readonly source: RecordSource<Key, Value>;
  readonly groupId: string | undefined;
  readonly maxPollRecords: number;
  readonly maxPollBytes: () => number;
  readonly prefetchBytes: () => number;
  /** Undefined without a `deadLetterTopic`. */
  readonly deadLetters: DeadLetters | undefined;
  readonly counts: RunCounts;
  /** Called before a handler starts. Partitions that belong to another member now are removed. */
  readonly beforeStart: () => void;
  /** A handler is done, or starts after a pause. */
  readonly active: () => void;
  /** Commits the finished records, if the consumer commits automatically. Never rejects. */
  readonly commitFinished: () => Promise<void>;
  /** Whether `close` has given up the running handlers. */
  readonly isAbandoned: () => boolean;
}

interface Failure {
  readonly thrown: unknown;
  /** The finished records were committed before. */
  readonly isCommitted?: boolean;
}

export class RecordRunner<Key, Value> implements ActiveRun {
  /** The calls that have returned a promise and are not over, oldest first. */
  readonly calls: Call<Key, Value>[] = [];
  readonly #parts: RunnerParts<Key, Value>;
  readonly #settings: RunSettings<Key, Value>;
  readonly #queues: WorkQueues<Key, Value>;
  readonly #intake: Intake<Key, Value>;
  readonly #failures: Failures<Key, Value>;
  /** The calls that store a dead letter. They take no slot, or a topic that is unavailable would stop all partitions. */
  #deadLetterCalls = 0;
  #failure: Failure | undefined;

  constructor(parts: RunnerParts<Key, Value>, settings: RunSettings<Key, Value>) {
    const { platform, source, maxPollBytes } = parts;
    this.#parts = parts;
    this.#settings = settings;
    const bytesMax = settings.kind === 'partition' ? maxPollBytes : () => Infinity;
    const budget = new RunBudget(parts.prefetchBytes);
    this.#queues = new WorkQueues({ ...settings, bytesMax, isFull: () => budget.isPoolFull }, platform.timers, () => {
      parts.active();
      source.arrived();
    });
    this.#intake = new Intake({ source, budget }, this.#queues, settings, platform.clock);
    this.#failures = new Failures(parts, settings, this.#queues);
  }

  get mayRepeat(): boolean {
    return this.#settings.mayRepeat;
  }

  get oldestHandler(): RunningHandler | undefined {
    const [oldest] = this.calls;
    const nowMs = this.#parts.platform.clock.monotonicMs();
    return oldest && { ...positionOf(oldest), forMs: Math.round(nowMs - oldest.startMs) };
  }

  get retrying(): number {
    return this.#queues.delayedCount;
  }

  /**
   * Ends when the consumer is closed. Rejects with the first error that `Failures` does not handle, after the other handlers are done.
   * At a record that cannot be read, it rejects after all records before it are processed. So the application can skip that record and
   * run again.
   */
  async run(): Promise<void> {
    const { source } = this.#parts;
    // No handler is called before `run` has returned its promise.
    await Promise.resolve();
    while (this.#failure === undefined && !source.isClosed) {
      try {
        await (source.mustYield() ? source.arrival() : this.#round());
      } catch (thrown) {
        if (!isUnreadable(thrown)) this.#failure ??= { thrown };
        else if (await this.#endsAtUnreadable()) this.#failure ??= { thrown, isCommitted: true };
      }
    }
    this.#queues.close();
    await this.#idle();
    if (this.#failure === undefined) return;
    if (this.#failure.isCommitted !== true) await this.#parts.commitFinished();
    throw this.#failure.thrown;
  }

  fail(thrown: unknown): void {
    this.#failure ??= { thrown };
    this.#parts.source.arrived();
  }

  get #hasSlot(): boolean {
    return this.calls.length - this.#deadLetterCalls < this.#settings.concurrency;
  }

  /** Takes records and starts handlers. Waits for a change if there is nothing to do. */
  async #round(): Promise<void> {
    const { source, active, platform } = this.#parts;
    if (this.#queues.update()) active();
    const mayHaveMore = this.#take();
    const isAcross = this.#settings.kind === 'partitions';
    // A batch of several partitions may need several takes.
    if (mayHaveMore && isAcross) return;
    const waitMs = isAcross && this.#hasSlot ? this.#queues.dueAtMs - platform.clock.monotonicMs() : Infinity;
    // The promise exists first, because a handler may cause the change.
    const arrival = mayHaveMore || waitMs <= 0 ? undefined : source.arrival(waitMs);
    this.#start();
    await arrival;
  }

  /**
   * Returns whether another take may find records. For `eachRecord` it takes until nothing fits, or up to `maxPollRecords`. Otherwise quick
   * handlers would make room for one or two records between any two takes, and each of those takes would pay for a copy of 8 KiB.
   */
  #take(): boolean {
    const { active, maxPollRecords } = this.#parts;
    try {
      for (let total = 0; total < (this.#settings.kind === 'record' ? maxPollRecords : 1);) {
        const count = this.#intake.take();
        if (count === 0) return false;
        total += count;
        active();
      }
      return true;
    } catch (thrown) {
      if (isUnreadable(thrown)) this.#start();
      else this.#failure ??= { thrown };
      throw thrown;
    }
  }

  /**
   * Waits for the handlers and commits, then returns whether the unreadable record is still next. It must be, because the application skips
   * the record that the error names. During the wait, the partition can be paused, get another position, or move.
   */
  async #endsAtUnreadable(): Promise<boolean> {
    const { source, commitFinished } = this.#parts;
    const isReached = (): boolean => source.isAtUnreadable && !source.isStopped;
    await this.#idle();
    if (!isReached()) return false;
    await commitFinished();
    return isReached();
  }

  async #idle(): Promise<void> {
    while (this.calls.length > 0 && !this.#parts.isAbandoned()) await this.#parts.source.arrival();
  }

  /** Starts calls from the queues while records are ready and `concurrency` allows. */
  #start(): void {
    const { source, beforeStart, platform } = this.#parts;
    const { kind } = this.#settings;
    // After `close`, a waiting record still starts if a later one of its partition has, so that both can be committed.
    while (this.#failure === undefined && (source.isClosed || !source.isStopped) && this.#hasSlot) {
      if (!this.#queues.hasReady) return;
      beforeStart();
      if (kind === 'partitions' && this.#queues.dueAtMs > platform.clock.monotonicMs()) return;
      const call = this.#queues.next();
      if (call === undefined) return;
      this.#handle(call);
      // The next batch of several partitions begins with a take.
      if (kind === 'partitions') return;
    }
  }

  /** Runs the handler, or stores a dead letter, and passes the result to `#done`. A handler that returns nothing costs no promise. */
  #handle(call: Call<Key, Value>): void {
    const { deadLetters, platform, source } = this.#parts;
    const { kind, handle } = this.#settings;
    const unit = firstUnitOf(call);
    let result: unknown;
    try {
      if (unit.death !== undefined) result = deadLetters?.store(unit);
      else result = handle(kind === 'record' ? unit.records : recordsOf(call));
    } catch (thrown) {
      this.#done(call, { thrown });
      return;
    }
    if (result === undefined) {
      this.#done(call, undefined);
      return;
    }
    const letters = unit.death === undefined ? 0 : 1;
    call.startMs = platform.clock.monotonicMs();
    this.calls.push(call);
    this.#deadLetterCalls += letters;
    const next = (failure?: Failure): void => {
      if (this.calls[0] === call) this.calls.shift();
      else this.calls.splice(this.calls.indexOf(call), 1);
      this.#deadLetterCalls -= letters;
      try {
        this.#done(call, failure);
        if (kind !== 'partitions') this.#start();
      } catch (thrown) {
        this.fail(thrown);
      }
      if (this.calls.length === 0) source.arrived();
    };
    // oxlint-disable-next-line ottla/contained-callbacks -- `next` catches, which saves a promise for each record
    Promise.resolve(result).then(
      () => next(),
      (thrown: unknown) => next({ thrown }),
    );
  }

  #done(call: Call<Key, Value>, failure: Failure | undefined): void {
    const { counts, active, source } = this.#parts;
    const unit = firstUnitOf(call);
    if (failure === undefined) {
      this.#queues.finish(call);
      if (unit.death === undefined) counts.processed += call.size;
      else this.#failures.stored(call);
    } else if (this.#failures.failed(call, failure.thrown, this.#failure) === 'stop') {
      this.#failure ??= failure;
    } else this.#restore(call);
    active();
    if (failure !== undefined || this.#intake.ended(unit.work)) source.arrived();
  }

  /** A handler may have turned euros into cents in `record.value` before it failed. So the next call gets new objects and bytes. */
  #restore({ shares }: Call<Key, Value>): void {
    const { source } = this.#parts;
    try {
      for (const unit of shares.flatMap(({ units }) => units)) {
        const { work, records, originals = [] } = unit;
        unit.records = originals.map((one, index) =>
          source.deserialize(work.owner, one.clone(), records[index]?.leaderEpoch),
        );
      }
    } catch (thrown) {
      // The deserializer has accepted these bytes before. The next run reads them again.
      this.fail(thrown);
    }
  }
}

function isUnreadable(thrown: unknown): boolean {
  return thrown instanceof DeserializationError || thrown instanceof CorruptBatchError;
}
