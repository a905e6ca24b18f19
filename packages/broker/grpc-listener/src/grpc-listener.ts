/** The gRPC listener: maps the methods of /proto to the services and translates their messages. */
import { type NamedListener, type RpcRegistration, type SecurityProtocol, serve } from '@ottla/base';
import { type MetadataAccess, topicByName } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import {
  adminService,
  clusterService,
  coordinationService,
  diagnosisService,
  groupsService,
  logService,
  membershipService,
  messagesService,
  quorumService,
  replicasService,
} from '@ottla/rpc';
import type { BrokerMetrics } from '@ottla/services';
import { aclRegistrations } from './admin/acl-calls.ts';
import { balancerRegistrations } from './admin/balancer-calls.ts';
import { describeCluster, getMetadata } from './admin/cluster-calls.ts';
import { alterConfigs, describeConfigs } from './admin/config-calls.ts';
import { describeHistory, examineNode } from './admin/diagnosis-calls.ts';
import { mirrorRegistrations } from './admin/mirror-calls.ts';
import {
  changeMembers,
  describeQuorum,
  raiseFeatureLevels,
  takeSnapshot,
  transferLeader,
  unregisterBroker,
} from './admin/quorum-calls.ts';
import { alterQuotas, describeQuotas } from './admin/quota-calls.ts';
import { electLeaders, listReassignments, proposeMoves, reassignPartitions } from './admin/replica-calls.ts';
import { snapshotStream } from './admin/snapshot-stream.ts';
import { standbyRegistrations } from './admin/standby-calls.ts';
import { storageRegistrations } from './admin/storage-calls.ts';
import { createPartitions, createTopics, deleteTopics, describeTopics, listTopics } from './admin/topic-calls.ts';
import { useRegistrations } from './admin/use-calls.ts';
import { userRegistrations } from './admin/user-calls.ts';
import { authenticated } from './authenticated.ts';
import { CallMetrics } from './call-metrics.ts';
import { callStream } from './coordination/call-stream.ts';
import { RevisionAges } from './coordination/revision-ages.ts';
import { watchStream } from './coordination/watch-stream.ts';
import {
  deleteGroupOffsets,
  deleteGroups,
  describeGroups,
  findCoordinators,
  listGroups,
  setGroupOffsets,
} from './groups/group-calls.ts';
import { GroupStreams } from './groups/group-streams.ts';
import { memberStream } from './groups/member-stream.ts';
import { commitOffsets, fetchOffsets } from './groups/offset-calls.ts';
import { guarded } from './guarded.ts';
import type { GrpcListenerParts } from './listener-parts.ts';
import { fetchStream } from './log/fetch-stream.ts';
import { keyRegistrations } from './log/key-streams.ts';
import { deleteRecords, initProducerId, listOffsets, offsetForLeaderEpoch } from './log/log-calls.ts';
import { produceStream } from './log/produce-stream.ts';
import { publishBatch, publishOne } from './messages/publish-calls.ts';
import { bytesOf, publishStream } from './messages/publish-stream.ts';
import { subscribe } from './messages/subscription.ts';
import { queueRegistrations } from './queues/queue-calls.ts';
import { siteChecks } from './site-checks.ts';
import { transactionRegistrations } from './transactions/transaction-calls.ts';
import { unary } from './unary-call.ts';

/** The options of the caller; the other parts are derived from them. */
export interface GrpcListenerOptions
  extends Omit<GrpcListenerParts, 'ageOf' | 'partitionCount' | 'makeTopics' | 'metrics'> {
  readonly metrics: Pick<BrokerMetrics, 'requests'>;
}

/** All public gRPC services, ready to be registered with a server. */
export function grpcListener(options: GrpcListenerOptions): readonly RpcRegistration[] {
  const ages = new RevisionAges(options.metadata, options.platform.clock);
  const parts: GrpcListenerParts = {
    ...options,
    ageOf: (revision) => ages.ageOf(revision),
    metrics: new CallMetrics(options.metrics.requests),
    partitionCount: (topic) => partitionCount(options.metadata, topic),
    makeTopics: async (caller, names) =>
      (await options.services.topics.ensure(caller, names.map(topicNamed))) ?? new Map(),
  };
  const all = [
    ...logRegistrations(parts),
    ...messagesRegistrations(parts),
    ...keyRegistrations(parts),
    ...adminRegistrations(parts),
    ...aclRegistrations(parts),
    ...coordinationRegistrations(parts),
    ...quorumRegistrations(parts),
    ...replicaRegistrations(parts),
    ...balancerRegistrations(parts),
    ...mirrorRegistrations(parts),
    ...standbyRegistrations(parts),
    ...diagnosisRegistrations(parts),
    ...storageRegistrations(parts),
    ...useRegistrations(parts),
    ...groupRegistrations(parts),
    ...membershipRegistrations(parts),
    ...queueRegistrations(parts),
    ...transactionRegistrations(parts),
    ...userRegistrations(parts),
  ];
  const { logger, timers } = parts.platform;
  return all.map((registration) =>
    authenticated(guarded(registration, logger), parts.admission, timers, siteChecks(parts.metadata)),
  );
}

