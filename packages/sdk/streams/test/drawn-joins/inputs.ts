/** The input topics of a drawn topology, and the kinds of keys that they have. */
import { crc32 } from 'node:zlib';
import { partitionOfKey } from '@ottla/client-core';
import { type Serde, serdes } from '../../src/index.ts';
import type { Below } from '../simulation.ts';

/** A record. The reference knows a key only by its number. */
export interface Item<Value = number> {
  readonly id: number;
  readonly value: Value;
  readonly timestamp: number;
}

export interface KeyKind {
  readonly name: string;
  readonly serde: () => Serde<unknown>;
  readonly keyOf: (id: number) => unknown;
  readonly idOf: (key: unknown) => number;
}

const fieldOf = (key: unknown): number => (key as { id: number }).id;

/** As with a schema registry, the bytes begin with the id of the schema, and any schema can be read. */
export function schemaSerde(schemaId: number): Serde<unknown> {
  return {
    serialize: (key) => Uint8Array.of(0, schemaId, fieldOf(key)),
    deserialize: (bytes) => bytes && { id: bytes[2] },
  };
}

export const keyKinds = {
  text: {
    name: 'text',
    serde: () => serdes.string,
    keyOf: (id) => `k${id}`,
    idOf: (key) => Number(String(key).slice(1)),
  },
  composite: {
    name: 'composite',
    serde: () => serdes.json,
    keyOf: (id) => ({ id, tenant: `t${id % 2}` }),
    idOf: fieldOf,
  },
  schema: { name: 'schema', serde: () => schemaSerde(1), keyOf: (id) => ({ id }), idOf: fieldOf },
} satisfies Record<string, KeyKind> as Record<'text' | 'composite' | 'schema', KeyKind>;

export interface InputTopic {
  readonly name: string;
  readonly partitions: number;
  readonly key: Serde<unknown>;
  readonly value: Serde<number | null>;
  /** In the order of their writing. `writtenMs` differs from the timestamp only if the record is out of order. */
  readonly records: readonly (Item<number | null> & {
    readonly writtenMs: number;
    readonly key: Uint8Array;
    readonly partition: number;
  })[];
}

export interface TopicWishes {
  readonly partitions: number;
  readonly hasDeletions?: boolean;
  /** A record for each of so many keys, instead of records with drawn keys. */
  readonly everyKeyBelow?: number;
  readonly disorderMs?: number;
  readonly serde?: Serde<unknown>;
  readonly keyOf?: KeyKind['keyOf'];
  readonly isByLibrdkafka?: boolean;
}

/** The keys that records are drawn from. */
export const idCount = 8;

export class Inputs {
  readonly topics: InputTopic[] = [];
  readonly keys: KeyKind;
  /** Whether records may have equal timestamps. */
  readonly hasTies: boolean;
  readonly #below: Below;
  readonly #usedTimes = new Set<number>();

  constructor(below: Below) {
    this.#below = below;
    this.keys = [keyKinds.text, keyKinds.text, keyKinds.composite, keyKinds.schema][below(4)]!;
    this.hasTies = below(2) === 0;
  }

  add(name: string, wishes: TopicWishes): InputTopic {
    const below = this.#below;
    const { partitions, everyKeyBelow, disorderMs = 0, serde = this.keys.serde(), keyOf = this.keys.keyOf } = wishes;
    // A topic may end early or begin late, so that it is quiet beside the others.
    const [fromMs, spanMs] = [
      [100, 1_000],
      [100, 1_000],
      [100, 200],
      [800, 300],
    ][below(4)]!;
    const times = Array.from({ length: everyKeyBelow ?? below(50) }, () => this.#time(fromMs!, spanMs!)).sort(
      (one, other) => one - other,
    );
    const seen = new Set<string>();
    const records = times.flatMap((writtenMs, index) => {
      const id = everyKeyBelow === undefined ? below(idCount) : index;
      const key = serde.serialize(keyOf(id), name)!;
      const partition = wishes.isByLibrdkafka === true ? crc32(key) % partitions : partitionOfKey(key, partitions);
      const value = wishes.hasDeletions === true && below(6) === 0 ? null : 1 + below(99);
      const timestamp = writtenMs - below(disorderMs + 1);
      return seen.size < seen.add(`${id}@${timestamp}`).size
        ? [{ id, value, timestamp, writtenMs, key, partition }]
        : [];
    });
    const topic = { name, partitions, key: serde, value: serdes.json as Serde<number | null>, records };
    this.topics.push(topic);
    return topic;
  }

  #time(fromMs: number, spanMs: number): number {
    if (this.hasTies) return fromMs + 25 * this.#below(spanMs / 25);
    let timeMs = fromMs + this.#below(spanMs);
    while (this.#usedTimes.has(timeMs)) timeMs += 1;
    this.#usedTimes.add(timeMs);
    return timeMs;
  }
}
