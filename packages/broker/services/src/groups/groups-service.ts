import { authorizedOperations, nodeCaller } from '@ottla/admission';
import {
  type BrokerId,
  describeError,
  ErrorCode,
  noTopicId,
  randomUuid,
  ThrottledLog,
  type TopicId,
} from '@ottla/base';
import {
  type ConsumerTimes,
  GroupCoordinator,
  type GroupInput,
  type GroupMemory,
  type GroupReplies,
  type GroupReply,
  type GroupSettings,
  groupIdCharsMax,
  type ListedGroup,
  partitionOfGroup,
  type RequestId,
  sharePagesShare,
  type TopicsView,
  type TransactionEnd,
} from '@ottla/coordinators';
import { type Caller, clusterResource, type Operation } from '@ottla/login';
import {
  ConfigResourceType,
  configOf,
  effectiveGroupConfig,
  type GroupConfig,
  groupConfigs,
  hasCapability,
  type LimitUsage,
  type MetadataAccess,
  type MetadataDelta,
  replacementOf,
} from '@ottla/metadata-core';
import { type Cancel, failure, nothingToCancel, type Submitted, type WriteOutcome } from '@ottla/partitions';
import type { ReplyReceiver } from '../coordinators/active-coordinator.ts';
import type { CoordinatorContext } from '../coordinators/coordinator-partition.ts';
import { CoordinatorRuntime } from '../coordinators/coordinator-runtime.ts';
import type { HostedCoordinator } from '../coordinators/hosted-coordinator.ts';
import { InternalTopic, type InternalTopicSettings } from '../coordinators/internal-topic.ts';
import { LoadQueue } from '../coordinators/load-queue.ts';
import { groupHeapShare } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import type { GroupCoordinatorNode, GroupQuestion, GroupRequest, GroupRequestKind } from './groups-types.ts';
import { ownedGroups } from './owned-groups.ts';
import { deleteQueueConfigs, hasQueueConfigs } from './queue-configs.ts';
import { shareRulesOf } from './share-rules.ts';

export interface GroupsContext
  extends Omit<CoordinatorContext<GroupInput, GroupReply>, 'create' | 'loads'>,
    ServiceContext<'nodeId' | 'metadata' | 'partitions' | 'admission' | 'readiness' | 'randomness' | 'defaults'> {
  readonly groupSettings: GroupSettings;
  readonly offsetsTopic: InternalTopicSettings;
  /** The limit of the heap. Default: none. */
  readonly heapBytesMax?: number | undefined;
}

/** The topic with the groups and their committed offsets. */
export const offsetsTopicName = '__consumer_offsets';

/** The permission on the group that each request needs, as in Kafka. */
const operations: Readonly<Record<GroupRequestKind, Operation>> = {
  join: 'read',
  sync: 'read',
  heartbeat: 'read',
  leave: 'read',
  consumerHeartbeat: 'read',
  commitOffsets: 'read',
  fetchOffsets: 'describe',
  deleteOffsets: 'delete',
  describe: 'describe',
  describeConsumers: 'describe',
  checkMember: 'describe',
  delete: 'delete',
  shareHeartbeat: 'read',
  describeShare: 'describe',
  loadShare: 'read',
  writeShare: 'read',
  setShareOffsets: 'read',
  deleteShareOffsets: 'delete',
  restorePositions: 'read',
  mirrorOffsets: 'read',
};

/** Old clients commit offsets without a group id, so the group with an empty id can be read and deleted. */
const withoutId: ReadonlySet<GroupRequestKind> = new Set([
  'commitOffsets',
  'fetchOffsets',
  'describe',
  'delete',
  'restorePositions',
]);

/** Finds the coordinators of consumer groups, and passes requests to those of this node. */
export class GroupsService implements HostedCoordinator {
  readonly #context: GroupsContext;
  readonly #runtime: CoordinatorRuntime<GroupInput, GroupReply>;
  readonly #topic: InternalTopic;
  readonly #memory: GroupMemory;
  readonly #problems: ThrottledLog;

