/** Elects leaders of partitions, and plans, starts and lists single moves of replicas. `moves/` builds whole procedures from these. */
import {
  errorOfItem,
  InvalidOptionError,
  integerOption,
  listArgument,
  objectArgument,
  textArgument,
} from '@ottla/client-core';
import {
  ElectionType,
  type PartitionResult,
  type ProposeMovesRequest,
  replicasService,
  type PartitionName as WireName,
} from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { isNotHere } from '../error-kinds.ts';
import type {
  ElectedPartition,
  MoveAim,
  OngoingReassignment,
  ProposedMove,
  Reassignment,
  TopicPartition,
} from '../types.ts';

const electionTypes = { preferred: ElectionType.preferred, unclean: ElectionType.unclean } as const;

export async function electLeaders(
  context: AdminContext,
  election: 'preferred' | 'unclean',
  partitions: readonly TopicPartition[] | 'all',
): Promise<readonly ElectedPartition[]> {
  const request = {
    type: electionTypes[election],
    partitions: partitions === 'all' ? [] : listArgument('partitions', partitions).map(wireName),
    allPartitions: partitions === 'all',
  };
  const response = await context.call(replicasService.electLeaders, request, 'elect leaders', notHere);
  return response.partitions.map((result) => ({ ...nameOf(result.partition), refusedBecause: refusalOf(result) }));
}

export async function proposeMoves(context: AdminContext, aim: MoveAim): Promise<readonly ProposedMove[]> {
  const response = await context.call(replicasService.proposeMoves, { aim: wireAim(aim) }, 'plan moves of replicas');
  return response.moves.map(({ partition, presentReplicaIds, proposedReplicaIds }) => ({
    ...nameOf(partition),
    presentReplicaIds,
    replicaIds: proposedReplicaIds,
  }));
}

/**
 * Rejects with the first error of a partition, unless that is the Kafka error `tolerated`. The balancer leaves a moved partition alone from
 * then on, unless the move was `proposed` by the cluster.
 */
export async function reassignPartitions(
  context: AdminContext,
  partitions: readonly Reassignment[],
  { tolerated, proposed = false }: { readonly tolerated?: string; readonly proposed?: boolean } = {},
): Promise<void> {
  const request = {
    proposed,
    partitions: listArgument('partitions', partitions).map((partition) => ({
      partition: wireName(partition),
      replicaIds: replicaIdsOf(partition).map((id) => integerOption('the id of a node', id, 0)),
    })),
  };
  const response = await context.call(replicasService.reassignPartitions, request, 'move replicas', notHere);
  for (const { partition, error } of response.partitions) {
    if (error === undefined) continue;
    const refusal = errorOfItem(error, `move replicas of ${textOf(nameOf(partition))}`);
    if (tolerated === undefined || refusal.kafkaError !== tolerated) throw refusal;
  }
}

export async function listReassignments(context: AdminContext): Promise<readonly OngoingReassignment[]> {
  const response = await context.call(replicasService.listReassignments, {}, 'list moves of replicas');
  return response.partitions.map(({ partition, ...replicas }) => ({ ...nameOf(partition), ...replicas }));
}

/** Empty for a cancellation. A list under another name is a mistake, and must not cancel a move. */
function replicaIdsOf(partition: Reassignment): readonly number[] {
  const [other] = Object.entries(partition).find(([, value]) => Array.isArray(value)) ?? [];
  if (other !== undefined && !('replicaIds' in partition))
    throw new InvalidOptionError(
      `the move of ${textOf(partition)} has the field ${other}; name the nodes in replicaIds, or set replicaIds to undefined to cancel a move`,
    );
  return partition.replicaIds ?? [];
}

function notHere({ partitions }: { readonly partitions: readonly PartitionResult[] }): boolean {
  return isNotHere(partitions);
}

/** An election that is not needed is not a refusal. */
function refusalOf({ partition, error }: PartitionResult): string | undefined {
  if (error === undefined) return undefined;
  const { kafkaError, message } = errorOfItem(error, `elect a leader of ${textOf(nameOf(partition))}`);
  return kafkaError === 'ELECTION_NOT_NEEDED' ? undefined : message;
}

function wireAim(aim: MoveAim): ProposeMovesRequest['aim'] {
  objectArgument('aim', aim, 'an object with a kind');
  switch (aim.kind) {
    case 'replicationFactor': {
      const topic = textArgument('topic', aim.topic);
      const replicationFactor = integerOption('replicationFactor', aim.replicationFactor, 1);
      return { kind: 'replicationFactor', value: { topic, replicationFactor } };
    }
    case 'decommission':
      return {
        kind: aim.wholeHost === true ? 'decommissionHostOf' : 'decommissionNodeId',
        value: integerOption('nodeId', aim.nodeId, 0),
      };
    case 'rebalance':
      return { kind: 'rebalance' };
  }
}

function wireName({ topic, partition }: TopicPartition): WireName {
  return { topic: textArgument('topic', topic), partition: integerOption('partition', partition, 0) };
}

function nameOf(name: WireName | undefined): TopicPartition {
  return { topic: name?.topic ?? '', partition: name?.partition ?? 0 };
}

function textOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
