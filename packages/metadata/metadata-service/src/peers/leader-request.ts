/** A request that the metadata leader performs, locally or on another node. */
import { ErrorCode, outcome } from '@ottla/base';
import type { Result } from '../result.ts';
import type { LeaderCommand } from './wire/leader-command.ts';
import type { WireValue } from './wire/wire-value.ts';

export interface LeaderRequest {
  readonly command: LeaderCommand;
  readonly requestId: string | undefined;
  /** The order of arrival. */
  readonly number: number;
  /** The time until which the request may wait for a leader. */
  readonly untilMs: number;
  /** The encoded request, created when it is first needed. */
  wire: WireValue | undefined;
  /** Bytes that count towards the limit of open requests. 0: not counted. */
  bytes: number;
  readonly settle: (result: Result) => void;
}

/** Whether the request was refused because the node was not the leader. It had no effect and can be retried. */
export function wasNotLeader(result: Result): boolean {
  return result.kind === 'refused' && result.outcome.code === ErrorCode.NOT_CONTROLLER;
}

export function noLeaderResult(sentence: string): Result {
  return { kind: 'refused', outcome: outcome(ErrorCode.NOT_CONTROLLER, sentence) };
}

export function unknownEnd(sentence: string): Result {
  return { kind: 'unknown', outcome: outcome(ErrorCode.REQUEST_TIMED_OUT, sentence) };
}
