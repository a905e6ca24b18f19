import { ErrorCode, noTopicId, type TopicId } from '@ottla/base';
import {
  type CommitOffsetsInput,
  type FetchedOffset,
  type OffsetToCommit,
  partitionOfGroup,
  type RequestId,
} from '@ottla/coordinators';
import type { Caller, Operation } from '@ottla/login';
import type { TopicReference } from '@ottla/metadata-core';
import { type Cancel, failure, nothingToCancel, type Submitted, topicOf, unknownTopic } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import type { GroupsService } from './groups-service.ts';
import type {
  CommitRequest,
  DeleteOffsetsRequest,
  FetchOffsetsRequest,
  OffsetItem,
  OffsetResult,
} from './groups-types.ts';

export interface GroupOffsetsContext extends ServiceContext<'metadata' | 'admission'> {
  readonly groups: GroupsService;
}

/** A topic of a request, as the coordinator knows it, or the reason why its partitions are refused. */
interface FoundTopic {
  readonly error: ErrorCode;
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partitions: readonly unknown[];
}

/**
 * Commits, fetches and deletes offsets of groups. The coordinator does not know which topics exist, so this service looks
 * them up. The results have the order of the request.
 */
export class GroupOffsetsService {
  readonly #context: GroupOffsetsContext;

  constructor(context: GroupOffsetsContext) {
    this.#context = context;
  }

