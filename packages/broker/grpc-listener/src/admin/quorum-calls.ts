/** The calls of the `Quorum` service, which administers the Raft group of the metadata. A `position` is a Raft index. */
import type { BrokerRegistration, LocalQuorum, QuorumDescription, QuorumMember } from '@ottla/metadata-core';
import {
  type BrokerHealth,
  type QuorumNode,
  type QuorumView,
  quorumService,
  type QuorumMember as WireMember,
  QuorumMemberRole as WireMemberRole,
  QuorumRole as WireRole,
} from '@ottla/rpc';
import { itemError, replyOf, throwIfFailed } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const quorumCalls: Calls = unaryCalls(quorumService, {
  async describeQuorum(parts, caller) {
    const health = await replyOf(parts.services.quorum.describe(caller));
    const { requested, quorum, brokers } = health;
    return {
      asked: nodeOf(requested),
      quorum: quorum.ok ? viewOf(quorum.reply) : undefined,
      error: quorum.ok ? undefined : itemError(quorum.outcome.code, quorum.outcome.message),
      brokers: brokers.map(healthOf),
    };
  },

  async changeMembers(parts, caller, { add, remove }) {
    throwIfFailed(await parts.services.quorum.changeMembers(caller, { add, remove }));
    return {};
  },

  async transferLeader(parts, caller, { to }) {
    throwIfFailed(await parts.services.quorum.transferLeadership(caller, to));
    return {};
  },

  async takeSnapshot(parts, caller) {
    const { outcome, nodeId, position } = await parts.services.quorum.takeSnapshot(caller);
    throwIfFailed(outcome);
    return { nodeId, position };
  },

  async unregisterBroker(parts, caller, { id }) {
    throwIfFailed(await parts.services.quorum.unregisterBroker(caller, id));
    return {};
  },

  async raiseFeatureLevels(parts, caller, request) {
    const levels = await replyOf(parts.services.quorum.raiseFeatureLevels(caller, request));
    return { features: levels.map(({ olderNodes, ...level }) => ({ ...level, olderBrokerIds: olderNodes })) };
  },
});

function nodeOf(local: LocalQuorum): QuorumNode {
  const { nodeId, role, term, leaderId, commit, applied, lastPosition, firstPosition, snapshotPosition } = local;
  return {
    nodeId,
    role: WireRole[role],
    term,
    leaderId,
    committedPosition: commit,
    appliedPosition: applied,
    lastPosition,
    firstPosition,
    snapshotPosition,
  };
}

function viewOf({ leaderId, term, commit, isChanging, members }: QuorumDescription): QuorumView {
  return { leaderId, term, committedPosition: commit, changing: isChanging, members: members.map(memberOf) };
}

function memberOf({ id, address, role, lastPosition, silentMs }: QuorumMember): WireMember {
  const silent = silentMs === undefined ? undefined : Math.round(silentMs);
  return { id, address: address ?? '', role: WireMemberRole[role], lastPosition, silentMs: silent };
}

function healthOf({ id, epoch, fenced, shuttingDown, rack, hostId }: BrokerRegistration): BrokerHealth {
  return { id, epoch, fenced, shuttingDown, rack: rack ?? '', hostId };
}
