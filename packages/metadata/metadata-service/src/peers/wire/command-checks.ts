/** The checks for each kind of command from another node. Only valid commands are planned. */

import type { BrokerId, PartitionIndex, TopicId } from '@ottla/base';
import type {
  AclFilter,
  AllocateProducerIds,
  AlterConfigs,
  AlterCredentials,
  AlterQuotas,
  BalanceLeaders,
  BeginGeneration,
  BeginTopicRestore,
  BrokerEndpoint,
  Campaign,
  ChangePartition,
  CompareLogs,
  ComparisonStep,
  ContinueElections,
  CreateAcls,
  CreatePartitions,
  CreateTopics,
  CredentialChange,
  DeleteAcls,
  DeleteTopics,
  DirectoryMark,
  ElectionId,
  ElectLeaders,
  EndSessions,
  FeatureRange,
  IncrementalAlterConfigs,
  InitialiseCluster,
  KeyCondition,
  KeyOperation,
  MetadataCommand,
  MissingLogs,
  NamedAcl,
  NamedQuotaPart,
  NewTopic,
  OpenSession,
  PartitionGrowth,
  PartitionName,
  QuotaChangeAsked,
  ReassignedPartition,
  ReassignPartitions,
  RegisterBroker,
  ReplicaAssignment,
  ReportedLog,
  ReportMark,
  ReportProtections,
  Resign,
  Revision,
  SessionId,
  SetBrokerState,
  TopicReference,
  Transact,
  UnregisterBroker,
  UpdateFeatures,
  WithdrawReplica,
} from '@ottla/metadata-core';
import { moveReasons } from '@ottla/metadata-core';
import {
  advanceTopicRestore,
  changeArchive,
  changeBucket,
  lifeAtPoint,
  raiseArchiveStart,
  reportSharedEnds,
  restoreSource,
  sealedEnds,
  sealTopic,
} from './archive-checks.ts';
import {
  bytes,
  type Check,
  double,
  either,
  fields,
  flag,
  integer,
  kinds,
  list,
  map,
  maybe,
  named,
  one,
  orNull,
  text,
} from './check.ts';
import { changeMirror } from './mirror-checks.ts';
import { changeRegistry } from './registry-checks.ts';
import { changeStandby } from './standby-checks.ts';

type CheckOf<Kind extends MetadataCommand['kind']> = Check<Extract<MetadataCommand, { readonly kind: Kind }>>;

const endpoint = fields<BrokerEndpoint>({
  name: text,
  host: text,
  port: integer,
  securityProtocol: one('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'),
});

const assignment = fields<ReplicaAssignment>({ partition: integer, replicas: list(integer<BrokerId>) });

const newTopic = fields<NewTopic>({
  name: text,
  partitions: integer,
  replicationFactor: integer,
  assignments: list(assignment),
  wantsSafeMinimum: maybe(flag),
  mirror: maybe(fields<NonNullable<NewTopic['mirror']>>({ link: text, sourceTopicId: named })),
  configs: map(orNull(text)),
});

const mark = fields<DirectoryMark>({ brokerEpoch: integer, count: integer });
const missingLogs = fields<MissingLogs>({ topicId: named<TopicId>, partitions: list(integer<PartitionIndex>) });

const reportedLog = fields<ReportedLog>({
  brokerId: integer,
  brokerEpoch: integer,
  endOffset: integer,
  highWatermark: integer,
  isDamaged: flag,
  epochs: list(fields({ leaderEpoch: integer, startOffset: integer })),
});

const comparisonStep = fields<ComparisonStep>({
  topicId: named,
  partition: integer,
  leaderEpoch: integer,
  step: either(one('begin', 'timeOut'), reportedLog),
});

const topic = fields<TopicReference>({ name: maybe(text), topicId: maybe(named<TopicId>) });

const growth = fields<PartitionGrowth>({
  name: text,
  count: integer,
  assignments: maybe(list(list(integer<BrokerId>))),
});

const configChange = fields<{
  readonly name: string;
  readonly operation: 'set' | 'delete' | 'append' | 'subtract';
  readonly value: string | undefined;
}>({ name: text, operation: one('set', 'delete', 'append', 'subtract'), value: maybe(text) });

