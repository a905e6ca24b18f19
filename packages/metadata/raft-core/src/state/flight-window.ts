/**
 * The messages in flight to one follower, limited by their number and by their bytes.
 *
 * INV-RAFT-WIN-1: a message is added only if `hasRoom`. So messages <= their limit, and bytes exceed their limit by at
 * most one message.
 */
import type { LogIndex } from '../ids.ts';

interface Flight {
  readonly last: LogIndex;
  readonly bytes: number;
}

export class FlightWindow {
  #flights: Flight[] = [];
  #bytes = 0;
  readonly #messagesMax: number;
  readonly #bytesMax: number;

  constructor(messagesMax: number, bytesMax: number) {
    this.#messagesMax = messagesMax;
    this.#bytesMax = bytesMax;
  }

  get hasRoom(): boolean {
    return this.#flights.length < this.#messagesMax && this.#bytes < this.#bytesMax;
  }

  get messages(): number {
    return this.#flights.length;
  }

  add(last: LogIndex, bytes: number): void {
    this.#flights.push({ last, bytes });
    this.#bytes += bytes;
  }

  /** The follower has confirmed all entries up to `index`. */
  confirmUpTo(index: LogIndex): void {
    while (this.#flights[0] !== undefined && this.#flights[0].last <= index) {
      this.#bytes -= this.#flights[0].bytes;
      this.#flights.shift();
    }
  }

  clear(): void {
    this.#flights = [];
    this.#bytes = 0;
  }
}
