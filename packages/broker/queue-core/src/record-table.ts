/**
 * The state of each offset, in pages. A page exists only while one of its records is unfinished, so the size does not
 * depend on the distance between such records. Each offset has exactly one phase:
 *
 *   (read) ──▶ waiting ── due ──▶ available ── acquire ──▶ held ── accept ──▶ finished
 *                 ▲                   ▲                     │ └── reject, last delivery ──▶ dying ── letter ──▶ dead
 *                 └───── back-off ────┴── release, expiry ──┘                                                    │
 *                                     └────────────────────────────── redrive ───────────────────────────────────┘
 */
import { assert, countWhile } from '@ottla/base';
import { OffsetIndex } from './collections/offset-index.ts';
import { estimatedBytes, pageOffsets } from './limits.ts';
import type { ListedState } from './types.ts';

/** The numbers are stored. */
export const Phase = { finished: 0, available: 1, waiting: 2, held: 3, dying: 4, dead: 5 } as const;

/** Bits beside the phase. Only `suspect` is stored. */
export const Flag = {
  /** The last delivery may have failed because of another record. */
  suspect: 8,
  /** Key and delay must be read from the log. */
  unread: 16,
  /** The record is in the chain of its key. */
  linked: 32,
  /** The record is not the first in that chain. */
  blocked: 64,
  /** The record is unread, but known to have neither a key nor an id. */
  keyless: 128,
} as const;

export const phaseMask = 7;

/** Further bits of a record, in a column that a page has only if it needs it. The numbers are stored; see `storedTraits`. */
export const Trait = {
  /** The record's own limit of deliveries; 0 if it has none. */
  deliveriesMask: 0xff,
  /** A signed number of three bits. */
  priorityMask: 0x700,
  hasId: 0x800,
  /** It was added to run after the held record with its id. */
  keepsOneMore: 0x1000,
  /** It is not decided yet whether the record is a duplicate. */
  undecided: 0x2000,
  /** The time in the table replaces the delay in the log, because the record was postponed, promoted or redriven. */
  ownTime: 0x4000,
  /** The record is available, and waits for its id or for a limit of its key. */
  parked: 0x8000,
} as const;

/** Whether the record is unread, and may have a key. */
export const hasUnknownKey = (state: number): boolean => (state & (Flag.unread | Flag.keyless)) === Flag.unread;

/** The index of the page with this offset. */
export const pageOf = (offset: number): number => Math.floor(offset / pageOffsets);

interface Page {
  readonly startOffset: number;
  /** The states, then the delivery counts. */
  readonly bytes: Uint8Array;
  /** The number of states that are not 0. */
  used: number;
  isDirty: boolean;
  times: Float64Array | undefined;
  links: Float64Array | undefined;
  keys: Float64Array | undefined;
  traits: Uint16Array | undefined;
}

function moveBetween(from: OffsetIndex | undefined, to: OffsetIndex | undefined, offset: number): void {
  if (from === to) return;
  from?.delete(offset);
  to?.add(offset);
}

/** The stored part of a state. A first wait follows from the log, and a back-off begins with another change. */
function storedPart(state: number): number {
  const phase = state & phaseMask;
  return (phase === Phase.waiting ? Phase.available : phase) | (state & Flag.suspect);
}