const quotaPart = fields<NamedQuotaPart>({ type: text, name: orNull(text) });
const quotaChange = fields<QuotaChangeAsked>({ name: text, value: maybe(double) });

const purpose = one('election', 'lock');
const election = fields<ElectionId>({ purpose, name: text });

const condition = kinds<KeyCondition>({
  number: fields({
    kind: one('number'),
    path: text,
    of: one('version', 'createRevision', 'modRevision', 'session'),
    is: one('equal', 'notEqual', 'less', 'greater'),
    number: integer,
  }),
  value: fields({ kind: one('value'), path: text, is: one('equal', 'notEqual'), value: bytes }),
  holds: fields({ kind: one('holds'), election, token: integer<Revision> }),
});

const operation = kinds<KeyOperation>({
  put: fields({ kind: one('put'), path: text, sequential: flag, value: bytes, session: maybe(integer<SessionId>) }),
  delete: fields({ kind: one('delete'), path: text }),
  get: fields({ kind: one('get'), path: text }),
});

const acl = fields<NamedAcl>({
  resourceType: integer,
  resourceName: text,
  pattern: integer,
  principal: text,
  host: text,
  operation: integer,
  permission: integer,
});

const aclFilter = fields<AclFilter>({
  resourceType: maybe(either(integer<number>, one('kafka'))),
  resourceName: maybe(text),
  pattern: maybe(either(integer<number>, one('match'))),
  principal: maybe(text),
  host: maybe(text),
  operation: maybe(integer),
  permission: maybe(integer),
});

const credentialChange = kinds<CredentialChange>({
  delete: fields({ kind: one('delete'), user: text, mechanism: integer }),
  set: fields({
    kind: one('set'),
    user: text,
    mechanism: integer,
    salt: bytes,
    iterations: integer,
    storedKey: bytes,
    serverKey: bytes,
  }),
});

