/**
 * The stored state of a share group's partitions. The leader of a partition loads it, and thereby becomes its owner.
 * Only the owner writes. A later load, a reset or a deletion ends the ownership, so a deposed leader confirms nothing.
 */
import { ErrorCode } from '@ottla/base';
import { shareEntryBytes, shareLoadBytesMax } from '../../limits.ts';
import type {
  DeleteShareOffsetsInput,
  LoadShareInput,
  SetShareOffsetsInput,
  ShareHead,
  SharePage,
  ShareReplies,
  WriteShareInput,
} from '../share-messages.ts';
import type { Turn } from '../turn.ts';
import type { ShareGroup } from './share-group.ts';
import { deletePartition, deleteTopic, raiseEpoch, storeHead, storePage, storeTopic } from './share-records.ts';

const noHead: ShareHead = {
  owner: '',
  leaderEpoch: -1,
  writtenEpoch: -1,
  sequence: 0,
  nextOffset: -1,
  startOffset: -1,
  keptOffset: 0,
  lostRecords: 0,
  lostAtMs: 0,
  isBusy: false,
};

export function loadShare(turn: Turn, group: ShareGroup, input: LoadShareInput): ShareReplies['loadShare'] {
  const { topicId, partition, owner, leaderEpoch, fromPage } = input;
  const topic = group.topics.get(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  let head = topic.partitions.get(partition)?.head;
  if (head?.owner !== owner) {
    if (fromPage > 0) return ErrorCode.FENCED_STATE_EPOCH;
    if (leaderEpoch < (head?.leaderEpoch ?? -1)) return ErrorCode.FENCED_LEADER_EPOCH;
    // Pages without a head are left from a deletion that was interrupted.
    if (head === undefined) turn.append(deletePartition(group, input));
    head = { ...(head ?? noHead), owner, leaderEpoch, sequence: 0 };
    turn.append([storeHead(group, input, head)]);
  }
  const stored = [...(group.partition(topicId, partition)?.pages ?? [])].filter(([index]) => index >= fromPage);
  const pages: SharePage[] = [];
  let size = 0;
  for (const [index, bytes] of stored.sort(([one], [other]) => one - other)) {
    if (size >= shareLoadBytesMax) break;
    size += shareEntryBytes + bytes.length;
    pages.push({ index, bytes });
  }
  return { head, beginsAtStart: partition >= topic.addedFrom, pages, hasMore: pages.length < stored.length };
}

/** The head is always appended, and last. So the reply proves that this coordinator still leads, and that the pages are stored. */
export function writeShare(turn: Turn, group: ShareGroup, input: WriteShareInput): ErrorCode {
  const known = group.partition(input.topicId, input.partition);
  const head = known?.head;
  if (known === undefined || head?.owner !== input.owner) return ErrorCode.FENCED_STATE_EPOCH;
  // The owner has given up this write, and has repeated its pages in a later one.
  if (input.sequence <= head.sequence) return ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
  const changed = input.pages.filter(({ index, bytes }) => bytes.length > 0 || known.pages.has(index));
  const next = { ...head, ...input.progress, sequence: input.sequence, writtenEpoch: head.leaderEpoch };
  turn.append([...changed.map((page) => storePage(group, input, page)), storeHead(group, input, next)]);
  return turn.mayStorePages ? ErrorCode.NONE : ErrorCode.THROTTLING_QUOTA_EXCEEDED;
}

/** All records from each offset on are unfinished again. */
export function setShareOffsets(turn: Turn, group: ShareGroup, { offsets }: SetShareOffsetsInput): ErrorCode {
  if (group.size > 0) return ErrorCode.NON_EMPTY_GROUP;
  // Epoch 0 means that the group has no record yet.
  if (group.epoch === 0) turn.append([raiseEpoch(group)]);
  for (const one of offsets) {
    const { topicId, offset } = one;
    const partitions = turn.topics.find(turn.topics.nameOf(topicId) ?? '')?.partitions ?? 0;
    if (!group.topics.has(topicId)) turn.append([storeTopic(group, topicId, partitions)]);
    const head = { ...noHead, nextOffset: offset, startOffset: offset, keptOffset: Math.max(0, offset) };
    turn.append([...deletePartition(group, one), storeHead(group, one, head)]);
  }
  return ErrorCode.NONE;
}

export function deleteShareOffsets(
  turn: Turn,
  group: ShareGroup,
  { topicIds }: DeleteShareOffsetsInput,
): ShareReplies['deleteShareOffsets'] {
  if (group.size > 0) return ErrorCode.NON_EMPTY_GROUP;
  const known = topicIds.map((topicId) => group.topics.has(topicId));
  turn.append(topicIds.flatMap((topicId) => deleteTopic(group, topicId)));
  return known;
}
