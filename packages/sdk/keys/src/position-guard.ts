/**
 * Refuses positions from another life of the topic. A new life (incarnation) starts when a topic is restored or created again, and may
 * reuse offsets. A position with its `lifeId` is checked exactly. One without is safe if its offset was never reused, or if this client
 * has returned it in the present life.
 */

import { isValidPosition, type Logger, setNewest, sharedEndOffset, type TopicLife } from '@ottla/base';
import { StalePositionError } from '@ottla/client-core';
import { aboutKey, nameOfKey } from './encoding.ts';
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
    if (this.#earlierUseOf(life, given) === 'none') return;
    const name = nameOf(life, given);
    const highest = Math.max(given.position, this.#confirmed.get(name) ?? 0);
    setNewest(this.#confirmed, name, highest, confirmedKeysMax);
  }

  /** Throws a `StalePositionError` if the position belongs, or may belong, to an earlier life. */
  check(life: TopicLife, given: KeyPosition): void {
    const { partition, position, lifeId } = given;
    if (lifeId !== undefined) {
      if (isValidPosition(life, { lifeId, partition, endOffset: position + 1 })) return;
      throw this.#refusal(given, 'is stale: the topic was restored or created again without that record');
    }
    const earlierUse = this.#earlierUseOf(life, given);
    if (earlierUse === 'none' || position <= (this.#confirmed.get(nameOf(life, given)) ?? -1)) return;
    const reason =
      'may be stale: the topic was restored or created again, and uses positions a second time. Pass the lifeId that came with the position to have it checked';
    // By default, a merely possible reuse only warns. Otherwise a program that passes positions between processes would always fail.
    if (this.#onAmbiguous === undefined ? earlierUse === 'known' : this.#onAmbiguous === 'refuse')
      throw this.#refusal(given, reason);
    this.#logger.warn('keys.position.ambiguous', { reason: `a position in topic ${this.#topic} ${reason}` });
  }

  /** Whether another life has had another record at this position. A client that has used such a life may have returned it itself. */
  #earlierUseOf(life: TopicLife, { partition, position }: KeyPosition): 'none' | 'possible' | 'known' {
    // A mirror that was never restored continues its source, but has used no offset twice.
    const earlierIds = life.originId === life.id ? [] : [life.originId, ...life.continues.map(({ id }) => id)];
    let use: 'none' | 'possible' = 'none';
    for (const id of [...this.#usedLifeIds, ...earlierIds]) {
      if (position < sharedEndOffset(life, id, partition)) continue;
      const ends = life.continues.find((other) => other.id === id)?.replacedAt?.endOffsets;
      if (ends === undefined ? this.#usedLifeIds.has(id) : position < (ends[partition] ?? 0)) return 'known';
      if (ends === undefined) use = 'possible';
    }
    return use;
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
