/** The request for the remaining times of sessions: the response of the leader, and its conversion by the node that asked. */

import { ErrorCode, outcome } from '@ottla/base';
import type { TimeLeftQuery, TimeLeftReply } from '@ottla/metadata-core';
import type { Result } from '../result.ts';
import type { SessionKeeper } from './session-keeper.ts';

/** Refuses with NOT_CONTROLLER if this node is not the leader; then the current leader is asked. */
export function timeLeftOf(sessions: SessionKeeper, { sessionIds }: TimeLeftQuery): Result {
  const left = sessions.timeLeft(sessionIds);
  if (left === undefined) return { kind: 'refused', outcome: outcome(ErrorCode.NOT_CONTROLLER) };
  const reply: TimeLeftReply = { leftMs: left.map((ms) => (ms === undefined ? -1 : Math.round(ms))) };
  return { kind: 'committed', reply: reply as never, position: -1 as never };
}

/** Undefined if no leader responded. */
export function timeLeftIn(result: Result): readonly (number | undefined)[] | undefined {
  if (result.kind !== 'committed') return undefined;
  const { leftMs } = result.reply as unknown as TimeLeftReply;
  return leftMs.map((ms) => (ms < 0 ? undefined : ms));
}
