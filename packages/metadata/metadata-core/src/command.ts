/** All metadata commands, and the type of the reply to each. */
import { CreateAcls, type CreateAclsReply, DeleteAcls, type DeleteAclsReply } from './acls/commands.ts';
import {
  AdvanceTopicRestore,
  type ArchiveReply,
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
  type ReportMarkReply,
  SetBrokerState,
  type SetBrokerStateReply,
  UnregisterBroker,
  type UnregisterBrokerReply,
} from './brokers/commands.ts';
import { type TypeOf, union } from './checks.ts';
import { ReportProtections, type ReportProtectionsReply } from './cluster/plan-protections.ts';
import { AlterConfigs, type AlterConfigsReply, IncrementalAlterConfigs } from './config-changes/commands.ts';
import { AlterCredentials, type AlterCredentialsReply } from './credentials/commands.ts';
import { Campaign, type CampaignReply, Resign, type ResignReply } from './elections/commands.ts';
import { InitialiseCluster, type InitialiseClusterReply } from './features/cluster.ts';
import { UpdateFeatures, type UpdateFeaturesReply } from './features/feature.ts';
import { BeginGeneration, type BeginGenerationReply, ReportSharedEnds } from './generation/commands.ts';
import { Transact, type TransactReply } from './keys/commands.ts';
import { ChangeMirror, type ChangeMirrorReply } from './mirrors/commands.ts';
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
  type CompareLogsReply,
  ContinueElections,
  type ContinueElectionsReply,
  ElectLeaders,
  type ElectLeadersReply,
} from './partitions/election-commands.ts';
import { ReassignPartitions, type ReassignPartitionsReply } from './partitions/reassignment-commands.ts';
import { AllocateProducerIds, type AllocateProducerIdsReply } from './producer-ids/commands.ts';
import { AlterQuotas, type AlterQuotasReply } from './quotas/commands.ts';
import { ChangeRegistry, type ChangeRegistryReply } from './schemas/commands.ts';
import { EndSessions, type EndSessionsReply, OpenSession, type OpenSessionReply } from './sessions/commands.ts';
import { ChangeStandby, type ChangeStandbyReply } from './standby/commands.ts';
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
export interface RepliesByKind {
  readonly initialiseCluster: InitialiseClusterReply;
  readonly registerBroker: RegisterBrokerReply;
  readonly unregisterBroker: UnregisterBrokerReply;
  readonly setBrokerState: SetBrokerStateReply;
  readonly reportMark: ReportMarkReply;
  readonly createTopics: CreateTopicsReply;
  readonly deleteTopics: DeleteTopicsReply;
  readonly createPartitions: CreatePartitionsReply;
  readonly changePartition: ChangePartitionReply;
  readonly withdrawReplica: WithdrawReplicaReply;
  readonly electLeaders: ElectLeadersReply;
  readonly balanceLeaders: BalanceLeadersReply;
  readonly continueElections: ContinueElectionsReply;
  readonly compareLogs: CompareLogsReply;
  readonly reassignPartitions: ReassignPartitionsReply;
  readonly incrementalAlterConfigs: AlterConfigsReply;
  readonly alterConfigs: AlterConfigsReply;
  readonly allocateProducerIds: AllocateProducerIdsReply;
  readonly alterQuotas: AlterQuotasReply;
  readonly openSession: OpenSessionReply;
  readonly endSessions: EndSessionsReply;
  readonly transact: TransactReply;
  readonly campaign: CampaignReply;
  readonly resign: ResignReply;
  readonly createAcls: CreateAclsReply;
  readonly deleteAcls: DeleteAclsReply;
  readonly reportProtections: ReportProtectionsReply;
  readonly alterCredentials: AlterCredentialsReply;
  readonly updateFeatures: UpdateFeaturesReply;
  readonly changeArchive: ArchiveReply;
  readonly raiseArchiveStart: ArchiveReply;
  readonly changeBucket: ArchiveReply;
  readonly beginTopicRestore: ArchiveReply;
  readonly advanceTopicRestore: ArchiveReply;
  readonly changeMirror: ChangeMirrorReply;
  readonly changeStandby: ChangeStandbyReply;
  readonly changeRegistry: ChangeRegistryReply;
  readonly sealTopic: ArchiveReply;
  readonly reportSharedEnds: BeginGenerationReply;
  readonly beginGeneration: BeginGenerationReply;
}

export type ReplyTo<Command extends MetadataCommand> = RepliesByKind[Command['kind']];
export type MetadataReply = RepliesByKind[MetadataCommand['kind']];
