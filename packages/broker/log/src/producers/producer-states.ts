/**
 * The producer states of a log: for each idempotent or transactional producer its epoch, its last five batches and its
 * open transaction. They decide whether a batch continues the producer's sequence, is a duplicate, or must be rejected.
 * Checkpoints save them in snapshots; later changes are recovered from the batches. They remain when the batches are
 * deleted by retention or DeleteRecords.
 *
 * INV-PLOG-6: the last sequence number of a producer's epoch is followed by the next one in the log, modulo 2^31.
 */
import { ErrorCode } from '@ottla/base';
import { batchHeaderBytes, batchProducerId } from '@ottla/record-batch';
import { ENDED_PRODUCERS_KEPT, PRODUCER_WINDOW_BATCHES, PRODUCERS_MAX } from '../limits.ts';
import type { ProducerDescription } from '../outcomes/read-outcome.ts';
import { type EndingRow, EndingTransactions } from './ending-transactions.ts';
import { type RefusedBatch, RefusedBatches } from './refused-batches.ts';
import {
  checkKnown,
  fenced,
  next,
  outOfOrder,
  type ProducerBatch,
  type ProducerEntry,
  producerFields,
  type SequenceVerdict,
} from './sequence-check.ts';

/** A control record that ends a transaction. */
export interface TransactionMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly offset: number;
  readonly aborted: boolean;
}

/**
 * A marker with this producer id resets all producer states. A mirrored topic has the producer ids of another cluster. Without the
 * reset, the first batch of our producer 7 would be dropped as a duplicate of a batch of their producer 7. No cluster allocates this id.
 */
export const resetProducerId: number = Number.MAX_SAFE_INTEGER;

/** The batches of a producer by which duplicates are detected. */
export interface LastBatches {
  readonly producerEpoch: number;
  /** Empty if the producer's epoch began with a transaction marker, and no batch followed. */
  readonly endOffsets: readonly number[];
}

/** Shared by all logs without producers. These collections always stay empty. */
const noEntries = new Map<number, ProducerEntry>();
const noneOpen = new Map<number, number>();

export class ProducerStates {
  /** In order of last use. */
  #entries = noEntries;
  /** The first offset of each open transaction, by producer. The order is that of the offsets. */
  #open = noneOpen;
  /** Created by the first marker that ends a transaction. */
  #ending: EndingTransactions | undefined;
  /**
   * Whether a producer state was ever removed here, or batches of producers may be missing. An unknown producer may then
   * continue with any sequence number, even in a transaction.
   */
  #hasForgotten = false;
  /** Created by the first rejected batch of a producer without a state. */
  #refused: RefusedBatches | undefined;
  #markerCount = 0;

  get markerCount(): number {
    return this.#markerCount;
  }

  get count(): number {
    return this.#entries.size;
  }

  /** Whether there is nothing to save: no producer, and none that was removed. */
  get isBlank(): boolean {
    return this.#entries.size === 0 && !this.#hasForgotten;
  }

  /** The first offset of the oldest open transaction; undefined if there is none. */
  get firstOpenTransaction(): number | undefined {
    return this.#open.size === 0 ? undefined : this.#open.values().next().value;
  }

