/** ShareGroupHeartbeat: members join, stay and leave. */
import { ErrorCode } from '@ottla/base';
import { shareMemberCharsMax, shareTopicsMax } from '../../limits.ts';
import type { CoordinatorRecord } from '../../machine.ts';
import type { AssignedTopic, ShareHeartbeatInput } from '../share-messages.ts';
import type { TopicsView } from '../topics-view.ts';
import type { Turn } from '../turn.ts';
import type { ShareGroup, ShareMember } from './share-group.ts';
import { raiseEpoch, storeMember, storeTopic } from './share-records.ts';

type Refusal = readonly [ErrorCode, string];

export function refuseHeartbeat(turn: Turn, { to }: ShareHeartbeatInput, [error, message]: Refusal): void {
  turn.reply('shareHeartbeat', to, { error, message, memberEpoch: 0, heartbeatMs: 0 });
}

export function invalidHeartbeat(input: ShareHeartbeatInput): Refusal | undefined {
  const { memberId, memberEpoch, rackId, topics, clientId } = input;
  const invalid = (message: string): Refusal => [ErrorCode.INVALID_REQUEST, message];
  if (memberId.trim() === '') return invalid('The client must choose a member id.');
  if (memberEpoch < -1) return invalid('The epoch of a member is at least -1.');
  if (rackId?.trim() === '') return invalid('The rack must not be empty.');
  if (memberEpoch === 0 && (topics ?? []).length === 0) return invalid('A member that joins must name its topics.');
  if ((topics?.length ?? 0) > shareTopicsMax)
    return invalid(`A member subscribes to at most ${shareTopicsMax} topics.`);
  if ([memberId, clientId, rackId ?? '', ...(topics ?? [])].some(({ length }) => length > shareMemberCharsMax))
    return invalid(`Ids, racks and topics of a member have at most ${shareMemberCharsMax} characters.`);
  return undefined;
}

/**
 * Adds, refreshes or removes a member; a negative epoch leaves. The group epoch rises if a member leaves, or its topics or their partition
 * counts change. The response has the assignment unless the member is known to have it.
 */
export function shareHeartbeat(turn: Turn, group: ShareGroup, input: ShareHeartbeatInput): void {
  const { memberId: id, memberEpoch, clientId, clientHost, to } = input;
  const known = group.members.get(id);
  const topics = input.topics === null ? (known?.details.topics ?? []) : [...new Set(input.topics)].sort();
  const hasNewTopics = topics.join() !== known?.details.topics.join();
  const refusal = reasonAgainst(turn, group, input, hasNewTopics);
  if (refusal !== undefined) {
    refuseHeartbeat(turn, input, refusal);
    return;
  }
  if (memberEpoch < 0) {
    turn.append([storeMember(group, id, undefined), raiseEpoch(group)]);
    turn.replyCommitted('shareHeartbeat', to, { error: ErrorCode.NONE, memberEpoch, heartbeatMs: 0 });
    return;
  }
  const assigned = assignedTopics(topics, turn.topics);
  const text = assigned.map(({ topicId, partitions }) => `${topicId}:${partitions}`).join();
  const records: CoordinatorRecord[] = [];
  if (hasNewTopics || (known.sent ?? text) !== text) records.push(raiseEpoch(group));
  for (const { topicId, name, partitions } of assigned) {
    // A topic that was created while a member waited for it has no records from before the group.
    const isWhole = input.readsFromStart || known?.details.topics.includes(name) === true;
    if (!group.topics.has(topicId)) records.push(storeTopic(group, topicId, isWhole ? 0 : partitions));
  }
  const { sessionTimeoutMs, heartbeatMs } = turn.shareTimesOf(group.id);
  const details = {
    epoch: group.epoch,
    rackId: input.rackId ?? known?.details.rackId ?? null,
    clientId,
    clientHost,
    topics,
  };
  const member: ShareMember = { id, details, expiresAtMs: turn.after(sessionTimeoutMs), sent: text };
  if (known?.details.epoch === group.epoch) group.setMember(id, member);
  else records.push(storeMember(group, id, member));
  turn.append(records);
  const knowsAssignment = input.topics === null && known?.sent === text && memberEpoch === known.details.epoch;
  const assignment = knowsAssignment ? undefined : assigned;
  turn.replyCommitted('shareHeartbeat', to, {
    error: ErrorCode.NONE,
    memberEpoch: group.epoch,
    heartbeatMs,
    assignment,
  });
}

export function assignedTopics(names: readonly string[], topics: TopicsView): AssignedTopic[] {
  return names.flatMap((name) => {
    const topic = topics.find(name);
    return topic === undefined ? [] : [{ topicId: topic.id, name, partitions: topic.partitions }];
  });
}

export function expireShareMembers(turn: Turn, group: ShareGroup): void {
  const expired = [...group.members.values()].filter(({ expiresAtMs }) => expiresAtMs <= turn.now.monotonicMs);
  if (expired.length > 0)
    turn.append([...expired.map(({ id }) => storeMember(group, id, undefined)), raiseEpoch(group)]);
}

function reasonAgainst(turn: Turn, group: ShareGroup, input: ShareHeartbeatInput, grows: boolean): Refusal | undefined {
  const known = group.members.get(input.memberId);
  if (known === undefined && input.memberEpoch !== 0)
    return [ErrorCode.UNKNOWN_MEMBER_ID, `Group ${group.id} has no member ${input.memberId}.`];
  // An earlier epoch is harmless, because no member owns a partition.
  if (known !== undefined && input.memberEpoch > known.details.epoch)
    return [ErrorCode.FENCED_MEMBER_EPOCH, 'The member has an epoch that the group has not given to it.'];
  const { shareMembersMax } = turn.settings;
  if (known === undefined && group.size >= shareMembersMax)
    return [ErrorCode.GROUP_MAX_SIZE_REACHED, `The group has ${shareMembersMax} members; raise group.share.max.size.`];
  return grows && input.memberEpoch >= 0 && !turn.mayGrow ? noShareMemory : undefined;
}

export const noShareMemory: Refusal = [
  ErrorCode.GROUP_MAX_SIZE_REACHED,
  'The coordinator has no memory for more groups or members: delete unused groups, or give the node a larger heap.',
];
