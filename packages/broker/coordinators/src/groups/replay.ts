/** Restores groups from the records of the log. */
import type { GroupMetadataValue } from '@ottla/kafka-protocol';
import { ClassicGroup, GroupState } from './classic/classic-group.ts';
import { rebalance } from './classic/rebalancing.ts';
import { resumeConsumers } from './consumer/membership.ts';
import { replayConsumerRecord } from './consumer/replay.ts';
import { type Group, isUnstored, newGroup } from './group.ts';
import type { GroupTable } from './group-table.ts';
import { downgradeIfPossible } from './protocols.ts';
import { type GroupRecord, groupRecord } from './records.ts';
import type { Turn } from './turn.ts';

/** Applies one record. The last record of a key counts. With `producerId`, the record belongs to a transaction. */
export function replayRecord(groups: GroupTable, record: GroupRecord, producerId?: number): void {
  const group = groups.get(record.groupId) ?? newGroup(record.groupId, 0);
  if (record.kind === 'group') {
    group.classic =
      record.value === undefined
        ? new ClassicGroup(group.id, 0)
        : restored(group.id, record.value, groups.mayLoadMembers);
  } else if (record.kind !== 'offset') {
    group.consumer = replayConsumerRecord(group.consumer, record, groups.mayLoadMembers);
  } else if (record.value === undefined) {
    group.offsets.delete(record.topic, record.partition);
  } else if (producerId !== undefined) {
    group.offsets.addPending({ producerId, topic: record.topic, partition: record.partition, offset: record.value });
  } else {
    group.offsets.set(record.topic, record.partition, record.value);
  }
  if (isUnstored(group)) groups.delete(group.id);
  else groups.set(group.id, group);
}

/** The log was replayed to its end: the sessions begin again. */
export function resumeGroup(turn: Turn, group: Group): void {
  const { classic, consumer } = group;
  if (classic.isIncomplete) {
    // The offsets are retained from now on, not from the last rebalance.
    classic.enter(GroupState.empty, turn.now.wallMs);
    classic.isIncomplete = false;
    turn.append([groupRecord(classic)]);
  }
  for (const member of classic.members) member.expiresAtMs = turn.after(member.sessionTimeoutMs);
  if (consumer !== undefined) resumeConsumers(turn, consumer);
  downgradeIfPossible(turn, group);
  // After a downgrade, the members have not elected a leader yet.
  if (group.classic.size > 0 && group.classic.leader === undefined) rebalance(turn, group.classic);
}

/** The members continue in their generation. They do not notice that the coordinator was loaded. */
function restored(id: string, value: GroupMetadataValue, hasRoom: boolean): ClassicGroup {
  const group = new ClassicGroup(id, Math.max(0, value.currentStateTimestamp));
  group.generation = value.generation;
  group.protocolType = value.protocolType === '' ? undefined : value.protocolType;
  group.isIncomplete = !hasRoom && value.members.length > 0;
  if (group.isIncomplete) return group;
  for (const member of value.members) {
    group.add({
      id: member.memberId,
      instanceId: member.groupInstanceId ?? undefined,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeout < 0 ? member.sessionTimeout : member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      protocols: [{ name: value.protocol ?? '', metadata: member.subscription.slice() }],
      assignment: member.assignment.slice(),
      joinWait: undefined,
      syncWait: undefined,
      isNew: false,
      mustSync: false,
      // `started` sets the sessions.
      expiresAtMs: 0,
    });
  }
  group.leader = value.leader ?? undefined;
  group.useProtocol(value.protocol ?? undefined);
  group.state = group.size > 0 ? GroupState.stable : GroupState.empty;
  return group;
}