  /** Wall time of the first append of the oldest open transaction; undefined if there is none. */
  get firstOpenTransactionMs(): number | undefined {
    for (const producerId of this.#open.keys()) return this.#entries.get(producerId)?.transactionStartMs;
    return undefined;
  }

  /** The first offset of the oldest transaction that has no marker below the high watermark; undefined if there is none. */
  firstUnstableOffset(highWatermark: number): number | undefined {
    const open = this.firstOpenTransaction;
    const ending = this.#ending?.firstOffsetAt(highWatermark);
    return ending === undefined ? open : Math.min(ending, open ?? ending);
  }

  isUndecided(producerId: number, offset: number, highWatermark: number): boolean {
    if (offset >= (this.#open.get(producerId) ?? Infinity)) return true;
    const ended = this.#entries.get(producerId)?.ended;
    return ended !== undefined && offset >= ended.startOffset && ended.markerOffset >= highWatermark;
  }

  /** Forgets the open transactions, whose markers may be among deleted batches. One that continues is reopened by its next batch. */
  forgetOpenTransactions(): void {
    for (const entry of this.#entries.values()) entry.transactionStart = -1;
    this.#open = noneOpen;
  }

  /** Checks a client's batch. Changes nothing. `keepsSequence` is that of `AppendOptions`. */
  check(batch: ProducerBatch, keepsSequence = false): SequenceVerdict {
    const entry = this.#entries.get(batch.producerId);
    if (entry === undefined) return this.#checkUnknown(batch, keepsSequence);
    return checkKnown(entry, batch);
  }

  isRepeated(batch: Uint8Array): boolean {
    return batchProducerId(batch, 0) >= 0 && this.check(producerFields(batch, 0)).kind === 'duplicate';
  }

  /** Notes a rejected batch. If its producer is unknown, later batches are refused until this one is sent again. */
  noteRefused(batch: Uint8Array): void {
    if (batch.length >= batchHeaderBytes && batchProducerId(batch, 0) >= 0)
      this.#rememberRefused(producerFields(batch, 0));
  }

  #rememberRefused(batch: RefusedBatch): void {
    if (batch.baseSequence < 0 || this.#entries.has(batch.producerId)) return;
    (this.#refused ??= new RefusedBatches()).add(batch);
  }

  /**
   * The log was truncated at `offset`, and had the states `before`. A producer that is unknown now must send its first removed batch again.
   * The removed batches must be unacknowledged, because no producer repeats an acknowledged one.
   */
  noteTakenBack(before: ProducerStates, offset: number): void {
    for (const { producerId, epoch: producerEpoch, batches } of before.#entries.values()) {
      const first = batches.find(({ endOffset }) => endOffset > offset);
      if (first !== undefined) this.#rememberRefused({ producerId, producerEpoch, baseSequence: first.baseSequence });
    }
  }

  /** Copies the rejected batches from the states that these replace. Snapshots and segments do not contain them (FAULT-920). */
  takeRefused(before: ProducerStates): void {
    for (const batch of before.#refused?.all() ?? []) this.#rememberRefused(batch);
  }

  forgetRefused(): void {
    this.#refused = undefined;
  }

  /** Batches are missing in this log. They may contain the state of any producer that is unknown here. */
  noteMissingBatches(): void {
    this.#hasForgotten = true;
  }

  /** Whether a transaction marker may be written. */
  checkMarker(marker: TransactionMarker): SequenceVerdict {
    const entry = this.#entries.get(marker.producerId);
    if (entry === undefined) return next;
    if (marker.producerEpoch < entry.epoch) return fenced(marker, entry.epoch);
    if (marker.coordinatorEpoch >= entry.coordinatorEpoch) return next;
    return {
      kind: 'refused',
      errorCode: ErrorCode.TRANSACTION_COORDINATOR_FENCED,
      message: `coordinator epoch ${marker.coordinatorEpoch} is behind ${entry.coordinatorEpoch}, the coordinator was replaced`,
    };
  }

  /** Updates the state with a batch at these offsets. */
  note(
    batch: ProducerBatch,
    position: { readonly startOffset: number; readonly endOffset: number; readonly nowMs: number },
  ): void {
    // Also use the batch's time: after a recovery with a clock that is far behind, producers must not expire when that clock is corrected.
    const entry = this.#touch(batch.producerId, batch.producerEpoch, Math.max(position.nowMs, batch.timestampMs));
    if (batch.isTransactional && entry.transactionStart < 0) {
      entry.transactionStart = position.startOffset;
      entry.transactionStartMs = position.nowMs;
      if (this.#open === noneOpen) this.#open = new Map();
      this.#open.set(batch.producerId, position.startOffset);
    }
    if (batch.baseSequence < 0) return;
    const { baseSequence, lastSequence, timestampMs } = batch;
    entry.batches.push({
      baseSequence,
      lastSequence,
      startOffset: position.startOffset,
      endOffset: position.endOffset,
      timestampMs,
    });
    if (entry.batches.length > PRODUCER_WINDOW_BATCHES) entry.batches.shift();
  }

  /** Updates the state with a marker. Returns the first offset of the transaction that it ends, or undefined. */
  noteMarker(marker: TransactionMarker, nowMs: number): number | undefined {
    this.#markerCount += 1;
    if (marker.producerId === resetProducerId) {
      this.#entries = noEntries;
      this.#open = noneOpen;
      this.#refused = undefined;
      this.#hasForgotten = true;
      return undefined;
    }
    const entry = this.#touch(marker.producerId, marker.producerEpoch, nowMs);
    entry.coordinatorEpoch = Math.max(entry.coordinatorEpoch, marker.coordinatorEpoch);
    const start = entry.transactionStart;
    entry.transactionStart = -1;
    this.#open.delete(marker.producerId);
    if (start < 0) return undefined;
    entry.ended = { startOffset: start, markerOffset: marker.offset };
    this.#ending ??= new EndingTransactions();
    this.#ending.add(start, marker.offset);
    return start;
  }

  /** Whether `expire` with this time, or `forgetEnded`, may remove a producer. */
  mayForget(beforeMs: number): boolean {
    if (this.#entries.size > ENDED_PRODUCERS_KEPT) return true;
    for (const { lastSeenMs } of this.#entries.values()) if (lastSeenMs <= beforeMs) return true;
    return false;
  }

  /** Removes producers without an open transaction that wrote nothing since `beforeMs`. */
  expire(beforeMs: number): number {
    let expired = 0;
    for (const entry of this.#entries.values()) {
      if (entry.lastSeenMs > beforeMs || entry.transactionStart >= 0) continue;
      this.#entries.delete(entry.producerId);
      expired += 1;
    }
    if (expired > 0) this.#hasForgotten = true;
    return expired;
  }

  /**
   * Removes the oldest producers whose epoch began with a committed marker before `beforeMs`, and has no batch. Each short-lived
   * transactional client leaves one. Nothing is lost: its next batch must have sequence 0, and needs the consent of its coordinator.
   */
  forgetEnded(beforeMs: number, highWatermark: number): void {
    if (this.#entries.size <= ENDED_PRODUCERS_KEPT) return;
    const ended: number[] = [];
    for (const entry of this.#entries.values()) {
      if (entry.batches.length > 0 || entry.transactionStart >= 0 || entry.lastSeenMs > beforeMs) continue;
      if ((entry.ended?.markerOffset ?? -1) < highWatermark) ended.push(entry.producerId);
    }
    for (const producerId of ended.slice(0, -ENDED_PRODUCERS_KEPT)) this.#entries.delete(producerId);
  }

  /**
   * The last batches of each producer that `current` still knows. Compaction must keep their headers: recovery and
   * followers read the producer's epoch and sequence numbers from them.
   */
  lastBatches(current: ProducerStates): ReadonlyMap<number, LastBatches> {
    const last = new Map<number, LastBatches>();
    for (const { producerId, epoch, batches } of this.#entries.values())
      if (current.#entries.has(producerId))
        last.set(producerId, { producerEpoch: epoch, endOffsets: batches.map(({ endOffset }) => endOffset) });
    return last;
  }

  describe(): ProducerDescription[] {
    return Array.from(this.#entries.values(), described);
  }

  describeOne(producerId: number): ProducerDescription | undefined {
    const entry = this.#entries.get(producerId);
    return entry && described(entry);
  }

  /** The complete state, for a snapshot. */
  toSnapshot(): ProducerSnapshot {
    const producers = Array.from(this.#entries.values(), (entry) => ({
      of: [entry.producerId, entry.epoch, entry.coordinatorEpoch, entry.transactionStart, entry.lastSeenMs],
      ...(entry.transactionStart >= 0 && { transactionStartMs: entry.transactionStartMs }),
      batches: entry.batches.map((batch) => [
        batch.baseSequence,
        batch.lastSequence,
        batch.startOffset,
        batch.endOffset,
        batch.timestampMs,
      ]),
    }));
    const ending = this.#ending?.rows ?? [];
    return { hasForgotten: this.#hasForgotten, producers, ...(ending.length > 0 && { ending }) };
  }

  static fromSnapshot(snapshot: ProducerSnapshot): ProducerStates {
    const states = new ProducerStates();
    states.#entries = new Map();
    states.#open = new Map();
    states.#hasForgotten = snapshot.hasForgotten;
    if (snapshot.ending !== undefined) states.#ending = new EndingTransactions(snapshot.ending);
    for (const { of, batches, transactionStartMs } of snapshot.producers) {
      const [producerId = -1, epoch = -1, coordinatorEpoch = -1, transactionStart = -1, lastSeenMs = -1] = of;
      const known = batches.map(
        ([baseSequence = -1, lastSequence = -1, startOffset = -1, endOffset = -1, time = -1]) => ({
          baseSequence,
          lastSequence,
          startOffset,
          endOffset,
          timestampMs: time,
        }),
      );
      states.#entries.set(producerId, {
        producerId,
        epoch,
        coordinatorEpoch,
        transactionStart,
        transactionStartMs: transactionStartMs ?? lastSeenMs,
        lastSeenMs,
        batches: known,
      });
    }
    const open = [...states.#entries.values()].filter((entry) => entry.transactionStart >= 0);
    open.sort((left, right) => left.transactionStart - right.transactionStart);
    for (const entry of open) states.#open.set(entry.producerId, entry.transactionStart);
    return states;
  }

  /**
   * A producer without a state may begin with any sequence number, because the topic may have been recreated, or the
   * state may have expired. Only one that has a new epoch for each transaction must start at 0.
   */
  #checkUnknown(batch: ProducerBatch, keepsSequence: boolean): SequenceVerdict {
    const first = this.#refused?.overtakenBy(batch);
    if (first !== undefined) return outOfOrder(batch, `${first.baseSequence} was refused and comes first`);
    if (batch.baseSequence <= 0 || !batch.isTransactional || keepsSequence || this.#hasForgotten) return next;
    return outOfOrder(batch, 'the log has no state of this transactional producer, so its first sequence must be 0');
  }

  /** The entry of a producer in this epoch. It becomes the most recently used one. */
  #touch(producerId: number, epoch: number, nowMs: number): ProducerEntry {
    const known = this.#entries.get(producerId);
    const entry = known ?? {
      producerId,
      epoch,
      coordinatorEpoch: -1,
      transactionStart: -1,
      transactionStartMs: -1,
      lastSeenMs: nowMs,
      batches: [],
    };
    if (this.#entries === noEntries) this.#entries = new Map();
    if (known === undefined) this.#refused?.forget(producerId);
    else this.#entries.delete(producerId);
    this.#entries.set(producerId, entry);
    entry.lastSeenMs = Math.max(entry.lastSeenMs, nowMs);
    if (epoch > entry.epoch) {
      entry.epoch = epoch;
      entry.batches = [];
    }
    if (this.#entries.size > PRODUCERS_MAX) this.#forgetOldest();
    return entry;
  }

  #forgetOldest(): void {
    for (const entry of this.#entries.values()) {
      if (entry.transactionStart >= 0) continue;
      this.#entries.delete(entry.producerId);
      this.#hasForgotten = true;
      return;
    }
  }
}

/** The states of all producers, in the form of a snapshot file. The columns are the fields above, in their order. */
export interface ProducerSnapshot {
  readonly hasForgotten: boolean;
  /** Missing if there are none. */
  readonly ending?: readonly EndingRow[];
  readonly producers: readonly {
    readonly of: readonly number[];
    /** Missing if no transaction is open, and in files of earlier releases. */
    readonly transactionStartMs?: number;
    readonly batches: readonly (readonly number[])[];
  }[];
}

function described(entry: ProducerEntry): ProducerDescription {
  return {
    producerId: entry.producerId,
    producerEpoch: entry.epoch,
    lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
    lastTimestampMs: entry.batches.at(-1)?.timestampMs ?? -1,
    coordinatorEpoch: entry.coordinatorEpoch,
    transactionStartOffset: entry.transactionStart,
  };
}
