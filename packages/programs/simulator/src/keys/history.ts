/**
 * What the clients have seen of the keys, and the rules for it. The log orders the records of a key. So appends are linearizable if each
 * stored one directly follows its expected position, and if no conflict reports an older position than one that was seen before its call.
 */
import type { Report, Violation } from '../checkers/violation.ts';

/** A tiered topic that keeps all records. */
export const eventsTopic = 'events';
/** A compacted topic. */
export const statesTopic = 'states';
export const keyNames: readonly string[] = ['a', 'b', 'c'];

/** The value of a record. */
export interface KeyEvent {
  /** Unique for each append or send. */
  readonly write: string;
  readonly part: number;
  readonly parts: number;
  /** Missing in a write without a condition; -1 for a new key. */
  readonly expected?: number;
}

export interface SeenRecord {
  readonly position: number;
  readonly value: KeyEvent;
}

export function textOf(records: readonly SeenRecord[]): string {
  return records.map(({ position, value }) => `${position}=${value.write}.${value.part} `).join('');
}

/** The *ledger* of one key of one topic: all records, conflicts and reads that clients have seen of it. */
export class KeyLedger {
  /** The writes that were refused or aborted. */
  readonly failed: Set<string> = new Set<string>();
  /** Reads from the first record on. */
  readonly reads: (readonly SeenRecord[])[] = [];
  /** The highest position that a client has seen. */
  position = -1;
  readonly #records = new Map<number, KeyEvent>();
  readonly #conflicts = new Set<number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  /** The record was acknowledged or read. */
  saw({ position, value }: SeenRecord): void {
    const known = this.#records.get(position) ?? value;
    if (known.write !== value.write || known.part !== value.part)
      this.#report('key-position', `position ${position} has ${known.write} and ${value.write}`);
    this.#records.set(position, value);
    this.position = Math.max(this.position, position);
  }

  /** Records a conflict, and checks the position that it reports. `seenBefore` is `this.position` when the append began. */
  conflicted(expected: number, position: number, seenBefore: number): void {
    if (position === expected || position < seenBefore)
      this.#report(
        'key-conflict',
        `an append after ${expected} conflicts with ${position}, and ${seenBefore} was seen before`,
      );
    this.#conflicts.add(position);
    this.position = Math.max(this.position, position);
  }

  /** Checks that no record is lost, and that reads and conflicts agree with `scanned`, the key's records in a final scan. */
  check(scanned: readonly SeenRecord[], isCompacted: boolean): void {
    for (const record of scanned) this.saw(record);
    const all = [...this.#records]
      .sort(([left], [right]) => left - right)
      .map(([position, value]) => ({ position, value }));
    this.#checkWrites(all, isCompacted);
    if ((scanned.at(-1)?.position ?? -1) !== this.position || (!isCompacted && all.length > scanned.length))
      this.#report(
        'key-lost',
        `clients have seen ${textOf(all)}up to ${this.position}, and the log has ${textOf(scanned)}`,
      );
    if (isCompacted) return;
    for (const read of this.reads)
      if (!textOf(scanned).startsWith(textOf(read)))
        this.#report('key-history', `${textOf(read)}is not the beginning of ${textOf(scanned)}`);
    for (const position of this.#conflicts)
      if (!this.#records.has(position))
        this.#report('key-conflict', `a conflict reported ${position}, which is no record of the key`);
  }

  /** Checks that each write is stored once, whole, and directly after its expected position, and that no failed write is stored. */
  #checkWrites(all: readonly SeenRecord[], isCompacted: boolean): void {
    const starts = new Map<string, number>();
    for (const [index, { position, value }] of all.entries()) {
      const { write, part, parts, expected } = value;
      const start = position - part;
      if (this.failed.has(write)) this.#report('key-failed-write', `${write} has failed, and is at ${position}`);
      if ((starts.get(write) ?? start) !== start)
        this.#report('key-duplicate', `${write} is at ${starts.get(write)} and ${start}`);
      if (starts.has(write)) continue;
      starts.set(write, start);
      const before = all[index - 1]?.position ?? -1;
      if (expected !== undefined && (isCompacted ? before > expected : before !== expected))
        this.#report('key-condition', `${write} at ${start} expected ${expected}, and follows ${before}`);
      if (!isCompacted && all[index + parts - 1]?.value.write !== write)
        this.#report('key-torn', `${write} lacks a record`);
    }
  }
}

export class KeyHistory {
  readonly #ledgers = new Map<string, KeyLedger>();
  readonly #violations = new Map<string, Violation>();

  get violations(): readonly Violation[] {
    return [...this.#violations.values()];
  }

  of(topic: string, key: string): KeyLedger {
    const name = `key ${key} of ${topic}`;
    return this.#ledgers.getOrInsertComputed(
      name,
      () => new KeyLedger((invariant, message) => this.report(invariant, `${name}: ${message}`)),
    );
  }

  /** Keeps the first violation of each invariant. */
  report(invariant: string, message: string): void {
    if (!this.#violations.has(invariant)) this.#violations.set(invariant, { invariant, message });
  }
}
