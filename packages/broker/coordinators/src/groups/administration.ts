/** DescribeGroups, ListGroups and DeleteGroups. */
import { ErrorCode } from '@ottla/base';
import type { DescribeGroupsResponseDescribedGroupInput } from '@ottla/kafka-protocol';
import type { CoordinatorRecord } from '../machine.ts';
import { GroupState } from './classic/classic-group.ts';
import { metadataOf, noAssignment } from './classic/member.ts';
import { consumerGroupTombstones } from './consumer/consumer-records.ts';
import type { Group } from './group.ts';
import type { ListedGroup } from './messages.ts';
import { groupTombstone, offsetRecord } from './records.ts';

/** The group with its members. Subscriptions and assignments are known when it is stable. */
export function describeGroup({ id, classic, consumer }: Group): DescribeGroupsResponseDescribedGroupInput | undefined {
  // Clients then ask with ConsumerGroupDescribe.
  if (consumer !== undefined) return undefined;
  const isStable = classic.state === GroupState.stable;
  return {
    errorCode: ErrorCode.NONE,
    groupId: id,
    groupState: classic.state,
    protocolType: classic.protocolType ?? '',
    protocolData: isStable ? (classic.protocolName ?? '') : '',
    members: [...classic.members].map((member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId ?? null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? metadataOf(member, classic.protocolName) : noAssignment,
      memberAssignment: isStable ? member.assignment : noAssignment,
    })),
  };
}

export function listGroup({ id, classic, consumer }: Group): ListedGroup {
  if (consumer !== undefined) return { groupId: id, protocolType: 'consumer', state: consumer.state, type: 'consumer' };
  return { groupId: id, protocolType: classic.protocolType ?? '', state: classic.state, type: 'classic' };
}

/** The records that delete a group and its offsets. */
export function groupDeletion({ id, consumer, offsets }: Group): CoordinatorRecord[] {
  const records = offsets.partitions.map(({ topic, partition }) => offsetRecord(id, topic, partition, undefined));
  return [...records, ...(consumer === undefined ? [groupTombstone(id)] : consumerGroupTombstones(consumer))];
}
