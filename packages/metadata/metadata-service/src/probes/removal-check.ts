/**
 * Checks whether this node is still a member of the quorum. A running node usually receives the entry that removes it. A node that was
 * down or partitioned does not: the others send it nothing, and its own log still contains it. So a node without a leader asks the others.
 *
 *     member ──its log or another member says that it was removed──▶ removed ──added again──▶ member
 */
import { type Logger, type RpcNetwork, type Timer, type Timers } from '@ottla/base';
import { isOfLaterGeneration, membersOf, type RaftStatus } from '@ottla/raft-core';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { removalCheckAnswerMsMax, removalCheckPollMs, removalCheckRetryMs } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { tryProbePeer } from './probe-peer.ts';
import { hasNoLeaderContact } from './query-members.ts';

export interface RemovalCheckOptions {
  readonly clusterId: string;
  readonly platform: { readonly timers: Timers; readonly rpc: RpcNetwork; readonly logger: Logger };
  /** This node as a member of the quorum. Undefined before the start. */
  readonly member: () => LogMember | undefined;
  /** Possible addresses of other members, in addition to those in the membership. */
  readonly hints: ReadonlyMap<number, string>;
  /** Called when another member says that this node was removed. */
  readonly removed: (removal: Removal) => void;
}

/** The removal of this node. */
export interface Removal {
  /** The known members. */
  readonly members: readonly number[];
}

export class RemovalCheck {
  readonly #options: RemovalCheckOptions;
  #timer: Timer | undefined;
  #reported: Removal | undefined;
  #isStopped = false;

  constructor(options: RemovalCheckOptions) {
    this.#options = options;
  }

  /** Undefined if this node is a member, or never was one. */
  get removal(): Removal | undefined {
    const status = this.#options.member()?.status();
    if (status === undefined || neverJoined(status)) return undefined;
    return isLeftOut(status) ? { members: membersOf(status.membership) } : this.#reported;
  }

  /** Starts the periodic check. */
  begin(): void {
    this.#checkAfter(removalCheckPollMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #checkAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.platform.timers.after(delayMs, () => {
      void this.#check().then((requested) => this.#checkAfter(requested ? removalCheckRetryMs : removalCheckPollMs));
    });
  }

  /** Returns whether it has asked the others. */
  async #check(): Promise<boolean> {
    const member = this.#options.member();
    const status = member?.status();
    if (member === undefined || status === undefined || !isInDoubt(member)) {
      this.#reported = undefined;
      return false;
    }
    const { clusterId, platform } = this.#options;
    const asked = this.#addresses(status).map((address) =>
      tryProbePeer(platform.rpc, address, removalCheckAnswerMsMax),
    );
    const answers = (await Promise.all(asked)).flatMap((answer) => (answer?.clusterId === clusterId ? [answer] : []));
    const now = member.status();
    const response = isKeptByMajority(now, answers)
      ? undefined
      : answers.find((answer) => provesRemoval(now, clusterId, answer));
    if (!this.#isStopped) this.#handleResponse(now.id, response);
    return true;
  }

  #handleResponse(nodeId: number, response: IntroduceResponse | undefined): void {
    const before = this.#reported;
    this.#reported = response === undefined ? undefined : { members: response.members };
    if (this.#reported === undefined || before !== undefined) return;
    this.#options.platform.logger.error('metadata.removed', { nodeId, members: this.#reported.members });
    this.#options.removed(this.#reported);
  }

  #addresses({ id, membership }: RaftStatus): readonly string[] {
    const places = [...this.#options.hints, ...membership.labels].filter(([other]) => other !== id);
    return [...new Set(places.map(([, address]) => address))];
  }
}

/**
 * Whether a response proves the removal of this node. Its sender must be a member, know the leader, have a committed membership, and
 * have committed at least as much as this node. Pure.
 */
export function provesRemoval(own: RaftStatus, clusterId: string, response: IntroduceResponse): boolean {
  if (response.clusterId !== clusterId || response.standing !== PeerStanding.member) return false;
  if (!response.settled || response.leaderId < 0 || response.members.includes(own.id)) return false;
  if (response.commitTerm < 0 || isLeftBehindByRestore(own, response)) return false;
  // The other node may not know an uncommitted membership of this node yet.
  return response.commit >= (own.isMembershipCommitted ? own.commit : own.lastIndex);
}

/**
 * Whether a later generation lacks this node, although its own log has it as a member. The node may have joined after the restored copy
 * was made. That is no removal, after which a supervisor would delete its records.
 */
export function isLeftBehindByRestore(
  own: Pick<RaftStatus, 'id' | 'commit' | 'commitTerm' | 'membership'>,
  other: Pick<IntroduceResponse, 'members' | 'commitTerm'>,
): boolean {
  if (own.commit === 0 || !membersOf(own.membership).includes(own.id)) return false;
  return !other.members.includes(own.id) && isOfLaterGeneration(other.commitTerm, own.commitTerm);
}

/**
 * Whether a majority of the voters has the same voters as this node, and has this node as a member. Each change of members reaches one of
 * them. So a node that says otherwise is a cluster of its own, such as an old copy from the time when it was the only voter.
 */
export function isKeptByMajority(
  { id, membership, isMembershipCommitted }: Pick<RaftStatus, 'id' | 'membership' | 'isMembershipCommitted'>,
  others: readonly Pick<IntroduceResponse, 'nodeId' | 'voters' | 'members'>[],
): boolean {
  const { voters, outgoing } = membership;
  if (!isMembershipCommitted || outgoing.length > 0) return false;
  const agreeing = others.filter(
    (other) =>
      other.members.includes(id) &&
      other.voters.length === voters.length &&
      voters.every((voter) => other.voters.includes(voter)),
  );
  const keeping = voters.filter((voter) => voter === id || agreeing.some(({ nodeId }) => nodeId === voter));
  return agreeing.length > 0 && keeping.length > voters.length / 2;
}

function neverJoined({ membership }: RaftStatus): boolean {
  return membersOf(membership).length === 0;
}

function isLeftOut({ id, membership, isMembershipCommitted }: RaftStatus): boolean {
  return isMembershipCommitted && !membersOf(membership).includes(id);
}

function isInDoubt(member: LogMember): boolean {
  const status = member.status();
  return !neverJoined(status) && (isLeftOut(status) || hasNoLeaderContact(member));
}
