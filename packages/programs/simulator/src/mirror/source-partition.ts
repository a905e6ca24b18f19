/** Writes to one partition of the source, and remembers all that it has ever committed. The checks compare the mirror with that. */
import type { Offset } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { SeededRandomness } from '@ottla/testing';
import type { Violation } from '../checkers/violation.ts';
import { appendMarker, appendRecords, type Contents } from './batches.ts';

/** A record or a marker. */
interface Entry {
  /** Undefined for a marker. */
  readonly key: string | undefined;
  readonly value: string;
  /** The producer, if it is transactional. */
  readonly transactionOf: number | undefined;
}

const transactionalIds = [2, 3];
/** The first ids that any cluster allocates. */
export const producerIds: readonly number[] = [0, 1, ...transactionalIds];

export class SourcePartition {
  readonly topic: string;
  readonly index: number;
  readonly #isCompacted: boolean;
  /** All appended entries, committed or not, by offset and leader epoch. */
  readonly #appended = new Map<string, Entry>();
  /** The committed entries, by offset. */
  readonly #committed: Entry[] = [];
  #writes = 0;
  #deletedEnd = 0;
  /** The value of `#deletedEnd` when the mirror was promoted. Later deletions must not reach it. */
  #followedEnd = Infinity;

  constructor(topic: string, index: number, isCompacted: boolean) {
    this.topic = topic;
    this.index = index;
    this.#isCompacted = isCompacted;
  }

  get endOffset(): number {
    return this.#committed.length;
  }

  /** Learns which appends are committed. */
  observe({ log, highWatermark }: Partition): void {
    for (let offset = this.endOffset; offset < highWatermark; offset += 1) {
      const entry = this.#appended.get(`${offset} ${log.epochOfOffset(offset as Offset)}`);
      if (entry === undefined) return;
      this.#committed.push(entry);
    }
  }

  write(leader: Partition, chance: SeededRandomness, timestampMs: number): void {
    const producerId = chance.pick([undefined, ...producerIds, ...transactionalIds]);
    const transactionOf = transactionalIds.find((id) => id === producerId);
    const { endOffset } = leader.log;
    const note = (offset: number, key: string | undefined, value: string): void =>
      void this.#appended.set(`${offset} ${leader.leaderEpoch}`, { key, value, transactionOf });
    if (transactionOf !== undefined && chance.chance(0.35)) {
      const kind = chance.pick(['commit', 'abort'] as const);
      if (appendMarker(leader, transactionOf, kind, timestampMs).kind === 'appended') note(endOffset, undefined, kind);
      return;
    }
    const records = Array.from(
      { length: chance.between(1, 4) },
      () => [`k${chance.below(12)}`, String(this.#writes++).padEnd(60, '.')] as const,
    );
    const outcome = appendRecords(leader, {
      records,
      timestampMs,
      producerId,
      transactional: transactionOf !== undefined,
    });
    if (outcome.kind === 'appended')
      for (const [at, [key, value]] of records.entries()) note(endOffset + at, key, value);
  }

  /** Deletes all records, or those up to any offset, which is often inside a batch. */
  deleteSome(leader: Partition, chance: SeededRandomness): void {
    const end = Math.min(leader.highWatermark, this.endOffset);
    const offset = chance.pick([end, Math.max(0, end - 3), chance.between(0, end)]);
    void this.deleteBefore(leader, offset);
  }

  async deleteBefore(leader: Partition, offset: number): Promise<void> {
    this.#deletedEnd = Math.max(this.#deletedEnd, offset);
    // A faulty disk may refuse it, and the checks allow both outcomes.
    await leader.deleteRecordsBefore(offset as Offset).catch(() => undefined);
  }

  notePromoted(): void {
    this.#followedEnd = this.#deletedEnd;
  }

  /** Compares a replica of the mirror with the source, and returns the first violation. From `copiedEnd` on, it has its own records. */
  check(copy: Contents, copiedEnd: number): Violation | undefined {
    const violation = (invariant: string, text: string): Violation => ({
      invariant,
      message: `${this.topic}-${this.index}: ${text}`,
    });
    const startMax = Math.min(this.#deletedEnd, this.#followedEnd);
    if (copy.startOffset > startMax)
      return violation('mirror-start', `the copy starts at ${copy.startOffset}, the source at most at ${startMax}`);
    // The copy may have a marker whose commit on the source was not observed yet.
    const isAhead = Math.min(copy.endOffset, copiedEnd) > this.endOffset;
    for (const [offset, entry] of this.#committed.slice(0, Math.min(copy.endOffset, copiedEnd)).entries()) {
      if (offset < copy.startOffset) continue;
      const value = copy.values.get(offset);
      // In place of deleted records, the copy may have a gap with a marker at its end.
      if (offset < startMax && (value === undefined || value === 'abort')) continue;
      if (value === undefined && this.#mayBeCompacted(offset, entry, copiedEnd)) continue;
      if (value !== entry.value)
        return violation(
          'mirror-equal-offsets',
          `offset ${offset} has ${value ?? 'nothing'}, the source had ${entry.value}`,
        );
      if (entry.key === undefined || offset >= copy.stableOffset || isAhead) continue;
      const isCommitted = this.#outcomeOf(offset, entry, copiedEnd) === 'commit';
      if (copy.visible.has(offset) !== isCommitted)
        return violation(
          'mirror-read-committed',
          `offset ${offset} is ${isCommitted ? 'committed, but hidden' : 'visible, but not committed'}`,
        );
    }
    return undefined;
  }

  /** Whether the source has a transaction that is open, and began at or before this offset. */
  isOpenAt(offset: number): boolean {
    return this.#committed.some(
      (entry, at) => at <= offset && entry.key !== undefined && this.#outcomeOf(at, entry) === undefined,
    );
  }

  /** Whether compaction may have removed this entry. Markers stay, because no run lasts for `delete.retention.ms`. */
  #mayBeCompacted(offset: number, entry: Entry, copiedEnd: number): boolean {
    if (!this.#isCompacted || entry.key === undefined) return false;
    if (this.#outcomeOf(offset, entry, copiedEnd) !== 'commit') return true;
    return this.#committed.some(
      (later, at) => at > offset && later.key === entry.key && this.#outcomeOf(at, later) === 'commit',
    );
  }

  /** `commit` or `abort` for the record's transaction; undefined if it is still open at `endOffset`. */
  #outcomeOf(offset: number, { transactionOf }: Entry, endOffset = Infinity): string | undefined {
    if (transactionOf === undefined) return 'commit';
    return this.#committed
      .slice(offset, endOffset)
      .find((later) => later.key === undefined && later.transactionOf === transactionOf)?.value;
  }
}
