/** Judges the moves that have begun. The metadata tells which of them are the balancer's, so a new leader continues them. */
import type { MoveReason } from '../state/partition.ts';
import type { Cause, Draft, Move } from './draft.ts';
import type { Layout, PartitionPlacement, Steps } from './layout.ts';
import { isDamagedOn, isInService, leaderOf, mayReplace } from './rules.ts';

export interface RunningMove extends Move {
  /** Undefined if it is copying. */
  readonly stalledBy: Cause | undefined;
  /** Whether its target cannot or must not get the replica, so that the next plan should choose another one. */
  readonly isFutile: boolean;
}

/** Returns the moves of the balancer. Those of operators are never changed. */
export function* runningMoves(draft: Draft): Steps<readonly RunningMove[]> {
  const moves: RunningMove[] = [];
  for (const partition of draft.layout.moving) {
    const reason = partition.state.reassignment?.origin;
    if (reason === undefined || reason === 'hand' || reason === 'growth') noteBlockingMove(draft, partition);
    else moves.push(...judgeMove(draft, partition, reason));
    yield partition.brokers.length;
  }
  return moves;
}

/** An operator's move that waits for a lost broker keeps the partition from being repaired. */
function noteBlockingMove(draft: Draft, partition: PartitionPlacement): void {
  const { adding = [], removing = [] } = partition.state.reassignment ?? {};
  const awaited = partition.brokers.filter(({ id }) => adding.includes(id) || adding.length < removing.length);
  const broker = awaited.find((one) => one.state === 'lost');
  if (broker !== undefined) draft.block('operatorMove', { reason: 'repair', broker }, partition);
}

function judgeMove(draft: Draft, partition: PartitionPlacement, reason: MoveReason): readonly RunningMove[] {
  const { layout } = draft;
  const [[toId], [fromId]] = [partition.state.reassignment?.adding ?? [], partition.state.reassignment?.removing ?? []];
  if (toId === undefined || fromId === undefined) return [];
  const move = { partition, from: layout.broker(fromId), to: layout.broker(toId), reason };
  const { to, from } = move;
  const isFull = to.disk !== undefined && to.disk.freeBytes >= 0 && to.disk.freeBytes < to.volume.reserveBytes;
  const cause = causeOfStall(layout, move);
  const hasOtherTarget = layout.receivers.some(
    (broker) => !broker.isSuspect && broker !== from && mayReplace(partition, to, broker),
  );
  const isGivenUp = cause === 'stuck' && (reason !== 'repair' || hasOtherTarget);
  const isUnwanted = to.state === 'lost' || to.state === 'cordoned' || isFull || isGivenUp;
  // After a cancellation, the earlier replicas must be able to serve.
  const isFutile = isUnwanted && leaderOf(layout, partition) !== undefined;
  const stalledBy = isFutile && !isGivenUp ? undefined : cause;
  // Any move keeps its partition from being repaired.
  const delaysRepair = [from, ...partition.brokers].some((broker) => broker !== to && broker.state === 'lost');
  const broker = stalledBy === 'targetAway' || stalledBy === 'stuck' ? to : from;
  if (stalledBy !== undefined) draft.block(stalledBy, { reason: delaysRepair ? 'repair' : reason, broker }, partition);
  return [{ ...move, stalledBy, isFutile }];
}

function causeOfStall(layout: Layout, { partition, to }: Move): Cause | undefined {
  const leader = leaderOf(layout, partition);
  if (leader === undefined) return 'noSource';
  if (isDamagedOn(leader, partition)) return 'damagedSource';
  if (!isInService(to)) return 'targetAway';
  const name = { topic: partition.topicPlacement.topic.name, partition: partition.index, toId: to.id };
  return layout.input.observed.isStuck(name) ? 'stuck' : undefined;
}
