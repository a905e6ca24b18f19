/**
 * Decides which learner gets the vote of a lost voter, or a vote that the cluster lacks. Pure.
 *
 * The exchange is one joint change (Raft §6), so a wrong suspicion is harmless, and a leader in a minority commits nothing. The rules
 * here protect the availability: a leader uses a membership as soon as it has appended it, so both majorities must be there.
 *
 * INV-VOTER-1: a replacement keeps all members and the number of voters.
 */
import { assert, type BrokerId } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import { isJoint, type MembershipTarget, type NodeId, type RaftStatus } from '@ottla/raft-core';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { successorLagEntriesMax, successorSilenceMsMax } from '../limits.ts';

export interface ReplacementInput {
  /** Of the leader. Silence counts in its ticks, so neither a wrong clock nor a pause of the leader adds to it. */
  readonly status: RaftStatus;
  readonly tickMs: number;
  readonly awayMs: number;
  readonly image: Pick<MetadataImage, 'brokers' | 'cluster'>;
  readonly stalls: Stalls;
}

/** The members that lack committed entries, and for how long each has stored nothing. One with a hung disk still responds to heartbeats. */
export type Stalls = ReadonlyMap<
  NodeId,
  { readonly match: number; readonly snapshotBytes: number; readonly stalledMs: number }
>;

interface Replacement {
  readonly lost: NodeId;
  readonly successor: NodeId;
  readonly target: MembershipTarget;
}

/** `before` is the result of the previous call, `elapsedMs` ago. */
export function nextStalls(before: Stalls, { followers, commit }: RaftStatus, elapsedMs: number): Stalls {
  const lagging = followers.filter(({ match }) => match < commit);
  return new Map(
    lagging.map(({ id, match, snapshotBytes }) => {
      const last = before.get(id);
      const isStalled = last?.match === match && last.snapshotBytes === snapshotBytes;
      return [id, { match, snapshotBytes, stalledMs: isStalled ? last.stalledMs + elapsedMs : 0 }];
    }),
  );
}

/** A voter that has been silent or stalled for `awayMs`. Undefined if there is none, or if the members must not change now. */
export function lostVoter(input: ReplacementInput): NodeId | undefined {
  const { status, tickMs, awayMs, stalls } = input;
  const { membership, followers } = status;
  if (!mayChange(input)) return undefined;
  return followers.find(
    ({ id, ticksSinceContact }) =>
      membership.voters.includes(id) && Math.max(ticksSinceContact * tickMs, stalls.get(id)?.stalledMs ?? 0) >= awayMs,
  )?.id;
}

/** Whether a member responds, stores entries, and has nearly the whole log on its disk. */
export function keepsUp({ status, tickMs, stalls }: ReplacementInput, id: NodeId): boolean {
  if (id === status.id) return true;
  if ((stalls.get(id)?.stalledMs ?? 0) > 0) return false;
  const follower = status.followers.find((one) => one.id === id);
  if (follower === undefined || follower.ticksSinceContact * tickMs >= successorSilenceMsMax) return false;
  return follower.match > 0 && follower.match + successorLagEntriesMax >= status.commit;
}

/** `learners` are fresh responses, because only a node itself knows its roles. */
export function planReplacement(
  input: ReplacementInput,
  learners: readonly IntroduceResponse[],
): Replacement | undefined {
  const lost = lostVoter(input);
  if (lost === undefined) return undefined;
  const { membership } = input.status;
  const staying = membership.voters.filter((id) => id !== lost);
  const [successor] = successorsOf(input, staying, learners);
  if (successor === undefined) return undefined;
  const target = {
    voters: [...staying, successor],
    learners: [...membership.learners.filter((id) => id !== successor), lost],
  };
  assert(new Set(target.voters).size === membership.voters.length, 'a replacement keeps the number of voters');
  assert(target.learners.length === membership.learners.length, 'a replacement removes no member');
  return { lost, successor, target };
}

/** The voters that are missing for the next size that tolerates one more failure. Two tolerate no more than one, so one voter needs two. */
export function missingVoters({ membership: { voters } }: RaftStatus): number {
  return voters.length === 1 ? 2 : 1 - (voters.length % 2);
}

/** Gives the missing votes to learners that were started with `join`. `learners` are fresh responses. */
export function planPromotion(
  input: ReplacementInput,
  learners: readonly IntroduceResponse[],
): MembershipTarget | undefined {
  const { membership } = input.status;
  const missing = missingVoters(input.status);
  const willing = learners.filter(({ wantsVote }) => wantsVote);
  const promoted = successorsOf(input, membership.voters, willing).slice(0, missing);
  if (missing === 0 || promoted.length < missing || !mayChange(input)) return undefined;
  return { voters: [...membership.voters, ...promoted], learners: membership.learners };
}

export function mayChange(input: ReplacementInput): boolean {
  const { membership, isMembershipCommitted } = input.status;
  if (!isMembershipCommitted || isJoint(membership)) return false;
  return membership.voters.filter((id) => keepsUp(input, id)).length * 2 > membership.voters.length;
}

/** The learners that can get a vote. Those on a rack with few of the `staying` voters come first. */
function successorsOf(
  input: ReplacementInput,
  staying: readonly NodeId[],
  learners: readonly IntroduceResponse[],
): readonly NodeId[] {
  const rackOf = (id: number): string | undefined => input.image.brokers.get(id as BrokerId)?.rack;
  const votersBeside = (id: NodeId): number => staying.filter((voter) => rackOf(voter) === rackOf(id)).length;
  return input.status.membership.learners
    .filter((id) => keepsUp(input, id) && learners.some((found) => found.nodeId === id && mayVote(input, found)))
    .sort((one, other) => votersBeside(one) - votersBeside(other));
}

/** A learner that has just lost its disk is no `member` by its own log, although the leader still has its former position. */
function mayVote({ image, status }: ReplacementInput, found: IntroduceResponse): boolean {
  if (found.clusterId !== image.cluster.clusterId || found.onlyBroker) return false;
  return found.standing === PeerStanding.member && found.commitTerm === status.term;
}
