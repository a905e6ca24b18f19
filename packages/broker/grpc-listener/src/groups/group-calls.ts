/** The calls of the `Groups` service: consumer groups, for administrators. */
import { ErrorCode } from '@ottla/base';
import type { GroupReplies, ListedGroup } from '@ottla/coordinators';
import { decodeConsumerProtocolAssignment, ProtocolError, Reader } from '@ottla/kafka-protocol';
import type { Caller } from '@ottla/login';
import {
  type GroupDescription,
  type GroupPartition,
  groupsService,
  type ItemError,
  type SetGroupOffsetsResponse,
} from '@ottla/rpc';
import { type OffsetResult, resultOf } from '@ottla/services';
import { lacking, type Rights } from '../lacking.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf, itemError, replyOf, topicReference } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';
import { mustRunCoordinators } from './coordinator-node.ts';

export const groupCalls: Calls = unaryCalls(groupsService, {
  async findCoordinators({ services, metadata }, caller, { groupIds }) {
    mustRunCoordinators(metadata);
    const coordinators = await Promise.all(
      groupIds.map(async (groupId) => {
        const { error, message, nodeId, partition } = await services.groups.findCoordinator(caller, groupId);
        return { groupId, error: itemError(error, message), nodeId, partition };
      }),
    );
    return { coordinators };
  },

  async listGroups({ services, metadata }, caller) {
    mustRunCoordinators(metadata);
    const listed = await replyOf(resultOf<readonly ListedGroup[]>((respond) => services.groups.list(caller, respond)));
    return { groups: listed.map(({ groupId, state, protocolType }) => ({ groupId, state, protocolType })) };
  },

  async describeGroups(parts, caller, { groupIds }) {
    mustRunCoordinators(parts.metadata);
    return { groups: await Promise.all(groupIds.map((groupId) => describeOne(parts, caller, groupId))) };
  },

  async deleteGroups(parts, caller, { groupIds }) {
    const groups = await Promise.all(
      groupIds.map(async (groupId) => {
        const result = await resultOf<ErrorCode>((respond) => parts.services.groups.delete(caller, groupId, respond));
        return {
          groupId,
          error: groupError(parts, caller, result.ok ? result.reply : result.outcome.code, {
            group: ['delete', groupId],
          }),
        };
      }),
    );
    return { groups };
  },

  async setGroupOffsets(parts, caller, { groupId, offsets }) {
    if (offsets.some(({ offset }) => offset < 0))
      throw failureOf(ErrorCode.INVALID_REQUEST, 'an offset of the request is negative');
    const items = offsets.map(({ topic, ...item }) => ({ ...item, topic: topicReference(topic) }));
    const result = await resultOf<readonly ErrorCode[]>((respond) =>
      parts.services.groupOffsets.set(caller, { groupId, offsets: items }, respond),
    );
    // A share group refuses commits with this code. It has start offsets instead.
    if (result.ok && result.reply.includes(ErrorCode.GROUP_ID_NOT_FOUND)) {
      const set = await parts.services.queues.groups.setOffsets(caller, groupId, offsets);
      const codes = set.ok ? set.reply.map(({ error }) => error) : offsets.map(() => set.outcome.code);
      return { offsets: resultsOf(parts, caller, { partitions: offsets, codes, group: ['read', groupId] }) };
    }
    // A group with members rejects an administrator's commit as UNKNOWN_MEMBER_ID. Report the real cause, NON_EMPTY_GROUP.
    const codes = result.ok
      ? result.reply.map((code) => (code === ErrorCode.UNKNOWN_MEMBER_ID ? ErrorCode.NON_EMPTY_GROUP : code))
      : offsets.map(() => result.outcome.code);
    return { offsets: resultsOf(parts, caller, { partitions: offsets, codes, group: ['read', groupId] }) };
  },

  async deleteGroupOffsets(parts, caller, { groupId, partitions }) {
    const items = partitions.map(({ topic, partition }) => ({ topic: topicReference(topic), partition }));
    const result = await resultOf<readonly ErrorCode[]>((respond) =>
      parts.services.groupOffsets.delete(caller, { groupId, partitions: items }, respond),
    );
    const codes = result.ok ? result.reply : partitions.map(() => result.outcome.code);
    return { partitions: resultsOf(parts, caller, { partitions, codes, group: ['delete', groupId] }) };
  },
});

