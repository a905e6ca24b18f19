import type { ModelState } from './model.ts';

const wordCount = 3;
const firstCapacity = 2 ** 16;

/** States, each once, in the order in which they were found. A state takes three words, and its id is its index. */
export class StateSet {
  #size = 0;
  #words = new Uint32Array(firstCapacity * wordCount);
  #parents = new Uint32Array(firstCapacity);
  /** Ids of states by hash, plus one; 0 is free. There are at least twice as many as states. */
  #slots = new Uint32Array(firstCapacity * 2);

  get size(): number {
    return this.#size;
  }

  /** Adds a state that was reached from another one, if it is new. Returns its id. */
  add(state: ModelState, parent: number): number {
    if (this.#size * 2 >= this.#slots.length) this.#grow();
    const slot = this.#slotOf(state);
    const known = this.#slots[slot]!;
    if (known > 0) return known - 1;
    const stateId = this.#size;
    this.#size += 1;
    this.#slots[slot] = this.#size;
    this.#words.set(wordsOf(state), stateId * wordCount);
    this.#parents[stateId] = parent;
    return stateId;
  }

  /** The id of a state; -1 if it is not here. */
  find(state: ModelState): number {
    return this.#slots[this.#slotOf(state)]! - 1;
  }

  at(stateId: number): ModelState {
    const first = stateId * wordCount;
    const clients = this.#words[first + 1]!;
    return {
      group: this.#words[first]!,
      clients: [clients & 0x7fff, (clients >>> 15) & 0x7fff, this.#words[first + 2]!],
    };
  }

  /** The ids on the way from the first state to this one. */
  wayTo(stateId: number): number[] {
    const way = [stateId];
    for (let at = stateId; at > 0; way.unshift(at)) at = this.#parents[at]!;
    return way;
  }

  #slotOf(state: ModelState): number {
    const [group, clients, third] = wordsOf(state);
    const mask = this.#slots.length - 1;
    let hash = Math.imul(group ^ Math.imul(clients, 0x9e37_79b1), 0x85eb_ca6b) ^ Math.imul(third, 0xc2b2_ae35);
    hash = Math.imul(hash ^ (hash >>> 15), 0x27d4_eb2f);
    for (let slot = (hash ^ (hash >>> 13)) & mask; ; slot = (slot + 1) & mask) {
      const known = this.#slots[slot]!;
      if (known === 0) return slot;
      const first = (known - 1) * wordCount;
      const isSame = this.#words[first] === group && this.#words[first + 1] === clients;
      if (isSame && this.#words[first + 2] === third) return slot;
    }
  }

  #grow(): void {
    const words = new Uint32Array(this.#words.length * 2);
    words.set(this.#words);
    this.#words = words;
    const parents = new Uint32Array(this.#parents.length * 2);
    parents.set(this.#parents);
    this.#parents = parents;
    this.#slots = new Uint32Array(this.#slots.length * 2);
    for (let stateId = 0; stateId < this.#size; stateId += 1) this.#slots[this.#slotOf(this.at(stateId))] = stateId + 1;
  }
}

function wordsOf({ group, clients }: ModelState): readonly [number, number, number] {
  const [first = 0, second = 0, third = 0] = clients;
  return [group, first + second * 2 ** 15, third];
}
