import { ErrorCode } from '@ottla/base';
import type { GroupKind } from '../group-kind.ts';
import type { ShareGroupDescription, ShareInput } from '../share-messages.ts';
import type { TopicsView } from '../topics-view.ts';
import type { Turn } from '../turn.ts';
import { followReplacedTopics, leaveTopic } from './replaced-topics.ts';
import { ShareGroup } from './share-group.ts';
import {
  assignedTopics,
  expireShareMembers,
  invalidHeartbeat,
  noShareMemory,
  refuseHeartbeat,
  shareHeartbeat,
} from './share-members.ts';
import { deleteGroup, readShareRecord } from './share-records.ts';
import { deleteShareOffsets, loadShare, setShareOffsets, writeShare } from './share-state.ts';

/** Share groups. They never expire and never change their kind, because their state tells which work is undone. */
export const shareKind: GroupKind<ShareGroup> = {
  readRecord: readShareRecord,
  isStored: () => true,
  tombstones: deleteGroup,
  resume: (turn, group) => {
    followReplacedTopics(turn, group);
    for (const member of group.members.values())
      member.expiresAtMs = turn.after(turn.shareTimesOf(group.id).sessionTimeoutMs);
  },
  nextDeadlineMs: ({ members }) => Math.min(...[...members.values()].map(({ expiresAtMs }) => expiresAtMs)),
  expireMembers: expireShareMembers,
  extendDeadlines: (turn, { id, members }, extended) => {
    for (const member of members.values())
      member.expiresAtMs = extended(member.expiresAtMs, turn.shareTimesOf(id).sessionTimeoutMs);
  },
  awaitsMembers: () => true,
  topicDeleted: leaveTopic,
  // As with committed offsets, this node knows every topic that an earlier coordinator has stored.
  expireTopics: ({ topics }, group) =>
    [...group.topics.keys()].flatMap((id) => (topics.nameOf(id) === undefined ? leaveTopic(group, id, topics) : [])),
  heartbeat: (turn, _group, { to }) => {
    turn.reply('heartbeat', to, ErrorCode.UNKNOWN_MEMBER_ID);
    return false;
  },
  sync: (turn, _group, { to }) => turn.refuseSync(to, ErrorCode.UNKNOWN_MEMBER_ID),
  leave: (turn, _group, { to, members }) => {
    const errorCode = ErrorCode.UNKNOWN_MEMBER_ID;
    turn.reply(
      'leave',
      to,
      members.map(({ memberId, groupInstanceId }) => ({ memberId, groupInstanceId, errorCode })),
    );
  },
  admitCommit: () => () => ErrorCode.GROUP_ID_NOT_FOUND,
  reasonAgainstOffsetDelete: () => ErrorCode.GROUP_ID_NOT_FOUND,
  retentionStart: () => undefined,
  list: ({ id, type, state }) => ({ groupId: id, protocolType: 'share', state, type }),
};

/**
 * Handles a request about a share group. Returns the group afterwards. `obstacle` tells why none can be created: the id
 * belongs to a group of another kind, or the memory is full.
 */
export function handleShare(
  turn: Turn,
  known: ShareGroup | undefined,
  input: ShareInput,
  obstacle: 'otherKind' | 'noMemory' | undefined,
): ShareGroup | undefined {
  const { to, groupId } = input;
  if (known !== undefined) followReplacedTopics(turn, known);
  const creates = input.kind === 'setShareOffsets' || (input.kind === 'shareHeartbeat' && input.memberEpoch === 0);
  const group = known ?? (creates && obstacle === undefined ? new ShareGroup(groupId) : undefined);
  const absent = creates && obstacle === 'noMemory' ? noShareMemory[0] : ErrorCode.GROUP_ID_NOT_FOUND;
  switch (input.kind) {
    case 'shareHeartbeat': {
      const invalid = invalidHeartbeat(input);
      if (invalid !== undefined) refuseHeartbeat(turn, input, invalid);
      else if (group !== undefined) shareHeartbeat(turn, group, input);
      else if (absent !== ErrorCode.GROUP_ID_NOT_FOUND) refuseHeartbeat(turn, input, noShareMemory);
      else if (obstacle !== 'otherKind') refuseHeartbeat(turn, input, [absent, `There is no share group ${groupId}.`]);
      else
        refuseHeartbeat(turn, input, [absent, `Group ${groupId} is a consumer group. Use another id, or delete it.`]);
      break;
    }
    case 'loadShare':
      turn.replyCommitted('loadShare', to, group === undefined ? absent : loadShare(turn, group, input));
      break;
    case 'writeShare':
      turn.replyCommitted('writeShare', to, group === undefined ? absent : writeShare(turn, group, input));
      break;
    case 'setShareOffsets':
      turn.replyCommitted('setShareOffsets', to, group === undefined ? absent : setShareOffsets(turn, group, input));
      break;
    case 'deleteShareOffsets':
      turn.replyCommitted(
        'deleteShareOffsets',
        to,
        group === undefined ? absent : deleteShareOffsets(turn, group, input),
      );
      break;
    case 'describeShare':
      turn.replyCommitted('describeShare', to, group && describeShare(group, turn.topics));
  }
  // A new group that is still at epoch 0 has stored no record, so it is not kept.
  return group?.epoch === 0 ? known : group;
}

export function describeShare(group: ShareGroup, view: TopicsView): ShareGroupDescription {
  const members = [...group.members.values()].map(({ id, details }) => ({
    ...details,
    id,
    assigned: assignedTopics(details.topics, view),
  }));
  const topics = [...group.topics].flatMap(([topicId, { partitions }]) => {
    const heads = new Map([...partitions].flatMap(([index, { head }]) => (head ? [[index, head] as const] : [])));
    return assignedTopics([view.nameOf(topicId) ?? ''], view).map((topic) => ({ ...topic, heads }));
  });
  return { groupId: group.id, state: group.state, epoch: group.epoch, members, topics };
}
