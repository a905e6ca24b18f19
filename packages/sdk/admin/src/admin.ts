/**
 * The admin client manages topics, configs, offsets and the cluster over gRPC. Most methods send one request, which any
 * node can respond. Methods about partitions also send one to each leader. If something in a request is refused, the
 * method throws a typed error that gives the failure, its reason and a remedy.
 */

import {
  type AbortOptions,
  abortable,
  addressText,
  type ByteSize,
  CallGuard,
  type ClientOptions,
  ClosedError,
  Connection,
  clientOptionNames,
  closeTimeoutOf,
  type Duration,
  flagOption,
  integerOption,
  LeaderCalls,
  listArgument,
  MetadataView,
  parseAddress,
  platformOf,
  resolveClientOptions,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { Coordination } from '@ottla/coordination';
import { jobsService, quorumService } from '@ottla/rpc';
import { memberChangeFields, newTopicFields, offsetResetFields, quotaEntityFields } from './argument-fields.ts';
import { alterConfigs, describeConfigs } from './configs.ts';
import type { AdminContext } from './context.ts';
import { diagnose } from './doctor/diagnose.ts';
import type { Finding } from './doctor/finding.ts';
import type { GroupDescription, GroupListings, NewGroupOffset } from './groups/group-types.ts';
import { deleteGroupOffsets, deleteGroups, describeGroups, listGroups, setGroupOffsets } from './groups/groups.ts';
import { leadersTimeoutMsDefault } from './limits.ts';
import { whyUnreachable } from './main.ts';
import { MirrorAdmin } from './mirrors/mirror-admin.ts';
import { BalancerAdmin } from './moves/balancer-admin.ts';
import { ReplicaMoves } from './moves/replica-moves.ts';
import { examineNodes } from './nodes/examine-nodes.ts';
import { NodeAdmin } from './nodes/node-admin.ts';
import { changeMembers, describeCluster, describeQuorum, saveSnapshot } from './nodes/quorum.ts';
import { type OffsetReset, type OffsetResetPlan, planOffsetReset } from './offset-reset.ts';
import { QueueAdmin } from './queues/queue-admin.ts';
import { ScheduleAdmin } from './queues/schedule-admin.ts';
import { AclAdmin } from './security/acl-admin.ts';
import { alterQuota, listQuotas } from './security/quotas.ts';
import { UserAdmin } from './security/user-admin.ts';
import { StandbyAdmin } from './standby/standby-admin.ts';
import { StorageAdmin } from './storage/storage-admin.ts';
import { deleteRecords, listOffsets } from './topics/offsets.ts';
import { electLeaders, listReassignments, proposeMoves, reassignPartitions } from './topics/replicas.ts';
import { createPartitions, createTopics, deleteTopics, describeTopics, listTopics } from './topics/topics.ts';
import { TransactionAdmin } from './transactions/transaction-admin.ts';
import type {
  AlterOptions,
  ClusterDescription,
  ClusterHealth,
  ConfigChange,
  ConfigDescription,
  ConfigResource,
  CreatedTopic,
  CreateTopicsOptions,
  ElectedPartition,
  ExaminedNode,
  FeatureLevel,
  MemberChange,
  MoveAim,
  NewTopic,
  OffsetAnswer,
  OffsetQuestion,
  OngoingReassignment,
  ProposedMove,
  Quota,
  QuotaChange,
  QuotaEntity,
  Reassignment,
  RecordsBefore,
  SnapshotPart,
  SnapshotTaken,
  TopicDescription,
  TopicListing,
  TopicPartition,
} from './types.ts';
import { UseAdmin } from './uses/use-admin.ts';

/**
 * A client for administration.
 *
 * @example
 * await using client = await connect();
 * const admin = await client.admin();
 * await admin.createTopics([{ name: 'orders', partitions: 3 }]);
 */
export class Admin {
  /**
   * Moves replicas, with throttling and progress reports, to rebalance, decommission or replace nodes, or change a
   * replication factor.
   */
  readonly moves: ReplicaMoves;
  /** Shows the status of the automatic balancer, pauses it, and sets its mode. */
  readonly balancer: BalancerAdmin;
  /** Lists, describes and aborts transactions. */
  readonly transactions: TransactionAdmin;
  /** Creates, lists and deletes users, and changes their passwords. */
  readonly users: UserAdmin;
  /** Lists, creates and deletes ACLs, and explains decisions. */
  readonly acls: AclAdmin;
  /** Reports throughput and lag history, and examines individual nodes. */
  readonly nodes: NodeAdmin;
  /** Lists, pauses and redrives queues. */
  readonly queues: QueueAdmin;
  /** Sets, lists and deletes schedules. */
  readonly schedules: ScheduleAdmin;
  /** Tiered storage and the backup. */
  readonly storage: StorageAdmin;
  /** Manages mirrors, which copy topics from Kafka or another Ottla cluster. */
  readonly mirrors: MirrorAdmin;
  /** The standby cluster, a copy of the whole cluster at another site. */
  readonly standby: StandbyAdmin;
  /** What depends on a topic, and what an operation would do to it. */
  readonly uses: UseAdmin;
  readonly #context: AdminContext;
  readonly #guard: CallGuard;
  #coordination: Coordination | undefined;

  /** Connects on first use. Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: ClientOptions<Duration> = {}) {
    const settings = resolveClientOptions(options);
    const connection = new Connection(settings, platformOf(options), {
      usesOnlyReachableSite: true,
      longPollPaths: [jobsService.readJobEvents.path],
    });
    const known = { ...clientOptionNames, event: 'admin.option.unknown', of: 'new Admin' };
    warnOfUnknownOptions(connection.platform.logger, options, known);
    this.#guard = new CallGuard(connection.platform, known.event, () => connection.isClosed);
    const metadata = new MetadataView(connection, { allowAutoCreate: false, maxAgeMs: settings.metadataMaxAgeMs });
    const context: AdminContext = {
      connection,
      call: connection.callAny.bind(connection),
      guard: this.#guard,
      metadata,
      leaders: new LeaderCalls(connection, metadata),
      coordination: (purpose) => {
        if (connection.isClosed) throw new ClosedError(`${purpose}: the client is closed`);
        return (this.#coordination ??= new Coordination(options));
      },
    };
    this.#context = context;
    this.moves = new ReplicaMoves(context);
    this.balancer = new BalancerAdmin(context);
    this.transactions = new TransactionAdmin(context);
    this.users = new UserAdmin(context);
    this.acls = new AclAdmin(context);
    this.nodes = new NodeAdmin(context);
    this.queues = new QueueAdmin(context);
    this.schedules = new ScheduleAdmin(context);
    this.storage = new StorageAdmin(context);
    this.mirrors = new MirrorAdmin(context);
    this.standby = new StandbyAdmin(context);
    this.uses = new UseAdmin(context, this);
    connection.closeWithClient('control', this);
  }

  /** Creates topics. Resolves when they accept writes. With `validateOnly` nothing is created. */
  createTopics(
    topics: readonly NewTopic[],
    options: CreateTopicsOptions & AbortOptions = {},
  ): Promise<readonly CreatedTopic[]> {
    return this.#guard.run(
      { method: 'createTopics', names: { validateOnly: true, ifNotExists: true } },
      options,
      (options) => {
        for (const topic of listArgument('topics', topics)) this.#guard.checkFields(topic, newTopicFields);
        return createTopics(this.#context, topics, {
          validateOnly: options.validateOnly ?? false,
          ifNotExists: flagOption('ifNotExists', options.ifNotExists ?? false),
        });
      },
    );
  }

  /** Deletes topics with all their records. */
  deleteTopics(names: readonly string[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('deleteTopics', options, () => deleteTopics(this.#context, names));
  }

  /** Lists all topics that the caller may see, sorted by name. */
  listTopics(options: { readonly includeInternal?: boolean } & AbortOptions = {}): Promise<readonly TopicListing[]> {
    return this.#guard.read({ method: 'listTopics', names: { includeInternal: true } }, options, (options) =>
      listTopics(this.#context, options.includeInternal ?? false),
    );
  }

  /**
   * Describes topics with their partitions and config overrides. Without names, all topics are included. Rejects if one
   * of them does not exist. The leader of each partition is asked for offsets and size. If it does not respond in time,
   * `unknownBecause` contains the reason. With `sizes: false` the leaders are not asked.
   */
  describeTopics(
    names: readonly string[],
    options: { readonly sizes?: boolean } & AbortOptions = {},
  ): Promise<readonly TopicDescription[]> {
    return this.#guard.read({ method: 'describeTopics', names: { sizes: true } }, options, (options) =>
      describeTopics(this.#context, names, options.sizes ?? true),
    );
  }

  /** Adds partitions to a topic. `totalCount` is the new total number of partitions. */
  createPartitions(topic: string, totalCount: number, options: AlterOptions & AbortOptions = {}): Promise<void> {
    return this.#guard.run({ method: 'createPartitions', names: { validateOnly: true } }, options, (options) =>
      createPartitions(this.#context, topic, totalCount, options.validateOnly ?? false),
    );
  }

  /** The effective configs of a resource: all, or those with the given names. */
  describeConfigs(
    resource: ConfigResource,
    names: readonly string[] = [],
    options?: AbortOptions,
  ): Promise<readonly ConfigDescription[]> {
    return this.#guard.read('describeConfigs', options, () => describeConfigs(this.#context, resource, names));
  }

  /** Changes individual configs and keeps the others. Either all changes are made or none. */
  alterConfigs(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#guard.run({ method: 'alterConfigs', names: { validateOnly: true } }, options, (options) =>
      alterConfigs(this.#context, resource, changes, options.validateOnly ?? false),
    );
  }

  /** All quotas of users and client ids. */
  listQuotas(options?: AbortOptions): Promise<readonly Quota[]> {
    return this.#guard.read('listQuotas', options, () => listQuotas(this.#context));
  }

  /** Sets and removes limits of an entity, and keeps the others. Either all changes are made or none. */
  alterQuota(
    entity: QuotaEntity,
    changes: readonly QuotaChange<ByteSize>[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#guard.run({ method: 'alterQuota', names: { validateOnly: true } }, options, (options) => {
      this.#guard.checkFields(entity, quotaEntityFields);
      return alterQuota(this.#context, entity, changes, options.validateOnly ?? false);
    });
  }

  /** Looks up offsets by position or timestamp at the partitions' leaders. Rejects if one lookup fails. */
  listOffsets(
    partitions: readonly TopicPartition[],
    at: OffsetQuestion,
    options?: AbortOptions,
  ): Promise<readonly OffsetAnswer[]> {
    return this.#guard.read('listOffsets', options, () => Promise.all(this.listOffsetsEach(partitions, at)));
  }

  /**
   * Like `listOffsets`, with a promise for each partition. Each settles independently, as soon as its leader responds.
   */
  listOffsetsEach(
    partitions: readonly TopicPartition[],
    at: OffsetQuestion,
    timeoutMs: Duration = leadersTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<OffsetAnswer>[] {
    return this.#guard.runEach(
      'listOffsetsEach',
      options,
      () => listOffsets(this.#context, partitions, at, timeoutMs),
      'read',
    );
  }

  /** Deletes the records before an offset; -1 means all records that can be read at this moment. Returns the new first offset. */
  deleteRecords(partition: TopicPartition, beforeOffset: number, options?: AbortOptions): Promise<number> {
    return this.#guard.run('deleteRecords', options, async () => {
      const [first = -1] = await Promise.all(this.deleteRecordsEach([{ ...partition, beforeOffset }]));
      return first;
    });
  }

  /** Like `deleteRecords` for many partitions, with a promise for each. */
  deleteRecordsEach(
    partitions: readonly RecordsBefore[],
    timeoutMs: Duration = leadersTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<number>[] {
    return this.#guard.runEach('deleteRecordsEach', options, () => deleteRecords(this.#context, partitions, timeoutMs));
  }

  /** The consumer groups of all coordinators. If one of them does not respond, `incompleteBecause` contains the reason. */
  listGroups(options?: AbortOptions): Promise<GroupListings> {
    return this.#guard.read('listGroups', options, () => listGroups(this.#context));
  }

  /**
   * Describes consumer groups with their members, committed offsets and lags. Rejects if one of them does not exist. With
   * `lag: false` the leaders of the partitions are not asked, and the lags are unknown.
   */
  describeGroups(
    groupIds: readonly string[],
    options: { readonly lag?: boolean } & AbortOptions = {},
  ): Promise<readonly GroupDescription[]> {
    return this.#guard.read({ method: 'describeGroups', names: { lag: true } }, options, (options) =>
      describeGroups(this.#context, groupIds, options.lag ?? true),
    );
  }

  /** Deletes consumer groups with their committed offsets. Rejects if one of them has members. */
  deleteGroups(groupIds: readonly string[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('deleteGroups', options, () => deleteGroups(this.#context, groupIds));
  }

  /**
   * Sets committed offsets of a group without members, and keeps the others. A group that does not exist is created.
   * Rejects if one of the offsets is rejected; the others may still have been set.
   */
  setGroupOffsets(groupId: string, offsets: readonly NewGroupOffset[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('setGroupOffsets', options, () => setGroupOffsets(this.#context, groupId, offsets));
  }

  /** The offsets that `resetOffsets` would set now. Changes nothing, and accepts a group with members. */
  previewOffsetReset(groupId: string, reset: OffsetReset, options: AbortOptions = {}): Promise<OffsetResetPlan> {
    return this.#guard.read('previewOffsetReset', options, () => {
      this.#guard.checkFields(reset, offsetResetFields);
      return planOffsetReset(this, groupId, reset, 'preview');
    });
  }

  /**
   * Resets the offsets of a group that has no members. After an abort or an `OffsetResetError`, nothing was changed.
   */
  resetOffsets(groupId: string, reset: OffsetReset, options: AbortOptions = {}): Promise<OffsetResetPlan> {
    return this.#guard.run({ method: 'resetOffsets', readsSignal: true }, options, async ({ signal }) => {
      this.#guard.checkFields(reset, offsetResetFields);
      const plan = await abortable(signal, () => planOffsetReset(this, groupId, reset, 'reset'));
      const offsets = plan.offsets.map(({ topic, partition, newOffset }) => ({ topic, partition, offset: newOffset }));
      await this.setGroupOffsets(groupId, offsets);
      return plan;
    });
  }

  /** Deletes committed offsets of topics that no member of the group subscribes to. */
  deleteGroupOffsets(groupId: string, partitions: readonly TopicPartition[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('deleteGroupOffsets', options, () => deleteGroupOffsets(this.#context, groupId, partitions));
  }

  /**
   * Elects leaders. `preferred`: the first replica of each partition, if it is in sync. `unclean`: any active replica of
   * a partition without a leader; records that only other replicas have are lost. For `all` partitions, the result
   * contains only those that needed an election.
   */
  electLeaders(
    election: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | 'all',
    options?: AbortOptions,
  ): Promise<readonly ElectedPartition[]> {
    return this.#guard.run('electLeaders', options, () => electLeaders(this.#context, election, partitions));
  }

  /** Computes which replicas to move to reach a goal, but moves nothing. Pass the result to `reassignPartitions`. */
  proposeMoves(aim: MoveAim, options?: AbortOptions): Promise<readonly ProposedMove[]> {
    return this.#guard.read('proposeMoves', options, () => proposeMoves(this.#context, aim));
  }

  /**
   * Starts moving replicas: `[{ topic, partition, replicaIds }]`. `replicaIds: undefined` cancels a move. Resolves
   * before the replicas are copied; see `listReassignments`. The partitions then count as manually placed, and the
   * balancer leaves them alone.
   */
  reassignPartitions(partitions: readonly Reassignment[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('reassignPartitions', options, () => reassignPartitions(this.#context, partitions));
  }

  /** The partitions whose replicas are being moved. */
  listReassignments(options?: AbortOptions): Promise<readonly OngoingReassignment[]> {
    return this.#guard.read('listReassignments', options, () => listReassignments(this.#context));
  }

  /**
   * The id of the cluster, its nodes with their gRPC addresses, the id of the metadata leader, and the responding
   * node's version.
   */
  describeCluster(options?: AbortOptions): Promise<ClusterDescription> {
    return this.#guard.read('describeCluster', options, () => describeCluster(this.#context));
  }

  /** Describes the brokers, and the metadata quorum as its leader and the responding node see it. */
  describeQuorum(options?: AbortOptions): Promise<ClusterHealth> {
    return this.#guard.read('describeQuorum', options, () => describeQuorum(this.#context));
  }

  /**
   * Adds members to the quorum and removes others. Resolves when the change is complete. After a `TimedOutError`, or an
   * error whose `kafkaError` is REQUEST_TIMED_OUT, new members are still catching up. Repeat the same call to continue.
   */
  changeMembers(change: MemberChange, options?: AbortOptions): Promise<void> {
    return this.#guard.run('changeMembers', options, () => {
      this.#guard.checkFields(change, memberChangeFields);
      return changeMembers(this.#context, change);
    });
  }

  /** Transfers the metadata leadership to a member. Resolves when that member is the leader. */
  transferLeader(id: number, options?: AbortOptions): Promise<void> {
    return this.#guard.run('transferLeader', options, async () => {
      const request = { to: integerOption('id', id, 0) };
      await this.#context.call(quorumService.transferLeader, request, `hand the leadership to node ${id}`);
    });
  }

  /** Makes the node that receives the request write a snapshot of its metadata. */
  takeSnapshot(options?: AbortOptions): Promise<SnapshotTaken> {
    return this.#guard.run('takeSnapshot', options, () =>
      this.#context.call(quorumService.takeSnapshot, {}, 'take a snapshot'),
    );
  }

  /**
   * Returns all metadata of the running cluster in parts: topics, settings, quotas, ACLs, credentials and keys, without
   * the records of topics. The snapshot is complete if the iteration ends without an error. `ottla snapshot save`
   * writes it to a file.
   */
  saveSnapshot(options?: AbortOptions): AsyncIterable<SnapshotPart> {
    return this.#guard.iterate('saveSnapshot', options, () => saveSnapshot(this.#context));
  }

  /**
   * Asks each active broker to examine its machine and its partitions. A metadata-only node is examined only if its
   * `host:port` is one of `servers`, because the cluster does not list it for clients.
   */
  examineNodes(servers: readonly string[] = [], options?: AbortOptions): Promise<readonly ExaminedNode[]> {
    return this.#guard.read('examineNodes', options, async () => {
      const addresses = servers.map(parseAddress);
      const { nodes } = await this.describeCluster();
      return examineNodes(this.#context.connection, nodes, addresses);
    });
  }

  /**
   * Runs the checks of `ottla doctor`. Addresses and clocks are checked from this machine. `servers` works as in
   * `examineNodes`. Default: the bootstrap servers.
   */
  diagnose(options: AbortOptions & { readonly servers?: readonly string[] } = {}): Promise<readonly Finding[]> {
    return this.#guard.read({ method: 'diagnose', names: { servers: true } }, options, (options) => {
      const { settings, platform } = this.#context.connection;
      const { servers = settings.bootstrapServers.map(addressText) } = options;
      const tryAddress = platform.hasVirtualNetwork === true ? undefined : whyUnreachable;
      return diagnose(this, servers, tryAddress, this.#context.coordination('diagnose'));
    });
  }

  /** Unregisters a broker that will not return. */
  unregisterBroker(id: number, options?: AbortOptions): Promise<void> {
    return this.#guard.run('unregisterBroker', options, async () => {
      const request = { id: integerOption('id', id, 0) };
      await this.#context.call(quorumService.unregisterBroker, request, `unregister broker ${id}`);
    });
  }

  /**
   * Call this after upgrading all nodes. It raises the feature levels to the highest ones that all brokers support,
   * which makes the new features available. Earlier versions cannot run in the cluster afterwards. `validateOnly` only
   * returns the levels.
   */
  raiseFeatureLevels(
    options: { readonly validateOnly?: boolean } & AbortOptions = {},
  ): Promise<readonly FeatureLevel[]> {
    return this.#guard.run(
      { method: 'raiseFeatureLevels', names: { validateOnly: true } },
      options,
      async (options) => {
        const request = { validateOnly: options.validateOnly ?? false };
        return (await this.#context.call(quorumService.raiseFeatureLevels, request, 'raise the feature levels'))
          .features;
      },
    );
  }

  /**
   * Waits up to `timeout` for the calls in flight, and disconnects. The remaining calls fail. Without a timeout it does not wait, but
   * requests that were already sent still get their responses.
   */
  async close(timeout?: Duration): Promise<void> {
    const timeoutMs = closeTimeoutOf(this.#context.connection.platform.logger, timeout);
    if (timeoutMs !== undefined && timeoutMs > 0) await this.#guard.settled(timeoutMs);
    this.#context.connection.close(timeoutMs === undefined ? Infinity : 0);
    await this.#coordination?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