export class RecordTable {
  /** The records in each state that users see. */
  readonly listed: Readonly<Record<ListedState, OffsetIndex>> = {
    ready: this.#newIndex(),
    blocked: this.#newIndex(),
    delayed: this.#newIndex(),
    active: this.#newIndex(),
    dying: this.#newIndex(),
    dead: this.#newIndex(),
  };
  /** By the numbers of `Phase`. */
  readonly #listedByPhase = [
    undefined,
    this.listed.ready,
    this.listed.delayed,
    this.listed.active,
    this.listed.dying,
    this.listed.dead,
  ];
  /** The indexes of the pages that differ from their stored form. */
  readonly #dirty = new Set<number>();
  readonly #pages = new Map<number, Page>();
  /** The same pages, ascending. */
  readonly #sorted: Page[] = [];
  /** The number of offsets with each state. */
  readonly #counts = new Int32Array(2 * Flag.keyless);
  /** The states that have occurred, which are few of the possible ones. */
  readonly #states = new Set<number>();
  /** The number of optional arrays (times, links, keys, traits) in all pages, for `bytes`. An array of traits counts as half. */
  #columns = 0;
  #parked = 0;
  #timedPages = 0;
  #begun = 0;
  #cachedPage: Page | undefined;

  get bytes(): number {
    return this.#pages.size * estimatedBytes.page + this.#columns * estimatedBytes.column;
  }

  /** The memory of the pages with times. */
  get timedBytes(): number {
    return this.#timedPages * (estimatedBytes.page + estimatedBytes.column);
  }

  get isDirty(): boolean {
    return this.#dirty.size > 0;
  }

  /** The number of records that have had a delivery, with the dead ones. */
  get begun(): number {
    return this.#begun;
  }

  get parked(): number {
    return this.#parked;
  }

  /** The number of offsets whose state passes the test. State 0 is not counted. */
  count(test: (state: number) => boolean): number {
    let sum = 0;
    for (const state of this.#states) {
      const count = this.#counts[state] as number;
      if (count > 0 && test(state)) sum += count;
    }
    return sum;
  }

  /** A phase with flags. */
  state(offset: number): number {
    const page = this.#find(offset);
    return page === undefined ? 0 : (page.bytes[offset - page.startOffset] as number);
  }

  phase(offset: number): number {
    return this.state(offset) & phaseMask;
  }

  /** State 0 forgets the offset. */
  setState(offset: number, state: number): void {
    const page = this.#find(offset) ?? this.#create(pageOf(offset));
    const at = offset - page.startOffset;
    const before = page.bytes[at] as number;
    const traits = page.traits?.[at] ?? 0;
    moveBetween(this.#indexOf(before, traits), this.#indexOf(state, traits), offset);
    page.bytes[at] = state;
    if (state === 0) this.setDeliveries(offset, 0);
    if (state === 0 && page.traits !== undefined) this.setTraits(offset, 0);
    if (before !== 0) (this.#counts[before] as number) -= 1;
    if (state !== 0 && this.#counts[state] === 0) this.#states.add(state);
    if (state !== 0) (this.#counts[state] as number) += 1;
    page.used += Number(state !== 0) - Number(before !== 0);
    if (!page.isDirty && storedPart(before) !== storedPart(state)) this.markDirty(pageOf(offset));
    if (page.used === 0) this.#remove(page);
  }

  /** Keeps the flags. */
  setPhase(offset: number, phase: number): void {
    this.setState(offset, (this.state(offset) & ~phaseMask) | phase);
  }

  deliveries(offset: number): number {
    const page = this.#find(offset);
    return page === undefined ? 0 : (page.bytes[pageOffsets + offset - page.startOffset] as number);
  }

  /** This and the following setters are for offsets that have a state. They accompany a change of the phase. */
  setDeliveries(offset: number, deliveries: number): void {
    const page = this.#find(offset) as Page;
    const at = pageOffsets + offset - page.startOffset;
    assert(deliveries >= 0 && deliveries <= 255, 'the number of deliveries fits into a byte');
    this.#begun += Number(deliveries > 0) - Number(page.bytes[at] !== 0);
    page.bytes[at] = deliveries;
  }

  /**
   * A wall time, by the phase of the record:
   *
   * - waiting, available: when it becomes or became due; 0 if that is in the log
   * - dying: when it has failed for good
   * - dead: the end of the time in which it can be redriven
   */
  time(offset: number): number {
    return this.#find(offset)?.times?.[offset % pageOffsets] ?? 0;
  }

  setTime(offset: number, wallMs: number): void {
    const page = this.#find(offset) as Page;
    this.#timedPages += Number(page.times === undefined);
    page.times ??= this.#column();
    page.times[offset - page.startOffset] = wallMs;
  }

  traits(offset: number): number {
    return this.#find(offset)?.traits?.[offset % pageOffsets] ?? 0;
  }

  setTraits(offset: number, traits: number): void {
    const changed = this.traits(offset) ^ traits;
    if (changed === 0) return;
    const page = this.#find(offset) as Page;
    if (page.traits === undefined) this.#columns += 0.5;
    page.traits ??= new Uint16Array(pageOffsets);
    page.traits[offset - page.startOffset] = traits;
    const state = this.state(offset);
    moveBetween(this.#indexOf(state, traits ^ changed), this.#indexOf(state, traits), offset);
    if ((changed & Trait.parked) !== 0) this.#parked += (traits & Trait.parked) === 0 ? -1 : 1;
    if ((changed & (Trait.undecided | Trait.ownTime)) !== 0) this.markDirty(pageOf(offset));
  }

  has(offset: number, trait: number): boolean {
    return (this.traits(offset) & trait) !== 0;
  }

  setTrait(offset: number, trait: number, isSet: boolean): void {
    this.setTraits(offset, isSet ? this.traits(offset) | trait : this.traits(offset) & ~trait);
  }

  /** Whether a record in the page of this offset has the trait. */
  pageHas(offset: number, trait: number): boolean {
    return this.#find(offset)?.traits?.some((traits) => (traits & trait) !== 0) === true;
  }

  /** The shifts extract the bits of `Trait.priorityMask` with their sign. */
  priority(offset: number): number {
    return (this.traits(offset) << 21) >> 29;
  }

  /** Whether a wait of the record ends at `time`. Otherwise its end is in the log. */
  hasOwnTime(offset: number): boolean {
    return this.deliveries(offset) > 0 || this.has(offset, Trait.ownTime);
  }

  /** The hash of the key; -1 if there is none. Only a group that limits keys has it. */
  key(offset: number): number {
    return (this.#find(offset)?.keys?.[offset % pageOffsets] ?? 0) - 1;
  }

  setKey(offset: number, key: number): void {
    const page = this.#find(offset) as Page;
    page.keys ??= this.#column();
    page.keys[offset - page.startOffset] = key + 1;
  }

  /** See `KeyChains`. */
  link(offset: number): number {
    return this.#find(offset)?.links?.[offset % pageOffsets] ?? 0;
  }

  setLink(offset: number, link: number): void {
    const page = this.#find(offset) as Page;
    page.links ??= this.#column();
    page.links[offset - page.startOffset] = link;
  }

  /** The first offset from `fromOffset` on that has a state and passes the test; Infinity if there is none. The search may end at `untilOffset`. */
  first(
    fromOffset: number,
    test: (state: number, deliveries: number) => boolean,
    untilOffset: number = Infinity,
  ): number {
    for (let index = this.#sortedIndexOf(fromOffset); index < this.#sorted.length; index += 1) {
      const { startOffset, bytes } = this.#sorted[index] as Page;
      if (startOffset >= untilOffset) break;
      for (let at = Math.max(0, fromOffset - startOffset); at < pageOffsets; at += 1) {
        const state = bytes[at] as number;
        if (state !== 0 && test(state, bytes[pageOffsets + at] as number)) return startOffset + at;
      }
    }
    return Infinity;
  }

  markDirty(index: number): void {
    this.#dirty.add(index);
    const page = this.#pages.get(index);
    if (page !== undefined) page.isDirty = true;
  }

  markClean(index: number): void {
    this.#dirty.delete(index);
    const page = this.#pages.get(index);
    if (page !== undefined) page.isDirty = false;
  }

  /** Ascending. */
  dirtyPages(): number[] {
    return [...this.#dirty].sort((one, other) => one - other);
  }

  #newIndex(): OffsetIndex {
    const index: OffsetIndex = new OffsetIndex(
      (offset) => this.#indexOf(this.state(offset), this.traits(offset)) === index,
    );
    return index;
  }

  #indexOf(state: number, traits: number): OffsetIndex | undefined {
    const phase = state & phaseMask;
    const isBlocked = (state & Flag.blocked) !== 0 || (traits & Trait.parked) !== 0;
    return phase === Phase.available && isBlocked ? this.listed.blocked : this.#listedByPhase[phase];
  }

  #find(offset: number): Page | undefined {
    const last = this.#cachedPage;
    if (last !== undefined && offset >= last.startOffset && offset < last.startOffset + pageOffsets) return last;
    this.#cachedPage = this.#pages.get(pageOf(offset));
    return this.#cachedPage;
  }

  /** The index in `#sorted` of the first page that ends above the offset. */
  #sortedIndexOf(offset: number): number {
    const pages = this.#sorted;
    return countWhile(pages.length, (index) => (pages[index] as Page).startOffset + pageOffsets <= offset);
  }

  #create(index: number): Page {
    const startOffset = index * pageOffsets;
    const bytes = new Uint8Array(2 * pageOffsets);
    const page: Page = {
      startOffset,
      bytes,
      used: 0,
      isDirty: false,
      times: undefined,
      links: undefined,
      keys: undefined,
      traits: undefined,
    };
    this.#pages.set(index, page);
    this.#sorted.splice(this.#sortedIndexOf(startOffset), 0, page);
    return page;
  }

  #remove(page: Page): void {
    this.#pages.delete(pageOf(page.startOffset));
    this.#sorted.splice(this.#sortedIndexOf(page.startOffset), 1);
    this.#columns -= Number(page.times !== undefined) + Number(page.links !== undefined);
    this.#columns -= Number(page.keys !== undefined) + 0.5 * Number(page.traits !== undefined);
    this.#timedPages -= Number(page.times !== undefined);
    this.#cachedPage = undefined;
  }

  #column(): Float64Array {
    this.#columns += 1;
    return new Float64Array(pageOffsets);
  }
}
