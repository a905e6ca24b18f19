/**
 * The rights that each request needs. The services check them. This table states them, for the reference page and for a
 * test that sends every request with and without them. A handler without a row fails that test.
 */
import type { Operation, Resource } from '@ottla/login';

/** An operation on the resource of this kind that the request names. */
export type RequestRight = `${Operation} ${Resource['kind']}`;

export interface RequestRule {
  /** All of them are needed. None: every client that has logged in may send the request. */
  readonly rights: readonly RequestRight[];
  /** The request is never refused, but its response omits the resources without the right. */
  readonly isListing: boolean;
  readonly note?: string;
}

/** By the name of a request. A text behind a colon selects a variant that has other rights. */
export type RequestRules = Readonly<Record<string, RequestRule>>;

const needs = (...rights: readonly RequestRight[]): RequestRule => ({ rights, isListing: false });
const lists = (right: RequestRight): RequestRule => ({ rights: [right], isListing: true });

const open = needs();
const refusesTokens = { ...open, note: 'Always refused: there are no delegation tokens.' };
const readsTopics = {
  ...needs('describe topic'),
  note: 'A missing topic is created only with the permission for CreateTopics.',
};
const createsTopics = { ...needs('create topic'), note: 'Or create on the cluster.' };
const deletesTopics = { ...needs('delete topic'), note: 'Or delete on the cluster.' };
const getsProducerId = { ...needs('write topic'), note: 'On any topic. Or idempotentWrite on the cluster.' };
const readsEpochs = { ...needs('describe topic'), note: 'Or clusterAction on the cluster.' };
const writesMarkers = { ...needs('alter cluster'), note: 'Or clusterAction.' };
const commits = needs('read group', 'read topic');
const watches = needs('describe group', 'read topic');
const joins = {
  ...needs('read group', 'describe topic'),
  note: 'A regular expression matches only topics that the user may describe.',
};
const listsGroups = { ...lists('describe group'), note: 'All with describe on the cluster.' };
const readsConfigs = {
  ...needs('describeConfigs topic'),
  note: 'For a group: on the group. For a broker: on the cluster.',
};
const altersConfigs = {
  ...needs('alterConfigs topic'),
  note: 'For a group: on the group. For a broker: on the cluster.',
};
const usesSession = {
  ...needs('write key'),
  note: 'On any key, lock or election. The session of another user needs alter on the cluster.',
};

export const kafkaRules: RequestRules = {
  Produce: needs('write topic'),
  'Produce: in a transaction': needs('write topic', 'write transactionalId'),
  Fetch: { ...needs('read topic'), note: 'A replica id grants no permissions: followers use the peer port.' },
  ListOffsets: needs('describe topic'),
  Metadata: readsTopics,
  'Metadata: all topics': lists('describe topic'),
  OffsetCommit: commits,
  OffsetFetch: needs('describe group', 'describe topic'),
  FindCoordinator: needs('describe group'),
  'FindCoordinator: of a transactional id': needs('describe transactionalId'),
  JoinGroup: needs('read group'),
  Heartbeat: needs('read group'),
  LeaveGroup: needs('read group'),
  SyncGroup: needs('read group'),
  DescribeGroups: needs('describe group'),
  ListGroups: listsGroups,
  SaslHandshake: open,
  SaslAuthenticate: open,
  ApiVersions: open,
  CreateTopics: createsTopics,
  DeleteTopics: deletesTopics,
  DeleteRecords: needs('delete topic'),
  InitProducerId: getsProducerId,
  'InitProducerId: with a transactional id': needs('write transactionalId'),
  OffsetForLeaderEpoch: readsEpochs,
  AddPartitionsToTxn: needs('write transactionalId', 'write topic'),
  AddOffsetsToTxn: needs('write transactionalId', 'read group'),
  EndTxn: needs('write transactionalId'),
  WriteTxnMarkers: writesMarkers,
  TxnOffsetCommit: needs('write transactionalId', 'read group', 'read topic'),
  DescribeAcls: needs('describe cluster'),
  CreateAcls: needs('alter cluster'),
  DeleteAcls: needs('alter cluster'),
  DescribeConfigs: readsConfigs,
  AlterConfigs: altersConfigs,
  AlterReplicaLogDirs: needs('alter cluster'),
  DescribeLogDirs: needs('describe cluster'),
  CreatePartitions: needs('alter topic'),
  CreateDelegationToken: refusesTokens,
  RenewDelegationToken: refusesTokens,
  ExpireDelegationToken: refusesTokens,
  DescribeDelegationToken: refusesTokens,
  DeleteGroups: needs('delete group'),
  ElectLeaders: needs('alter cluster'),
  IncrementalAlterConfigs: altersConfigs,
  AlterPartitionReassignments: needs('alter cluster'),
  ListPartitionReassignments: needs('describe cluster'),
  OffsetDelete: needs('delete group', 'read topic'),
  DescribeClientQuotas: needs('describeConfigs cluster'),
  AlterClientQuotas: needs('alterConfigs cluster'),
  DescribeUserScramCredentials: needs('describe cluster'),
  AlterUserScramCredentials: needs('alter cluster'),
  DescribeQuorum: needs('describe cluster'),
  DescribeCluster: open,
  DescribeProducers: needs('read topic'),
  UnregisterBroker: needs('alter cluster'),
  DescribeTransactions: needs('describe transactionalId'),
  ListTransactions: lists('describe transactionalId'),
  ConsumerGroupHeartbeat: joins,
  ConsumerGroupDescribe: { ...needs('describe group', 'describe topic'), note: 'On all topics of its assignments.' },
  ListConfigResources: needs('describeConfigs cluster'),
  DescribeTopicPartitions: needs('describe topic'),
  ShareGroupHeartbeat: commits,
  ShareGroupDescribe: { ...needs('describe group', 'describe topic'), note: 'On all topics of its members.' },
  ShareFetch: commits,
  ShareAcknowledge: commits,
  DescribeShareGroupOffsets: needs('describe group', 'describe topic'),
  AlterShareGroupOffsets: commits,
  DeleteShareGroupOffsets: needs('delete group', 'read topic'),
};

