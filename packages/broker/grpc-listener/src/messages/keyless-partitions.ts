/** Chooses the partitions of the published records of one request that have neither a key nor a partition. */
import { topicByName } from '@ottla/metadata-core';
import { publishTurnBytesMax } from '../limits.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';

interface Turn {
  readonly partitions: readonly number[];
  index: number;
  bytes: number;
}

/** Counted for each record besides its value, so that a series of empty records also moves on to the next partition. */
const recordBytesMin = 16;

/** Each request begins with a random partition, because a call knows nothing about the calls before it. */
export class KeylessPartitions {
  readonly #parts: GrpcListenerParts;
  readonly #turns = new Map<string, Turn>();

  constructor(parts: GrpcListenerParts) {
    this.#parts = parts;
  }

  /**
   * A partition that this node leads, because it stores records in no others. If it leads none, all partitions take turns: the client
   * sends the record again to the partition that the refusal names.
   */
  next(topic: string, valueBytes: number): number {
    let turn = this.#turns.get(topic);
    if (turn === undefined) this.#turns.set(topic, (turn = this.#firstTurn(topic)));
    if (turn.bytes >= publishTurnBytesMax) {
      turn.index += 1;
      turn.bytes = 0;
    }
    turn.bytes += recordBytesMin + valueBytes;
    return turn.partitions[turn.index % turn.partitions.length] ?? 0;
  }

  #firstTurn(topic: string): Turn {
    const { metadata, platform } = this.#parts;
    const { nodeId } = metadata.quorum.local();
    const all = topicByName(metadata.image(), topic)?.partitions ?? [];
    const led: number[] = [];
    for (const [index, { leader }] of all.entries()) if (leader === nodeId) led.push(index);
    return { partitions: led.length > 0 ? led : [...all.keys()], index: platform.randomness.uint32(), bytes: 0 };
  }
}
