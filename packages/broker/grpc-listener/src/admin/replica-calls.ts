/** The calls of the `Replicas` service. */
import { type BrokerId, ErrorCode } from '@ottla/base';
import type { MoveAim, PartitionName as PlainName } from '@ottla/metadata-core';
import {
  ElectionType,
  type PartitionName,
  type PartitionResult,
  type ProposeMovesRequest,
  replicasService,
} from '@ottla/rpc';
import type { PartitionResults } from '@ottla/services';
import { failureOf, itemError, replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const replicaCalls: Calls = unaryCalls(replicasService, {
  async electLeaders(parts, caller, { type, partitions, allPartitions }) {
    if (type !== ElectionType.preferred && type !== ElectionType.unclean)
      throw failureOf(ErrorCode.INVALID_REQUEST, 'the request has no type of election; set PREFERRED or UNCLEAN');
    if (allPartitions && partitions.length > 0)
      throw failureOf(ErrorCode.INVALID_REQUEST, 'the request is for all partitions and for some; choose one of them');
    const electing = parts.services.replicas.electLeaders(caller, {
      election: type === ElectionType.preferred ? 'preferred' : 'unclean',
      partitions: allPartitions ? undefined : partitions.map((partition) => nameOf(partition)),
    });
    return { partitions: resultsOf(await replyOf(electing)) };
  },

  async proposeMoves(parts, caller, { aim }) {
    if (aim === undefined) throw failureOf(ErrorCode.INVALID_REQUEST, 'the request has no aim; set one of them');
    const proposed = parts.services.replicas.proposeMoves(caller, aimOf(aim));
    if (!proposed.ok) throw failureOf(proposed.outcome.code, proposed.outcome.message);
    return {
      moves: proposed.moves.map(({ topic, partition, from, to }) => ({
        partition: { topic, partition },
        presentReplicaIds: from,
        proposedReplicaIds: to,
      })),
    };
  },

  async reassignPartitions(parts, caller, request) {
    const { replicas } = parts.services;
    const partitions = request.partitions.map(({ partition, replicaIds }) => ({
      ...nameOf(partition),
      replicas: replicaIds.length === 0 ? undefined : (replicaIds as readonly BrokerId[]),
    }));
    const placement = request.proposed === true ? undefined : 'manual';
    const results = await replyOf(
      replicas.reassign(caller, { partitions, allowReplicationFactorChange: true, placement }),
    );
    return { partitions: resultsOf(results) };
  },

  async listReassignments(parts, caller) {
    const found = await replyOf(parts.services.replicas.reassignments(caller));
    return {
      partitions: found.map(({ topic, partition, state }) => ({
        partition: { topic, partition },
        replicaIds: state.replicas,
        addingReplicaIds: state.reassignment?.adding ?? [],
        removingReplicaIds: state.reassignment?.removing ?? [],
        inSyncReplicaIds: state.isr,
      })),
    };
  },
});

function aimOf(aim: NonNullable<ProposeMovesRequest['aim']>): MoveAim {
  switch (aim.kind) {
    case 'replicationFactor':
      return { kind: 'replicationFactor', ...aim.value };
    case 'decommissionNodeId':
      return { kind: 'decommission', brokerId: aim.value as BrokerId };
    case 'decommissionHostOf':
      return { kind: 'decommissionHost', brokerId: aim.value as BrokerId };
    case 'rebalance':
      return { kind: 'rebalance' };
  }
}

function nameOf(name: PartitionName | undefined): PlainName {
  if (name === undefined) throw failureOf(ErrorCode.INVALID_REQUEST, 'a part of the request names no partition');
  return { topic: name.topic, partition: name.partition };
}

function resultsOf(results: PartitionResults): PartitionResult[] {
  return results.map(({ topic, partition, outcome }) => ({
    partition: { topic, partition },
    error: itemError(outcome.code, outcome.message),
  }));
}
