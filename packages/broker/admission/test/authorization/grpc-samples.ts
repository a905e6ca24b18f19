/**
 * A request for each row of `grpcRules`. They name the resources that `furnish` creates. A method needs no sample here if the
 * defaults of its message serve; see `defaultSample`.
 */
import type { RpcMethod } from '@ottla/base';
import { batchOf } from '@ottla/broker/testing';
import * as rpc from '@ottla/rpc';

export interface GrpcSample {
  readonly name: string;
  readonly method: RpcMethod<unknown, unknown>;
  readonly request: unknown;
}

/** `Log/Produce`. */
export function nameOf({ path }: Pick<RpcMethod<unknown, unknown>, 'path'>): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

/** Fields that are left out have their defaults. */
function sample<Request, Response>(
  method: RpcMethod<Request, Response>,
  fields: Partial<Request> = {},
  variant?: string,
): GrpcSample {
  const request = { ...method.request.decode(new Uint8Array(0)), ...fields };
  const name = variant === undefined ? nameOf(method) : `${nameOf(method)}: ${variant}`;
  return { name, method, request };
}

/** The fields `topic` and `groupId` name the furnished topic and group. All others have their defaults. */
function defaultSample(method: RpcMethod<unknown, unknown>): GrpcSample {
  const empty = method.request.decode(new Uint8Array(0)) as object;
  const names = Object.entries({ topic: 't', groupId: 'g' }).filter(([field]) => field in empty);
  return sample(method, Object.fromEntries(names));
}

const topicPartition = { topic: 't', partition: 0 };
const inEpoch = { ...topicPartition, currentLeaderEpoch: -1 };
const offsets = [{ ...topicPartition, topicId: '', offset: 7, leaderEpoch: -1, metadata: '' }];
const commit = { groupId: 'g', memberId: '', memberEpoch: -1, instanceId: '', offsets };
const records = [0, 9].map((partition) => ({ id: 1, topic: 't', partition, headers: [] }));
const topics = [{ topic: { kind: 'name', value: 't' } }] as const;
const resource = { type: rpc.ConfigResourceType.topic, name: 't' };
const producer = { transactionalId: 'id', producerId: 0, producerEpoch: 0 };
const acl = {
  resourceType: 2,
  resourceName: 't',
  pattern: 3,
  principal: 'User:other',
  host: '*',
  operation: 3,
  permission: 3,
} as const;
const queue = { groupId: 's', topic: 't' };
const value = Buffer.from('new');

function produced(transactional: boolean): Partial<rpc.ProduceRequest> {
  const batches = batchOf({ values: ['x'], transactional, producer: { id: 0, epoch: 0, sequence: 1 } });
  return { acks: -1, timeoutMs: 100, transactionalId: 'id', partitions: [{ ...topicPartition, topicId: '', batches }] };
}

function call(variant: string, ask: rpc.CallRequest['ask']): GrpcSample {
  return sample(rpc.coordinationService.call, { requests: [{ correlationId: 1, requestId: '', ask }] }, variant);
}

function transaction(variant: string, parts: Partial<rpc.Transaction>): GrpcSample {
  return call(variant, { kind: 'transaction', value: { conditions: [], operations: [], otherwise: [], ...parts } });
}

function coordinationSamples(sessionId: number): readonly GrpcSample[] {
  const page = { prefix: '', after: '', limit: 0, stale: false };
  const ofElections = [false, true].flatMap((lock) => {
    const election = { name: 'e', lock };
    const one = lock ? 'a lock' : 'an election';
    return [
      call(lock ? 'take a lock' : 'campaign', {
        kind: 'campaign',
        value: { election, sessionId, value, immediate: false },
      }),
      call(`get ${one}`, { kind: 'election', value: { election, limit: 0, stale: false } }),
      call(lock ? 'list locks' : 'list elections', {
        kind: 'elections',
        value: { ...page, locks: lock, candidates: 0 },
      }),
      sample(rpc.coordinationService.watch, { elections: [election] }, one),
      call(lock ? 'release a lock' : 'resign', {
        kind: 'resign',
        value: { election, sessionId, campaigned: sessionId + (lock ? 3 : 2) },
      }),
    ];
  });
  return [
    ...ofElections,
    call('get a key', { kind: 'get', value: { path: '/k', stale: false } }),
    call('list keys', { kind: 'list', value: { ...page, keysOnly: false } }),
    sample(rpc.coordinationService.watch, { prefixes: ['/'] }, 'keys'),
    transaction('compare a value', {
      conditions: [{ path: '/k', comparison: rpc.KeyComparison.notEqual, subject: { kind: 'value', value } }],
    }),
    transaction('put a key', {
      operations: [{ operation: { kind: 'put', value: { path: '/k', value, sessionId: 0, sequential: false } } }],
    }),
    transaction('delete a key', { otherwise: [{ operation: { kind: 'delete', value: { path: '/k' } } }] }),
    call('open a session', { kind: 'openSession', value: { owner: 'o', timeoutMs: 60_000 } }),
    call('keep a session alive', { kind: 'keepAlive', value: { sessionId } }),
    call('list sessions', { kind: 'sessions', value: { after: 0, limit: 0, stale: false } }),
    call('close a session', { kind: 'closeSession', value: { sessionId } }),
  ];
}

