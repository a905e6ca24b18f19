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
  guardCalls,
  parseAddress,
  platformOf,
  resolveClientOptions,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { Coordination } from '@ottla/coordination';
import { type AdminParts, adminParts } from './admin-parts.ts';
import { describeCluster } from './call.ts';
import { adminCalls } from './call-rules.ts';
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
 * const admin = new Admin({ bootstrapServers: '127.0.0.1:9093' });
 * await admin.createTopics([{ name: 'orders', partitions: 3 }]);
 * await admin.close();
 */
export class Admin {
  /** Moves of replicas with throttle and progress: rebalance, decommission, replacement, replication factor. */
  readonly moves: AdminParts['moves'];
  /** The automatic moves of replicas: status, pause and mode. */
  readonly balancer: AdminParts['balancer'];
  /** Lists, describes and aborts transactions. */
  readonly transactions: AdminParts['transactions'];
  /** Creates, lists and deletes users, and changes their passwords. */
  readonly users: AdminParts['users'];
  /** Lists, creates and deletes ACLs, and explains decisions. */
  readonly acls: AdminParts['acls'];
  /** The history of throughput and lag, and the examination of one node. */
  readonly nodes: AdminParts['nodes'];
  /** Lists, pauses and redrives queues. */
  readonly queues: AdminParts['queues'];
  /** Sets, lists and deletes schedules. */
  readonly schedules: AdminParts['schedules'];
  /** Tiered storage and the backup. */
  readonly storage: AdminParts['storage'];
  /** Links that copy topics from Kafka or another Ottla. */
  readonly mirrors: AdminParts['mirrors'];
  /** A second site that follows the whole cluster. */
  readonly standby: AdminParts['standby'];
  /** What depends on a topic, and what an operation would do to it. */
  readonly uses: AdminParts['uses'];
  readonly #connection: Connection;
  readonly #parts: AdminParts;
  readonly #guard: CallGuard;
  readonly #coordinationFor: (purpose: string) => Coordination;
  #coordination: Coordination | undefined;

