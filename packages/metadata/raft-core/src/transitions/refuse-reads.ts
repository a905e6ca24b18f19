/** Refuses reads that cannot complete after a change of the leader, so that no caller waits forever. */

import type { RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import type { LeaderReads, ReadOrigin } from '../state/waiting-reads.ts';

/** Refuses the reads that wait at this node as a former leader. */
export function refuseLeaderReads(raft: RaftState, reads: LeaderReads): void {
  for (const origin of reads.takeAll()) refuseRead(raft, origin);
}

/** Refuses the reads that this node has forwarded to a former leader. */
export function refuseForwardedReads(raft: RaftState, reads: readonly number[]): void {
  for (const read of reads) raft.effects.reads.push({ kind: 'refused', read });
}

/** Refuses one read, local or forwarded. */
export function refuseRead(raft: RaftState, origin: ReadOrigin): void {
  if (origin.kind === 'own') raft.effects.reads.push({ kind: 'refused', read: origin.read });
  else {
    const { life, read } = origin;
    send(raft, origin.from, { kind: 'readReply', life, read, index: undefined });
  }
}
