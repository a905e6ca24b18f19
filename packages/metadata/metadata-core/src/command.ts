/** All metadata commands, and the type of the reply to each. */
import { CreateAcls, type CreateAclsReply, DeleteAcls, type DeleteAclsReply } from './acls/commands.ts';
import {
  AdvanceTopicRestore,
  BeginTopicRestore,
  ChangeArchive,
  ChangeBucket,
  RaiseArchiveStart,
  SealTopic,
} from './archives/commands.ts';
import {
  RegisterBroker,
  type RegisterBrokerReply,
  ReportMark,
  SetBrokerState,
  UnregisterBroker,
} from './brokers/commands.ts';
import { type TypeOf, union } from './checks.ts';
import { ReportProtections } from './cluster/plan-protections.ts';
import { AlterConfigs, type AlterConfigsReply, IncrementalAlterConfigs } from './config-changes/commands.ts';
import { AlterCredentials, type AlterCredentialsReply } from './credentials/commands.ts';
import { Campaign, type CampaignReply, Resign } from './elections/commands.ts';
import { InitialiseCluster } from './features/cluster.ts';
import { UpdateFeatures, type UpdateFeaturesReply } from './features/feature.ts';
import { BeginGeneration, ReportSharedEnds } from './generation/commands.ts';
import { Transact, type TransactReply } from './keys/commands.ts';
import { ChangeMirror } from './mirrors/commands.ts';
import {
  ChangePartition,
  type ChangePartitionReply,
  CreatePartitions,
  type CreatePartitionsReply,
  WithdrawReplica,
  type WithdrawReplicaReply,
} from './partitions/commands.ts';
import {
  BalanceLeaders,
  type BalanceLeadersReply,
  CompareLogs,
  ContinueElections,
  type ContinueElectionsReply,
  ElectLeaders,
  type ElectLeadersReply,
} from './partitions/election-commands.ts';
import { ReassignPartitions, type ReassignPartitionsReply } from './partitions/reassignment-commands.ts';
import type { OutcomeReply } from './plan-context.ts';
import { AllocateProducerIds, type AllocateProducerIdsReply } from './producer-ids/commands.ts';
import { AlterQuotas, type AlterQuotasReply } from './quotas/commands.ts';
import { ChangeRegistry, type ChangeRegistryReply } from './schemas/commands.ts';
import { EndSessions, type EndSessionsReply, OpenSession, type OpenSessionReply } from './sessions/commands.ts';
import { ChangeStandby } from './standby/commands.ts';
import { CreateTopics, type CreateTopicsReply, DeleteTopics, type DeleteTopicsReply } from './topics/commands.ts';

export const MetadataCommand = union(
  InitialiseCluster,
  RegisterBroker,
  UnregisterBroker,
  SetBrokerState,
  ReportMark,
  CreateTopics,
  DeleteTopics,
  CreatePartitions,
  ChangePartition,
  WithdrawReplica,
  ElectLeaders,
  BalanceLeaders,
  ContinueElections,
  CompareLogs,
  ReassignPartitions,
  IncrementalAlterConfigs,
  AlterConfigs,
  AllocateProducerIds,
  AlterQuotas,
  OpenSession,
  EndSessions,
  Transact,
  Campaign,
  Resign,
  CreateAcls,
  DeleteAcls,
  ReportProtections,
  AlterCredentials,
  UpdateFeatures,
  ChangeArchive,
  RaiseArchiveStart,
  ChangeBucket,
  BeginTopicRestore,
  AdvanceTopicRestore,
  ChangeMirror,
  ChangeStandby,
  ChangeRegistry,
  SealTopic,
  ReportSharedEnds,
  BeginGeneration,
);
export type MetadataCommand = TypeOf<typeof MetadataCommand>;

/** The reply to each kind of command. */
export type RepliesByKind = Record<Exclude<MetadataCommand['kind'], keyof OwnReplies>, OutcomeReply> & OwnReplies;

/** The replies that have more than an outcome. */
interface OwnReplies {
  readonly registerBroker: RegisterBrokerReply;
  readonly createTopics: CreateTopicsReply;
  readonly deleteTopics: DeleteTopicsReply;
  readonly createPartitions: CreatePartitionsReply;
  readonly changePartition: ChangePartitionReply;
  readonly withdrawReplica: WithdrawReplicaReply;
  readonly electLeaders: ElectLeadersReply;
  readonly balanceLeaders: BalanceLeadersReply;
  readonly continueElections: ContinueElectionsReply;
  readonly reassignPartitions: ReassignPartitionsReply;
  readonly incrementalAlterConfigs: AlterConfigsReply;
  readonly alterConfigs: AlterConfigsReply;
  readonly allocateProducerIds: AllocateProducerIdsReply;
  readonly alterQuotas: AlterQuotasReply;
  readonly openSession: OpenSessionReply;
  readonly endSessions: EndSessionsReply;
  readonly transact: TransactReply;
  readonly campaign: CampaignReply;
  readonly createAcls: CreateAclsReply;
  readonly deleteAcls: DeleteAclsReply;
  readonly alterCredentials: AlterCredentialsReply;
  readonly updateFeatures: UpdateFeaturesReply;
  readonly changeRegistry: ChangeRegistryReply;
}

export type ReplyTo<Command extends MetadataCommand> = RepliesByKind[Command['kind']];
export type MetadataReply = RepliesByKind[MetadataCommand['kind']];
