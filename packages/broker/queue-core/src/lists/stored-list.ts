/**
 * A persistent list in a queue's state, such as its events or failures, in the order of creation. The state is stored in numbered pages.
 * Those of lists are written together with those of the records, so a job's result is stored with its completion.
 * A page is a JSON array with the values of each entry. Its index is `kind * indexesPerList + sequence / listPageEntries`, rounded down.
 */
import { assert } from '@ottla/base';
import { estimatedBytes, listPageBytesMax, listPageEntries } from '../limits.ts';
import type { StoredPage } from '../types.ts';
import { decoder, encoder } from './utf8.ts';

/** The kinds of lists. The numbers are stored, and lists are loaded in their order: `takenIds` needs `moves` to be loaded first. */
export const ListKind = {
  events: 1,
  notes: 2,
  queueWindows: 3,
  keyWindows: 4,
  failures: 5,
  moves: 6,
  takenIds: 7,
  unseen: 8,
  gaps: 9,
  excluded: 10,
  checkpoints: 11,
} as const;

export const indexesPerList: number = 2 ** 45;

/** The `ListKind` of a page index; 0 for a page of record states. */
export const listKindOf = (index: number): number => Math.floor(index / indexesPerList);

interface Sequenced {
  readonly sequence: number;
}

export class StoredList<Entry extends Sequenced> {
  readonly kind: number;
  /** The indexes of the pages that differ from their stored form. */
  readonly dirty: Set<number> = new Set();
  /** Ascending. No page is empty. */
  readonly #pages = new Map<number, Entry[]>();
  /** The names of the stored values in their order, each with the value of the sample. */
  readonly #fields: readonly (readonly [name: string, sample: unknown])[];
  /** The number of values that every stored entry has. */
  readonly #requiredFields: number;
  #nextSequence = 0;
  /** The estimated memory of all that was added to the last page. */
  #lastPageBytes = 0;
  #size = 0;
  #bytes = 0;

  /**
   * The fields of `sample` are stored, in its order. They are numbers and texts. The last `optionalFields` were added by a later
   * feature level, and are left out while they have the sample's value.
   */
  constructor(kind: number, sample: Entry, optionalFields = 0) {
    this.kind = kind;
    this.#fields = Object.entries(sample);
    this.#requiredFields = this.#fields.length - optionalFields;
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Above the sequences of all entries. */
  get nextSequence(): number {
    return this.#nextSequence;
  }

  get first(): Entry | undefined {
    return this.#size === 0 ? undefined : this.#pages.values().next().value?.[0];
  }

  at(sequence: number): Entry | undefined {
    return this.#pages.get(this.#indexOf(sequence))?.find((entry) => entry.sequence === sequence);
  }

  /** The entries from this sequence on. */
  *from(sequence: number): Generator<Entry> {
    // Most readers need only the first pages, which are found without a search unless there is a gap before them.
    let nextIndex = this.#indexOf(sequence);
    for (; this.#pages.has(nextIndex); nextIndex += 1)
      yield* (this.#pages.get(nextIndex) as Entry[]).filter((entry) => entry.sequence >= sequence);
    if (nextIndex > this.#indexOf(this.#nextSequence - 1)) return;
    for (const [index, page] of this.#pages) if (index > nextIndex) yield* [...page];
  }

  append(values: Omit<Entry, 'sequence'>): Entry {
    let sequence = this.#nextSequence;
    const isPageFull = this.#lastPageBytes >= listPageBytesMax && this.#size > 1;
    if (isPageFull) sequence = listPageEntries * Math.ceil(sequence / listPageEntries);
    const entry = { ...values, sequence } as Entry;
    this.#add(entry);
    this.dirty.add(this.#indexOf(sequence));
    return entry;
  }

  /** Changes an entry, which must be in the list. */
  update(entry: Entry, values: Partial<Omit<Entry, 'sequence'>>): void {
    this.#bytes -= bytesOf(entry);
    this.#bytes += bytesOf(Object.assign(entry, values));
    this.dirty.add(this.#indexOf(entry.sequence));
  }

  delete(entry: Entry): void {
    const index = this.#indexOf(entry.sequence);
    const page = this.#pages.get(index) ?? [];
    const position = page.indexOf(entry);
    assert(position >= 0, 'a deleted entry is in its list');
    page.splice(position, 1);
    if (page.length === 0) this.#pages.delete(index);
    this.#size -= 1;
    this.#bytes -= bytesOf(entry);
    this.dirty.add(index);
  }

  encode(index: number): Uint8Array {
    const rows = this.#pages.get(index)?.map((entry) => this.#rowOf(entry));
    return encoder.encode(rows === undefined ? '' : JSON.stringify(rows));
  }

  /** Adds a stored page behind the earlier ones, and returns its entries. Undefined if it cannot be read. */
  restore({ index, bytes }: StoredPage): Entry[] | undefined {
    const rows = parseJson(decoder.decode(bytes));
    if (!Array.isArray(rows)) return undefined;
    const entries: Entry[] = [];
    for (const row of rows as unknown[]) {
      if (!Array.isArray(row) || row.length < this.#requiredFields) return undefined;
      row.push(...this.#fields.slice(row.length).map(([, sample]) => sample));
      if (this.#fields.some(([, sample], at) => typeof row[at] !== typeof sample)) return undefined;
      const entry = Object.fromEntries(
        this.#fields.map(([name], at) => [name, row[at] as unknown]),
      ) as unknown as Entry;
      if (entry.sequence < this.#nextSequence || this.#indexOf(entry.sequence) !== index) return undefined;
      this.#add(entry);
      entries.push(entry);
    }
    return entries;
  }

  #rowOf(entry: Entry): unknown[] {
    const row: unknown[] = this.#fields.map(([name]) => entry[name as keyof Entry]);
    while (row.length > this.#requiredFields && row.at(-1) === this.#fields[row.length - 1]?.[1]) row.pop();
    return row;
  }

  #add(entry: Entry): void {
    const index = this.#indexOf(entry.sequence);
    const page = this.#pages.getOrInsert(index, []);
    page.push(entry);
    this.#nextSequence = entry.sequence + 1;
    this.#size += 1;
    const bytes = bytesOf(entry);
    this.#bytes += bytes;
    this.#lastPageBytes = bytes + (page.length === 1 ? 0 : this.#lastPageBytes);
  }

  #indexOf(sequence: number): number {
    return this.kind * indexesPerList + Math.floor(sequence / listPageEntries);
  }
}

/** The estimated memory of an entry. */
export function bytesOf(entry: object): number {
  let bytes: number = estimatedBytes.entry;
  for (const value of Object.values(entry)) if (typeof value === 'string') bytes += 2 * value.length;
  return bytes;
}

/** Parses JSON; undefined if the text is invalid. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
