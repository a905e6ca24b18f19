/**
 * Moves fetched records into the work queues of `run`, as far as the memory bounds allow. One such pass is a *take*. Records are queued in
 * *units*: single records for `eachRecord`, and otherwise all that were taken from one partition.
 */
import type { Clock } from '@ottla/base';
import { DeserializationError, murmur2 } from '@ottla/client-core';
import { runRefillShare, unitsOfPartitionMin, unitsOpenMax } from '../limits.ts';
import { spanOf, type Taken } from '../ownership/delivery.ts';
import type { Ownership, Work } from '../ownership/ownership.ts';
import type { RecordSource } from '../reading/record-source.ts';
import type { RunBudget } from '../reading/run-budget.ts';
import { type ConsumerRecord, partitionKey } from '../record.ts';
import { ownTopicError } from './dead-letters.ts';
import { firstOf, type RunSettings } from './run-options.ts';
import type { Unit, WorkQueues } from './work-queues.ts';

export class Intake<Key, Value> {
  readonly #source: RecordSource<Key, Value>;
  readonly #queues: WorkQueues<Key, Value>;
  readonly #settings: RunSettings<Key, Value>;
  readonly #clock: Clock;
  readonly #budget: RunBudget;
  /** The size of the records whose calls have ended since the last take. */
  #endedBytes = 0;
  /** The largest number of pending records of a partition, for `eachRecord`. A slow partition so leaves room for the others. */
  #pendingMax = unitsOpenMax;

  constructor(
    { source, budget }: { readonly source: RecordSource<Key, Value>; readonly budget: RunBudget },
    queues: WorkQueues<Key, Value>,
    settings: RunSettings<Key, Value>,
    clock: Clock,
  ) {
    this.#source = source;
    this.#budget = budget;
    this.#queues = queues;
    this.#settings = settings;
    this.#clock = clock;
  }

  /** Returns the number of records that it has taken. Without a dead-letter topic, it throws at a record that cannot be deserialized. */
  take(): number {
    const { kind, size, deadLetterTopic, mayPostpone } = this.#settings;
    this.#endedBytes = 0;
    let all: Taken<ConsumerRecord<Key, Value>>[];
    try {
      all = this.#source.take({
        roomFor: (owner, partitions) => this.#roomFor(owner, partitions),
        recordsMax: kind === 'partitions' ? size - this.#queues.readyRecords : Infinity,
        budget: this.#budget,
        keepsBytes: mayPostpone,
      });
    } catch (thrown) {
      if (deadLetterTopic === undefined || !(thrown instanceof DeserializationError)) throw thrown;
      this.#addUnreadable(thrown);
      return 1;
    }
    // All records are pending before a key can fail. Otherwise the position behind them would be committed.
    for (const units of all.map((taken) => this.#unitsOf(taken))) this.#add(units);
    return all.reduce((sum, { records }) => sum + records.length, 0);
  }

  /** The call of this work has ended. Returns whether that has made enough room for another take. */
  ended({ owner: { pendingRecords }, bytes }: Work): boolean {
    if (this.#settings.kind !== 'record' || pendingRecords === 0) return true;
    this.#endedBytes += bytes;
    if (this.#endedBytes >= this.#budget.poolBytes * runRefillShare) return true;
    return pendingRecords === Math.floor(this.#pendingMax / 2);
  }

  #roomFor(owner: Ownership, partitions: number): number {
    const { kind, size } = this.#settings;
    // The next record ends the run, but only after the earlier ones, which may wait for a retry.
    if (owner.state.unreadableEndOffset !== undefined && owner.pendingRecords > 0) return 0;
    if (kind === 'partition') return size - owner.waitingRecords;
    if (kind === 'partitions') return this.#queues.isFree(partitionKey(owner)) ? size : 0;
    this.#pendingMax = Math.max(unitsOfPartitionMin, Math.floor(unitsOpenMax / partitions));
    return this.#pendingMax - owner.pendingRecords;
  }

  /** Makes the records pending. */
  #unitsOf(taken: Taken<ConsumerRecord<Key, Value>>): Unit<Key, Value>[] {
    const { owner, records, originals, sizes = [], bytes } = taken;
    const { kind, byKey } = this.#settings;
    const takenAtMs = this.#clock.monotonicMs();
    if (kind !== 'record') {
      const storedBytes = sizes.reduce((sum, size) => sum + size, 0);
      const work = owner.add(spanOf(taken), storedBytes);
      return [{ work, records, originals, bytes, takenAtMs, failedAttempts: 0, death: undefined }];
    }
    let { fromOffset, fromEpoch } = taken;
    return records.map((record, index) => {
      const { offset } = record;
      const span = { fromOffset, fromEpoch, offset, endOffset: offset + 1, size: 1, isUnordered: byKey };
      const work = owner.add(span, sizes[index]);
      fromOffset = offset + 1;
      fromEpoch = record.leaderEpoch ?? -1;
      const own = originals?.slice(index, index + 1);
      return { work, records: [record], originals: own, bytes: 0, takenAtMs, failedAttempts: 0, death: undefined };
    });
  }

  #addUnreadable(thrown: DeserializationError): void {
    const { owner, fromOffset, fromEpoch } = this.#source.takeUnreadable();
    const { offset } = thrown;
    const span = { fromOffset, fromEpoch, offset, endOffset: offset + 1, size: 1, isUnordered: this.#settings.byKey };
    const parts = [thrown.key, thrown.value, ...thrown.headers.map(({ value }) => value)];
    const storedBytes = parts.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    const work = owner.add(span, storedBytes);
    this.#add([
      { work, records: [], originals: undefined, bytes: 0, takenAtMs: 0, failedAttempts: 0, death: { thrown } },
    ]);
  }

  /** The units are of one partition. */
  #add(units: readonly Unit<Key, Value>[]): void {
    const { owner } = firstOf(units).work;
    if (owner.topic === this.#settings.deadLetterTopic) throw ownTopicError(owner.topic);
    const name = partitionKey(owner);
    for (const unit of units) this.#queues.add(this.#settings.byKey ? `${name}/${queueNameOf(unit)}` : name, unit);
  }
}

/** Records with the same key have the same queue. Different keys may share one. Records without a key have no order. */
function queueNameOf({ records, work, death }: Unit<unknown, unknown>): string {
  const key = death === undefined ? firstOf(records).key : null;
  if (key === null || key === undefined) return `-${work.span.offset}`;
  if (key instanceof Uint8Array) return String(murmur2(key));
  if (typeof key === 'string') return `"${key}`;
  // A key with a schema may contain bigints, which `JSON.stringify` refuses.
  return JSON.stringify(key, (_name, member: unknown) => (typeof member === 'bigint' ? String(member) : member));
}
