import type { SchemasService } from '@ottla/registry';
import type { AclsService } from './admin/acls-service.ts';
import type { BalancerService } from './admin/balancer-service.ts';
import type { ClusterService } from './admin/cluster-service.ts';
import type { ConfigsService } from './admin/configs-service.ts';
import type { DiagnosisService } from './admin/diagnosis-service.ts';
import type { MirrorsService } from './admin/mirrors-service.ts';
import type { QuorumService } from './admin/quorum-service.ts';
import type { QuotasService } from './admin/quotas-service.ts';
import type { ReplicasService } from './admin/replicas-service.ts';
import type { StandbyService } from './admin/standby-service.ts';
import type { StorageService } from './admin/storage-service.ts';
import type { TopicsService } from './admin/topics-service.ts';
import type { UsersService } from './admin/users-service.ts';
import type { CoordinationService } from './coordination/coordination-service.ts';
import type { FetchService } from './fetch/fetch.ts';
import type { GroupOffsetsService } from './groups/group-offsets-service.ts';
import type { GroupsService } from './groups/groups-service.ts';
import type { KeysService } from './keys/keys-service.ts';
import type { HistoryService } from './measuring/history-service.ts';
import type { OffsetsService } from './offsets/offsets-service.ts';
import type { ProduceService } from './produce/produce-service.ts';
import type { Queues } from './queues/queues.ts';
import type { SchedulesService } from './schedules/schedules-service.ts';
import type { ProducersService } from './transactions/producers-service.ts';
import type { TransactionAdminService } from './transactions/transaction-admin-service.ts';
import type { TransactionsService } from './transactions/transactions-service.ts';
import type { UsesService } from './uses/uses-service.ts';

/**
 * The services that all listeners call. They use types of their own instead of protocol messages, and check the
 * authorization themselves.
 */
export interface BrokerServices {
  readonly produce: ProduceService;
  readonly fetch: FetchService;
  readonly keys: KeysService;
  readonly offsets: OffsetsService;
  readonly groups: GroupsService;
  readonly groupOffsets: GroupOffsetsService;
  readonly queues: Queues;
  readonly schedules: SchedulesService;
  readonly topics: TopicsService;
  readonly uses: UsesService;
  readonly replicas: ReplicasService;
  readonly balancer: BalancerService;
  readonly mirrors: MirrorsService;
  readonly standby: StandbyService;
  readonly configs: ConfigsService;
  readonly quotas: QuotasService;
  readonly users: UsersService;
  readonly acls: AclsService;
  readonly coordination: CoordinationService;
  readonly producers: ProducersService;
  readonly transactions: TransactionsService;
  readonly transactionAdmin: TransactionAdminService;
  readonly cluster: ClusterService;
  readonly history: HistoryService;
  readonly schemas: SchemasService;
  readonly quorum: QuorumService;
  readonly diagnosis: DiagnosisService;
  readonly storage: StorageService;
}
