/** Connects the parts of the admin client. */
import { type CallGuard, type Connection, LeaderCalls, MetadataView } from '@ottla/client-core';
import type { Coordination } from '@ottla/coordination';
import { adminService, quorumService, replicasService } from '@ottla/rpc';
import { AclAdmin } from './acl-admin.ts';
import { BalancerAdmin } from './balancer-admin.ts';
import { callOfBroker, describeCluster } from './call.ts';
import { ConfigAdmin } from './config-admin.ts';
import { GroupAdmin } from './group-admin.ts';
import { MirrorAdmin } from './mirrors/mirror-admin.ts';
import { ReplicaMoves } from './moves/replica-moves.ts';
import { NodeAdmin } from './node-admin.ts';
import { OffsetAdmin } from './offset-admin.ts';
import { PartitionSizes } from './partition-sizes.ts';
import { QueueAdmin } from './queue-admin.ts';
import { QuorumAdmin } from './quorum-admin.ts';
import { QuotaAdmin } from './quota-admin.ts';
import { ReplicaAdmin } from './replica-admin.ts';
import { ScheduleAdmin } from './schedule-admin.ts';
import { StandbyAdmin } from './standby-admin.ts';
import { StorageAdmin } from './storage-admin.ts';
import { TopicAdmin } from './topic-admin.ts';
import { TransactionAdmin } from './transaction-admin.ts';
import { UserAdmin } from './user-admin.ts';
import { UseAdmin } from './uses/use-admin.ts';

export interface AdminParts {
  readonly topics: TopicAdmin;
  readonly configs: ConfigAdmin;
  readonly balancer: BalancerAdmin;
  readonly acls: AclAdmin;
  readonly nodes: NodeAdmin;
  readonly queues: QueueAdmin;
  readonly schedules: ScheduleAdmin;
  readonly storage: StorageAdmin;
  readonly mirrors: MirrorAdmin;
  readonly standby: StandbyAdmin;
  readonly uses: UseAdmin;
  readonly quotas: QuotaAdmin;
  readonly users: UserAdmin;
  readonly quorum: QuorumAdmin;
  readonly replicas: ReplicaAdmin;
  readonly offsets: OffsetAdmin;
  readonly groups: GroupAdmin;
  readonly transactions: TransactionAdmin;
  readonly moves: ReplicaMoves;
}

export function adminParts(connection: Connection, guard: CallGuard, coordination: () => Coordination): AdminParts {
  const call = connection.callAny.bind(connection);
  const { metadataMaxAgeMs } = connection.settings;
  const metadata = new MetadataView(connection, { allowAutoCreate: false, maxAgeMs: metadataMaxAgeMs });
  const leaders = new LeaderCalls(connection, metadata);
  const topics = new TopicAdmin(call, adminService, new PartitionSizes(connection, leaders));
  const configs = new ConfigAdmin(
    call,
    async (id) => callOfBroker(connection, await describeCluster(connection), id),
    adminService,
  );
  const balancer = new BalancerAdmin(guard, call, configs);
  const acls = new AclAdmin(guard, call);
  const nodes = new NodeAdmin(guard, connection);
  const schedules = new ScheduleAdmin(guard, call);
  const storage = new StorageAdmin(guard, call, connection.platform.timers);
  const mirrors = new MirrorAdmin(guard, connection);
  const uses = new UseAdmin(guard, call, configs);
  const quotas = new QuotaAdmin(call, adminService);
  const users = new UserAdmin(guard, call);
  const quorum = new QuorumAdmin(call, quorumService);
  const replicas = new ReplicaAdmin(call, replicasService);
  const offsets = new OffsetAdmin(connection, leaders);
  const groups = new GroupAdmin(connection, metadata, leaders);
  const queues = new QueueAdmin(guard, call, { configs, groups, topics, uses }, { connection, metadata, leaders });
  const transactions = new TransactionAdmin(guard, connection, metadata, leaders);
  const moves = new ReplicaMoves(guard, {
    platform: connection.platform,
    topics,
    configs,
    quorum,
    replicas,
    coordination,
  });
  return {
    topics,
    configs,
    balancer,
    acls,
    nodes,
    queues,
    schedules,
    storage,
    mirrors,
    standby: new StandbyAdmin(guard, connection),
    uses,
    quotas,
    users,
    quorum,
    replicas,
    offsets,
    groups,
    transactions,
    moves,
  };
}
