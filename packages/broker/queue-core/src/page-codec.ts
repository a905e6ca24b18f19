/**
 * The stored form of a page: a byte with its kind, then runs of equal records. All numbers are unsigned varints.
 *
 *   run: offsets skipped since the last run, length, phase | suspect | cancelled | worker | reserved | stalls | since, deliveries,
 *        if the kind has `traits`: the traits
 *        with `worker`: the id of the worker
 *        with `stalls`: twice their count, plus 1 if the last handler has stalled
 *        with `since`: the wall time at which an available record became due, or a dead one died
 *        waiting and dead: the wall time
 *        dying: the kind of the cause, the length of the reason, its bytes
 *
 * The kind is a set of bits. `keyless` states that no unfinished record of the page has a key, and `ids` that one may have an id.
 * `traits` and `ids` occur from feature level 10 on, and `cancelled`, which only a held record has, from level 12 on.
 * A held record can have `worker`, and then also `reserved`, from level 13 on. `stalls` occurs from level 14 on, and `since` from 15 on.
 *
 * A record that waits for its first delivery is stored as available, because its time is in the log. So a page of
 * delayed records has 6 bytes.
 */
import { pageOffsets } from './limits.ts';
import { Flag, hasUnknownKey, Phase, phaseMask, type RecordTable, Trait } from './record-table.ts';
import { readsKeys } from './rules.ts';
import type { Locks } from './state/locks.ts';
import type { Records } from './state/records.ts';
import type { RecordStalls } from './state/stalls.ts';
import { type Cause, causeKinds, type QueueRules, type StoredPage } from './types.ts';

export interface StoredRun {
  readonly startOffset: number;
  length: number;
  readonly state: number;
  readonly deliveries: number;
  readonly traits: number;
  readonly wallMs: number;
  /** 0 if it is not stored. */
  readonly sinceMs: number;
  readonly cause: Cause | undefined;
  readonly isCancelled: boolean;
  readonly workerId: number | undefined;
  readonly isReserved: boolean;
  readonly stalls: RecordStalls | undefined;
}

const Kind = { keyless: 1, traits: 2, ids: 4, all: 7 } as const;
/** Bits of the stored state of a held run. */
const Held = { cancelled: 16, worker: 32, reserved: 64, all: 112 } as const;
/** A bit of the stored state in any phase. */
const stallsBit = 128;
/** A bit of the stored state of an available or dead run. */
const sinceBit = 256;

const mayHaveKey = (state: number): boolean => (state & Flag.linked) !== 0 || hasUnknownKey(state);

/** Whether the records of the page must be read before a newer one with a key or id can be delivered. */
export function needsKeys({ bytes: [kind = 0] }: StoredPage, rules: QueueRules): boolean {
  return (kind & Kind.ids) !== 0 || (readsKeys(rules) && (kind & Kind.keyless) === 0);
}

/**
 * The stored form of a page; empty if all its records are finished. Without `hasRoom`, the reasons of dying records are left out. The next
 * leader then writes a general one.
 */
export function encodePage(records: Records, locks: Locks, index: number, hasRoom: boolean): Uint8Array {
  const { table, rules } = records;
  const [pageStart, pageEnd] = [index * pageOffsets, (index + 1) * pageOffsets];
  if (table.first(pageStart, () => true, pageEnd) >= pageEnd) return new Uint8Array(0);
  const runs = runsOf(records, locks, pageStart);
  const kind = kindOf(table, rules, pageStart, runs);
  const bytes: number[] = runs.length === 0 ? [] : [kind];
  let endOffset = index * pageOffsets;
  for (const {
    startOffset,
    length,
    state,
    deliveries,
    traits,
    wallMs,
    sinceMs,
    cause,
    isCancelled,
    workerId,
    isReserved,
    stalls,
  } of runs) {
    const storedState =
      state |
      (isCancelled ? Held.cancelled : 0) |
      (workerId === undefined ? 0 : Held.worker) |
      (isReserved ? Held.reserved : 0) |
      (stalls === undefined ? 0 : stallsBit) |
      (sinceMs > 0 ? sinceBit : 0);
    for (const value of [startOffset - endOffset, length, storedState, deliveries]) writeNumber(bytes, value);
    if ((kind & Kind.traits) !== 0) writeNumber(bytes, traits);
    if (workerId !== undefined) writeNumber(bytes, workerId);
    if (stalls !== undefined) writeNumber(bytes, 2 * stalls.count + Number(stalls.isLatest));
    if (sinceMs > 0) writeNumber(bytes, sinceMs);
    if (hasTime(state)) writeNumber(bytes, wallMs);
    if (cause !== undefined) {
      writeNumber(bytes, causeKinds.indexOf(cause.kind));
      writeNumber(bytes, hasRoom ? cause.reason.length : 0);
      if (hasRoom) bytes.push(...cause.reason);
    }
    endOffset = startOffset + length;
  }
  return Uint8Array.from(bytes);
}

function kindOf(table: RecordTable, rules: QueueRules, pageStart: number, runs: readonly StoredRun[]): number {
  const pageEnd = pageStart + pageOffsets;
  const has = (test: (state: number) => boolean): boolean => table.first(pageStart, test, pageEnd) < pageEnd;
  // Only order by key notes which records have a key.
  const isKeyless = rules.ordersByKey && !has(mayHaveKey);
  const mayHaveIds = table.pageHas(pageStart, Trait.hasId) || (rules.readsOptions && has(hasUnknownKey));
  const hasTraits = runs.some(({ traits }) => traits !== 0);
  return (isKeyless ? Kind.keyless : 0) | (mayHaveIds ? Kind.ids : 0) | (hasTraits ? Kind.traits : 0);
}

