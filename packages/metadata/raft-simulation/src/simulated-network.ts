/** The network: it delays, loses and duplicates messages, and drops them between partitioned nodes. */

import type { Message } from '@ottla/raft-core';
import type { SeededRandomness } from '@ottla/testing';
import type { Swarm } from './swarm.ts';

interface Flight {
  readonly at: number;
  readonly message: Message;
}

export class SimulatedNetwork {
  #inFlight: Flight[] = [];
  #cuts = new Set<string>();
  readonly #randomness: SeededRandomness;
  readonly #swarm: Swarm;
  /** If true, messages are neither lost nor duplicated, and arrive in the next step. Cuts still apply. */
  isCalm = false;

  constructor(randomness: SeededRandomness, swarm: Swarm) {
    this.#randomness = randomness;
    this.#swarm = swarm;
  }

  send(message: Message, now: number): void {
    if (this.#cuts.has(`${message.from} ${message.to}`)) return;
    if (this.isCalm) return void this.#inFlight.push({ at: now + 1, message });
    const { lossRate, doubleRate, delayMax } = this.#swarm;
    if (this.#randomness.chance(lossRate)) return;
    const copies = this.#randomness.chance(doubleRate) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) this.#inFlight.push({ at: now + 1 + this.#delay(delayMax), message });
  }

  /** Most messages are fast. A few are slow, so later ones overtake them. */
  #delay(most: number): number {
    return this.#randomness.chance(0.9)
      ? this.#randomness.between(0, Math.min(most, 1))
      : this.#randomness.between(0, most);
  }

  /** Returns the messages that are due now, for nodes that can receive. The others remain in flight. */
  take(now: number, canTake: (id: number) => boolean): readonly Message[] {
    const due = this.#inFlight.filter(({ at, message }) => at <= now && canTake(message.to));
    if (due.length > 0) this.#inFlight = this.#inFlight.filter((flight) => !due.includes(flight));
    return due.sort((one, other) => one.at - other.at).map(({ message }) => message);
  }

  cutOneWay(from: number, to: number): void {
    this.#cuts.add(`${from} ${to}`);
  }

  /** Partitions the nodes into two groups. */
  split(ids: readonly number[], isHere: (id: number) => boolean): void {
    for (const from of ids) for (const to of ids) if (isHere(from) !== isHere(to)) this.cutOneWay(from, to);
  }

  heal(): void {
    this.#cuts.clear();
  }
}
