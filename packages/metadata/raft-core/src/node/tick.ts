/** Handles a tick: timeouts and heartbeats are counted in ticks. Only the shell knows how long a tick is. */
import { campaign } from '../election/election.ts';
import { reachedByQuorum } from '../membership/quorum.ts';
import { sendHeartbeats, suspectLosses } from '../replication/send-appends.ts';
import { suspectStall } from '../replication/send-chunks.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';
import { refuseForwardedReads } from '../transitions/refuse-reads.ts';
import { becomeFollower } from '../transitions/roles.ts';
import { isHeldUpByDisk, stepDown } from '../transitions/step-down.ts';

export function onTick(raft: RaftState): void {
  raft.now += 1;
  refuseForwardedReads(raft, raft.forwardedReads.takeDue(raft.now));
  if (raft.role.kind === 'leader') leaderTick(raft, raft.role);
  else followerTick(raft);
}

function followerTick(raft: RaftState): void {
  raft.electionElapsed += 1;
  if (raft.electionElapsed >= raft.randomizedElectionTimeout) campaign(raft);
}

function leaderTick(raft: RaftState, leader: LeaderState): void {
  if (raft.rules.hasLostQuorum(silenceOfQuorum(raft, leader), raft.settings.electionTicks)) {
    becomeFollower(raft, raft.term, undefined);
    return;
  }
  if (isHeldUpByDisk(raft, leader)) {
    stepDown(raft, leader);
    return;
  }
  const { transfer } = leader;
  if (transfer !== undefined && raft.now - transfer.beganAt >= raft.settings.electionTicks) leader.transfer = undefined;
  leader.heartbeatElapsed += 1;
  if (leader.heartbeatElapsed >= raft.settings.heartbeatTicks) heartbeat(raft, leader);
}

/** Ticks since the leader last had contact with a quorum (dissertation 6.2). */
function silenceOfQuorum(raft: RaftState, leader: LeaderState): number {
  const heardSince = reachedByQuorum(raft.rules.groupsOf(raft.memberships.current), (id) =>
    id === raft.id ? raft.now : (leader.progress.get(id)?.lastContactAt ?? 0),
  );
  return raft.now - (heardSince ?? 0);
}

function heartbeat(raft: RaftState, leader: LeaderState): void {
  leader.heartbeatElapsed = 0;
  leader.round += 1;
  sendHeartbeats(raft, leader);
  for (const progress of leader.progress.values()) {
    suspectLosses(raft, progress);
    suspectStall(raft, progress);
  }
  if (leader.transfer !== undefined) leader.transfer.wasAsked = false;
}