  /** Throws an `InvalidOptionError`. Connects at the first use. */
  constructor(options: ClientOptions<Duration> = {}) {
    this.#connection = new Connection(resolveClientOptions(options), platformOf(options));
    this.#connection.closeWithClient('control', this);
    const known = { ...clientOptionNames, event: 'admin.option.unknown', of: 'new Admin' };
    warnOfUnknownOptions(this.#connection.platform.logger, options, known);
    this.#parts = adminParts(this.#connection, () => this.#coordinationFor('move replicas'));
    this.balancer = this.#parts.balancer;
    this.acls = this.#parts.acls;
    this.nodes = this.#parts.nodes;
    this.queues = this.#parts.queues;
    this.schedules = this.#parts.schedules;
    this.storage = this.#parts.storage;
    this.mirrors = this.#parts.mirrors;
    this.standby = this.#parts.standby;
    this.uses = this.#parts.uses;
    this.users = this.#parts.users;
    this.transactions = this.#parts.transactions;
    this.moves = this.#parts.moves;
    this.#guard = new CallGuard(this.#connection.platform, known.event).adopt(
      this,
      ...(Object.values(this.#parts) as object[]),
    );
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
    return this.#parts.topics.create(topics, options.validateOnly ?? false);
  }

  /** Deletes topics with all their records. */
  deleteTopics(names: readonly string[], _options?: AbortOptions): Promise<void> {
    return this.#parts.topics.delete(names);
  }

  /** All topics that the caller may see, by name. */
  listTopics(options: { readonly includeInternal?: boolean } & AbortOptions = {}): Promise<readonly TopicListing[]> {
    return this.#parts.topics.list(options.includeInternal ?? false);
  }

  /**
   * Describes topics with their partitions and own configs. Without names, all topics are included. Rejects if one of
   * them does not exist. The leader of each partition is asked for offsets and size. If it does not answer in time,
   * `unknownBecause` contains the reason. With `sizes: false` the leaders are not asked.
   */
  describeTopics(
    names: readonly string[],
    options: { readonly sizes?: boolean } & AbortOptions = {},
  ): Promise<readonly TopicDescription[]> {
    return this.#parts.topics.describe(names, options.sizes ?? true);
  }

  /** Adds partitions to a topic. `totalCount` is the number afterwards. */
  createPartitions(topic: string, totalCount: number, options: AlterOptions & AbortOptions = {}): Promise<void> {
    return this.#parts.topics.grow(topic, totalCount, options.validateOnly ?? false);
  }

  /** The effective configs of a resource: all, or those with the given names. */
  describeConfigs(
    resource: ConfigResource,
    names: readonly string[] = [],
    _options?: AbortOptions,
  ): Promise<readonly ConfigDescription[]> {
    return this.#parts.configs.describe(resource, names);
  }

  /** Changes single configs and keeps the others. Either all changes are made or none. */
  alterConfigs(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#parts.configs.alter(resource, changes, options.validateOnly ?? false);
  }

  /** All quotas of users and client ids. */
  listQuotas(_options?: AbortOptions): Promise<readonly Quota[]> {
    return this.#parts.quotas.list();
  }

  /** Sets and removes limits of an entity, and keeps the others. Either all changes are made or none. */
  alterQuota(
    entity: QuotaEntity,
    changes: readonly QuotaChange[],
    options: AlterOptions & AbortOptions = {},
  ): Promise<void> {
    return this.#parts.quotas.alter(entity, changes, options.validateOnly ?? false);
  }

  /** Looks up offsets by position or timestamp at the partitions' leaders. Rejects if one lookup fails. */
  async listOffsets(
    partitions: readonly TopicPartition[],
    at: OffsetQuestion,
    _options?: AbortOptions,
  ): Promise<readonly OffsetAnswer[]> {
    return Promise.all(this.listOffsetsEach(partitions, at));
  }

  /** The same with a promise for each partition. Each settles as soon as its leader has answered, whatever happens to the others. */
  listOffsetsEach(
    partitions: readonly TopicPartition[],
    at: OffsetQuestion,
    timeoutMs: Duration = leadersTimeoutMsDefault,
    _options?: AbortOptions,
  ): Promise<OffsetAnswer>[] {
    return this.#parts.offsets.list(partitions, at, timeoutMs);
  }

  /** Deletes the records before an offset; -1 means all records that can be read at this moment. Returns the new first offset. */
  async deleteRecords(partition: TopicPartition, beforeOffset: number, _options?: AbortOptions): Promise<number> {
    const [first = -1] = await Promise.all(this.deleteRecordsEach([{ ...partition, beforeOffset }]));
    return first;
  }

  /** The same for many partitions, with a promise for each. */
  deleteRecordsEach(
    partitions: readonly RecordsBefore[],
    timeoutMs: Duration = leadersTimeoutMsDefault,
    _options?: AbortOptions,
  ): Promise<number>[] {
    return this.#parts.offsets.deleteRecords(partitions, timeoutMs);
  }

  /** The consumer groups of all coordinators. If one of them does not answer, `incompleteBecause` contains the reason. */
  listGroups(_options?: AbortOptions): Promise<GroupListings> {
    return this.#parts.groups.list();
  }

  /**
   * Describes consumer groups with their members, committed offsets and lags. Rejects if one of them does not exist. With
   * `lag: false` the leaders of the partitions are not asked, and the lags are unknown.
   */
  describeGroups(
    groupIds: readonly string[],
    options: { readonly lag?: boolean } & AbortOptions = {},
  ): Promise<readonly GroupDescription[]> {
    return this.#parts.groups.describe(groupIds, options.lag ?? true);
  }

  /** Deletes consumer groups with their committed offsets. Rejects if one of them has members. */
  deleteGroups(groupIds: readonly string[], _options?: AbortOptions): Promise<void> {
    return this.#parts.groups.delete(groupIds);
  }

  /**
   * Sets committed offsets of a group without members, and keeps the others. A group that does not exist is created.
   * Rejects if one of the offsets is refused; the others may be set then.
   */
  setGroupOffsets(groupId: string, offsets: readonly NewGroupOffset[], _options?: AbortOptions): Promise<void> {
    return this.#parts.groups.setOffsets(groupId, offsets);
  }

  /** The offsets that `resetOffsets` would set now. Changes nothing, and accepts a group with members. */
  previewOffsetReset(groupId: string, reset: OffsetReset, { signal }: AbortOptions = {}): Promise<OffsetResetPlan> {
    return abortable(signal, () => planOffsetReset(this, groupId, reset, 'preview'));
  }

  /** Sets where a group without members continues. After an abort or an `OffsetResetError`, nothing was changed. */
  async resetOffsets(groupId: string, reset: OffsetReset, { signal }: AbortOptions = {}): Promise<OffsetResetPlan> {
    const plan = await abortable(signal, () => planOffsetReset(this, groupId, reset, 'reset'));
    const offsets = plan.offsets.map(({ topic, partition, newOffset }) => ({ topic, partition, offset: newOffset }));
    await this.setGroupOffsets(groupId, offsets);
    return plan;
  }

  /** Deletes committed offsets of topics that no member of the group subscribes to. */
  deleteGroupOffsets(groupId: string, partitions: readonly TopicPartition[], _options?: AbortOptions): Promise<void> {
    return this.#parts.groups.deleteOffsets(groupId, partitions);
  }

  /**
   * Elects leaders. `preferred`: the first replica of each partition, if it is in sync. `unclean`: any active replica of
   * a partition without a leader; records that only other replicas have are lost. For `all` partitions, the result
   * contains only those that needed an election.
   */
  electLeaders(
    election: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | 'all',
    _options?: AbortOptions,
  ): Promise<readonly ElectedPartition[]> {
    return this.#parts.replicas.elect(election, partitions);
  }

  /** Computes which replicas to move for an aim, and moves nothing. Pass the result to `reassignPartitions`. */
  proposeMoves(aim: MoveAim, _options?: AbortOptions): Promise<readonly ProposedMove[]> {
    return this.#parts.replicas.propose(aim);
  }

  /**
   * Begins to move replicas: `[{ topic, partition, replicaIds }]`. `replicaIds: undefined` cancels a move. Resolves before the
   * replicas are copied; see `listReassignments`. The partitions then count as placed by hand, and the balancer leaves them alone.
   */
  reassignPartitions(partitions: readonly Reassignment[], _options?: AbortOptions): Promise<void> {
    return this.#parts.replicas.reassign(partitions);
  }

  /** The partitions whose replicas are being moved. */
  listReassignments(_options?: AbortOptions): Promise<readonly OngoingReassignment[]> {
    return this.#parts.replicas.list();
  }

  /** The id of the cluster, its nodes with their gRPC addresses, the id of the metadata leader, and the version of the asked node. */
  describeCluster(_options?: AbortOptions): Promise<ClusterDescription> {
    return describeCluster(this.#connection);
  }

  /** Describes the quorum of the metadata service, as its leader and the asked node see it, and the brokers. */
  describeQuorum(_options?: AbortOptions): Promise<ClusterHealth> {
    return this.#parts.quorum.describe();
  }

  /**
   * Adds members to the quorum and removes others. Resolves when the change is complete. After a `TimedOutError`, or an
   * error whose `kafkaError` is REQUEST_TIMED_OUT, new members are still catching up. Repeat the same call to continue.
   */
  changeMembers(change: MemberChange, _options?: AbortOptions): Promise<void> {
    return this.#parts.quorum.change(change);
  }

  /** Transfers the leadership of the metadata to a member. Resolves when that member leads. */
  transferLeader(id: number, _options?: AbortOptions): Promise<void> {
    return this.#parts.quorum.transferTo(id);
  }

  /** Makes the asked node write a snapshot of its metadata. */
  takeSnapshot(_options?: AbortOptions): Promise<SnapshotTaken> {
    return this.#parts.quorum.takeSnapshot();
  }

  /**
   * Returns all metadata of the running cluster in parts: topics, settings, quotas, ACLs, credentials and keys, without
   * the records of topics. The snapshot is complete if the iteration ends without an error. `ottla snapshot save`
   * writes it to a file.
   */
  saveSnapshot(_options?: AbortOptions): AsyncIterable<SnapshotPart> {
    return snapshotParts(this.#connection);
  }

  /**
   * Asks each active broker to examine its machine and its partitions. A node with only the metadata is examined if its
   * `host:port` is one of `servers`, because the cluster does not list it for clients.
   */
  async examineNodes(servers: readonly string[] = [], _options?: AbortOptions): Promise<readonly ExaminedNode[]> {
    const { nodes } = await this.describeCluster();
    return examineNodes(this.#connection, nodes, servers.map(parseAddress));
  }

  /**
   * Runs the checks of `ottla doctor`. Addresses and clocks are judged from this machine. `servers` is as for
   * `examineNodes`; default: the bootstrap servers.
   */
  diagnose(options: AbortOptions & { readonly servers?: readonly string[] } = {}): Promise<readonly Finding[]> {
    const { signal, servers = this.#connection.settings.bootstrapServers.map(addressText) } = options;
    return abortable(signal, async () => diagnose(this, servers, whyUnreachable, this.#coordinationFor('diagnose')));
  }

  /** Unregisters a broker that will not return. */
  unregisterBroker(id: number, _options?: AbortOptions): Promise<void> {
    return this.#parts.quorum.unregister(id);
  }

  /**
   * After an upgrade of all nodes: raises the feature levels to the highest ones that all brokers support, which makes the new
   * functions available. Earlier versions cannot run in the cluster afterwards. `validateOnly` only returns the levels.
   */
  raiseFeatureLevels(
    options: { readonly validateOnly?: boolean } & AbortOptions = {},
  ): Promise<readonly FeatureLevel[]> {
    return this.#parts.quorum.raiseFeatureLevels(options.validateOnly ?? false);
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

guardCalls(Admin, adminCalls);