/**
 * The same services behind a listener. If it has a name, its clients get the addresses of this listener for all nodes.
 * `protocol` applies to calls for which the network reports no security.
 */
export function behindListener(
  registrations: readonly RpcRegistration[],
  listener: NamedListener | undefined,
  protocol: SecurityProtocol,
): readonly RpcRegistration[] {
  return registrations.map((registration) => ({
    ...registration,
    handler: (stream, call) =>
      registration.handler(stream, { ...call, listener, security: call.security ?? { protocol } }),
  }));
}

function partitionCount(metadata: MetadataAccess, topic: string): number | undefined {
  return topicByName(metadata.image(), topic)?.partitions.length;
}

function logRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    serve(logService.produce, produceStream(parts), { borrowsRequests: true }),
    serve(logService.fetch, fetchStream(parts)),
    unary(parts, logService.listOffsets, listOffsets),
    unary(parts, logService.offsetForLeaderEpoch, offsetForLeaderEpoch),
    unary(parts, logService.initProducerId, initProducerId),
    unary(parts, logService.deleteRecords, deleteRecords),
  ];
}

function messagesRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    serve(messagesService.publish, publishStream(parts)),
    unary(parts, messagesService.publishOne, publishOne, ({ record }) =>
      record === undefined ? 0 : bytesOf([record]),
    ),
    unary(parts, messagesService.publishBatch, publishBatch, ({ records }) => bytesOf(records)),
    serve(messagesService.subscribe, subscribe(parts)),
  ];
}

function coordinationRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [serve(coordinationService.call, callStream(parts)), serve(coordinationService.watch, watchStream(parts))];
}

function adminRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, adminService.createTopics, createTopics),
    unary(parts, adminService.deleteTopics, deleteTopics),
    unary(parts, adminService.listTopics, listTopics),
    unary(parts, adminService.describeTopics, describeTopics),
    unary(parts, adminService.createPartitions, createPartitions),
    unary(parts, adminService.describeConfigs, describeConfigs),
    unary(parts, adminService.alterConfigs, alterConfigs),
    unary(parts, adminService.describeQuotas, describeQuotas),
    unary(parts, adminService.alterQuotas, alterQuotas),
    unary(parts, clusterService.getMetadata, getMetadata),
    unary(parts, clusterService.describeCluster, describeCluster),
  ];
}

function membershipRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    serve(membershipService.join, memberStream(parts, new GroupStreams(parts.platform.timers))),
    unary(parts, membershipService.commitOffsets, commitOffsets),
    unary(parts, membershipService.fetchOffsets, fetchOffsets),
  ];
}

function quorumRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, quorumService.describeQuorum, describeQuorum),
    unary(parts, quorumService.changeMembers, changeMembers),
    unary(parts, quorumService.transferLeader, transferLeader),
    unary(parts, quorumService.takeSnapshot, takeSnapshot),
    serve(quorumService.saveSnapshot, snapshotStream(parts)),
    unary(parts, quorumService.unregisterBroker, unregisterBroker),
    unary(parts, quorumService.raiseFeatureLevels, raiseFeatureLevels),
  ];
}

function diagnosisRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, diagnosisService.examineNode, examineNode),
    unary(parts, diagnosisService.describeHistory, describeHistory),
  ];
}

function replicaRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, replicasService.electLeaders, electLeaders),
    unary(parts, replicasService.proposeMoves, proposeMoves),
    unary(parts, replicasService.reassignPartitions, reassignPartitions),
    unary(parts, replicasService.listReassignments, listReassignments),
  ];
}

function groupRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, groupsService.findCoordinators, findCoordinators),
    unary(parts, groupsService.listGroups, listGroups),
    unary(parts, groupsService.describeGroups, describeGroups),
    unary(parts, groupsService.deleteGroups, deleteGroups),
    unary(parts, groupsService.setGroupOffsets, setGroupOffsets),
    unary(parts, groupsService.deleteGroupOffsets, deleteGroupOffsets),
  ];
}
