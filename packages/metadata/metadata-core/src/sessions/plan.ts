/** Plans the start and the end of sessions. */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { fencingRecords } from '../brokers/fence.ts';
import { hasCapability, levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import {
  holdingsPerCommandMax,
  sessionOwnerCharsMax,
  sessionsMax,
  sessionsPerCommandMax,
  sessionTimeoutMsMax,
  sessionTimeoutMsMin,
} from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { holdingCount } from '../state/coordination-state.ts';
import { nextRevision, type Revision } from '../state/revision.ts';
import { brokerOwnerStart, type SessionId, sessionGone } from '../state/session.ts';
import { weighSession } from '../state/weights.ts';
import type { EndSessions, EndSessionsReply, OpenSession, OpenSessionReply } from './commands.ts';

export function planOpenSession(
  image: MetadataImage,
  command: OpenSession,
  context: PlanContext,
): Plan<OpenSessionReply> {
  const problem =
    levelProblem(image, 'sessions') ?? openingProblem(image, command) ?? heapProblem(image, command, context);
  if (problem !== undefined) return { records: [], reply: { outcome: problem, sessionId: 0 as SessionId } };
  const id = nextRevision(image.coordination.revision) as number as SessionId;
  const { owner, timeoutMs, user = '' } = command;
  const ofUser = user !== '' && hasCapability(image, 'accessControl') ? { user } : {};
  return {
    records: [{ kind: 'sessionOpened', session: { id, owner, timeoutMs, ...ofUser } }],
    reply: { outcome: success, sessionId: id },
  };
}

/** Checks the heap budget. Brokers are exempt: they need a session to serve, even to delete what has filled the heap. */
function heapProblem(image: MetadataImage, command: OpenSession, context: PlanContext): ProtocolOutcome | undefined {
  if (command.owner.startsWith(brokerOwnerStart)) return undefined;
  return new HeapBudget(image, context).take('sessions', weighSession(command));
}

function openingProblem(image: MetadataImage, { owner, timeoutMs }: OpenSession): ProtocolOutcome | undefined {
  if (!Number.isInteger(timeoutMs) || timeoutMs < sessionTimeoutMsMin || timeoutMs > sessionTimeoutMsMax)
    return outcome(
      ErrorCode.INVALID_SESSION_TIMEOUT,
      `The timeout of a session is a whole number from ${sessionTimeoutMsMin} to ${sessionTimeoutMsMax} ms, not ${timeoutMs}.`,
    );
  if (owner === '' || owner.length > sessionOwnerCharsMax)
    return outcome(
      ErrorCode.INVALID_REQUEST,
      `The owner of a session is named with 1 to ${sessionOwnerCharsMax} characters, not ${owner.length}.`,
    );
  if (image.coordination.sessions.size >= sessionsMax)
    return outcome(
      ErrorCode.POLICY_VIOLATION,
      `The cluster has ${image.coordination.sessions.size} sessions, which is the maximum; close some, or wait until some expire.`,
    );
  return undefined;
}

/** Each session ends at its own revision, so that two leaders of one election never get the same fencing token. */
export function planEndSessions(
  image: MetadataImage,
  command: EndSessions,
  context: PlanContext,
): Plan<EndSessionsReply> {
  const { coordination } = image;
  const ended = new Map<SessionId, RecordOf<'sessionEnded'>>();
  let revision: Revision = coordination.revision;
  let holdings = 0;
  const sessions = command.sessionIds.map((sessionId) => {
    if (ended.has(sessionId) || !coordination.sessions.has(sessionId))
      return { sessionId, outcome: sessionGone(sessionId) };
    const held = holdingCount(coordination, sessionId);
    const isFull = ended.size >= sessionsPerCommandMax || holdings + held > holdingsPerCommandMax;
    if (isFull && ended.size > 0) return { sessionId, outcome: tooMany };
    holdings += held;
    revision = nextRevision(revision);
    ended.set(sessionId, { kind: 'sessionEnded', sessionId, reason: command.reason, revision });
    return { sessionId, outcome: success };
  });
  return { records: [...ended.values(), ...fencingRecords(image, ended, context)], reply: { sessions } };
}

const tooMany: ProtocolOutcome = outcome(
  ErrorCode.POLICY_VIOLATION,
  `One request ends at most ${sessionsPerCommandMax} sessions with ${holdingsPerCommandMax} keys and candidacies; end the rest in another one.`,
);