/** Describes a group of any kind with its committed offsets. It tries classic, then server-side assignment, then share groups. */
async function describeOne(parts: GrpcListenerParts, caller: Caller, groupId: string): Promise<GroupDescription> {
  const { services } = parts;
  const undescribed = (code: ErrorCode): GroupDescription => {
    const error = groupError(parts, caller, code, { group: ['describe', groupId] });
    return { groupId, error, state: '', protocolType: '', protocol: '', members: [], offsets: [] };
  };
  const classic = await resultOf<GroupReplies['describe']>((respond) =>
    services.groups.ask(caller, 'describe', { groupId }, respond),
  );
  if (!classic.ok) return undescribed(classic.outcome.code);
  const assigned = await resultOf<GroupReplies['describeConsumers']>((respond) =>
    services.groups.describeConsumers(caller, groupId, respond),
  );
  if (!assigned.ok) return undescribed(assigned.outcome.code);
  const offsets = await resultOf<readonly OffsetResult[]>((respond) =>
    services.groupOffsets.fetch(caller, { groupId, partitions: 'all' }, respond),
  );
  if (!offsets.ok) return undescribed(offsets.outcome.code);
  const group =
    classic.reply === undefined ? assigned.reply && assignedGroup(assigned.reply) : classicGroup(classic.reply);
  if (group === undefined) {
    const share = await services.queues.groups.describe(caller, groupId);
    return share.ok ? { groupId, ...shareGroup(share.reply), offsets: [] } : undescribed(ErrorCode.GROUP_ID_NOT_FOUND);
  }
  return {
    groupId,
    error: undefined,
    ...group,
    members: group.members.map((member) => ({
      ...member,
      partitions: services.topics.visible(caller, member.partitions),
    })),
    offsets: offsets.reply.map(({ topic, partition, offset, leaderEpoch, metadata }) => ({
      topic,
      partition,
      offset,
      leaderEpoch,
      metadata,
    })),
  };
}

type GroupState = Pick<GroupDescription, 'state' | 'protocolType' | 'protocol' | 'members'>;

/** The state of a share group. It has no committed offsets; `Queues.DescribeQueues` returns its positions. */
function shareGroup({ state, members }: NonNullable<GroupReplies['describeShare']>): GroupState {
  return {
    state,
    protocolType: 'share',
    protocol: 'simple',
    members: members.map(({ id, clientId, clientHost, assigned }) => ({
      memberId: id,
      clientId,
      clientHost,
      partitions: assigned.flatMap(({ name, partitions }) =>
        Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
      ),
    })),
  };
}

function classicGroup(group: NonNullable<GroupReplies['describe']>): GroupState {
  const { groupState: state, protocolType, protocolData: protocol, members } = group;
  return {
    state,
    protocolType,
    protocol,
    members: members.map(({ memberId, groupInstanceId, clientId, clientHost, memberAssignment }) => ({
      memberId,
      instanceId: groupInstanceId ?? undefined,
      clientId,
      clientHost,
      partitions: protocolType === 'consumer' ? assignedPartitions(memberAssignment) : [],
    })),
  };
}

/** A group with server-side assignment (KIP-848). */
function assignedGroup(group: NonNullable<GroupReplies['describeConsumers']>): GroupState {
  return {
    state: group.groupState,
    protocolType: 'consumer',
    protocol: group.assignorName,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      memberId,
      instanceId: instanceId ?? undefined,
      clientId,
      clientHost,
      partitions: assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    })),
  };
}

/** Decodes a classic member's assignment with version 0, whose fields all versions begin with. An unreadable one counts as empty. */
function assignedPartitions(assignment: Uint8Array): readonly GroupPartition[] {
  if (assignment.length === 0) return [];
  try {
    const reader = new Reader(assignment);
    reader.int16();
    return decodeConsumerProtocolAssignment(reader, 0).assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    );
  } catch (error) {
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}

interface OffsetCodes {
  readonly partitions: readonly GroupPartition[];
  readonly codes: readonly ErrorCode[];
  readonly group: NonNullable<Rights['group']>;
}

function resultsOf(
  parts: GrpcListenerParts,
  caller: Caller,
  { partitions, codes, group }: OffsetCodes,
): SetGroupOffsetsResponse['offsets'] {
  return partitions.map(({ topic, partition }, index) => ({
    topic,
    partition,
    error: groupError(parts, caller, codes[index] ?? ErrorCode.NONE, { group, topic: ['read', topic] }),
  }));
}

function groupError(parts: GrpcListenerParts, caller: Caller, code: ErrorCode, rights: Rights): ItemError | undefined {
  if (code === ErrorCode.NON_EMPTY_GROUP) return itemError(code, 'The group has members; stop them first.');
  if (code === ErrorCode.TOPIC_AUTHORIZATION_FAILED && rights.topic === undefined)
    return itemError(code, parts.admission.denialText(caller, 'describe', 'a topic of the group'));
  return itemError(...lacking(parts, caller, code, rights));
}
