/** An invariant that every run is checked against, one per file. Each implements only the callbacks that it needs. */
import type { Entry, Membership, Message, RaftStatus, Ready, Snapshot } from '@ottla/raft-core';
import type { Host } from '../hosts/host.ts';

export interface Invariant {
  /** The outputs of a turn, before the write reaches the disk. */
  took?(host: Host, ready: Ready): void;
  sent?(host: Host, message: Message): void;
  received?(host: Host, message: Message): void;
  applied?(host: Host, entry: Entry): void;
  restored?(host: Host, snapshot: Snapshot): void;
  /** After each input. `membership` is the one that was in force before it. */
  stepped?(host: Host, before: RaftStatus, after: RaftStatus, membership: Membership): void;
  ticked?(host: Host): void;
  started?(host: Host): void;
}

export class Violation extends Error {
  override readonly name = 'Violation';
}

export function violated(invariant: string, what: string): never {
  throw new Violation(`${invariant}: ${what}`);
}
