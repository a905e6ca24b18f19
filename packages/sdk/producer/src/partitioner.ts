/** Chooses the partition of a record. */
import type { Randomness } from '@ottla/base';
import { partitionOfKey } from '@ottla/client-core';
import { keylessTurnBytesMax } from './limits.ts';

/** The information that a partitioner receives about a record. */
export interface PartitionInput {
  readonly topic: string;
  /** The serialized key, or null. */
  readonly key: Uint8Array | null;
  /** The serialized value, or null. */
  readonly value: Uint8Array | null;
  readonly partitionCount: number;
  /** The partitions that currently have a leader, in order. Prefer these for records without a key. */
  readonly led: readonly number[];
  /** Whether the partition has an unsent batch that still accepts records. */
  readonly hasOpenBatch?: (topic: string, partition: number) => boolean;
}

/** Returns a partition from 0 to `partitionCount - 1`. */
export interface Partitioner {
  partition(input: PartitionInput): number;
  /** Called when a batch for this partition is full. Records without a key may now go to another partition. */
  batchFull?(topic: string, partition: number): void;
}

/** The partition for the records of a topic that have no key. */
interface Turn {
  partition: number;
  bytes: number;
}

/** Counted for each record besides its value, so that empty records move on too. */
const recordBytesMin = 16;

/**
 * Records with a key go to the same partition as with Kafka's Java client. Records without a key go to each partition
 * that has a leader in turn, starting with a random one. The partitioner switches partitions after 64 KiB, or when the
 * current batch is full or sent.
 */
export class DefaultPartitioner implements Partitioner {
  readonly #randomness: Randomness;
  readonly #turns = new Map<string, Turn>();

  constructor(randomness: Randomness) {
    this.#randomness = randomness;
  }

  partition({ topic, key, value, partitionCount, led, hasOpenBatch }: PartitionInput): number {
    if (key !== null) return partitionOfKey(key, partitionCount);
    let turn = this.#turns.get(topic);
    if (turn === undefined) this.#turns.set(topic, (turn = { partition: this.#randomness.uint32(), bytes: 0 }));
    else if (turn.bytes >= keylessTurnBytesMax || hasOpenBatch?.(topic, turn.partition) === false) {
      turn.partition += 1;
      turn.bytes = 0;
    }
    turn.partition = nearest(turn.partition % partitionCount, partitionCount, led);
    turn.bytes += recordBytesMin + (value?.length ?? 0);
    return turn.partition;
  }

  batchFull(topic: string, partition: number): void {
    const turn = this.#turns.get(topic);
    if (turn?.partition === partition) turn.bytes = keylessTurnBytesMax;
  }
}

/** The partition itself if it has a leader, or if no partition has one. Otherwise the next partition with a leader. */
function nearest(partition: number, partitionCount: number, led: readonly number[]): number {
  if (led.length === partitionCount || led.length === 0) return partition;
  return led.find((one) => one >= partition) ?? led[0] ?? partition;
}

/** Distributes records round-robin over the partitions that have a leader, whether or not the records have a key. */
export class RoundRobinPartitioner implements Partitioner {
  readonly #next = new Map<string, number>();

  partition({ topic, partitionCount, led }: PartitionInput): number {
    const next = this.#next.get(topic) ?? 0;
    this.#next.set(topic, next + 1);
    return led[next % led.length] ?? next % partitionCount;
  }
}
