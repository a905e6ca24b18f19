/** Which committed offsets have expired, as in Kafka (KIP-211). Unlike there, those of a stopped application or connector stay. */
import { noTopicId } from '@ottla/base';
import { expiredOffsetsLoggedMax } from '../limits.ts';
import type { CoordinatorRecord } from '../machine.ts';
import type { Group } from './group.ts';
import { kindOf } from './kinds.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';
import { offsetRecord } from './offsets/offset-records.ts';
import type { Turn } from './turn.ts';

/**
 * Deletes the expired offsets of a group, and returns the records for that. Offsets of a deleted topic are deleted too, because no
 * coordinator was loaded if they are still there.
 */
export function expireOffsets(turn: Turn, group: Group): CoordinatorRecord[] {
  const records: CoordinatorRecord[] = [];
  const { id, membership, offsets } = group;
  const since = kindOf(membership).retentionStart(membership);
  // The retention starts again when the owner goes: a connector that is deleted and created again after a long pause must continue.
  if (turn.topics.hasOwner?.(id) === true) group.ownedAtMs = turn.now.wallMs;
  const { ownedAtMs = -Infinity } = group;
  const expired: string[] = [];
  for (const topic of [...offsets.topics]) {
    const mayExpire = since !== undefined && !membership.isSubscribedTo(topic);
    for (const [partition, offset] of offsets.ofTopic(topic)) {
      const isExpired = mayExpire && hasExpired(turn, offset, Math.max(since(offset), ownedAtMs));
      // The deletion would also remove the offset of the open transaction.
      if (offsets.isPending(topic, partition)) continue;
      if (!isExpired && !isOfDeletedTopic(turn, offset)) continue;
      if (isExpired) expired.push(`${topic}-${partition}=${offset.offset}`);
      offsets.delete(topic, partition);
      records.push(offsetRecord(id, topic, partition, undefined));
    }
  }
  if (expired.length > 0) warnOfExpiry(turn, id, expired);
  return records;
}

/** Logs the expired offsets. A returning member sees a new group, so only this warning explains why it skips or repeats records. */
function warnOfExpiry(turn: Turn, group: string, expired: readonly string[]): void {
  const more = expired.length > expiredOffsetsLoggedMax ? ` and ${expired.length - expiredOffsetsLoggedMax} more` : '';
  const offsets = expired.slice(0, expiredOffsetsLoggedMax).join(', ') + more;
  const hint =
    'if the group reads these partitions again, it may skip or repeat records; set its offsets first with "ottla group reset-offsets"';
  turn.effects.push({ kind: 'warn', event: 'group.offsets.expired', fields: { group, offsets, hint } });
}

/** An unknown topic id means a deleted topic: this node's metadata has every topic with offsets from before it became the coordinator. */
function isOfDeletedTopic({ topics }: Turn, { topicId }: CommittedOffset): boolean {
  return topicId !== noTopicId && topics.nameOf(topicId) === undefined;
}

function hasExpired({ now, settings }: Turn, { expiresMs }: CommittedOffset, sinceMs: number): boolean {
  return (
    now.pausesExpiry !== true && now.wallMs >= (expiresMs >= 0 ? expiresMs : sinceMs + settings.offsetsRetentionMs)
  );
}
