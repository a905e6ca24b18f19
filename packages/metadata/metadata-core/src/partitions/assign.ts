/**
 * Assigns replicas to new partitions, from a replication factor or from lists in the request. Returns an error if that
 * is impossible.
 */

import { type BrokerId, counted, ErrorCode, type LeaderEpoch, outcome, type ProtocolOutcome } from '@ottla/base';
import { cordonedLogDirs } from '../configs/cordon-config.ts';
import { hasCapability, levelOf, metadataFeature } from '../features/levels.ts';
import { configOf, type MetadataImage } from '../image.ts';
import { replicasPerPartitionMax } from '../limits.ts';
import type { PlanContext } from '../plan-context.ts';
import { type BrokerRegistration, isActive, noBroker } from '../state/broker.ts';
import { hostOfBroker, onePerHost, sharedHostProblem } from '../state/broker-hosts.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import type { PartitionState } from '../state/partition.ts';
import { placeReplicas } from './place.ts';
import { replicaBrokers } from './replica-brokers.ts';

export type Assigned =
  | { readonly ok: true; readonly partitions: readonly PartitionState[] }
  | { readonly ok: false; readonly outcome: ProtocolOutcome };

export interface PlacementRequest {
  readonly replicationFactor: number;
  readonly count: number;
  readonly firstPartition: number;
}

/**
 * Places new partitions on the active brokers. If these are too few, the other registered brokers get the missing replicas, as
 * in Kafka: they copy the partition when they return. So a topic is complete although a broker is being restarted.
 */
export function assignByPlacement(image: MetadataImage, request: PlacementRequest, context: PlanContext): Assigned {
  const registered = replicaBrokers(image);
  const brokers = registered.filter((broker) => isActive(broker));
  const { replicationFactor } = request;
  if (replicationFactor < 1 || replicationFactor > replicasPerPartitionMax)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor must be from 1 to ${replicasPerPartitionMax}, not ${replicationFactor}.`,
    );
  const problem = replicationProblem(image, replicationFactor);
  if (problem !== undefined) return problem;
  const hostCount = onePerHost(registered).length;
  const cordoned = replicationFactor > hostCount ? cordonAdvice(image, registered) : '';
  if (replicationFactor > hostCount && hostCount < registered.length)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is ${replicationFactor}, but the ${registered.length} brokers that are available for replicas are on ${counted(hostCount, 'host')}. Each replica needs a host of its own; lower the factor, or add hosts.${cordoned}`,
    );
  if (replicationFactor > registered.length || brokers.length === 0)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is ${replicationFactor}, but only ${brokers.length === 1 ? '1 broker is' : `${brokers.length} brokers are`} available for replicas.${cordoned}`,
    );
  const activeHosts = new Set(brokers.map(hostOfBroker));
  const present = Math.min(replicationFactor, activeHosts.size);
  const assignments = placeReplicas({
    ...request,
    replicationFactor: present,
    brokers,
    start: context.placementStart(),
  });
  const away = registered.filter((broker) => !activeHosts.has(hostOfBroker(broker)));
  const partitions = assignments.map((isr, index) => {
    const turn = index % Math.max(1, away.length);
    const missing = onePerHost([...away.slice(turn), ...away.slice(0, turn)]).slice(0, replicationFactor - present);
    return newPartition([...isr, ...missing.map(({ id }) => id)], isr);
  });
  return { ok: true, partitions };
}

/** The replicas from the request: one list for each new partition, all of the same length. */
export interface AssignmentRequest {
  readonly lists: readonly (readonly BrokerId[])[];
  readonly replicationFactor: number;
}

/** Uses the replicas as the request gives them. */
export function assignByHand(image: MetadataImage, request: AssignmentRequest): Assigned {
  const { lists, replicationFactor } = request;
  const partitions: PartitionState[] = [];
  for (const replicas of lists) {
    const tooMany = replicationProblem(image, replicas.length);
    if (tooMany !== undefined) return tooMany;
    const problem = replicasProblem(image, replicas, replicationFactor);
    if (problem !== undefined) return refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem);
    const isr = replicas.filter((id) => isActive(image.brokers.get(id)));
    const state = newPartition(replicas, isr);
    partitions.push(hasCapability(image, 'balancer') ? { ...state, placedByHand: true } : state);
  }
  return { ok: true, partitions };
}

function replicasProblem(
  image: MetadataImage,
  replicas: readonly BrokerId[],
  replicationFactor: number,
): string | undefined {
  if (replicas.length === 0 || replicas.length > replicasPerPartitionMax)
    return `A partition has from 1 to ${replicasPerPartitionMax} replicas, not ${replicas.length}.`;
  if (replicas.length !== replicationFactor)
    return `All partitions of a topic have equally many replicas: one has ${replicas.length}, another ${replicationFactor}.`;
  if (new Set(replicas).size < replicas.length) return `The replicas ${replicas.join(', ')} name a broker twice.`;
  const unknown = replicas.find((id) => !image.brokers.has(id));
  if (unknown !== undefined) return `Broker ${unknown} is not registered.`;
  if (!replicas.some((id) => isActive(image.brokers.get(id))))
    return `None of the brokers ${replicas.join(', ')} is active, so the partition would have no leader.`;
  return sharedHostProblem(image, replicas);
}

/**
 * Refuses a second replica while the cluster may have brokers of a version that does not replicate partitions. Their
 * replicas would never be updated, but resemble valid copies.
 */
function replicationProblem(image: MetadataImage, replicationFactor: number): Assigned | undefined {
  const level = image.cluster.metadataLevel;
  if (hasCapability(image, 'replication') || replicationFactor <= 1) return undefined;
  return refused(
    ErrorCode.INVALID_REPLICATION_FACTOR,
    `The replication factor is ${replicationFactor}, but a partition has one replica at level ${level} of ${metadataFeature}. Raise it to ${levelOf('replication')} once every node runs this version.`,
  );
}

/** A further sentence for a refusal, or nothing if no host is wholly cordoned. */
function cordonAdvice(image: MetadataImage, uncordoned: readonly BrokerRegistration[]): string {
  const hosts = new Set(uncordoned.map(hostOfBroker));
  const cordoned = [...image.brokers.values()].find((broker) => !hosts.has(hostOfBroker(broker)));
  if (cordoned === undefined) return '';
  const { id } = cordoned;
  const isOwn = configOf(image, { type: ConfigResourceType.broker, name: String(id) }).has(cordonedLogDirs.name);
  return ` Broker ${id} is cordoned; add a broker, remove that one from the cluster, or run "ottla config unset broker ${isOwn ? id : 'all'} cordoned.log.dirs".`;
}

function newPartition(replicas: readonly BrokerId[], isr: readonly BrokerId[]): PartitionState {
  return {
    replicas,
    isr,
    eligibleLeaders: [],
    leader: isr[0] ?? noBroker,
    leaderEpoch: 0 as LeaderEpoch,
    partitionEpoch: 0,
    recovering: false,
  };
}

function refused(code: ErrorCode, sentence: string): Assigned {
  return { ok: false, outcome: outcome(code, sentence) };
}
