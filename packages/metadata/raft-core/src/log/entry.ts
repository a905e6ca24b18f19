/** The entries of the Raft log. */
import type { LogIndex, Term } from '../ids.ts';
import { entryOverheadBytes } from '../limits.ts';
import type { Membership } from '../membership/membership.ts';

/**
 * Index and term of an entry. If two logs have an entry with the same index and term, they are equal up to it (Raft
 * §5.3).
 */
export interface EntryId {
  readonly index: LogIndex;
  readonly term: Term;
}

/** An entry of the log. */
export type Entry = CommandEntry | NoopEntry | MembershipEntry;

/** A proposed command. Only the state machine interprets its bytes. */
export interface CommandEntry extends EntryId {
  readonly kind: 'command';
  readonly bytes: Uint8Array;
}

/** The first entry of each term. When it is committed, all earlier entries are too. The state machine ignores it. */
export interface NoopEntry extends EntryId {
  readonly kind: 'noop';
}

/** A new membership. It applies as soon as the entry is in the log, committed or not (Raft §6). */
export interface MembershipEntry extends EntryId {
  readonly kind: 'membership';
  readonly membership: Membership;
}

/** The size of an entry for all limits in bytes. */
export function bytesOf(entry: Entry): number {
  return entryOverheadBytes + (entry.kind === 'command' ? entry.bytes.byteLength : 0);
}

/**
 * A command is often a view of a socket's chunk or of an encoder's buffer. The view would keep all 64 KiB of that buffer alive for as long
 * as the log or the state machine holds the command.
 */
export function withOwnBytes(entry: Entry): Entry {
  if (entry.kind !== 'command' || entry.bytes.byteLength === entry.bytes.buffer.byteLength) return entry;
  return { ...entry, bytes: new Uint8Array(entry.bytes) };
}
