/**
 * Refuses positions that belong to another life of the topic. A position with its `lifeId` is decided exactly. One without is safe below
 * the offsets that were used twice, and above them only if this client has returned it in the present life.
 */
import { isValidPosition, type Logger, sharedEndOffset, type TopicLife } from '@ottla/base';
import { aboutKey, nameOfKey } from './encoding.ts';
import { StalePositionError } from './errors.ts';
import { confirmedKeysMax } from './limits.ts';

export interface KeyPosition {
  readonly key: Uint8Array;
  readonly partition: number;
  readonly position: number;
  readonly lifeId?: string | undefined;
}

export class PositionGuard {
  readonly #topic: string;
  readonly #logger: Logger;
  readonly #onAmbiguous: 'refuse' | 'warn' | undefined;
  /** The lives in which this client has returned positions. A topic that was created again does not know them. */
  readonly #usedLifeIds = new Set<string>();
  /** The highest position that was returned for a key, by life, partition and key. The least recent one comes first. */
  readonly #confirmed = new Map<string, number>();

  constructor(topic: string, logger: Logger, onAmbiguous: 'refuse' | 'warn' | undefined) {
    this.#topic = topic;
    this.#logger = logger;
    this.#onAmbiguous = onAmbiguous;
  }

  /** The application gets this position. */
  returned(life: TopicLife, given: KeyPosition): void {
    this.#usedLifeIds.add(life.id);
    if (given.position < this.#firstReusedOffset(life, given.partition)) return;
    const name = nameOf(life, given);
    const highest = Math.max(given.position, this.#confirmed.get(name) ?? 0);
    this.#confirmed.delete(name);
    this.#confirmed.set(name, highest);
    if (this.#confirmed.size > confirmedKeysMax) this.#confirmed.delete(this.#confirmed.keys().next().value as string);
  }

  /** Throws a `StalePositionError`. */
  check(life: TopicLife, given: KeyPosition): void {
    const { partition, position, lifeId } = given;
    if (lifeId !== undefined) {
      if (isValidPosition(life, { lifeId, partition, endOffset: position + 1 })) return;
      throw this.#refusal(given, 'is stale: the topic was restored or created again without that record');
    }
    const reusedOffset = this.#firstReusedOffset(life, partition);
    if (position < reusedOffset || position <= (this.#confirmed.get(nameOf(life, given)) ?? -1)) return;
    const reason = `may be stale: the topic was restored or created again, and uses the positions from ${reusedOffset} on a second time. Pass the lifeId that came with the position to have it checked`;
    // A client that has outlived a replacement may have returned this position before it. A new one cannot know.
    const usedEarlierLife = [...this.#usedLifeIds].some((id) => id !== life.id);
    if (this.#onAmbiguous === undefined ? usedEarlierLife : this.#onAmbiguous === 'refuse')
      throw this.#refusal(given, reason);
    this.#logger.warn('keys.position.ambiguous', { reason: `a position in topic ${this.#topic} ${reason}` });
  }

  #firstReusedOffset(life: TopicLife, partition: number): number {
    let offset = Infinity;
    for (const id of this.#usedLifeIds) offset = Math.min(offset, sharedEndOffset(life, id, partition));
    // A mirror that was never restored continues its source, but has used no offset twice.
    if (life.originId === life.id) return offset;
    return Math.min(offset, ...life.continues.map(({ id }) => sharedEndOffset(life, id, partition)));
  }

  #refusal({ key, partition, position }: KeyPosition, reason: string): StalePositionError {
    return new StalePositionError(
      `position ${position} of ${aboutKey(this.#topic, key)} ${reason}. To continue, discard what you have read of the key, and read it from its beginning`,
      { topic: this.#topic, partition, offset: position },
    );
  }
}

function nameOf(life: TopicLife, { key, partition }: KeyPosition): string {
  return `${life.id} ${partition} ${nameOfKey(key)}`;
}
