/** All metadata commands, and the type of the reply to each. */
import type { CreateAcls, CreateAclsReply, DeleteAcls, DeleteAclsReply } from './acls/commands.ts';
import type {
  AdvanceTopicRestore,
  ArchiveReply,
  BeginTopicRestore,
  ChangeArchive,
  ChangeBucket,
  RaiseArchiveStart,
  SealTopic,
} from './archives/commands.ts';
import type {
  RegisterBroker,
  RegisterBrokerReply,
  ReportMark,
  ReportMarkReply,
  SetBrokerState,
  SetBrokerStateReply,
  UnregisterBroker,
  UnregisterBrokerReply,
} from './brokers/commands.ts';
import type { ReportProtections, ReportProtectionsReply } from './cluster/plan-protections.ts';
import type { AlterConfigs, AlterConfigsReply, IncrementalAlterConfigs } from './config-changes/commands.ts';
import type { AlterCredentials, AlterCredentialsReply } from './credentials/commands.ts';
import type { Campaign, CampaignReply, Resign, ResignReply } from './elections/commands.ts';
import type { InitialiseCluster, InitialiseClusterReply } from './features/cluster.ts';
import type { UpdateFeatures, UpdateFeaturesReply } from './features/feature.ts';
import type { BeginGeneration, BeginGenerationReply, ReportSharedEnds } from './generation/commands.ts';
import type { Transact, TransactReply } from './keys/commands.ts';
import type { ChangeMirror, ChangeMirrorReply } from './mirrors/commands.ts';
import type {
  ChangePartition,
  ChangePartitionReply,
  CreatePartitions,
  CreatePartitionsReply,
  WithdrawReplica,
  WithdrawReplicaReply,
} from './partitions/commands.ts';
import type {
  BalanceLeaders,
  BalanceLeadersReply,
  CompareLogs,
  CompareLogsReply,
  ContinueElections,
  ContinueElectionsReply,
  ElectLeaders,
  ElectLeadersReply,
} from './partitions/election-commands.ts';
import type { ReassignPartitions, ReassignPartitionsReply } from './partitions/reassignment-commands.ts';
import type { AllocateProducerIds, AllocateProducerIdsReply } from './producer-ids/commands.ts';
import type { AlterQuotas, AlterQuotasReply } from './quotas/commands.ts';
import type { ChangeRegistry, ChangeRegistryReply } from './schemas/commands.ts';
import type { EndSessions, EndSessionsReply, OpenSession, OpenSessionReply } from './sessions/commands.ts';
import type { ChangeStandby, ChangeStandbyReply } from './standby/commands.ts';
import type { CreateTopics, CreateTopicsReply, DeleteTopics, DeleteTopicsReply } from './topics/commands.ts';

export type MetadataCommand =
  | InitialiseCluster
  | RegisterBroker
  | UnregisterBroker
  | SetBrokerState
  | ReportMark
  | CreateTopics
  | DeleteTopics
  | CreatePartitions
  | ChangePartition
  | WithdrawReplica
  | ElectLeaders
  | BalanceLeaders
  | ContinueElections
  | CompareLogs
  | ReassignPartitions
  | IncrementalAlterConfigs
  | AlterConfigs
  | AllocateProducerIds
  | AlterQuotas
  | OpenSession
  | EndSessions
  | Transact
  | Campaign
  | Resign
  | CreateAcls
  | DeleteAcls
  | ReportProtections
  | AlterCredentials
  | UpdateFeatures
  | ChangeArchive
  | RaiseArchiveStart
  | ChangeBucket
  | BeginTopicRestore
  | AdvanceTopicRestore
  | ChangeMirror
  | ChangeStandby
  | ChangeRegistry
  | SealTopic
  | ReportSharedEnds
  | BeginGeneration;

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
