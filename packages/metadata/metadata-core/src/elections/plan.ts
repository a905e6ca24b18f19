/** Plans changes to the queues of elections and locks: join and resign. */
import { ErrorCode, outcome, type ProtocolOutcome, sameBytes, success } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import {
  candidatesMax,
  candidatesPerElectionMax,
  candidateValueBytesMax,
  electionNameCharsMax,
  holdingsPerSessionMax,
} from '../limits.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import { type Candidate, candidateKey, type ElectionId, electionPrefix } from '../state/candidate.ts';
import { holdingCount } from '../state/coordination-state.ts';
import { nextRevision, type Revision, sortable } from '../state/revision.ts';
import { sessionGone } from '../state/session.ts';
import { weighCandidate } from '../state/weights.ts';
import type { Campaign, CampaignReply, Resign } from './commands.ts';
import { candidateOf, leaderOf } from './read.ts';

/** The token of a candidate that does not lead, and the revisions in a refusal. */
const never = 0 as Revision;

export function planCampaign(image: MetadataImage, command: Campaign, context: PlanContext): Plan<CampaignReply> {
  const leader = leaderOf(image, command);
  const problem = levelProblem(image, 'elections') ?? requestProblem(image, command);
  if (problem !== undefined) return refused(problem, leader);
  const present = candidateOf(image, command, command.sessionId);
  if (present !== undefined) return planAgain(image, command, present);
  const limit =
    limitProblem(image, command, leader) ?? new HeapBudget(image, context).take('locks', weighCandidate(command));
  if (limit !== undefined) return refused(limit, leader);
  const { purpose, name, sessionId: session, value } = command;
  const revision = nextRevision(image.coordination.revision);
  const token = leader === undefined ? revision : never;
  const candidate: Candidate = { purpose, name, session, value, campaigned: revision, token };
  return {
    records: [{ kind: 'candidateSet', candidate, revision }],
    reply: replyFor(image, candidate, leader),
  };
}

/** The session is already in the queue. It may change its value. */
function planAgain(image: MetadataImage, { value }: Campaign, present: Candidate): Plan<CampaignReply> {
  if (sameBytes(present.value, value))
    return { records: [], reply: replyFor(image, present, leaderOf(image, present)) };
  const candidate = { ...present, value };
  const revision = nextRevision(image.coordination.revision);
  return {
    records: [{ kind: 'candidateSet', candidate, revision }],
    reply: replyFor(image, candidate, leaderOf(image, present)),
  };
}

function replyFor(image: MetadataImage, candidate: Candidate, before: Candidate | undefined): CampaignReply {
  const { campaigned, token } = candidate;
  const { candidates } = image.coordination;
  const ahead = candidates.countBelow(candidateKey(candidate)) - candidates.countBelow(electionPrefix(candidate));
  return { outcome: success, campaigned, token, ahead, leader: token === 0 ? before : candidate };
}

export function planResign(image: MetadataImage, command: Resign): Plan {
  const { purpose, name, sessionId, campaigned } = command;
  const present = candidateOf(image, command, sessionId);
  if (present?.campaigned !== campaigned) {
    const sentence = `Session ${sessionId} has no candidacy ${campaigned} for the ${titleOf(command)}; it was withdrawn, or it ended with its session.`;
    return unchanged(outcome(ErrorCode.RESOURCE_NOT_FOUND, sentence));
  }
  const revision = nextRevision(image.coordination.revision);
  return accepted([{ kind: 'candidateResigned', purpose, name, campaigned, revision }]);
}

function requestProblem(image: MetadataImage, command: Campaign): ProtocolOutcome | undefined {
  const { name, value, sessionId } = command;
  const invalid = (sentence: string): ProtocolOutcome => outcome(ErrorCode.INVALID_REQUEST, sentence);
  if (name === '' || name.length > electionNameCharsMax)
    return invalid(`The name of an election or lock has 1 to ${electionNameCharsMax} characters, not ${name.length}.`);
  if (/[\p{Cc}\p{Cs}]/u.test(name))
    return invalid('The name of an election or lock has no control characters and no unpaired surrogates.');
  if (value.length > candidateValueBytesMax)
    return invalid(`The value of a candidate has at most ${candidateValueBytesMax} bytes, not ${value.length}.`);
  if (!image.coordination.sessions.has(sessionId)) return sessionGone(sessionId);
  return undefined;
}

function limitProblem(
  image: MetadataImage,
  command: Campaign,
  leader: Candidate | undefined,
): ProtocolOutcome | undefined {
  const { candidates } = image.coordination;
  if (leader !== undefined && !command.wait)
    return outcome(
      ErrorCode.DUPLICATE_RESOURCE,
      `The ${titleOf(command)} belongs to session ${leader.session}; wait for it in the queue, or try again later.`,
    );
  const policy = (sentence: string): ProtocolOutcome => outcome(ErrorCode.POLICY_VIOLATION, sentence);
  const prefix = electionPrefix(command);
  const waiting = candidates.countBelow(prefix + sortable(Number.MAX_SAFE_INTEGER)) - candidates.countBelow(prefix);
  if (waiting >= candidatesPerElectionMax)
    return policy(`The ${titleOf(command)} has ${waiting} candidates, which is the maximum; try again later.`);
  if (candidates.size >= candidatesMax)
    return policy(`All elections and locks have ${candidates.size} candidates, which is the maximum; try again later.`);
  if (holdingCount(image.coordination, command.sessionId) >= holdingsPerSessionMax)
    return policy(
      `Session ${command.sessionId} has ${holdingsPerSessionMax} keys and candidacies, which is the maximum; use an additional session.`,
    );
  return undefined;
}

function titleOf({ purpose, name }: ElectionId): string {
  return `${purpose} ${name.slice(0, 100)}`;
}

function refused(problem: ProtocolOutcome, leader: Candidate | undefined): Plan<CampaignReply> {
  return { records: [], reply: { outcome: problem, campaigned: never, token: never, ahead: 0, leader } };
}