/** In the order in which they are sent with their rights. `methods` are those that the listener serves. */
export function grpcSamples(sessionId: number, methods: readonly RpcMethod<unknown, unknown>[]): readonly GrpcSample[] {
  const written = writtenSamples(sessionId);
  const last = sample(rpc.adminService.deleteTopics, { topics });
  const paths = new Set([...written, last].map(({ method }) => method.path));
  return [...written, ...methods.filter(({ path }) => !paths.has(path)).map(defaultSample), last];
}

/** A listing stands here also without fields, because it must come after its resource is created and before that is deleted. */
function writtenSamples(sessionId: number): readonly GrpcSample[] {
  const { logService: log, messagesService: messages, adminService: admin, groupsService: groups } = rpc;
  const { transactionsService: transactions, quorumService: quorum, replicasService: replicas } = rpc;
  const member = { groupId: 'c', memberId: 'm', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, topics: ['t'] };
  const fetched = { ...inEpoch, topicId: '', fetchOffset: 0, partitionMaxBytes: 1000, lastFetchedEpoch: -1 };
  return [
    ...coordinationSamples(sessionId),
    sample(rpc.queuesService.createQueue, queue),
    sample(rpc.queuesService.work, { start: { ...queue, memberId: 'm', requiredConfigs: [] }, recordsMax: 1 }),
    sample(rpc.queuesService.describeQueues, { groupId: 's', groupIds: [] }),
    sample(rpc.queuesService.redrive, queue),
    sample(rpc.jobsService.getJob, { queue: { ...queue, partition: 0 } }),
    sample(rpc.jobsService.listJobs, { queue: { ...queue, partition: 0 }, state: 'ready', jobsMax: 1 }),
    sample(rpc.jobsService.changeJobsByState, { queue: { ...queue, partition: 0 }, change: 1, states: ['dead'] }),
    sample(rpc.jobsService.removeDeadJobs, { queue: { ...queue, partition: 0 } }),
    sample(rpc.jobsService.changeJob, { queue: { ...queue, partition: 0 }, change: rpc.JobChange.cancel }),
    sample(rpc.jobsService.drainJobs, { queue: { ...queue, partition: 0 } }),
    sample(rpc.jobsService.readJobEvents, { queue: { ...queue, partition: 0 } }),
    sample(rpc.schedulesService.putSchedule, {
      schedule: { topic: 't', name: 'n', cron: '', timeZone: '', everyMs: 3_600_000 },
    }),
    sample(rpc.schedulesService.listSchedules),
    sample(rpc.schedulesService.deleteSchedule, { topic: 't', name: 'n' }),
    sample(rpc.usesService.declareUses, { kind: 'streams', name: 'a', topics: [{ topic: 't', role: 'owns' }] }),
    sample(rpc.usesService.listUses),
    sample(log.produce, produced(false)),
    sample(log.produce, produced(true), 'in a transaction'),
    sample(log.fetch, { maxBytes: 1000, partitions: [fetched] }),
    sample(log.listOffsets, { partitions: [{ ...inEpoch, at: { kind: 'latest' } }] }),
    sample(log.offsetForLeaderEpoch, { partitions: [{ ...inEpoch, leaderEpoch: 0 }] }),
    sample(log.deleteRecords, { partitions: [{ ...topicPartition, beforeOffset: 1 }] }),
    sample(rpc.keysService.readKey, { target: { ...topicPartition, topicId: '' } }),
    sample(rpc.keysService.appendToKeys, {
      target: { ...topicPartition, topicId: '' },
      appends: [{ key: value, expectedPosition: -1, records: [{ headers: [] }], id: value, firstAttempt: true }],
    }),
    sample(
      rpc.keysService.appendToKeys,
      {
        target: { ...topicPartition, topicId: '' },
        appends: [
          {
            key: value,
            terms: { expectedPosition: -1, transaction: producer, baseSequence: 0 },
            records: [{ headers: [] }],
            id: value,
            firstAttempt: true,
          },
        ],
      },
      'in a transaction',
    ),
    sample(messages.publish, { records }),
    sample(messages.publishOne, { record: { id: 1, topic: 't', headers: [] } }),
    sample(messages.publishBatch, { records }),
    sample(messages.subscribe, { topic: 't', start: { at: { kind: 'earliest' } }, stopAtEnd: true }),
    sample(rpc.clusterService.getMetadata, { topics: ['t'], allowAutoCreate: true }),
    sample(admin.createTopics, {
      topics: ['t', 'new'].map((name) => ({
        name,
        numPartitions: 1,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      })),
    }),
    sample(admin.listTopics, { includeInternal: true }),
    sample(admin.describeTopics, { topics }),
    sample(admin.createPartitions, { topics: [{ topic: 't', totalCount: 3, assignments: [] }] }),
    sample(admin.describeConfigs, { resources: [{ resource, names: [] }] }),
    sample(admin.alterConfigs, {
      resources: [
        { resource, changes: [{ name: 'retention.ms', operation: rpc.ConfigOperation.set, value: '9999999' }] },
      ],
    }),
    sample(admin.alterQuotas, {
      entries: [{ entity: { user: { name: 'other' } }, limits: [], removals: ['request_rate'] }],
    }),
    sample(rpc.aclsService.checkAccess, { ...acl, groups: [] }),
    sample(rpc.aclsService.createAcls, { acls: [{ ...acl, resourceName: 'new' }] }),
    sample(rpc.aclsService.deleteAcls, { filters: [acl] }),
    sample(rpc.usersService.setPassword, { user: 'new', password: 'a long password', create: true }),
    sample(rpc.usersService.deleteUser, { user: 't' }),
    sample(groups.findCoordinators, { groupIds: ['g'] }),
    sample(groups.listGroups),
    sample(groups.describeGroups, { groupIds: ['g'] }),
    sample(groups.setGroupOffsets, { groupId: 'g', offsets }),
    sample(rpc.membershipService.commitOffsets, commit),
    sample(rpc.membershipService.fetchOffsets, { groupId: 'g', partitions: [topicPartition] }),
    sample(rpc.membershipService.join, member),
    sample(transactions.transact, { ...producer, call: { kind: 'commitOffsets', value: commit } }, 'commit offsets'),
    sample(groups.deleteGroupOffsets, { groupId: 'g', partitions: [topicPartition] }),
    sample(groups.deleteGroups, { groupIds: ['g'] }),
    sample(transactions.listTransactions),
    sample(transactions.describeTransaction, producer),
    sample(transactions.listOpenTransactions),
    sample(transactions.abortOpenTransaction, { ...topicPartition, startOffset: 1 }),
    sample(transactions.transact, { ...producer, call: { kind: 'end', value: { commit: true } } }, 'end'),
    sample(transactions.abortTransaction, producer),
    sample(transactions.transact, { ...producer, call: { kind: 'init', value: { timeoutMs: 1000 } } }, 'init'),
    sample(quorum.changeMembers, { remove: [9] }),
    sample(quorum.transferLeader, { to: 1 }),
    sample(quorum.unregisterBroker, { id: 9 }),
    sample(replicas.electLeaders, { type: rpc.ElectionType.preferred, partitions: [topicPartition] }),
    sample(replicas.proposeMoves, { aim: { kind: 'rebalance' } }),
    sample(replicas.reassignPartitions, { partitions: [{ partition: topicPartition, replicaIds: [1] }] }),
    sample(rpc.storageService.restoreTopic, { topic: 't' }),
    sample(rpc.storageService.restoreTopic, { topic: 't', replace: true }, 'with replace'),
  ];
}
