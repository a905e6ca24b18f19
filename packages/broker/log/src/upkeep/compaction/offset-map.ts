/**
 * The latest offset of each key, by the hash of the key. Its size is fixed when it is created: 20 bytes for each slot,
 * in an open hash table with linear probing.
 */

/** A slot has the relative offset plus 1, where 0 means free, and then the four words of the hash. */
const slotWords = 5;
const loadFactor = 0.75;
const relativeMax = 0xffff_fffe;

export class OffsetMap {
  readonly #words: Uint32Array;
  readonly #slots: number;
  readonly #keysMax: number;
  readonly #baseOffset: number;
  #count = 0;

  /** `baseOffset` is the smallest offset that will be added. */
  constructor(keysMax: number, baseOffset: number) {
    this.#keysMax = keysMax;
    this.#baseOffset = baseOffset;
    this.#slots = Math.ceil(keysMax / loadFactor) + 1;
    this.#words = new Uint32Array(this.#slots * slotWords);
  }

  get count(): number {
    return this.#count;
  }

  /** Sets the latest offset of the key whose hash is in `words` at `at`. Returns false if there is no room for it. */
  put(words: Uint32Array, at: number, offset: number): boolean {
    const relative = offset - this.#baseOffset;
    if (relative > relativeMax) return false;
    const slot = this.#find(words, at);
    if (this.#words[slot] === 0) {
      if (this.#count === this.#keysMax) return false;
      this.#count += 1;
      for (let word = 0; word < slotWords - 1; word += 1) this.#words[slot + 1 + word] = words[at + word] as number;
    }
    this.#words[slot] = relative + 1;
    return true;
  }

  /** The latest offset of a key; -1 if it has none. */
  latest(words: Uint32Array, at: number): number {
    const stored = this.#words[this.#find(words, at)] as number;
    return stored === 0 ? -1 : this.#baseOffset + stored - 1;
  }

  /** The position of the key's slot, or of the free slot for it. */
  #find(words: Uint32Array, at: number): number {
    const table = this.#words;
    let slot = Math.floor(((words[at] as number) / 0x1_0000_0000) * this.#slots) * slotWords;
    while (table[slot] !== 0) {
      if (
        table[slot + 1] === words[at] &&
        table[slot + 2] === words[at + 1] &&
        table[slot + 3] === words[at + 2] &&
        table[slot + 4] === words[at + 3]
      )
        return slot;
      slot += slotWords;
      if (slot === table.length) slot = 0;
    }
    return slot;
  }
}
