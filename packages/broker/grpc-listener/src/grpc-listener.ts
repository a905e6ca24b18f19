/** The gRPC listener: maps the methods of /proto to the services and translates their messages. */
import { type NamedListener, type RpcRegistration, type SecurityProtocol, serve } from '@ottla/base';
import { type MetadataAccess, topicByName } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import {
  coordinationService,
  logService,
  membershipService,
  messagesService,
  queuesService,
  quorumService,
  transactionsService,
} from '@ottla/rpc';
import type { BrokerMetrics } from '@ottla/services';
import { aclCalls } from './admin/acl-calls.ts';
import { balancerCalls } from './admin/balancer-calls.ts';
import { clusterCalls } from './admin/cluster-calls.ts';
import { configCalls } from './admin/config-calls.ts';
import { diagnosisCalls } from './admin/diagnosis-calls.ts';
import { mirrorCalls } from './admin/mirror-calls.ts';
import { quorumCalls } from './admin/quorum-calls.ts';
import { quotaCalls } from './admin/quota-calls.ts';
import { replicaCalls } from './admin/replica-calls.ts';
import { snapshotStream } from './admin/snapshot-stream.ts';
import { standbyCalls } from './admin/standby-calls.ts';
import { storageCalls } from './admin/storage-calls.ts';
import { topicCalls } from './admin/topic-calls.ts';
import { useCalls } from './admin/use-calls.ts';
import { userCalls } from './admin/user-calls.ts';
import { authenticated } from './authenticated.ts';
import { CallMetrics } from './call-metrics.ts';
import { callStream } from './coordination/call-stream.ts';
import { RevisionAges } from './coordination/revision-ages.ts';
import { watchStream } from './coordination/watch-stream.ts';
import { groupCalls } from './groups/group-calls.ts';
import { GroupStreams } from './groups/group-streams.ts';
import { memberStream } from './groups/member-stream.ts';
import { offsetCalls } from './groups/offset-calls.ts';
import { guarded } from './guarded.ts';
import type { GrpcListenerParts } from './listener-parts.ts';
import { fetchStream } from './log/fetch-stream.ts';
import { keyRegistrations } from './log/key-streams.ts';
import { deleteRecords, initProducerId, listOffsets, offsetForLeaderEpoch } from './log/log-calls.ts';
import { produceStream } from './log/produce-stream.ts';
import { publishBatch, publishOne } from './messages/publish-calls.ts';
import { bytesOf, publishStream } from './messages/publish-stream.ts';
import { subscribe } from './messages/subscription.ts';
import { jobCalls, queueCalls, scheduleCalls } from './queues/queue-calls.ts';
import { workStream } from './queues/work-stream.ts';
import { siteChecks } from './site-checks.ts';
import { transactStream } from './transactions/transact-stream.ts';
import { transactionCalls } from './transactions/transaction-calls.ts';
import { unary } from './unary-call.ts';

/** The options of the caller; the other parts are derived from them. */
export interface GrpcListenerOptions
  extends Omit<GrpcListenerParts, 'ageOf' | 'partitionCount' | 'makeTopics' | 'metrics'> {
  readonly metrics: Pick<BrokerMetrics, 'requests'>;
}

const unaryServices = [
  topicCalls,
  configCalls,
  quotaCalls,
  clusterCalls,
  aclCalls,
  quorumCalls,
  replicaCalls,
  balancerCalls,
  mirrorCalls,
  standbyCalls,
  diagnosisCalls,
  storageCalls,
  useCalls,
  groupCalls,
  offsetCalls,
  queueCalls,
  jobCalls,
  scheduleCalls,
  transactionCalls,
  userCalls,
];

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
    serve(coordinationService.call, callStream(parts)),
    serve(coordinationService.watch, watchStream(parts)),
    serve(quorumService.saveSnapshot, snapshotStream(parts)),
    serve(membershipService.join, memberStream(parts, new GroupStreams(parts.platform.timers))),
    serve(queuesService.work, workStream(parts)),
    serve(transactionsService.transact, transactStream(parts)),
    ...unaryServices.flatMap((calls) => calls(parts)),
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
