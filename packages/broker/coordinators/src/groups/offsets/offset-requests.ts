/** OffsetCommit, OffsetFetch and OffsetDelete. */
import { ErrorCode, noTopicId } from '@ottla/base';
import type { CoordinatorRecord } from '../../machine.ts';
import { type ClassicGroup, GroupState } from '../classic/classic-group.ts';
import { checkMember } from '../classic/membership.ts';
import { reasonAgainstConsumerCommit } from '../consumer/commits.ts';
import { type Group, isSubscribedTo } from '../group.ts';
import type {
  CommitOffsetsInput,
  DeleteOffsetsInput,
  FetchedOffset,
  FetchOffsetsInput,
  OffsetPartition,
} from '../messages.ts';
import { offsetRecord } from '../records.ts';
import type { Turn } from '../turn.ts';
import { belongsTo } from './committed-offsets.ts';

/** Stores offsets. The reply is sent when they are committed. If the memory is full, their texts must not become longer. */
export function commitOffsets(turn: Turn, group: Group, input: CommitOffsetsInput, isFull: boolean): void {
  const { classic, consumer } = group;
  const error = consumer === undefined ? reasonAgainstCommit(classic, input) : ErrorCode.NONE;
  const reasonAgainst = consumer === undefined ? () => error : reasonAgainstConsumerCommit(consumer, input);
  const records: CoordinatorRecord[] = [];
  const codes = input.offsets.map(({ topic, topicId, partition, offset, leaderEpoch, metadata }) => {
    const reason = reasonAgainst(topicId, partition);
    if (reason !== ErrorCode.NONE) return reason;
    if (!turn.mayGrow && group.offsets.get(topic, partition) === undefined) return ErrorCode.INVALID_COMMIT_OFFSET_SIZE;
    const charsMax = isFull ? (group.offsets.get(topic, partition)?.metadata.length ?? 0) : Infinity;
    if (metadata.length > Math.min(charsMax, turn.settings.offsetMetadataCharsMax))
      return ErrorCode.OFFSET_METADATA_TOO_LARGE;
    const committedMs = turn.now.wallMs;
    const expiresMs = input.retentionMs < 0 ? -1 : committedMs + input.retentionMs;
    const committed = { offset, leaderEpoch, metadata, committedMs, expiresMs, topicId };
    group.offsets.set(topic, partition, committed);
    records.push(offsetRecord(group.id, topic, partition, committed));
    return ErrorCode.NONE;
  });
  const member = classic.member(input.memberId);
  if (error === ErrorCode.NONE && member !== undefined) member.expiresAtMs = turn.after(member.sessionTimeoutMs);
  turn.append(records);
  turn.replyCommitted('commitOffsets', input.to, codes);
}

/**
 * Clients that assign partitions to themselves commit without a generation. They may do so while the group has no
 * members.
 */
function reasonAgainstCommit(group: ClassicGroup, input: CommitOffsetsInput): ErrorCode {
  const { generation, memberId, instanceId } = input;
  if (generation < 0 && group.state === GroupState.empty) return ErrorCode.NONE;
  if (generation < 0 && memberId === '' && instanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const error = checkMember(group, memberId, instanceId);
  if (error !== ErrorCode.NONE) return error;
  if (generation !== group.generation) return ErrorCode.ILLEGAL_GENERATION;
  return group.state === GroupState.completing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/** The committed offsets of some partitions, or of all. The reply is sent when they cannot be lost any more. */
export function fetchOffsets(turn: Turn, group: Group | undefined, { to, partitions }: FetchOffsetsInput): void {
  const wanted = partitions === 'all' ? everyPartition(turn, group) : partitions;
  const reply = wanted.map((partition) => fetched(group, partition));
  turn.replyCommitted('fetchOffsets', to, reply);
}

/** Offsets of an earlier topic with the same name are left out. */
function everyPartition({ topics }: Turn, group: Group | undefined): readonly OffsetPartition[] {
  if (group === undefined) return [];
  return [...group.offsets.topics].flatMap((topic) => {
    const currentId = topics.find(topic)?.id;
    return group.offsets
      .ofTopic(topic)
      .filter(([, offset]) => belongsTo(offset, currentId))
      .map(([partition, { topicId }]) => ({ topic, topicId, partition }));
  });
}

function fetched(group: Group | undefined, wanted: OffsetPartition): FetchedOffset {
  const { topic, topicId, partition } = wanted;
  const found = group?.offsets.get(topic, partition, topicId);
  const { offset, leaderEpoch, metadata } = found ?? { offset: -1, leaderEpoch: -1, metadata: '' };
  return { topic, topicId, partition, offset, leaderEpoch, metadata };
}

/** Deletes offsets of topics that no member subscribes to. */
export function deleteOffsets(turn: Turn, group: Group | undefined, input: DeleteOffsetsInput): void {
  const { to, partitions } = input;
  const error = reasonAgainstDelete(group);
  if (error !== ErrorCode.NONE || group === undefined) {
    turn.reply('deleteOffsets', to, { error, partitions: [] });
    return;
  }
  const records: CoordinatorRecord[] = [];
  const codes = partitions.map(({ topic, partition }) => {
    if (isSubscribedTo(group, topic)) return ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC;
    if (group.offsets.get(topic, partition, noTopicId) === undefined) return ErrorCode.NONE;
    group.offsets.delete(topic, partition);
    records.push(offsetRecord(group.id, topic, partition, undefined));
    return ErrorCode.NONE;
  });
  turn.append(records);
  turn.replyCommitted('deleteOffsets', to, { error: ErrorCode.NONE, partitions: codes });
}

/** Members of other protocol types do not tell which topics they read. */
function reasonAgainstDelete(group: Group | undefined): ErrorCode {
  if (group === undefined) return ErrorCode.GROUP_ID_NOT_FOUND;
  return group.classic.size > 0 && group.classic.protocolType !== 'consumer'
    ? ErrorCode.NON_EMPTY_GROUP
    : ErrorCode.NONE;
}