  constructor(context: GroupsContext) {
    this.#context = context;
    const newId = (): string => randomUuid(context.randomness);
    this.#memory = { bytesMax: (context.heapBytesMax ?? Infinity) * groupHeapShare, usedBytes: 0 };
    this.#problems = new ThrottledLog(context.logger, context.clock);
    const settings: GroupSettings = {
      ...context.groupSettings,
      timesOf: (groupId) => this.timesOf(groupId),
      shareTimesOf: (groupId) => shareRulesOf(context, groupId),
    };
    const create = (): GroupCoordinator =>
      new GroupCoordinator(settings, newId, topicsView(context.metadata), this.#memory);
    this.#runtime = new CoordinatorRuntime({ ...context, create, loads: new LoadQueue(), topic: offsetsTopicName });
    this.#topic = new InternalTopic(offsetsTopicName, context.offsetsTopic, context);
  }

  /** Partitions of a topic were opened or removed on this node. */
  topicChanged(topicId: TopicId): void {
    if (this.#context.partitions.topicWithId(topicId)?.name === offsetsTopicName) this.#runtime.partitionsOpened();
  }

  /** Committed offsets are deleted with their topic. Groups may need another assignment. */
  follow({ topicsCreated, topicsDeleted, partitions, acls }: MetadataDelta): void {
    const hasGrown = partitions.some(({ before }) => before === undefined);
    // Regular expressions match only the topics that their members may see.
    if (topicsCreated.length > 0 || topicsDeleted.length > 0 || hasGrown || acls.length > 0)
      this.#runtime.notify({ kind: 'topicsChanged' });
    if (topicsDeleted.length === 0) return;
    const topics = topicsDeleted.map(({ name, id }) => ({ name, topicId: id }));
    this.#runtime.notify({ kind: 'topicsDeleted', topics });
  }

  /** The broker that coordinates a group. The first call creates the topic, and waits until it is ready. */
  async findCoordinator(caller: Caller, groupId: string): Promise<GroupCoordinatorNode> {
    const refusal = this.#context.admission.refusal(caller, 'describe', { kind: 'group', name: groupId });
    if (refusal !== undefined) return unknownNode(refusal.code, refusal.message);
    const problem = await this.#topic.ensure();
    if (problem !== undefined) return unknownNode(ErrorCode.COORDINATOR_NOT_AVAILABLE, problem);
    const partitions = this.#topic.partitions;
    const partition = partitionOfGroup(groupId, partitions.length);
    const leader = partitions[partition]?.leader ?? -1;
    if (leader < 0) return { ...unknownNode(ErrorCode.COORDINATOR_NOT_AVAILABLE), partition };
    return { error: ErrorCode.NONE, message: '', nodeId: leader, partition };
  }

  /** Passes a request to the coordinator of its group. `respond` may be called immediately. */
  ask<Kind extends GroupRequestKind>(
    caller: Caller,
    kind: Kind,
    request: GroupRequest<Kind>,
    respond: (result: Submitted<GroupReplies[Kind]>) => void,
  ): Cancel {
    const groupId = groupOf(request as unknown as AnyRequest);
    // The group stores the assignor's name, and a coordinator of an earlier version fails on a name that it does not know.
    const { serverAssignor } = (request as { request?: { serverAssignor?: unknown } }).request ?? {};
    if (serverAssignor === 'copartitioned' && !hasCapability(this.#context.metadata.image(), 'copartitioning')) {
      respond(failure(ErrorCode.UNSUPPORTED_ASSIGNOR));
      return nothingToCancel;
    }
    const input = (to: RequestId): GroupInput => ({ ...request, kind, to }) as unknown as GroupInput;
    return this.askWith(caller, { kind, groupId, input }, respond);
  }

  /**
   * Like `ask`, but the caller builds the coordinator's input itself. That saves a copy of the request, which matters for small commits.
   */
  askWith<Kind extends GroupRequestKind>(
    caller: Caller,
    { kind, groupId, input }: GroupQuestion<Kind>,
    respond: (result: Submitted<GroupReplies[Kind]>) => void,
  ): Cancel {
    const error = this.#requestError(caller, kind, groupId);
    if (error !== ErrorCode.NONE) {
      respond(failure(error));
      return nothingToCancel;
    }
    const { usedBytes, bytesMax } = this.#memory;
    if (usedBytes >= bytesMax)
      this.#problems.warn('memory', 'groups.memory.full', { usedBytes, bytesMax, hint: fullHint });
    const partition = partitionOfGroup(groupId, this.#topic.partitions.length);
    const receiver: ReplyReceiver<GroupReply> = {
      // The coordinator responds to each kind of request with its own kind of reply.
      replied: (reply) => respond({ ok: true, reply: reply as GroupReplies[Kind] }),
      failed: (code) => respond(failure(code)),
    };
    // A member's first request waits while the coordinator loads, as some clients give up after a few errors. Others fail at once.
    return kind === 'join' || kind === 'loadShare'
      ? this.#runtime.askLoaded(partition, input, receiver)
      : this.#runtime.ask(partition, input, receiver);
  }

  /** Deletes a group without members. A queue's configs are deleted too, even if its group is already gone. */
  delete(caller: Caller, groupId: string, respond: (result: Submitted<ErrorCode>) => void): Cancel {
    const { metadata } = this.#context;
    const finish: typeof respond = (result) => {
      if (result.ok && result.reply === ErrorCode.NONE)
        this.#context.admission.audit.changed(caller, 'group.delete', { group: groupId });
      respond(result);
    };
    return this.ask(caller, 'delete', { groupId }, (result) => {
      const isGone = result.ok && (result.reply === ErrorCode.NONE || result.reply === ErrorCode.GROUP_ID_NOT_FOUND);
      if (isGone && hasQueueConfigs(metadata.image(), groupId))
        void deleteQueueConfigs(metadata, groupId).then((reply) => finish({ ok: true, reply }));
      else finish(result);
    });
  }

  /** The heartbeat of a member with server-side assignment, which must be allowed to see the topics that it subscribes to. */
  heartbeat(
    caller: Caller,
    heartbeat: Omit<GroupRequest<'consumerHeartbeat'>, 'maySee'>,
    respond: (result: Submitted<GroupReplies['consumerHeartbeat']>) => void,
  ): Cancel {
    const { admission } = this.#context;
    const { groupId, subscribedTopicNames } = heartbeat.request;
    let refusal = admission.refusal(caller, 'read', { kind: 'group', name: groupId });
    for (const name of subscribedTopicNames ?? [])
      refusal ??= admission.refusal(caller, 'describe', { kind: 'topic', name });
    const maySee = (name: string): boolean => admission.permits(caller, 'describe', { kind: 'topic', name });
    if (refusal === undefined) return this.ask(caller, 'consumerHeartbeat', { ...heartbeat, maySee }, respond);
    const nothing = { throttleTimeMs: 0, memberEpoch: 0, heartbeatIntervalMs: 0 };
    respond({ ok: true, reply: { ...nothing, errorCode: refusal.code, errorMessage: refusal.message } });
    return nothingToCancel;
  }

  /** A group with server-side assignment. As in Kafka, the caller must be allowed to see all topics of its assignments. */
  describeConsumers(
    caller: Caller,
    groupId: string,
    respond: (result: Submitted<GroupReplies['describeConsumers']>) => void,
  ): Cancel {
    return this.ask(caller, 'describeConsumers', { groupId }, (result) => {
      const isHidden = (result.ok ? (result.reply?.members ?? []) : [])
        .flatMap(({ assignment, targetAssignment }) => [
          ...assignment.topicPartitions,
          ...targetAssignment.topicPartitions,
        ])
        .some(({ topicName: name }) => !this.#context.admission.authorize(caller, 'describe', { kind: 'topic', name }));
      respond(isHidden ? failure(ErrorCode.TOPIC_AUTHORIZATION_FAILED) : result);
    });
  }

  /** Appends the marker of a transaction that has written offsets. Undefined unless the coordinator is loaded on this node. */
  endTransaction(partition: number, batch: Uint8Array, end: TransactionEnd): WriteOutcome | undefined {
    return this.#runtime.appendMarker(partition, batch, end);
  }

  limitUsage(): LimitUsage[] {
    const { usedBytes, pageBytes = 0, bytesMax } = this.#memory;
    return [
      { limit: 'group_memory', unit: 'bytes of memory for groups', used: usedBytes, max: bytesMax, remedy: fullHint },
      {
        limit: 'queue_state_memory',
        unit: 'bytes of memory for the stored state of queues',
        used: pageBytes,
        max: bytesMax * sharePagesShare,
        remedy:
          'queues will drop old results and start fewer jobs; remove unused ones with "ottla queue delete", or start the nodes with a larger heap (NODE_OPTIONS=--max-old-space-size)',
      },
    ];
  }

  /** The groups of this node that the caller may see. */
  list(caller: Caller, respond: (result: Submitted<readonly ListedGroup[]>) => void): void {
    const { admission } = this.#context;
    const seesAll = admission.permits(caller, 'describe', clusterResource);
    const groups: ListedGroup[] = [];
    const errors: ErrorCode[] = [];
    // The coordinators serve this request immediately.
    for (const index of this.#topic.partitions.keys()) {
      this.#runtime.ask(index, (to) => ({ kind: 'list', to }), {
        replied: (reply) => {
          for (const group of reply as GroupReplies['list'])
            if (seesAll || admission.permits(caller, 'describe', { kind: 'group', name: group.groupId }))
              groups.push(group);
        },
        failed: (code) => {
          if (code !== ErrorCode.NOT_COORDINATOR) errors.push(code);
        },
      });
    }
    const [error] = errors;
    respond(error === undefined ? { ok: true, reply: groups } : failure(error));
  }

  /** The leaders of the partitions of `__consumer_offsets`; none before the first group. */
  get coordinators(): readonly BrokerId[] {
    return this.#topic.partitions.map(({ leader }) => leader);
  }

  /** All share groups of one coordinator on this node, for the brokers themselves. */
  listShares(partition: number): Promise<Submitted<GroupReplies['listShares']>> {
    return new Promise((resolve) => {
      this.#runtime.askLoaded(partition, (to) => ({ kind: 'listShares', to }), {
        replied: (reply) => resolve({ ok: true, reply: reply as GroupReplies['listShares'] }),
        failed: (error) => resolve(failure(error)),
      });
    });
  }

  /** Restores a group's offsets from a backup, when this broker restores a topic. */
  restorePositions(request: GroupRequest<'restorePositions'>): Promise<Submitted<GroupReplies['restorePositions']>> {
    return new Promise((resolve) => void this.ask(nodeCaller, 'restorePositions', request, resolve));
  }

  /** The times of a group's members with server-side assignment: from its configs, or from the settings of this node. */
  timesOf(groupId: string): ConsumerTimes {
    const { metadata, defaults, groupSettings } = this.#context;
    const own = configOf(metadata.image(), { type: ConfigResourceType.group, name: groupId });
    if (own.size === 0) return groupSettings;
    const msOf = ({ declaration }: GroupConfig): number =>
      Number(effectiveGroupConfig(own, defaults, declaration).value);
    return {
      consumerSessionTimeoutMs: msOf(groupConfigs.sessionTimeoutMs),
      consumerHeartbeatMs: msOf(groupConfigs.heartbeatMs),
    };
  }

  /** The operations that the caller may perform on a group, as Kafka's bit field. */
  authorizedOperations(caller: Caller, groupId: string): number {
    return authorizedOperations(this.#context.admission, caller, { kind: 'group', name: groupId });
  }

  /** The broker is stopping: members that wait for others look up another coordinator. Commits are still served. */
  endWaits(): void {
    this.#runtime.endWaits();
  }

  /** The partitions are closed, so no timer is needed any more. */
  close(): void {
    this.#context.deadlines.expireAll();
  }

  #requestError(caller: Caller, kind: GroupRequestKind, groupId: string): ErrorCode {
    if (!this.#may(caller, operations[kind], groupId)) return ErrorCode.GROUP_AUTHORIZATION_FAILED;
    if (groupId.length > groupIdCharsMax || (groupId === '' && !withoutId.has(kind))) return ErrorCode.INVALID_GROUP_ID;
    return this.#topic.partitions.length === 0 ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE;
  }

  #may(caller: Caller, operation: Operation, name: string): boolean {
    return this.#context.admission.authorize(caller, operation, { kind: 'group', name });
  }
}

const fullHint =
  'new consumer groups are refused; with 25% more, also new members, partitions and offsets; with 50% more, groups are loaded without their members; stop or delete unused groups, or start the node with a larger heap (NODE_OPTIONS=--max-old-space-size)';

/** Requests of the classic protocol contain the message of the client. */
type AnyRequest = { readonly groupId: string } | { readonly request: { readonly groupId: string } };

function topicsView(metadata: MetadataAccess): TopicsView {
  return {
    find: (name) => {
      const { topicIds, topics } = metadata.image();
      const topic = topics.get(topicIds.get(name) ?? noTopicId);
      return topic && { id: topic.id, partitions: topic.partitions.length };
    },
    nameOf: (id) => metadata.image().topics.get(id)?.name,
    names: () => metadata.image().topicIds.keys(),
    hasOwner: (groupId) => ownedGroups(metadata.image()).has(groupId),
    continuationOf: (id) => {
      const topic = replacementOf(metadata.image().topics.values(), id);
      const endOffsets = topic?.restore?.replaced?.endOffsets ?? [];
      return topic === undefined || endOffsets.length === 0 ? undefined : { id: topic.id, endOffsets };
    },
  };
}

function groupOf(request: AnyRequest): string {
  return 'request' in request ? request.request.groupId : request.groupId;
}

function unknownNode(error: ErrorCode, message: string = describeError(error).sentence): GroupCoordinatorNode {
  return { error, message, nodeId: -1, partition: -1 };
}
