/** What a reassignment means for a topic with the default replication factor: it either grows the topic, or is the operator's choice. */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { configOf, type MetadataImage } from '../image.ts';
import type { PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import type { PartitionState } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import { clusterSizeProblem } from './quantity.ts';
import type { ReassignedPartition, ReassignPartitions } from './reassignment-commands.ts';
import { safeMinimum } from './safe-minimum.ts';

interface Move {
  readonly command: ReassignPartitions;
  readonly item: ReassignedPartition;
  readonly topic: TopicState;
  readonly state: PartitionState;
}

/** Refuses a growth if the operator has chosen a factor since it was planned, or if the nodes lack memory for the replicas. */
export function growthProblem(
  image: MetadataImage,
  { heapBytesMax }: PlanContext,
  move: Move,
): ProtocolOutcome | undefined {
  const { command, item, topic, state } = move;
  if (command.placement !== 'growth') return undefined;
  if (topic.replicationSource !== 'default')
    return outcome(ErrorCode.INVALID_UPDATE_VERSION, `The topic ${topic.name} has a chosen replication factor.`);
  const addedReplicas = (item.replicas?.length ?? 0) - state.replicas.length;
  return clusterSizeProblem(image, { added: 0, inCommand: 0, addedReplicas, heapBytesMax });
}

/**
 * The change of the topic that is committed with an accepted move. Growth sets `min.insync.replicas` at its start. That stops no write,
 * because added replicas count only when all of them are in sync (`replicaCountOf`), and from that moment the minimum holds.
 */
export function topicRecordOf(image: MetadataImage, { node }: PlanContext, move: Move): MetadataRecord | undefined {
  const { command, item, topic } = move;
  if (topic.replicationSource !== 'default' || item.replicas === undefined) return undefined;
  if (command.placement !== 'growth')
    return isChoice(move, item.replicas) ? { kind: 'replicationChosen', topicId: topic.id } : undefined;
  // A standby has the configs of its primary.
  if (image.standby !== undefined && image.standby.phase !== 'primary') return undefined;
  const resource = { type: ConfigResourceType.topic, name: topic.name };
  const minimum = safeMinimum(image, node, { replicas: item.replicas.length, configs: configOf(image, resource) });
  return minimum && { kind: 'configSet', resource, ...minimum };
}

/** An operator changes the number of replicas, or confirms the present ones (see `resize`). A move to another broker proves nothing about it. */
function isChoice({ command, state }: Move, replicas: readonly number[]): boolean {
  if (!command.allowReplicationFactorChange) return false;
  if (replicas.length !== state.replicas.length - (state.reassignment?.removing.length ?? 0)) return true;
  const isProposed = command.placement === undefined && state.reassignment === undefined;
  return isProposed && replicas.every((id, at) => id === state.replicas[at]);
}