/** One check for each kind of command that this version knows. */
export const commandChecks: { readonly [Kind in MetadataCommand['kind']]: CheckOf<Kind> } = {
  initialiseCluster: fields<InitialiseCluster>({ kind: one('initialiseCluster'), clusterId: text }),
  registerBroker: fields<RegisterBroker>({
    kind: one('registerBroker'),
    brokerId: integer,
    incarnationId: text,
    endpoints: list(endpoint),
    rack: maybe(text),
    hostId: maybe(integer<BrokerId>),
    fenced: flag,
    sessionId: maybe(integer<SessionId>),
    stoppedCleanly: maybe(flag),
    missingLogs: maybe(list(missingLogs)),
    mark: maybe(mark),
    flushPolicy: maybe(one('group', 'os')),
    features: maybe(list(fields<FeatureRange>({ name: text, min: integer, max: integer }))),
  }),
  unregisterBroker: fields<UnregisterBroker>({ kind: one('unregisterBroker'), brokerId: integer }),
  setBrokerState: fields<SetBrokerState>({
    kind: one('setBrokerState'),
    brokerId: integer,
    brokerEpoch: integer,
    fenced: flag,
    shuttingDown: flag,
  }),
  reportMark: fields<ReportMark>({ kind: one('reportMark'), brokerId: integer, mark }),
  createTopics: fields<CreateTopics>({ kind: one('createTopics'), topics: list(newTopic), validateOnly: flag }),
  deleteTopics: fields<DeleteTopics>({ kind: one('deleteTopics'), topics: list(topic) }),
  createPartitions: fields<CreatePartitions>({
    kind: one('createPartitions'),
    topics: list(growth),
    link: maybe(text),
    validateOnly: flag,
  }),
  changePartition: fields<ChangePartition>({
    kind: one('changePartition'),
    topicId: named,
    partition: integer,
    brokerId: integer,
    brokerEpoch: integer,
    leaderEpoch: integer,
    partitionEpoch: integer,
    isr: list(fields<ChangePartition['isr'][number]>({ brokerId: integer, brokerEpoch: integer })),
    recovering: flag,
    isHandedOver: maybe(flag),
  }),
  withdrawReplica: fields<WithdrawReplica>({
    kind: one('withdrawReplica'),
    topicId: named,
    partition: integer,
    brokerId: integer,
    partitionEpoch: integer,
  }),
  electLeaders: fields<ElectLeaders>({
    kind: one('electLeaders'),
    election: one('preferred', 'unclean'),
    partitions: maybe(list(fields<PartitionName>({ topic: text, partition: integer }))),
  }),
  balanceLeaders: fields<BalanceLeaders>({ kind: one('balanceLeaders') }),
  continueElections: fields<ContinueElections>({
    kind: one('continueElections'),
    leaving: maybe(list(integer<BrokerId>)),
  }),
  compareLogs: fields<CompareLogs>({ kind: one('compareLogs'), steps: list(comparisonStep) }),
  reassignPartitions: fields<ReassignPartitions>({
    kind: one('reassignPartitions'),
    partitions: list(
      fields<ReassignedPartition>({
        topic: text,
        partition: integer,
        replicas: maybe(list(integer<BrokerId>)),
        basedOn: maybe(fields({ topicId: named<TopicId>, partitionEpoch: integer })),
        reason: maybe(one(...moveReasons)),
      }),
    ),
    allowReplicationFactorChange: flag,
    placement: maybe(one('manual', 'automatic', 'growth')),
  }),
  incrementalAlterConfigs: fields<IncrementalAlterConfigs>({
    kind: one('incrementalAlterConfigs'),
    resources: list(fields({ type: integer, name: text, changes: list(configChange) })),
    validateOnly: flag,
  }),
  alterConfigs: fields<AlterConfigs>({
    kind: one('alterConfigs'),
    resources: list(fields({ type: integer, name: text, configs: map(orNull(text)) })),
    validateOnly: flag,
  }),
  allocateProducerIds: fields<AllocateProducerIds>({
    kind: one('allocateProducerIds'),
    brokerId: integer,
    brokerEpoch: integer,
  }),
  alterQuotas: fields<AlterQuotas>({
    kind: one('alterQuotas'),
    entries: list(fields({ parts: list(quotaPart), changes: list(quotaChange) })),
    validateOnly: flag,
  }),
  openSession: fields<OpenSession>({ kind: one('openSession'), owner: text, user: maybe(text), timeoutMs: double }),
  endSessions: fields<EndSessions>({
    kind: one('endSessions'),
    sessionIds: list(integer<SessionId>),
    reason: one('closed', 'expired'),
  }),
  transact: fields<Transact>({
    kind: one('transact'),
    conditions: list(condition),
    operations: list(operation),
    otherwise: list(operation),
  }),
  campaign: fields<Campaign>({
    kind: one('campaign'),
    purpose,
    name: text,
    sessionId: integer,
    value: bytes,
    wait: flag,
  }),
  resign: fields<Resign>({ kind: one('resign'), purpose, name: text, sessionId: integer, campaigned: integer }),
  createAcls: fields<CreateAcls>({ kind: one('createAcls'), acls: list(acl) }),
  deleteAcls: fields<DeleteAcls>({ kind: one('deleteAcls'), filters: list(aclFilter) }),
  reportProtections: fields<ReportProtections>({
    kind: one('reportProtections'),
    nodeId: integer,
    names: list(text),
    dropped: list(text),
    members: list(integer<number>),
  }),
  alterCredentials: fields<AlterCredentials>({
    kind: one('alterCredentials'),
    changes: list(credentialChange),
    condition: maybe(one('new', 'existing', 'first')),
  }),
  updateFeatures: fields<UpdateFeatures>({
    kind: one('updateFeatures'),
    updates: list(fields({ name: text, level: integer })),
    validateOnly: flag,
  }),
  changeArchive,
  raiseArchiveStart,
  changeBucket,
  beginTopicRestore: fields<BeginTopicRestore>({
    kind: one('beginTopicRestore'),
    topic: newTopic,
    replacedId: maybe(named<TopicId>),
    source: restoreSource,
    sourceLife: maybe(lifeAtPoint),
    sealed: maybe(sealedEnds),
    coordinators: list(integer),
  }),
  advanceTopicRestore,
  changeMirror,
  changeStandby,
  changeRegistry,
  sealTopic,
  reportSharedEnds,
  beginGeneration: fields<BeginGeneration>({ kind: one('beginGeneration'), generation: integer, nowMs: integer }),
};
