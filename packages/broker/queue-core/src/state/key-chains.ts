import { assert } from '@ottla/base';
import { estimatedBytes } from '../limits.ts';
import { Flag, Phase, phaseMask, type RecordTable } from '../record-table.ts';

/**
 * Keeps the jobs of a queue in order by key. The unfinished records of each key form a linked list in the `RecordTable`, and only the first
 * may be delivered. A record's link is the offset of the next one; the last record has `-1 - key` instead.
 */
export class KeyChains {
  readonly #table: RecordTable;
  /** The last record of each key. */
  readonly #tails = new Map<number, number>();

  constructor(table: RecordTable) {
    this.#table = table;
  }

  /** The number of keys. */
  get size(): number {
    return this.#tails.size;
  }

  get bytes(): number {
    return this.#tails.size * estimatedBytes.key;
  }

  /** Adds a record behind the others of its key, which is a safe integer from 0. */
  append(offset: number, key: number): void {
    const table = this.#table;
    const state = table.state(offset);
    if ((state & Flag.linked) !== 0) return;
    const tail = this.#tails.get(key);
    assert(tail === undefined || table.link(tail) === -1 - key, 'the last record of a chain names its key');
    this.#tails.set(key, offset);
    table.setState(offset, state | Flag.linked | (tail === undefined ? 0 : Flag.blocked));
    table.setLink(offset, -1 - key);
    if (tail !== undefined) table.setLink(tail, offset);
  }

  /** Whether an unfinished record waits behind this one. */
  hasSuccessor(offset: number): boolean {
    const table = this.#table;
    if ((table.state(offset) & Flag.linked) === 0) return false;
    for (let next = table.link(offset); next >= 0; next = table.link(next))
      if (table.phase(next) !== Phase.finished && table.phase(next) !== Phase.dead) return true;
    return false;
  }

  /** Whether the next record of the key waits for nothing but the end of this one. */
  holdsUp(offset: number): boolean {
    const table = this.#table;
    const next = (table.state(offset) & Flag.linked) === 0 ? -1 : table.link(offset);
    return next >= 0 && table.phase(next) !== Phase.waiting;
  }

  /**
   * The record is finished or dead. Returns the record that is the first of its key now, if any. A record that ends
   * while it is blocked, because retention has removed it, stays in the chain until its turn.
   */
  ended(offset: number): number | undefined {
    const table = this.#table;
    if ((table.state(offset) & (Flag.linked | Flag.blocked)) !== Flag.linked) return undefined;
    for (let first = offset; ;) {
      const link = table.link(first);
      table.setState(first, table.state(first) & phaseMask);
      if (link < 0) {
        this.#tails.delete(-1 - link);
        return undefined;
      }
      assert((table.state(link) & Flag.blocked) !== 0, 'only the first record of a key is free');
      const phase = table.phase(link);
      if (phase !== Phase.finished && phase !== Phase.dead) {
        table.setState(link, table.state(link) & ~Flag.blocked);
        return link;
      }
      first = link;
    }
  }
}
