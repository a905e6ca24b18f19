/** The positions of groups in a topic that is restored from a backup point. */

import type { TopicId } from '@ottla/base';
import type { CoordinatorRecord, RequestId, TransactionEnd } from '../machine.ts';
import { type Group, newGroup } from './group.ts';
import { GroupTable } from './group-table.ts';
import { kindOf } from './kinds.ts';
import type { GroupPositions, GroupReplies, RestorePositionsInput } from './messages.ts';
import { belongsTo } from './offsets/committed-offsets.ts';
import { OffsetKeys } from './offsets/offset-keys.ts';
import { offsetRecord } from './offsets/offset-records.ts';
import { OpenTransactions } from './open-transactions.ts';
import { readGroupRecord } from './records.ts';
import { replayRecord } from './replay.ts';
import { followReplacedTopics, restoredHead } from './share/replaced-topics.ts';
import { ShareGroup } from './share/share-group.ts';
import { deleteTopic, raiseEpoch, storeHead, storePage, storeTopic } from './share/share-records.ts';
import type { Turn } from './turn.ts';

type Restoring<Kind> = Omit<RestorePositionsInput, 'positions'> & {
  readonly positions: GroupPositions & { kind: Kind };
};

/** No request waits for a reply with this id. */
const noRequest = -1 as RequestId;

/** Finds the positions in one topic among the records of a partition of `__consumer_offsets`. */
export class PositionsScan {
  readonly #topic: string;
  readonly #topicId: TopicId;
  readonly #groups = new GroupTable({ bytesMax: Infinity, usedBytes: 0 });
  readonly #offsetKeys = new OffsetKeys();
  readonly #transactions = new OpenTransactions();

  constructor(topic: string, topicId: TopicId) {
    this.#topic = topic;
    this.#topicId = topicId;
  }

  /** Returns whether the record can be read. */
  replay(record: CoordinatorRecord): boolean {
    const read = readGroupRecord(record, this.#offsetKeys);
    if (read === undefined) return false;
    if (read.kind === 'offset' ? read.topic !== this.#topic : read.kind !== 'share') return true;
    replayRecord(this.#groups, read, record.producer?.producerId);
    if (record.producer !== undefined) this.#transactions.note(record.producer.producerId, read.groupId);
    return true;
  }

  transactionEnded(end: TransactionEnd): void {
    this.#transactions.end(this.#groups, end);
  }

  /** Offsets of transactions that have not ended do not count. */
  *positions(): Generator<readonly [groupId: string, GroupPositions]> {
    for (const { id, membership, offsets: committed } of this.#groups.values()) {
      const offsets = committed
        .ofTopic(this.#topic)
        .filter(([, offset]) => belongsTo(offset, this.#topicId))
        .map(([partition, { offset, metadata }]) => ({ partition, offset, metadata }));
      if (offsets.length > 0) yield [id, { kind: 'offsets', offsets }];
      const shared = membership.type === 'share' ? membership.topics.get(this.#topicId) : undefined;
      if (shared === undefined) continue;
      const partitions = [...shared.partitions].flatMap(([partition, { head, pages }]) =>
        head === undefined ? [] : [{ partition, head, pages: [...pages].map(([index, bytes]) => ({ index, bytes })) }],
      );
      yield [id, { kind: 'share', addedFrom: shared.addedFrom, partitions }];
    }
  }
}

/** Creates the group if it has expired or was deleted. Its positions in other topics stay. */
export function restorePositions(turn: Turn, groups: GroupTable, input: RestorePositionsInput): void {
  const { groupId, positions, to } = input;
  const known = groups.get(groupId);
  if (known === undefined ? groups.isFull : !turn.mayGrow) {
    turn.reply('restorePositions', to, 'noMemory');
    return;
  }
  const group = known ?? newGroup(groupId, turn.now.wallMs);
  if (known === undefined && positions.kind === 'share') group.membership = new ShareGroup(groupId);
  const reply =
    positions.kind === 'share'
      ? restoreShare(turn, group, { ...input, positions })
      : restoreOffsets(turn, group, { ...input, positions });
  if (known === undefined) groups.set(groupId, group);
  turn.replyCommitted('restorePositions', to, reply);
}

function restoreOffsets(turn: Turn, group: Group, input: Restoring<'offsets'>): GroupReplies['restorePositions'] {
  const { topic, topicId, positions } = input;
  const { id: groupId, membership } = group;
  if (membership.type === 'share') return 'otherKind';
  const records = positions.offsets.map(({ partition, offset, metadata }) => {
    // The restored records have other leader epochs.
    const committed = { offset, leaderEpoch: -1, metadata, committedMs: turn.now.wallMs, expiresMs: -1, topicId };
    group.offsets.set(topic, partition, committed);
    return offsetRecord(groupId, topic, partition, committed);
  });
  turn.append(records);
  if (membership.size === 0 || !membership.isSubscribedTo(topic)) return 'restored';
  // A member may be at offset 17 of a topic that a client had created under this name. It would continue there, and commit that.
  const members = [...membership.members].map(({ id }) => ({ memberId: id, groupInstanceId: null, reason: null }));
  kindOf(membership).leave(turn, membership, { kind: 'leave', to: noRequest, groupId, members });
  return 'membersRemoved';
}

/** Restores which jobs were finished. Unlike consumers, the members keep no position of their own, so they are not removed. */
function restoreShare(turn: Turn, { membership }: Group, input: Restoring<'share'>): GroupReplies['restorePositions'] {
  const { topicId, positions } = input;
  if (membership.type !== 'share') return 'otherKind';
  followReplacedTopics(turn, membership);
  // Epoch 0 means that the group has no record yet.
  if (membership.epoch === 0) turn.append([raiseEpoch(membership)]);
  turn.append([...deleteTopic(membership, topicId), storeTopic(membership, topicId, positions.addedFrom)]);
  for (const { partition, head, pages } of positions.partitions) {
    const id = { topicId, partition };
    turn.append([
      ...pages.map((page) => storePage(membership, id, page)),
      storeHead(membership, id, restoredHead(head)),
    ]);
  }
  return 'restored';
}
