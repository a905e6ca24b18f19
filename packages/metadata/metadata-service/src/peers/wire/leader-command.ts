/**
 * The content of a leader request: a metadata command, an operation on the quorum, a query about sessions, or a
 * message for the balancer. Received bytes are checked completely, because any program can connect to the peer port.
 */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { BalancerCommand, type Check, MetadataCommand, QuorumCommand, TimeLeftQuery } from '@ottla/metadata-core';
import { decodeValue, encodeValue, UnreadableError, type WireValue } from './wire-value.ts';

export type LeaderCommand = MetadataCommand | QuorumCommand | TimeLeftQuery | BalancerCommand;

const checks = new Map<unknown, Check<LeaderCommand>>([
  ...MetadataCommand.byKind,
  ...QuorumCommand.byKind,
  ...BalancerCommand.byKind,
  [TimeLeftQuery.kind, TimeLeftQuery],
]);

export function isQuorumCommand(command: LeaderCommand): command is QuorumCommand {
  return QuorumCommand.byKind.has(command.kind);
}

export function isBalancerCommand(command: LeaderCommand): command is BalancerCommand {
  return BalancerCommand.byKind.has(command.kind);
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
  return check.accepts(value) ? value : invalid(`it is not a valid ${kind}`);
}

function invalid(why: string): { readonly refused: ProtocolOutcome } {
  const message = `A command from another node of the cluster was refused: ${why}. Nothing was changed.`;
  return { refused: outcome(ErrorCode.INVALID_REQUEST, message) };
}

function unknownKind(kind: string): { readonly refused: ProtocolOutcome } {
  const message = `The metadata leader does not support commands of the kind "${kind.slice(0, 64)}": it runs an older version than the node that received the request. Nothing was changed; finish the upgrade, then try again.`;
  return { refused: outcome(ErrorCode.UNSUPPORTED_VERSION, message) };
}
