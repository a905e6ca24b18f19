/** Restores groups with server-side assignment from the records of the log. */
import { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, noAssignment, noDetails } from './consumer-member.ts';
import type { ConsumerGroupRecord } from './consumer-records.ts';

/**
 * Applies one record, and returns the group as it is afterwards. The records of a compacted log may begin with any part
 * of a group, so each of them can create it. Without room, only the ids of members and expressions are kept.
 */
export function replayConsumerRecord(
  known: ConsumerGroup | undefined,
  record: ConsumerGroupRecord,
  hasRoom: boolean,
): ConsumerGroup | undefined {
  if (record.kind === 'other') return known;
  if (record.value === undefined) return deleted(known, record);
  const group = known ?? new ConsumerGroup(record.groupId, 0);
  if (!hasRoom && record.kind !== 'epoch' && record.kind !== 'targetEpoch') group.isIncomplete = true;
  switch (record.kind) {
    case 'epoch':
      group.epoch = record.value.epoch;
      group.topicsHash = record.value.topicsHash;
      break;
    case 'targetEpoch':
      group.assignmentEpoch = record.value.epoch;
      group.emptySinceMs = Math.max(0, record.value.wallMs);
      break;
    case 'expression':
      group.matches.set(record.expression, { topics: hasRoom ? record.value : [], revision: -1 });
      break;
    case 'target':
      group.setTarget(record.memberId, hasRoom ? record.value : undefined);
      break;
    case 'member':
      group.add({ ...memberOf(group, record.memberId), details: hasRoom ? record.value : noDetails });
      break;
    case 'current':
      group.add({ ...memberOf(group, record.memberId), current: hasRoom ? record.value : noAssignment });
  }
  return group;
}

function deleted(group: ConsumerGroup | undefined, record: ConsumerGroupRecord): ConsumerGroup | undefined {
  if (record.kind === 'epoch') return undefined;
  if (record.kind === 'member' || record.kind === 'current') group?.remove(record.memberId);
  else if (record.kind === 'expression') group?.matches.delete(record.expression);
  else if (record.kind === 'target') group?.setTarget(record.memberId, undefined);
  // The member record is the last tombstone of a member.
  if (record.kind === 'member' && group?.size === 0 && group.matches.size === 0) group.isIncomplete = false;
  return group;
}

function memberOf(group: ConsumerGroup, id: string): ConsumerMember {
  // `resumeConsumers` sets the timeouts once the log is replayed.
  return (
    group.member(id) ?? {
      id,
      details: noDetails,
      current: noAssignment,
      reported: [],
      expiresAtMs: Infinity,
      rebalancedByMs: Infinity,
    }
  );
}
