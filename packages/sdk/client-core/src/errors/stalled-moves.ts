/**
 * Moves of replicas that cannot be completed, because the nodes that they need are out of service. Pure. It is here so that `ottla` can
 * export the error without loading the admin client.
 */

import { nodesText, partitionsByTopicText } from '@ottla/base';
import { InvalidStateError } from './errors.ts';

/** A partition whose replicas are being moved. */
export interface OngoingReassignment {
  readonly topic: string;
  readonly partition: number;
  /** All replicas, including those that are being added or removed. */
  readonly replicaIds: readonly number[];
  readonly addingReplicaIds: readonly number[];
  readonly removingReplicaIds: readonly number[];
  readonly inSyncReplicaIds: readonly number[];
}

/** The moves that cannot continue. */
export interface StalledMoves {
  /** Moves that have nothing to copy from, because every complete replica is out of service. */
  readonly withoutSource: readonly OngoingReassignment[];
  /** Moves whose only missing replicas are on nodes that are out of service. */
  readonly withoutTarget: readonly OngoingReassignment[];
}

/** All remaining moves need nodes that are out of service. They continue when the nodes are back. */
export class MovesStalledError extends InvalidStateError {
  static override readonly ottlaName: string = 'MovesStalledError';
  readonly stalled: StalledMoves;

  constructor(stalled: StalledMoves) {
    super(stalledText(stalled));
    this.stalled = stalled;
  }
}

export function stalledMoves(
  ongoing: readonly OngoingReassignment[],
  brokers: readonly { readonly id: number; readonly fenced: boolean }[],
): StalledMoves {
  const active = new Set(brokers.filter(({ fenced }) => !fenced).map(({ id }) => id));
  const isDown = (id: number): boolean => !active.has(id);
  const withoutSource = ongoing.filter(({ inSyncReplicaIds }) => inSyncReplicaIds.every(isDown));
  const withoutTarget = ongoing.filter((move) => {
    const missing = missingIn(move);
    return !withoutSource.includes(move) && missing.length > 0 && missing.every(isDown);
  });
  return { withoutSource, withoutTarget };
}

/** The partitions, and what the operator can do. */
function stalledText({ withoutSource, withoutTarget }: StalledMoves): string {
  const lines = ['All other moves are complete, and these continue when the nodes are back.'];
  if (withoutTarget.length > 0) {
    const nodes = nodesText(withoutTarget.flatMap(missingIn));
    lines.unshift(
      `${partitionsByTopicText(withoutTarget)} cannot be copied to ${nodes}, out of service: start it, or decommission it too.`,
    );
  }
  if (withoutSource.length > 0) {
    const nodes = nodesText(withoutSource.flatMap(({ inSyncReplicaIds }) => inSyncReplicaIds));
    lines.unshift(
      `${partitionsByTopicText(withoutSource)} cannot be copied, because all complete replicas are out of service, on ${nodes}.`,
    );
    lines.push(
      'If the records are lost, "ottla topic elect-leaders TOPIC --unclean" continues without them: see "ottla manual a-partition-without-a-leader"',
    );
  }
  return lines.join(' ');
}

/**
 * The replicas for which a move waits: the new ones that lack records. When there are none, it waits for replicas that stay, if the
 * number of replicas falls.
 */
function missingIn(move: OngoingReassignment): readonly number[] {
  const { replicaIds, addingReplicaIds, removingReplicaIds, inSyncReplicaIds } = move;
  const behind = replicaIds.filter((id) => !removingReplicaIds.includes(id) && !inSyncReplicaIds.includes(id));
  const added = behind.filter((id) => addingReplicaIds.includes(id));
  return added.length > 0 && addingReplicaIds.length >= removingReplicaIds.length ? added : behind;
}
