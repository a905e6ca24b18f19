/**
 * The admin client manages topics, configs, offsets and the cluster over gRPC. Most methods send one request, which any
 * node can answer. Methods about partitions also send one to each leader. If something in a request is refused, the
 * method throws a typed error that says what, why, and what to do.
 */

import {
  type AbortOptions,
  abortable,
  addressText,
  CallGuard,
  type ClientOptions,
  ClosedError,
  Connection,
  clientOptionNames,
  closeTimeoutOf,
  type Duration,
  listArgument,
  ownData,
  parseAddress,
  platformOf,
  resolveClientOptions,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { Coordination } from '@ottla/coordination';
import { AdminAreas } from './admin-areas.ts';
import { type AdminParts, adminParts } from './admin-parts.ts';
import { memberChangeFields, newTopicFields, offsetResetFields, quotaEntityFields } from './argument-fields.ts';
import { describeCluster } from './call.ts';
import { diagnose } from './doctor/diagnose.ts';
import type { Finding } from './doctor/finding.ts';
import { examineNodes } from './examine-nodes.ts';
import type { GroupDescription, GroupListings, NewGroupOffset } from './group-types.ts';
import { leadersTimeoutMsDefault } from './limits.ts';
import { whyUnreachable } from './main.ts';
import { type OffsetReset, type OffsetResetPlan, planOffsetReset } from './offset-reset.ts';
import { snapshotParts } from './snapshot-admin.ts';
import type {
  AlterOptions,
  ClusterDescription,
  ClusterHealth,
  ConfigChange,
  ConfigDescription,
  ConfigResource,
  CreatedTopic,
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

/**
 * A client for administration.
 *
 * @example
 * await using client = await connect();
 * const admin = await client.admin();
 * await admin.createTopics([{ name: 'orders', partitions: 3 }]);
 */
export class Admin extends AdminAreas {
  readonly #connection: Connection;
  readonly #parts: AdminParts;
  readonly #guard: CallGuard;
  readonly #coordinationFor: (purpose: string) => Coordination;
  #coordination: Coordination | undefined;

  /** Connects on first use. Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: ClientOptions<Duration> = {}) {
    const settings = resolveClientOptions(options);
    const connection = new Connection(settings, platformOf(options), { usesOnlyReachableSite: true });
    const known = { ...clientOptionNames, event: 'admin.option.unknown', of: 'new Admin' };
    warnOfUnknownOptions(connection.platform.logger, options, known);
    const guard = new CallGuard(connection.platform, known.event);
    const parts = adminParts(connection, guard, () => this.#coordinationFor('move replicas'));
    super(parts);
    this.#connection = connection;
    this.#guard = guard;
    this.#parts = parts;
    connection.closeWithClient('control', this);
    this.#coordinationFor = (purpose) => {
      if (this.#connection.isClosed) throw new ClosedError(`${purpose}: the client is closed`);
      return (this.#coordination ??= new Coordination(options));
    };
  }

  /** Creates topics. Resolves when they accept writes. With `validateOnly` nothing is created. */
  createTopics(
    topics: readonly NewTopic[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<readonly CreatedTopic[]> {
    return this.#guard.run({ method: 'createTopics', names: { validateOnly: true } }, options, (options) => {
      for (const topic of listArgument('topics', topics)) this.#guard.checkFields(topic, newTopicFields);
      return this.#parts.topics.create(ownData(topics), options.validateOnly ?? false);
    });
  }

  /** Deletes topics with all their records. */
  deleteTopics(names: readonly string[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('deleteTopics', options, () => this.#parts.topics.delete(names));
  }

  /** Lists all topics that the caller may see, sorted by name. */
  listTopics(options: { readonly includeInternal?: boolean } & AbortOptions = {}): Promise<readonly TopicListing[]> {
    return this.#guard.run({ method: 'listTopics', names: { includeInternal: true } }, options, (options) =>
      this.#parts.topics.list(options.includeInternal ?? false),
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
    return this.#guard.run({ method: 'describeTopics', names: { sizes: true } }, options, (options) =>
      this.#parts.topics.describe(ownData(names), options.sizes ?? true),
    );
  }

  /** Adds partitions to a topic. `totalCount` is the new total number of partitions. */
  createPartitions(topic: string, totalCount: number, options: AlterOptions & AbortOptions = {}): Promise<void> {
    return this.#guard.run({ method: 'createPartitions', names: { validateOnly: true } }, options, (options) =>
      this.#parts.topics.grow(topic, totalCount, options.validateOnly ?? false),
    );
  }

  /** The effective configs of a resource: all, or those with the given names. */
  describeConfigs(
    resource: ConfigResource,
    names: readonly string[] = [],
    options?: AbortOptions,
  ): Promise<readonly ConfigDescription[]> {
    return this.#guard.run('describeConfigs', options, () =>
      this.#parts.configs.describe(ownData(resource), ownData(names)),
    );
  }

  /** Changes individual configs and keeps the others. Either all changes are made or none. */
  alterConfigs(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#guard.run({ method: 'alterConfigs', names: { validateOnly: true } }, options, (options) =>
      this.#parts.configs.alter(ownData(resource), ownData(changes), options.validateOnly ?? false),
    );
  }

  /** All quotas of users and client ids. */
  listQuotas(options?: AbortOptions): Promise<readonly Quota[]> {
    return this.#guard.run('listQuotas', options, () => this.#parts.quotas.list());
  }

  /** Sets and removes limits of an entity, and keeps the others. Either all changes are made or none. */
  alterQuota(
    entity: QuotaEntity,
    changes: readonly QuotaChange[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#guard.run({ method: 'alterQuota', names: { validateOnly: true } }, options, (options) => {
      this.#guard.checkFields(entity, quotaEntityFields);
      return this.#parts.quotas.alter(ownData(entity), ownData(changes), options.validateOnly ?? false);
    });
  }

  /** Looks up offsets by position or timestamp at the partitions' leaders. Rejects if one lookup fails. */
  listOffsets(
    partitions: readonly TopicPartition[],
    at: OffsetQuestion,
    options?: AbortOptions,
  ): Promise<readonly OffsetAnswer[]> {
    return this.#guard.run('listOffsets', options, () => Promise.all(this.listOffsetsEach(partitions, at)));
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
    return this.#guard.runEach('listOffsetsEach', options, () =>
      this.#parts.offsets.list(ownData(partitions), ownData(at), timeoutMs),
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
    return this.#guard.runEach('deleteRecordsEach', options, () =>
      this.#parts.offsets.deleteRecords(ownData(partitions), timeoutMs),
    );
  }

  /** The consumer groups of all coordinators. If one of them does not answer, `incompleteBecause` contains the reason. */
  listGroups(options?: AbortOptions): Promise<GroupListings> {
    return this.#guard.run('listGroups', options, () => this.#parts.groups.list());
  }

  /**
   * Describes consumer groups with their members, committed offsets and lags. Rejects if one of them does not exist. With
   * `lag: false` the leaders of the partitions are not asked, and the lags are unknown.
   */
  describeGroups(
    groupIds: readonly string[],
    options: { readonly lag?: boolean } & AbortOptions = {},
  ): Promise<readonly GroupDescription[]> {
    return this.#guard.run({ method: 'describeGroups', names: { lag: true } }, options, (options) =>
      this.#parts.groups.describe(ownData(groupIds), options.lag ?? true),
    );
  }

  /** Deletes consumer groups with their committed offsets. Rejects if one of them has members. */
  deleteGroups(groupIds: readonly string[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('deleteGroups', options, () => this.#parts.groups.delete(ownData(groupIds)));
  }

  /**
   * Sets committed offsets of a group without members, and keeps the others. A group that does not exist is created.
   * Rejects if one of the offsets is rejected; the others may still have been set.
   */
  setGroupOffsets(groupId: string, offsets: readonly NewGroupOffset[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('setGroupOffsets', options, () => this.#parts.groups.setOffsets(groupId, offsets));
  }

  /** The offsets that `resetOffsets` would set now. Changes nothing, and accepts a group with members. */
  previewOffsetReset(groupId: string, reset: OffsetReset, options: AbortOptions = {}): Promise<OffsetResetPlan> {
    return this.#guard.run('previewOffsetReset', options, () => {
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
    return this.#guard.run('deleteGroupOffsets', options, () => this.#parts.groups.deleteOffsets(groupId, partitions));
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
    return this.#guard.run('electLeaders', options, () => this.#parts.replicas.elect(election, ownData(partitions)));
  }

  /** Computes which replicas to move to reach a goal, but moves nothing. Pass the result to `reassignPartitions`. */
  proposeMoves(aim: MoveAim, options?: AbortOptions): Promise<readonly ProposedMove[]> {
    return this.#guard.run('proposeMoves', options, () => this.#parts.replicas.propose(ownData(aim)));
  }

  /**
   * Starts moving replicas: `[{ topic, partition, replicaIds }]`. `replicaIds: undefined` cancels a move. Resolves
   * before the replicas are copied; see `listReassignments`. The partitions then count as manually placed, and the
   * balancer leaves them alone.
   */
  reassignPartitions(partitions: readonly Reassignment[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('reassignPartitions', options, () => this.#parts.replicas.reassign(ownData(partitions)));
  }

  /** The partitions whose replicas are being moved. */
  listReassignments(options?: AbortOptions): Promise<readonly OngoingReassignment[]> {
    return this.#guard.run('listReassignments', options, () => this.#parts.replicas.list());
  }

  /**
   * The id of the cluster, its nodes with their gRPC addresses, the id of the metadata leader, and the responding
   * node's version.
   */
  describeCluster(options?: AbortOptions): Promise<ClusterDescription> {
    return this.#guard.run('describeCluster', options, () => describeCluster(this.#connection));
  }

  /** Describes the brokers, and the metadata quorum as its leader and the responding node see it. */
  describeQuorum(options?: AbortOptions): Promise<ClusterHealth> {
    return this.#guard.run('describeQuorum', options, () => this.#parts.quorum.describe());
  }

  /**
   * Adds members to the quorum and removes others. Resolves when the change is complete. After a `TimedOutError`, or an
   * error whose `kafkaError` is REQUEST_TIMED_OUT, new members are still catching up. Repeat the same call to continue.
   */
  changeMembers(change: MemberChange, options?: AbortOptions): Promise<void> {
    return this.#guard.run('changeMembers', options, () => {
      this.#guard.checkFields(change, memberChangeFields);
      return this.#parts.quorum.change(ownData(change));
    });
  }

  /** Transfers the metadata leadership to a member. Resolves when that member is the leader. */
  transferLeader(id: number, options?: AbortOptions): Promise<void> {
    return this.#guard.run('transferLeader', options, () => this.#parts.quorum.transferTo(id));
  }

  /** Makes the node that receives the request write a snapshot of its metadata. */
  takeSnapshot(options?: AbortOptions): Promise<SnapshotTaken> {
    return this.#guard.run('takeSnapshot', options, () => this.#parts.quorum.takeSnapshot());
  }

  /**
   * Returns all metadata of the running cluster in parts: topics, settings, quotas, ACLs, credentials and keys, without
   * the records of topics. The snapshot is complete if the iteration ends without an error. `ottla snapshot save`
   * writes it to a file.
   */
  saveSnapshot(options?: AbortOptions): AsyncIterable<SnapshotPart> {
    return this.#guard.iterate('saveSnapshot', options, () => snapshotParts(this.#connection));
  }

  /**
   * Asks each active broker to examine its machine and its partitions. A metadata-only node is examined only if its
   * `host:port` is one of `servers`, because the cluster does not list it for clients.
   */
  examineNodes(servers: readonly string[] = [], options?: AbortOptions): Promise<readonly ExaminedNode[]> {
    return this.#guard.run('examineNodes', options, async () => {
      const addresses = servers.map(parseAddress);
      const { nodes } = await this.describeCluster();
      return examineNodes(this.#connection, nodes, addresses);
    });
  }

  /**
   * Runs the checks of `ottla doctor`. Addresses and clocks are checked from this machine. `servers` works as in
   * `examineNodes`. Default: the bootstrap servers.
   */
  diagnose(options: AbortOptions & { readonly servers?: readonly string[] } = {}): Promise<readonly Finding[]> {
    return this.#guard.run({ method: 'diagnose', names: { servers: true } }, options, (options) => {
      const { servers = this.#connection.settings.bootstrapServers.map(addressText) } = options;
      const tryAddress = this.#connection.platform.hasVirtualNetwork === true ? undefined : whyUnreachable;
      return diagnose(this, servers, tryAddress, this.#coordinationFor('diagnose'));
    });
  }

  /** Unregisters a broker that will not return. */
  unregisterBroker(id: number, options?: AbortOptions): Promise<void> {
    return this.#guard.run('unregisterBroker', options, () => this.#parts.quorum.unregister(id));
  }

  /**
   * Call this after upgrading all nodes. It raises the feature levels to the highest ones that all brokers support,
   * which makes the new features available. Earlier versions cannot run in the cluster afterwards. `validateOnly` only
   * returns the levels.
   */
  raiseFeatureLevels(
    options: { readonly validateOnly?: boolean } & AbortOptions = {},
  ): Promise<readonly FeatureLevel[]> {
    return this.#guard.run({ method: 'raiseFeatureLevels', names: { validateOnly: true } }, options, (options) =>
      this.#parts.quorum.raiseFeatureLevels(options.validateOnly ?? false),
    );
  }

  /** Waits up to `timeout` for the calls in flight, and disconnects. The remaining calls fail. Default: 0. */
  async close(timeout?: Duration): Promise<void> {
    const timeoutMs = closeTimeoutOf(this.#connection.platform.logger, timeout) ?? 0;
    if (timeoutMs > 0) await this.#guard.settled(timeoutMs);
    this.#connection.close();
    await this.#coordination?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
