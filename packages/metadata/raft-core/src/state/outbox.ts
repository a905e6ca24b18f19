/**
 * Outgoing messages. A vote or a confirmation of entries is held until the write of its turn is durable.
 *
 * INV-RAFT-OUT-1: a held message is sent after the write of its turn is confirmed, in the order of the writes.
 * INV-RAFT-OUT-2: no held message confirms truncated entries.
 */
import type { LogIndex, NodeId } from '../ids.ts';
import { heldMessagesMax } from '../limits.ts';
import type { Message } from '../messages/message.ts';

interface Held {
  readonly message: Message;
  /** The number of the write that the message waits for; undefined until the turn ends. */
  number: number | undefined;
}

export class Outbox {
  #free: Message[] = [];
  #held: Held[] = [];

  /** Sends a message at the end of this turn. */
  send(message: Message): void {
    this.#free.push(message);
  }

  /** Sends a message when the write of this turn is durable. */
  hold(message: Message): void {
    if (this.#held.length >= heldMessagesMax) return;
    this.#held.push({ message, number: undefined });
  }

  /** Entries from `index` on were truncated. Drops the held messages that would confirm them. */
  retractFrom(index: LogIndex): void {
    this.#held = this.#held.filter(({ message }) => message.kind !== 'appendAccepted' || message.match < index);
  }

  /**
   * The turn ends. `number` is the last unconfirmed write, for which its held messages wait; undefined if there is none.
   */
  endTurn(number: number | undefined): void {
    for (const held of this.#held) held.number ??= number ?? 0;
  }

  /** Removes and returns the messages that waited for writes up to this number. */
  release(number: number): readonly Message[] {
    const first = this.#held.findIndex((held) => held.number === undefined || held.number > number);
    return this.#held.splice(0, first === -1 ? this.#held.length : first).map((held) => held.message);
  }

  /** Passes the messages of this node to itself to `handle`. Only its own vote is such a message. */
  takeOwn(self: NodeId, handle: (message: Message) => void): void {
    const own = this.#free.filter((message) => message.to === self);
    if (own.length === 0) return;
    this.#free = this.#free.filter((message) => message.to !== self);
    for (const message of own) handle(message);
  }

  take(): readonly Message[] {
    const taken = this.#free;
    this.#free = [];
    return taken;
  }
}
