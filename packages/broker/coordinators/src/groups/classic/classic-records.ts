/** The record of a classic group in Kafka's format. */
import {
  decodeGroupMetadataKey,
  decodeGroupMetadataValue,
  encodeGroupMetadataKey,
  encodeGroupMetadataValue,
  type GroupMetadataValue,
  Reader,
} from '@ottla/kafka-protocol';
import type { CoordinatorRecord } from '../../machine.ts';
import type { MembersRecord } from '../group-kind.ts';
import { written } from '../written.ts';
import { ClassicGroup, GroupState } from './classic-group.ts';
import { metadataOf } from './member.ts';

const groupType = 2;

/** The group's generation, its members and their assignments. */
export function groupRecord(group: ClassicGroup): CoordinatorRecord {
  const members = [...group.members].map((member) => ({
    memberId: member.id,
    groupInstanceId: member.instanceId ?? null,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeout: member.rebalanceTimeoutMs,
    sessionTimeout: member.sessionTimeoutMs,
    subscription: metadataOf(member, group.protocolName),
    assignment: member.assignment,
  }));
  const value = {
    protocolType: group.protocolType ?? '',
    generation: group.generation,
    protocol: group.protocolName ?? null,
    leader: group.leader ?? null,
    currentStateTimestamp: group.stateSinceMs,
    members,
  };
  return { key: groupKey(group.id), value: written(3, (writer) => encodeGroupMetadataValue(writer, value, 3)) };
}

/** Deletes a group. */
export function groupTombstone(groupId: string): CoordinatorRecord {
  return { key: groupKey(groupId), value: undefined };
}

/** Reads the record of a classic group; undefined for another type of record. */
export function readClassicRecord(
  recordType: number,
  key: Reader,
  value: Uint8Array | undefined,
): MembersRecord<ClassicGroup> | undefined {
  if (recordType !== groupType) return undefined;
  const { group: groupId } = decodeGroupMetadataKey(key, 0);
  const stored = value === undefined ? undefined : readGroup(value);
  return { groupId, replay: (_known, hasRoom) => stored && restored(groupId, stored, hasRoom) };
}

function readGroup(value: Uint8Array): GroupMetadataValue {
  const reader = new Reader(value);
  return decodeGroupMetadataValue(reader, reader.int16());
}

function groupKey(group: string): Uint8Array {
  return written(groupType, (writer) => encodeGroupMetadataKey(writer, { group }, 0));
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
      // `resume` starts the session once the log is replayed.
      expiresAtMs: 0,
    });
  }
  group.leader = value.leader ?? undefined;
  group.useProtocol(value.protocol ?? undefined);
  group.state = group.size > 0 ? GroupState.stable : GroupState.empty;
  return group;
}
