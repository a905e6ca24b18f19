/** Creates the initial state of a node from its stored state. */
import { higher, noIndex, type Term } from '../ids.ts';
import { Durability } from '../log/durability.ts';
import { RaftLog } from '../log/raft-log.ts';
import type { Snapshot } from '../log/snapshot.ts';
import { MembershipHistory } from '../membership/membership-history.ts';
import type { RaftRules } from '../rules/raft-rules.ts';
import { type RaftOptions, settingsOf } from '../state/options.ts';
import { Outbox } from '../state/outbox.ts';
import type { PendingEffects, RaftState } from '../state/raft-state.ts';
import { ForwardedReads } from '../state/waiting-reads.ts';
import { resetElectionTimer } from '../transitions/roles.ts';
import { checkStoredState, type StoredState, splitAtBase } from './stored-state.ts';

export function openState(options: RaftOptions, stored: StoredState, rules: RaftRules): RaftState {
  checkStoredState(stored);
  const { hardState, snapshot } = stored;
  const { log, memberships } = openLog(stored);
  const randomness = options.randomness.stream(`raft node ${options.id}`);
  const { joinedAt = { index: noIndex, term: 0 as Term } } = options;
  const isBeforeJoin = hardState.term < joinedAt.term;
  const raft: RaftState = {
    id: options.id,
    settings: settingsOf(options),
    rules,
    randomness,
    life: randomness.uint32(),
    abstains: options.abstains === true,
    joinedAt,
    log,
    durability: new Durability(log.lastIndex),
    memberships,
    outbox: new Outbox(),
    forwardedReads: new ForwardedReads(),
    forkedInTerm: undefined,
    now: 0,
    term: isBeforeJoin ? joinedAt.term : hardState.term,
    vote: isBeforeJoin ? undefined : rules.rememberedVote(hardState.vote),
    commit: higher(hardState.commit, snapshot.index),
    applying: snapshot.index,
    role: { kind: 'follower' },
    leader: undefined,
    agreed: noIndex,
    electionElapsed: 0,
    randomizedElectionTimeout: 0,
    snapshot,
    incoming: undefined,
    lastRead: 0,
    effects: noEffects(snapshot),
  };
  resetElectionTimer(raft);
  return raft;
}

function openLog(stored: StoredState): { log: RaftLog; memberships: MembershipHistory } {
  const { snapshot } = stored;
  const { base, rest } = splitAtBase(stored);
  const log = new RaftLog({ index: base.index, term: base.term });
  const memberships = new MembershipHistory(snapshot.index, snapshot.membership);
  for (const entry of rest) {
    log.append(entry);
    if (entry.kind === 'membership' && entry.index > snapshot.index) memberships.append(entry.index, entry.membership);
  }
  return { log, memberships };
}

function noEffects(snapshot: Snapshot): PendingEffects {
  return {
    chunksToSend: [],
    chunksToStore: [],
    reads: [],
    verify: undefined,
    install: undefined,
    installing: undefined,
    restore: snapshot.bytes > 0 ? snapshot : undefined,
  };
}