export const grpcRules: RequestRules = {
  'Log/Produce': needs('write topic'),
  'Log/Produce: in a transaction': needs('write topic', 'write transactionalId'),
  'Log/Fetch': needs('read topic'),
  'Log/ListOffsets': needs('describe topic'),
  'Log/OffsetForLeaderEpoch': readsEpochs,
  'Log/InitProducerId': getsProducerId,
  'Log/DeleteRecords': needs('delete topic'),
  'Keys/ReadKey': needs('read topic'),
  'Keys/AppendToKeys': needs('write topic'),
  'Keys/AppendToKeys: in a transaction': needs('write topic', 'write transactionalId'),
  'Messages/Publish': needs('write topic'),
  'Messages/PublishOne': needs('write topic'),
  'Messages/PublishBatch': needs('write topic'),
  'Messages/Subscribe': needs('read topic'),
  'Cluster/GetMetadata': {
    ...readsTopics,
    note: `${readsTopics.note} For the topic of their coordinators, describe on any group or transactional id is enough.`,
  },
  'Cluster/DescribeCluster': open,
  'Admin/CreateTopics': createsTopics,
  'Admin/DeleteTopics': deletesTopics,
  'Admin/ListTopics': lists('describe topic'),
  'Admin/DescribeTopics': { ...needs('describe topic'), note: 'The configs are included only with describeConfigs.' },
  'Admin/CreatePartitions': needs('alter topic'),
  'Admin/DescribeConfigs': readsConfigs,
  'Admin/AlterConfigs': altersConfigs,
  'Admin/DescribeQuotas': needs('describeConfigs cluster'),
  'Admin/AlterQuotas': needs('alterConfigs cluster'),
  'Uses/DeclareUses': { ...needs('write topic'), note: 'Read for a topic that is only read. Or delete on the topic.' },
  'Uses/ListUses': {
    ...lists('describe topic'),
    note: 'The name of a queue or stream application needs describe on its group, and that of a schedule read on the topic.',
  },
  'Acls/CreateAcls': needs('alter cluster'),
  'Acls/DeleteAcls': needs('alter cluster'),
  'Acls/ListAcls': needs('describe cluster'),
  'Acls/CheckAccess': needs('describe cluster'),
  'Users/ListUsers': needs('describe cluster'),
  'Users/SetPassword': needs('alter cluster'),
  'Users/DeleteUser': needs('alter cluster'),
  'Groups/FindCoordinators': needs('describe group'),
  'Groups/ListGroups': listsGroups,
  'Groups/DescribeGroups': {
    ...needs('describe group'),
    note: 'With server-side assignment, also describe on its topics.',
  },
  'Groups/DeleteGroups': needs('delete group'),
  'Groups/SetGroupOffsets': commits,
  'Groups/DeleteGroupOffsets': needs('delete group', 'read topic'),
  'Membership/Join': joins,
  'Membership/CommitOffsets': commits,
  'Membership/FetchOffsets': needs('describe group', 'describe topic'),
  'Queues/Work': commits,
  'Queues/CreateQueue': commits,
  'Queues/DescribeQueues': { ...needs('describe group'), note: 'Topics without describe are left out.' },
  'Queues/Redrive': commits,
  'Jobs/CheckJobOptions': { ...open, note: 'The retention of a topic is left out without write on it.' },
  'Jobs/GetJob': watches,
  'Jobs/ListJobs': watches,
  'Jobs/ChangeJob': commits,
  'Jobs/DrainJobs': commits,
  'Jobs/RemoveDeadJobs': commits,
  'Jobs/ReadJobEvents': watches,
  'Schedules/PutSchedule': needs('write topic'),
  'Schedules/DeleteSchedule': needs('write topic'),
  'Schedules/ListSchedules': lists('read topic'),
  'Transactions/Transact: init': needs('write transactionalId'),
  'Transactions/Transact: commit offsets': needs('write transactionalId', 'read group', 'read topic'),
  'Transactions/Transact: end': needs('write transactionalId'),
  'Transactions/ListTransactions': lists('describe transactionalId'),
  'Transactions/DescribeTransaction': needs('describe transactionalId'),
  'Transactions/AbortTransaction': needs('write transactionalId'),
  'Transactions/ListOpenTransactions': lists('describe topic'),
  'Transactions/AbortOpenTransaction': writesMarkers,
  'Coordination/Call: get a key': needs('read key'),
  'Coordination/Call: list keys': { ...lists('read key'), note: 'Without values, describe is enough.' },
  'Coordination/Call: put a key': { ...needs('write key'), note: 'The results have values only with read.' },
  'Coordination/Call: delete a key': needs('delete key'),
  'Coordination/Call: compare a value': {
    ...needs('read key'),
    note: 'Other conditions need describe. A transaction needs the permissions for the operations in both of its branches.',
  },
  'Coordination/Call: open a session': usesSession,
  'Coordination/Call: keep a session alive': usesSession,
  'Coordination/Call: close a session': usesSession,
  'Coordination/Call: list sessions': {
    ...lists('describe cluster'),
    note: 'Users who may open sessions see their own.',
  },
  'Coordination/Call: campaign': needs('write election'),
  'Coordination/Call: resign': needs('write election'),
  'Coordination/Call: get an election': needs('describe election'),
  'Coordination/Call: list elections': lists('describe election'),
  'Coordination/Call: take a lock': needs('write lock'),
  'Coordination/Call: release a lock': needs('write lock'),
  'Coordination/Call: get a lock': needs('describe lock'),
  'Coordination/Call: list locks': lists('describe lock'),
  'Coordination/Watch: keys': {
    ...needs('read key'),
    note: 'On the prefix itself. Keys below it that the user may not read are left out.',
  },
  'Coordination/Watch: an election': needs('describe election'),
  'Coordination/Watch: a lock': needs('describe lock'),
  'Quorum/DescribeQuorum': needs('describe cluster'),
  'Quorum/ChangeMembers': needs('alter cluster'),
  'Quorum/TransferLeader': needs('alter cluster'),
  'Quorum/TakeSnapshot': needs('alter cluster'),
  'Quorum/SaveSnapshot': { ...needs('alter cluster'), note: 'The snapshot has all keys and password hashes.' },
  'Quorum/UnregisterBroker': needs('alter cluster'),
  'Quorum/RaiseFeatureLevels': needs('alter cluster'),
  'Replicas/ElectLeaders': needs('alter cluster'),
  'Replicas/ProposeMoves': needs('describe cluster'),
  'Replicas/ReassignPartitions': needs('alter cluster'),
  'Replicas/ListReassignments': needs('describe cluster'),
  'Balancer/DescribeBalancer': needs('describe cluster'),
  'Balancer/AdoptTopic': needs('alter cluster'),
  'Mirrors/ListMirrors': needs('describe cluster'),
  'Mirrors/CheckMirror': needs('alter cluster'),
  'Mirrors/CreateMirror': needs('alter cluster'),
  'Mirrors/UpdateMirror': needs('alter cluster'),
  'Mirrors/DescribeMirror': needs('describe cluster'),
  'Mirrors/VerifyMirror': needs('alter cluster'),
  'Mirrors/PromoteMirror': needs('alter cluster'),
  'Mirrors/DeleteMirror': needs('alter cluster'),
  'Standby/DescribeStandby': needs('describe cluster'),
  'Standby/PairSite': needs('alter cluster'),
  'Standby/ChangeSite': needs('alter cluster'),
  'Diagnosis/DescribeHistory': {
    ...needs('describe topic', 'describe group'),
    note: 'Only for those that it names. The sums leave out others without describe.',
  },
  'Diagnosis/ExamineNode': needs('describe cluster'),
  'Storage/DescribeStorage': needs('describe cluster'),
  'Storage/RequestBackupPoint': needs('alter cluster'),
  'Storage/KeepBackupPoint': needs('alter cluster'),
  'Storage/ReleaseBackupPoint': needs('alter cluster'),
  'Storage/TakeOverBucket': needs('alter cluster'),
  'Storage/RestoreTopic': {
    ...needs('alter cluster', 'read topic', 'create topic'),
    note: 'Read on the old name, and create on the new one or on the cluster.',
  },
  'Storage/RestoreTopic: with replace': needs('alter cluster', 'read topic', 'create topic', 'delete topic'),
};
