import type { SchemasService } from '../schemas/schemas-service.ts';
import type { AclsService } from './acls-service.ts';
import type { ClusterService } from './cluster-service.ts';
import type { ConfigsService } from './configs-service.ts';
import type { CoordinationService } from './coordination-service.ts';
import type { DiagnosisService } from './diagnosis-service.ts';
import type { FetchService } from './fetch.ts';
import type { GroupOffsetsService } from './group-offsets-service.ts';
import type { GroupsService } from './groups-service.ts';
import type { OffsetsService } from './offsets-service.ts';
import type { ProduceService } from './produce-service.ts';
import type { ProducersService } from './producers-service.ts';
import type { QuorumService } from './quorum-service.ts';
import type { QuotasService } from './quotas-service.ts';
import type { ReplicasService } from './replicas-service.ts';
import type { TopicsService } from './topics-service.ts';
import type { TransactionAdminService } from './transaction-admin-service.ts';
import type { TransactionsService } from './transactions-service.ts';
import type { UsersService } from './users-service.ts';

/**
 * The services that all listeners call. They use types of their own instead of protocol messages, and check the
 * authorization themselves.
 */
export interface BrokerServices {
  readonly produce: ProduceService;
  readonly fetch: FetchService;
  readonly offsets: OffsetsService;
  readonly groups: GroupsService;
  readonly groupOffsets: GroupOffsetsService;
  readonly topics: TopicsService;
  readonly replicas: ReplicasService;
  readonly configs: ConfigsService;
  readonly quotas: QuotasService;
  readonly users: UsersService;
  readonly acls: AclsService;
  readonly coordination: CoordinationService;
  readonly producers: ProducersService;
  readonly transactions: TransactionsService;
  readonly transactionAdmin: TransactionAdminService;
  readonly cluster: ClusterService;
  readonly schemas: SchemasService;
  readonly quorum: QuorumService;
  readonly diagnosis: DiagnosisService;
}
