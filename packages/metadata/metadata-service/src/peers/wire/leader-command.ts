/**
 * The content of a leader request: a metadata command, an operation on the quorum, a query about sessions, or a
 * message for the balancer. Received
 * bytes are checked completely, because any program can connect to the peer port.
 */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import type { DiskReport, MemberChange, MetadataCommand, ReportedTopic, SessionId } from '@ottla/metadata-core';
import type { JoiningNode } from '../../probes/learners-server.ts';
import { type Check, fields, flag, integer, list, named, one, text } from './check.ts';
import { commandChecks } from './command-checks.ts';
import { decodeValue, encodeValue, UnreadableError, type WireValue } from './wire-value.ts';

/** An operation on the quorum. */
export type QuorumCommand =
  | { readonly kind: 'describeQuorum' }
  | { readonly kind: 'changeMembers'; readonly change: MemberChange }
  | { readonly kind: 'transferLeadership'; readonly to: number }
  | { readonly kind: 'admitLearner'; readonly node: JoiningNode };

/** Requests the remaining times of sessions. */
export interface TimeLeftQuery {
  readonly kind: 'timeLeft';
  readonly sessionIds: readonly SessionId[];
}

/** In the order of the request; -1 for an unknown session. */
export interface TimeLeftReply {
  readonly leftMs: readonly number[];
}

export type BalancerCommand =
  { readonly kind: 'reportDisk'; readonly report: DiskReport } | { readonly kind: 'describeBalancer' };

export type LeaderCommand = MetadataCommand | QuorumCommand | TimeLeftQuery | BalancerCommand;

const member = fields<MemberChange['add'][number]>({ id: integer, address: text });

const quorumChecks: {
  readonly [Kind in QuorumCommand['kind']]: Check<Extract<QuorumCommand, { readonly kind: Kind }>>;
} = {
  describeQuorum: fields({ kind: one('describeQuorum') }),
  changeMembers: fields({
    kind: one('changeMembers'),
    change: fields<MemberChange>({ add: list(member), remove: list(integer) }),
  }),
  transferLeadership: fields({ kind: one('transferLeadership'), to: integer }),
  admitLearner: fields({
    kind: one('admitLearner'),
    node: fields<JoiningNode>({ id: integer, address: text, isNew: flag }),
  }),
};

const timeLeft = fields<TimeLeftQuery>({ kind: one('timeLeft'), sessionIds: list(integer<SessionId>) });

const numbers = list(integer<number>);

const balancerChecks: {
  readonly [Kind in BalancerCommand['kind']]: Check<Extract<BalancerCommand, { readonly kind: Kind }>>;
} = {
  describeBalancer: fields({ kind: one('describeBalancer') }),
  reportDisk: fields({
    kind: one('reportDisk'),
    report: fields<DiskReport>({
      brokerId: integer,
      version: text,
      usedBytes: integer,
      freeBytes: integer,
      reserveBytes: integer,
      topics: list(fields<ReportedTopic>({ topicId: named, partitions: numbers, bytes: numbers, damaged: numbers })),
    }),
  }),
};

const checks = new Map<string, Check<LeaderCommand>>(
  Object.entries({ ...commandChecks, ...quorumChecks, ...balancerChecks, timeLeft }) as [
    string,
    Check<LeaderCommand>,
  ][],
);

export function isQuorumCommand(command: LeaderCommand): command is QuorumCommand {
  return command.kind in quorumChecks;
}

export function isBalancerCommand(command: LeaderCommand): command is BalancerCommand {
  return command.kind in balancerChecks;
}

export function encodeLeaderCommand(command: LeaderCommand): WireValue {
  return encodeValue(command);
}

/** Decodes a request, or returns the reason for its refusal: it is invalid, or its kind is unknown to this version. */
export function decodeLeaderCommand(wire: WireValue): LeaderCommand | { readonly refused: ProtocolOutcome } {
  let value: unknown;
  try {
    value = decodeValue(wire);
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    return invalid(`it cannot be read: ${error.message}`);
  }
  const kind = typeof value === 'object' && value !== null ? (value as { kind?: unknown }).kind : undefined;
  if (typeof kind !== 'string') return invalid('it has no kind');
  const check = checks.get(kind);
  if (check === undefined) return unknownKind(kind);
  return check(value) ? value : invalid(`it is not a valid ${kind}`);
}

function invalid(why: string): { readonly refused: ProtocolOutcome } {
  const message = `A command from another node of the cluster was refused: ${why}. Nothing was changed.`;
  return { refused: outcome(ErrorCode.INVALID_REQUEST, message) };
}

function unknownKind(kind: string): { readonly refused: ProtocolOutcome } {
  const message = `The metadata leader does not support commands of the kind "${kind.slice(0, 64)}": it runs an older version than the node that received the request. Nothing was changed; finish the upgrade, then try again.`;
  return { refused: outcome(ErrorCode.UNSUPPORTED_VERSION, message) };
}
