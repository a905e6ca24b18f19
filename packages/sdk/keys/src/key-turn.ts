/**
 * An append in a transaction holds its key until the transaction ends. A transaction waits only for a key that sorts after all that it holds.
 * If one has `a` and wants `b`, and another has `b` and wants `a`, the second fails at once and the first continues. The wait also has a
 * limit, because `send` holds keys too, and because the holder may be a killed process.
 *
 * The transactions of one `KeyedTopic` take turns at a key, so that sixteen of them do not poll the broker and conflict with each other.
 * The turns only save work: the broker decides who holds a key.
 */
import { backoffMs, chanceOf } from '@ottla/base';
import { type TransactionalWriter, wait, weakMapOfAllCopies } from '@ottla/client-core';
import { nameOfKey } from './encoding.ts';
import { furtherWaitersMsMax, heldKeyWaitMsMax } from './limits.ts';
import type { TopicLink } from './topic-link.ts';

/** The highest topic and key that each transaction holds. */
const highestKeys = weakMapOfAllCopies<TransactionalWriter, string>('highestKeys');
/** The calls that want each key. No line is empty, and its first call has the turn. */
const linesOf = new WeakMap<TopicLink, Map<string, KeyTurn[]>>();
/** Most transactions take a few rounds of replication. */
const pauses = { firstMs: 5, maxMs: 100 };

/** One `append` or `update` in a transaction: in line → first → holds the key → left. It can leave from each of them. */
export class KeyTurn {
  readonly writer: TransactionalWriter;
  readonly #platform: TopicLink['connection']['platform'];
  readonly #lines: Map<string, KeyTurn[]>;
  readonly #name: string;
  /** Aborted when this call becomes the first one. */
  readonly #promoted = new AbortController();
  #firstSinceMs = Infinity;
  /** Since when the broker reports another holder. */
  #refusedSinceMs = Infinity;
  #pauses = 0;
  #holdsKey = false;

  constructor(link: TopicLink, writer: TransactionalWriter, key: Uint8Array) {
    this.writer = writer;
    this.#platform = link.connection.platform;
    this.#name = `${link.name} ${nameOfKey(key)}`;
    this.#lines = linesOf.getOrInsertComputed(link, () => new Map());
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    const line = this.#lines.getOrInsert(this.#name, []);
    if (line.push(this) === 1) this.#promote();
    try {
      await this.#waitIn(line);
      return await work();
    } finally {
      if (this.#holdsKey) this.writer.atEnd(() => this.#leave());
      else this.#leave();
    }
  }

  /** Another transaction holds the key. Resolves with whether the call is tried again. */
  async pause(): Promise<boolean> {
    const { clock, timers, randomness } = this.#platform;
    const nowMs = clock.monotonicMs();
    this.#refusedSinceMs = Math.min(this.#refusedSinceMs, nowMs);
    const hasTurn = this.#promoted.signal.aborted || this.#lines.get(this.#name)?.[0]?.writer === this.writer;
    if (!hasTurn || !this.#sortsAfterHeldKeys || nowMs - this.#refusedSinceMs >= heldKeyWaitMsMax) return false;
    this.#pauses += 1;
    await wait(timers, backoffMs(pauses, this.#pauses, chanceOf(randomness)));
    return true;
  }

  /** The transaction holds the key from now on. */
  acquired(): void {
    this.#holdsKey = true;
    this.#refusedSinceMs = Infinity;
    if (this.#sortsAfterHeldKeys) highestKeys.set(this.writer, this.#name);
  }

  /** Waits for the turn. It may give up early; the call then gets one attempt, and fails if the key is still held. */
  async #waitIn(line: readonly KeyTurn[]): Promise<void> {
    const { clock, timers } = this.#platform;
    for (let first = line[0]; first !== undefined && first.writer !== this.writer; first = line[0]) {
      const nowMs = clock.monotonicMs();
      this.writer.ensureUsable();
      if (!this.#sortsAfterHeldKeys || nowMs - first.#refusedSinceMs >= furtherWaitersMsMax) return;
      // The application may never end the first transaction.
      if (nowMs - first.#firstSinceMs >= heldKeyWaitMsMax) first.#leave();
      else await wait(timers, furtherWaitersMsMax / 3, this.#promoted.signal);
      if (this.#promoted.signal.aborted) return;
    }
  }

  #promote(): void {
    this.#firstSinceMs = this.#platform.clock.monotonicMs();
    this.#promoted.abort('promoted');
  }

  #leave(): void {
    const line = this.#lines.get(this.#name) ?? [];
    const index = line.indexOf(this);
    if (index < 0) return;
    line.splice(index, 1);
    const [next] = line;
    if (next === undefined) this.#lines.delete(this.#name);
    else if (index === 0) next.#promote();
  }

  get #sortsAfterHeldKeys(): boolean {
    return this.#name > (highestKeys.get(this.writer) ?? '');
  }
}
