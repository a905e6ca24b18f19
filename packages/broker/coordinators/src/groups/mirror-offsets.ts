/** The committed offsets that a link copies from another cluster. */
import { ErrorCode, type TopicId } from '@ottla/base';
import { mirroredOffsetRenewalMs } from '../limits.ts';
import type { CoordinatorRecord } from '../machine.ts';
import { type Group, newGroup } from './group.ts';
import type { GroupTable } from './group-table.ts';
import type { MirrorOffsetsInput } from './messages.ts';
import { mirroredEpoch } from './offsets/committed-offset.ts';
import { belongsTo } from './offsets/committed-offsets.ts';
import { offsetRecord } from './offsets/offset-records.ts';
import type { Turn } from './turn.ts';

/** Stores the offsets that have changed, also lower ones: an operator may have reset the group at the source. -1 deletes one. */
export function mirrorOffsets(turn: Turn, groups: GroupTable, { groupId, offsets, to }: MirrorOffsetsInput): void {
  const known = groups.get(groupId);
  if (known === undefined ? groups.isFull : !turn.mayGrow) {
    turn.reply('mirrorOffsets', to, { error: ErrorCode.INVALID_COMMIT_OFFSET_SIZE, ownedTopics: [] });
    return;
  }
  const committedMs = turn.now.wallMs;
  const group = known ?? newGroup(groupId, committedMs);
  const owned = new Set<string>();
  for (const [topic, topicId] of new Map(offsets.map((one) => [one.topic, one.topicId])))
    if (isOwned(group, topic, topicId)) owned.add(topic);
  const readAtSource = new Set(offsets.filter(({ offset }) => offset >= 0).map(({ topic }) => topic));
  const differing = new Set<string>();
  const records: CoordinatorRecord[] = [];
  for (const { topic, topicId, partition, offset, metadata } of offsets) {
    const stored = group.offsets.get(topic, partition, topicId);
    const isPending = group.offsets.isPending(topic, partition);
    if (owned.has(topic) || isPending) {
      if (readAtSource.has(topic) && (isPending || (stored?.offset ?? -1) !== offset)) differing.add(topic);
      continue;
    }
    if (offset < 0) {
      if (stored === undefined) continue;
      group.offsets.delete(topic, partition);
      records.push(offsetRecord(groupId, topic, partition, undefined));
      continue;
    }
    const isUnchanged = stored?.offset === offset && stored.metadata === metadata;
    if (isUnchanged && committedMs - stored.committedMs < mirroredOffsetRenewalMs) continue;
    const committed = { offset, leaderEpoch: mirroredEpoch, metadata, committedMs, expiresMs: -1, topicId };
    group.offsets.set(topic, partition, committed);
    records.push(offsetRecord(groupId, topic, partition, committed));
  }
  turn.append(records);
  if (known === undefined && records.length > 0) groups.set(groupId, group);
  turn.replyCommitted('mirrorOffsets', to, { error: ErrorCode.NONE, ownedTopics: [...differing] });
}

/**
 * Whether clients of this cluster use the group for this topic, so that its offsets are not overwritten. Suppose a group moved here at
 * offset 50 and has read to 80. It must not return to the source's 50 while its members restart, so one commit by a client is enough.
 */
function isOwned({ membership, offsets }: Group, topic: string, topicId: TopicId): boolean {
  if (membership.type === 'share' || (membership.size > 0 && membership.isSubscribedTo(topic))) return true;
  return offsets
    .ofTopic(topic)
    .some(([, offset]) => belongsTo(offset, topicId) && offset.leaderEpoch !== mirroredEpoch);
}
