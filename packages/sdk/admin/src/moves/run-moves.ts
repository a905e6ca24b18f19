/** Moves replicas until aims are reached. */

import { kafkaErrorOf, MovesStalledError, stalledMoves } from '@ottla/client-core';
import type { AdminContext } from '../context.ts';
import { movesInFlightMax, stalledMsMax } from '../limits.ts';
import { describeQuorum } from '../nodes/quorum.ts';
import { listReassignments, proposeMoves, reassignPartitions } from '../topics/replicas.ts';
import type { MoveAim, OngoingReassignment, ProposedMove } from '../types.ts';
import { MoveThrottle } from './move-throttle.ts';
import type { MoveOptions } from './move-types.ts';
import { RebalancePlan } from './rebalance-plan.ts';
import { untilReached } from './until-reached.ts';

/**
 * The aims do not wait for each other: a partition with replicas on two lost nodes is complete only when both are
 * replaced. Each step computes what is left, so an interrupted call can be repeated, and topics that are created
 * meanwhile are included.
 */
export async function runMoves(context: AdminContext, aims: readonly MoveAim[], options: MoveOptions): Promise<void> {
  const { signal, onEvent } = options;
  const { clock } = context.connection.platform;
  const throttle = new MoveThrottle(context, aims.map(aimText).sort().join(), options.throttleBytesPerSecond);
  const plan = aims.some(({ kind }) => kind === 'rebalance') ? new RebalancePlan(context) : undefined;
  let total = 0;
  let progressMs = clock.monotonicMs();
  const step = async (): Promise<boolean> => {
    const ongoing = (await listReassignments(context)).filter((move) => aims.some((aim) => concerns(aim, move)));
    const { brokers } = await describeQuorum(context);
    const activeIds = brokers.flatMap(({ id, fenced }) => (fenced ? [] : [id]));
    const moves = await (plan?.remaining(activeIds, ongoing) ?? proposedMoves(context, aims));
    const left = moves.length + ongoing.length;
    if (left === 0) return throttle.claim([]).then(() => true);
    const stalled = stalledMoves(ongoing, brokers);
    const copying = ongoing.length - stalled.withoutSource.length - stalled.withoutTarget.length;
    // Give up only after a while without progress, because the missing node may just be restarting.
    if (moves.length + copying > 0) progressMs = clock.monotonicMs();
    else if (clock.monotonicMs() - progressMs >= stalledMsMax) throw new MovesStalledError(stalled);
    total = Math.max(total, left);
    onEvent?.({ kind: 'progress', total, moved: total - left, copying: ongoing.length });
    const next = moves.slice(0, Math.max(0, movesInFlightMax - copying));
    await throttle.claim([...ongoing, ...next].map(({ topic }) => topic));
    signal?.throwIfAborted();
    if (next.length > 0) await reassignPartitions(context, next, { proposed: true });
    plan?.begun(next.length);
    return false;
  };
  try {
    await untilReached(context.connection.platform, step, {
      signal,
      failed: (error) => onEvent?.({ kind: 'retrying', error }),
    });
  } finally {
    await throttle.close();
  }
}

/**
 * The moves for the first aim that needs any. A node that is not registered any more and has no replicas has reached the
 * aim of a decommission.
 */
export async function proposedMoves(context: AdminContext, aims: readonly MoveAim[]): Promise<readonly ProposedMove[]> {
  for (const aim of aims) {
    try {
      const moves = await proposeMoves(context, aim);
      if (moves.length > 0) return moves;
    } catch (error) {
      if (kafkaErrorOf(error) !== 'BROKER_ID_NOT_REGISTERED') throw error;
    }
  }
  return [];
}

/** A call neither waits for nor throttles the moves that have no effect on its aim. */
function concerns(aim: MoveAim, { topic, replicaIds }: OngoingReassignment): boolean {
  if (aim.kind === 'replicationFactor') return topic === aim.topic;
  return aim.kind === 'rebalance' || replicaIds.includes(aim.nodeId);
}

function aimText(aim: MoveAim): string {
  if (aim.kind === 'replicationFactor') return `${aim.kind} ${aim.topic}`;
  return aim.kind === 'decommission' ? `${aim.kind} ${aim.nodeId}` : aim.kind;
}