  /** Commits offsets. It avoids copying objects, because a busy node handles thousands of small commits a second. */
  commit(caller: Caller, request: CommitRequest, respond: (result: Submitted<readonly ErrorCode[]>) => void): Cancel {
    const found = this.#findAll(caller, 'read', request.offsets, 'must exist');
    const offsets: OffsetToCommit[] = [];
    request.offsets.forEach(({ partition, offset, leaderEpoch, metadata }, index) => {
      const { error, topic, topicId } = found[index] ?? nowhere;
      if (error === ErrorCode.NONE) offsets.push({ topic, topicId, partition, offset, leaderEpoch, metadata });
    });
    if (offsets.length === 0 && found.length > 0) {
      const mayRead = this.#context.admission.authorize(caller, 'read', { kind: 'group', name: request.groupId });
      respond(
        mayRead ? { ok: true, reply: found.map(({ error }) => error) } : failure(ErrorCode.GROUP_AUTHORIZATION_FAILED),
      );
      return nothingToCancel;
    }
    const { groupId, memberId, instanceId, generation, retentionMs, producer } = request;
    const input = (to: RequestId): CommitOffsetsInput => {
      return { kind: 'commitOffsets', to, groupId, memberId, instanceId, generation, retentionMs, offsets, producer };
    };
    return this.#context.groups.askWith(caller, { kind: 'commitOffsets', groupId, input }, (result) =>
      respond(result.ok ? { ok: true, reply: merged(found, result.reply) } : result),
    );
  }

  /** An administrator sets the offsets of a group without members. */
  set(
    caller: Caller,
    request: Pick<CommitRequest, 'groupId' | 'offsets'>,
    respond: (result: Submitted<readonly ErrorCode[]>) => void,
  ): Cancel {
    const withoutMembership = { memberId: '', instanceId: null, generation: -1, retentionMs: -1 };
    return this.commit(caller, { ...withoutMembership, ...request }, (result) => {
      if (result.ok && result.reply.includes(ErrorCode.NONE))
        this.#context.admission.audit.changed(caller, 'group.offsets.set', { group: request.groupId });
      respond(result);
    });
  }

  /** Whether the caller may commit none of these offsets, because it may not read their topics. */
  refusesAll(caller: Caller, offsets: readonly OffsetItem[]): boolean {
    if (!this.#context.admission.authorizer.isEnforced || offsets.length === 0) return false;
    return this.#findAll(caller, 'read', offsets, 'must exist').every(
      ({ error }) => error === ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    );
  }

  fetch(
    caller: Caller,
    request: FetchOffsetsRequest,
    respond: (result: Submitted<readonly OffsetResult[]>) => void,
  ): Cancel {
    const { groupId, partitions, requireStable } = request;
    const error = this.#memberError(caller, request);
    if (error !== ErrorCode.NONE) {
      respond(failure(error));
      return nothingToCancel;
    }
    if (partitions === 'all') {
      return this.#context.groups.ask(caller, 'fetchOffsets', { groupId, partitions, requireStable }, (result) =>
        respond(result.ok ? { ok: true, reply: this.#visible(caller, result.reply) } : result),
      );
    }
    const found = this.#findAll(caller, 'describe', partitions, 'may be missing');
    if (this.#awaitsRestore(groupId, found)) {
      respond(failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
      return nothingToCancel;
    }
    const wanted = partitions.map(({ partition }, index) => {
      const { topic, topicId } = found[index] ?? nowhere;
      return { topic, topicId, partition };
    });
    return this.#context.groups.ask(caller, 'fetchOffsets', { groupId, partitions: wanted, requireStable }, (result) =>
      respond(
        result.ok ? { ok: true, reply: result.reply.map((offset, index) => evaluated(offset, found[index])) } : result,
      ),
    );
  }

  delete(
    caller: Caller,
    request: DeleteOffsetsRequest,
    respond: (result: Submitted<readonly ErrorCode[]>) => void,
  ): Cancel {
    const { groupId } = request;
    const found = this.#findAll(caller, 'read', request.partitions, 'must exist');
    const partitions = request.partitions.flatMap(({ partition }, index) => {
      const { error, topic, topicId } = found[index] ?? nowhere;
      return error === ErrorCode.NONE ? [{ topic, topicId, partition }] : [];
    });
    return this.#context.groups.ask(caller, 'deleteOffsets', { groupId, partitions }, (result) => {
      if (!result.ok) respond(result);
      else if (result.reply.error !== ErrorCode.NONE) respond(failure(result.reply.error));
      else {
        if (result.reply.partitions.includes(ErrorCode.NONE))
          this.#context.admission.audit.changed(caller, 'group.offsets.delete', { group: groupId });
        respond({ ok: true, reply: merged(found, result.reply.partitions) });
      }
    });
  }

  /** Whether a restore has yet to store this group's offsets. A consumer that fetched them now would use `auto.offset.reset`. */
  #awaitsRestore(groupId: string, found: readonly FoundTopic[]): boolean {
    const { metadata, groups } = this.#context;
    return found.some(({ topicId }) => {
      const restore = metadata.image().topics.get(topicId)?.restore;
      const open = restore?.source.withGroups === true ? restore.coordinators : [];
      return open.length > 0 && open.includes(partitionOfGroup(groupId, groups.coordinators.length));
    });
  }

  #memberError(caller: Caller, { groupId, member }: FetchOffsetsRequest): ErrorCode {
    let error: ErrorCode = ErrorCode.NONE;
    if (member === undefined) return error;
    const check = { groupId, memberId: member.id, epoch: member.epoch };
    // The coordinator responds immediately.
    this.#context.groups.ask(caller, 'checkMember', check, (result) => {
      error = result.ok ? result.reply : result.outcome.code;
    });
    return error;
  }

  /** Offsets of topics that the caller may see. The ids are those of the current topics. */
  #visible(caller: Caller, offsets: readonly FetchedOffset[]): readonly OffsetResult[] {
    const { metadata, admission } = this.#context;
    const { topicIds } = metadata.image();
    return offsets
      .filter(({ topic }) => admission.permits(caller, 'describe', { kind: 'topic', name: topic }))
      .map((offset) => ({ ...offset, topicId: topicIds.get(offset.topic) ?? noTopicId, error: errorOf(offset) }));
  }

  /** Finds and authorizes the topic of each item. Successive items mostly share a topic, which is resolved once. */
  #findAll(
    caller: Caller,
    operation: Operation,
    items: readonly OffsetItem[],
    missing: 'must exist' | 'may be missing',
  ): readonly FoundTopic[] {
    const all: FoundTopic[] = [];
    let requested: TopicReference | undefined;
    let found = nowhere;
    for (const { topic, partition } of items) {
      if (requested !== topic) found = this.#find(caller, operation, topic, missing);
      requested = topic;
      const isMissing = missing === 'must exist' && found.partitions[partition] === undefined;
      const isUnknown = isMissing && found.error === ErrorCode.NONE;
      all.push(isUnknown ? { ...found, error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } : found);
    }
    return all;
  }

  #find(caller: Caller, operation: Operation, requested: TopicReference, missing: string): FoundTopic {
    const { metadata, admission } = this.#context;
    const topic = topicOf(metadata, requested);
    const name = topic?.name ?? requested.name;
    const mayUse = name === undefined || admission.authorize(caller, operation, { kind: 'topic', name });
    const isRefused = topic === undefined && (name === undefined || missing === 'must exist');
    const error = isRefused ? unknownTopic(requested) : ErrorCode.NONE;
    if (!mayUse) {
      const { name: given = '', topicId = noTopicId } = requested;
      return { error: ErrorCode.TOPIC_AUTHORIZATION_FAILED, topic: given, topicId, partitions: [] };
    }
    return {
      error,
      topic: name ?? '',
      topicId: topic?.id ?? requested.topicId ?? noTopicId,
      partitions: topic?.partitions ?? [],
    };
  }
}

const nowhere: FoundTopic = {
  error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  topic: '',
  topicId: noTopicId,
  partitions: [],
};

/** Merges the coordinator's error codes with those of the partitions that were rejected earlier, in the order of the request. */
function merged(found: readonly FoundTopic[], codes: readonly ErrorCode[]): readonly ErrorCode[] {
  // No partition was rejected earlier.
  if (found.length === codes.length) return codes;
  const inOrder = codes.values();
  return found.map(({ error }) =>
    error === ErrorCode.NONE ? (inOrder.next().value ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) : error,
  );
}

function evaluated(offset: FetchedOffset, found: FoundTopic = nowhere): OffsetResult {
  if (found.error === ErrorCode.NONE) return { ...offset, error: errorOf(offset) };
  return { ...offset, offset: -1, leaderEpoch: -1, metadata: '', error: found.error };
}

function errorOf({ isUnstable }: FetchedOffset): ErrorCode {
  return isUnstable === true ? ErrorCode.UNSTABLE_OFFSET_COMMIT : ErrorCode.NONE;
}