/** The options of a record without a delivery are read from the log again, so a backlog of mixed priorities stays one run. */
function storedTraits(traits: number, deliveries: number): number {
  return traits & (deliveries > 0 ? ~Trait.parked : Trait.undecided | Trait.ownTime);
}

/** Undefined if the bytes are not a page of a known kind. */
export function decodePage({ index, bytes }: StoredPage): StoredRun[] | undefined {
  const [pageKind = 0] = bytes;
  if (pageKind > Kind.all) return undefined;
  let at = 1;
  const read = (): number => {
    let value = 0;
    for (let scale = 1; at < bytes.length && scale <= 2 ** 49; scale *= 128) {
      const byte = bytes[at++] as number;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
    return Number.NaN;
  };
  const runs: StoredRun[] = [];
  for (let endOffset = index * pageOffsets; at < bytes.length;) {
    const [startOffset, length, storedState, deliveries] = [endOffset + read(), read(), read(), read()];
    const heldBits = (storedState & phaseMask) === Phase.held ? storedState & Held.all : 0;
    const isCancelled = (heldBits & Held.cancelled) !== 0;
    const isReserved = (heldBits & Held.reserved) !== 0;
    const state = storedState - heldBits - (storedState & (stallsBit | sinceBit));
    const traits = (pageKind & Kind.traits) === 0 ? 0 : read();
    const workerId = (heldBits & Held.worker) === 0 ? undefined : read();
    const stalls = (storedState & stallsBit) === 0 ? undefined : stallsOf(read());
    const sinceMs = (storedState & sinceBit) === 0 ? 0 : read();
    const phase = state & ~Flag.suspect;
    const wallMs = hasTime(state) ? read() : 0;
    let cause: Cause | undefined;
    if (phase === Phase.dying) {
      const [kind, reasonBytes] = [causeKinds[read()], read()];
      if (kind === undefined || !(at + reasonBytes <= bytes.length)) return undefined;
      cause = { kind, reason: Uint8Array.from(bytes.subarray(at, at + reasonBytes)) };
      at += reasonBytes;
    }
    endOffset = startOffset + length;
    const fits = endOffset <= (index + 1) * pageOffsets && deliveries <= 255 && wallMs >= 0 && traits < Trait.parked;
    if (!fits || phase < Phase.available || phase > Phase.dead) return undefined;
    if (phase === Phase.held && (deliveries === 0 || Number.isNaN(workerId))) return undefined;
    if (Number.isNaN(stalls?.count) || Number.isNaN(sinceMs)) return undefined;
    runs.push({
      startOffset,
      length,
      state,
      deliveries,
      traits,
      wallMs,
      sinceMs,
      cause,
      isCancelled,
      workerId,
      isReserved,
      stalls,
    });
  }
  return runs;
}

function stallsOf(stored: number): RecordStalls {
  return { count: Math.floor(stored / 2), isLatest: stored % 2 === 1 };
}

function hasTime(state: number): boolean {
  return (state & phaseMask) === Phase.waiting || (state & phaseMask) === Phase.dead;
}

function sinceMsOf({ table, deaths }: Records, offset: number, phase: number): number {
  if (phase === Phase.dead) return deaths.of(offset) as number;
  return phase === Phase.available && table.hasOwnTime(offset) ? table.time(offset) : 0;
}

/** Groups the unfinished and dead records of a page into runs of neighbours whose stored fields are equal. */
function runsOf(records: Records, locks: Locks, pageStart: number): StoredRun[] {
  const { table, causes, cancellations, rules } = records;
  const runs: StoredRun[] = [];
  let last: StoredRun | undefined;
  for (let offset = pageStart; offset < pageStart + pageOffsets; offset += 1) {
    let state = table.state(offset) & (phaseMask | Flag.suspect);
    if ((state & phaseMask) === Phase.finished) {
      last = undefined;
      continue;
    }
    const deliveries = table.deliveries(offset);
    const traits = storedTraits(table.traits(offset), deliveries);
    if ((state & phaseMask) === Phase.waiting && !table.hasOwnTime(offset)) state = Phase.available;
    const wallMs = hasTime(state) ? table.time(offset) : 0;
    const sinceMs = rules.storesTimes ? sinceMsOf(records, offset, state & phaseMask) : 0;
    const cause = (state & phaseMask) === Phase.dying ? causes.get(offset) : undefined;
    const isCancelled = cancellations.has(offset);
    const lock = rules.storesWorkers && (state & phaseMask) === Phase.held ? locks.of(offset) : undefined;
    const workerId = lock?.workerId || undefined;
    const isReserved = lock?.isReserved === true;
    const stalls = records.stalls.of(offset);
    if (
      last?.state === state &&
      last.deliveries === deliveries &&
      last.traits === traits &&
      last.wallMs === wallMs &&
      last.sinceMs === sinceMs &&
      last.cause === cause &&
      last.isCancelled === isCancelled &&
      last.workerId === workerId &&
      last.isReserved === isReserved &&
      last.stalls === stalls
    ) {
      last.length += 1;
    } else {
      last = {
        startOffset: offset,
        length: 1,
        state,
        deliveries,
        traits,
        wallMs,
        sinceMs,
        cause,
        isCancelled,
        workerId,
        isReserved,
        stalls,
      };
      runs.push(last);
    }
  }
  return runs;
}

function writeNumber(bytes: number[], value: number): void {
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  bytes.push(rest);
}
