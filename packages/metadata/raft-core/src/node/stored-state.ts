/** The stored state of a node, and the check that it is consistent. */
import { OttlaError } from '@ottla/base';
import { plus } from '../ids.ts';
import type { Entry, EntryId } from '../log/entry.ts';
import type { Snapshot } from '../log/snapshot.ts';
import type { HardState } from '../state/ready.ts';

export interface StoredState {
  readonly hardState: HardState;
  /** The newest complete snapshot; `bootstrapSnapshot` if there is none. */
  readonly snapshot: Snapshot;
  /** In order; may begin before the end of the snapshot. */
  readonly entries: readonly Entry[];
}

/** The stored state is inconsistent. Nothing was changed. The node must not vote and must not start as a new one. */
export class RaftStateError extends OttlaError<'RAFT_STATE_DAMAGED'> {}

/** Throws a `RaftStateError` if no node can have written this state. */
export function checkStoredState({ hardState, snapshot, entries }: StoredState): void {
  const first = entries[0];
  if (first !== undefined && first.index > snapshot.index + 1)
    throw damaged(`the log begins at ${first.index}, behind its snapshot, which ends at ${snapshot.index}`);
  let last: EntryId | undefined;
  for (const entry of entries) {
    if (last !== undefined && entry.index !== last.index + 1)
      throw damaged(`entry ${entry.index} follows entry ${last.index}`);
    if (last !== undefined && entry.term < last.term)
      throw damaged(`entry ${entry.index} has term ${entry.term}, and the entry before it ${last.term}`);
    if (entry.index === snapshot.index && entry.term !== snapshot.term)
      throw damaged(`entry ${entry.index} has term ${entry.term}, and the snapshot at this index ${snapshot.term}`);
    last = entry;
  }
  // Otherwise the first write would store a lower commit index, and the next start could not detect the missing
  // entries.
  const end = Math.max(last?.index ?? 0, snapshot.index);
  if (hardState.commit > end)
    throw damaged(`entries up to ${hardState.commit} were committed, but the log ends at ${end}`);
  const term = Math.max(last?.term ?? 0, snapshot.term);
  if (term > hardState.term) throw damaged(`the term is ${hardState.term}, but an entry or snapshot has term ${term}`);
}

/** The base of the log, and the entries after it. Entries that the snapshot contains are kept for slow followers. */
export function splitAtBase({ snapshot, entries }: StoredState): { base: EntryId; rest: readonly Entry[] } {
  const first = entries[0];
  const last = entries.at(-1);
  if (
    first === undefined ||
    last === undefined ||
    last.index < snapshot.index ||
    first.index === plus(snapshot.index, 1)
  )
    return { base: snapshot, rest: last !== undefined && last.index > snapshot.index ? entries : [] };
  return { base: first, rest: entries.slice(1) };
}

function damaged(what: string): RaftStateError {
  return new RaftStateError(
    'RAFT_STATE_DAMAGED',
    `the stored Raft state is damaged: ${what}; remove this node from the membership, then add it as a new member with an empty directory`,
  );
}
