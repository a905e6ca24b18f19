/**
 * Detects that a follower has committed entries which its leader lacks. That happens only after voters have started from older copies
 * of their disks. The follower cannot undo applied entries, so it confirms nothing to this leader, and its status reports the fork.
 */
import { type LogIndex, lower, type Term } from '../ids.ts';
import type { EntryId } from '../log/entry.ts';
import { isOfLaterGeneration } from '../log/generation.ts';
import type { Append } from '../messages/message.ts';
import type { RaftState } from '../state/raft-state.ts';

/** Whether this append, or an earlier message of the same leader, shows a fork. */
export function detectForkInAppend(raft: RaftState, { previous, entries }: Append): boolean {
  if (contradictsCommitted(raft, previous) || entries.some((entry) => contradictsCommitted(raft, entry)))
    raft.forkedInTerm = raft.term;
  return raft.forkedInTerm === raft.term;
}

/** The same for a snapshot. One of a later generation counts as a fork, because nothing shows that it has the follower's entries. */
export function detectForkInSnapshot(raft: RaftState, snapshot: EntryId): boolean {
  const isUnproven =
    raft.commit > 0 && !raft.log.holds(snapshot) && isOfLaterGeneration(snapshot.term, commitTermOf(raft));
  if (isUnproven || contradictsCommitted(raft, snapshot)) raft.forkedInTerm = raft.term;
  return raft.forkedInTerm === raft.term;
}

/**
 * The index to confirm for a message that begins among committed entries and ends at `end`. A leader of the same generation has all
 * committed entries. One of a later generation must send the rest too, so that it is compared.
 */
export function committedMatch(raft: RaftState, end: LogIndex): LogIndex {
  return isOfLaterGeneration(raft.term, commitTermOf(raft)) ? lower(end, raft.commit) : raft.commit;
}

export function commitTermOf({ log, commit }: RaftState): Term {
  return log.termAt(commit) ?? log.base.term;
}

/** Terms never decrease along a log, which also decides about indexes before and after the entries that the follower has. */
function contradictsCommitted(raft: RaftState, { index, term }: EntryId): boolean {
  if (index > raft.commit) return term < commitTermOf(raft);
  const own = raft.log.termAt(index);
  return own === undefined ? term > raft.log.base.term : term !== own;
}
