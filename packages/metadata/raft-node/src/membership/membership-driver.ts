/**
 * Changes the voters of the quorum step by step. New members become learners and receive the log. When they have nearly
 * caught up, one membership change makes them voters and removes the leaving ones. New members that stall are removed
 * again. Runs on the leader. If it loses the leadership, completed steps remain, and the next call on the new leader
 * continues from there.
 */
import { type Clock, pollUntil, type Timers, wait } from '@ottla/base';
import { isJoint, type Membership, type MembershipTarget, type NodeId, type RaftStatus } from '@ottla/raft-core';
import { caughtUpEntries, caughtUpSilentTicks, memberChangeUndoMsMax, membershipPollMs } from '../limits.ts';
import type { ProposalOutcome } from '../loop/open-requests.ts';
import { CatchUpWatch, type StalledLearner } from './catch-up-watch.ts';

/** The part of a node that the driver uses. */
export interface DrivenNode {
  status(): RaftStatus;
  changeMembership(target: MembershipTarget): Promise<ProposalOutcome>;
}

export interface MembershipDriverOptions {
  readonly node: DrivenNode;
  readonly timers: Timers;
  readonly clock: Clock;
}

/** The time limit and the cancellation of a change. */
export interface DriveBounds {
  readonly withinMs: number;
  /** Cancels the change between two steps when it returns true. */
  readonly isCancelled?: () => boolean;
}

/**
 * `done`: the change to these voters is committed. `late`: the time limit has passed; `behind` have not caught up, or
 * the previous step is not committed. `stalled`: these new members have stalled; `undone`: all new members of this
 * change were removed again. `cancelled`: completed steps remain. `stopped`: a step was refused or lost, or its outcome
 * is unknown.
 */
export type DriveOutcome =
  | { readonly kind: 'done' | 'cancelled' }
  | { readonly kind: 'stalled'; readonly newMembers: readonly StalledLearner[]; readonly undone: boolean }
  | { readonly kind: 'late'; readonly behind: readonly NodeId[] }
  | { readonly kind: 'stopped'; readonly step: Exclude<ProposalOutcome, { kind: 'committed' }> };

/** The members that do not vote after a change. */
export interface OtherMembers {
  /** Learners that are removed. */
  readonly leaving?: readonly NodeId[];
  /** Nodes that stay learners, with their addresses. They may be voters before the change. */
  readonly learners?: ReadonlyMap<NodeId, string>;
}

/** The target of a change and its time limit. */
interface Drive extends Required<OtherMembers> {
  readonly voters: ReadonlyMap<NodeId, string>;
  readonly endMs: number;
  readonly isCancelled: () => boolean;
}

export class MembershipDriver {
  readonly #options: MembershipDriverOptions;

  constructor(options: MembershipDriverOptions) {
    this.#options = options;
  }

  /**
   * `voters`: ids and addresses (`host:port`) of all future voters. Other learners remain learners, unless they are
   * leaving.
   */
  async drive(
    voters: ReadonlyMap<NodeId, string>,
    { withinMs, isCancelled = () => false }: DriveBounds,
    { leaving = [], learners = new Map() }: OtherMembers = {},
  ): Promise<DriveOutcome> {
    const drive = { voters, leaving, learners, endMs: this.#nowMs() + withinMs, isCancelled };
    return (
      (await this.#addLearners(drive)) ??
      (await this.#untilCaughtUp(drive)) ??
      (await this.#changeVoters(drive)) ?? { kind: 'done' }
    );
  }

  /** New members become learners. Learners with another address get the new one. */
  async #addLearners(drive: Drive): Promise<DriveOutcome | undefined> {
    const settled = await this.#until(drive, isSettled);
    if (settled !== undefined) return settled;
    const { voters } = drive;
    const { membership } = this.#options.node.status();
    const newMembers = [...voters].filter(
      ([id, address]) => !membership.voters.includes(id) && !isLearnerAt(membership, id, address),
    );
    if (newMembers.length === 0) return undefined;
    const learners = [...membership.learners, ...newMembers.map(([id]) => id)];
    return await this.#change({ voters: membership.voters, learners, labels: voters }, drive);
  }

  /** New members receive the log. If one stalls, all members of this change that are not voters yet are removed. */
  async #untilCaughtUp(drive: Drive): Promise<DriveOutcome | undefined> {
    const watch = new CatchUpWatch();
    let stalled: readonly StalledLearner[] = [];
    const holds = (status: RaftStatus): boolean => {
      const late = behind(status, drive.voters);
      stalled = watch.stalled(status, late, this.#nowMs());
      return late.length === 0 || stalled.length > 0;
    };
    const ended = await this.#until(drive, holds);
    if (ended !== undefined || stalled.length === 0) return ended;
    return { kind: 'stalled', newMembers: stalled, undone: await this.#undo(drive) };
  }

  async #undo({ voters }: Drive): Promise<boolean> {
    const { membership } = this.#options.node.status();
    const learners = membership.learners.filter((id) => !voters.has(id));
    const bounds = { endMs: this.#nowMs() + memberChangeUndoMsMax, isCancelled: () => false };
    return (await this.#change({ voters: membership.voters, learners }, bounds)) === undefined;
  }

  async #changeVoters(drive: Drive): Promise<DriveOutcome | undefined> {
    const { voters, leaving, learners } = drive;
    const { membership } = this.#options.node.status();
    const staying = membership.learners.filter((id) => !voters.has(id) && !leaving.includes(id));
    const target = {
      voters: [...voters.keys()],
      learners: [...staying, ...learners.keys()],
      labels: new Map([...voters, ...learners]),
    };
    const changed = await this.#change(target, drive);
    if (changed !== undefined) return changed;
    // A settled membership is not enough: another leader may have changed the voters since.
    return await this.#until(drive, (status) => isSettled(status) && hasVoters(status, voters));
  }

  /** Returns undefined when the step is committed. Retries a step that must wait for another one. */
  async #change(
    target: MembershipTarget,
    bounds: Pick<Drive, 'endMs' | 'isCancelled'>,
  ): Promise<DriveOutcome | undefined> {
    for (;;) {
      if (bounds.isCancelled()) return { kind: 'cancelled' };
      const step = await this.#options.node.changeMembership(target);
      if (step.kind === 'committed') return undefined;
      if (step.kind !== 'refused' || step.reason !== 'changePending') return { kind: 'stopped', step };
      if (this.#nowMs() >= bounds.endMs) return { kind: 'late', behind: [] };
      await wait(this.#options.timers, membershipPollMs);
    }
  }

  /**
   * Returns undefined when the condition holds, also if this node no longer leads: a leader that is not a future voter
   * steps down at the end.
   */
  async #until(
    { endMs, isCancelled, voters }: Drive,
    holds: (status: RaftStatus) => boolean,
  ): Promise<DriveOutcome | undefined> {
    const { node } = this.#options;
    const isOver = (status: RaftStatus): boolean => holds(status) || status.role !== 'leader' || isCancelled();
    await pollUntil(this.#options, { intervalMs: membershipPollMs, timeoutMs: endMs - this.#nowMs() }, () =>
      isOver(node.status()),
    );
    const status = node.status();
    if (holds(status)) return undefined;
    if (status.role !== 'leader') return { kind: 'stopped', step: { kind: 'refused', reason: 'notLeader' } };
    if (isCancelled()) return { kind: 'cancelled' };
    return { kind: 'late', behind: learnersAmong(status, behind(status, voters)) };
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}

function isLearnerAt({ learners, labels }: Membership, id: NodeId, address: string): boolean {
  return learners.includes(id) && labels.get(id) === address;
}

function learnersAmong({ membership }: RaftStatus, ids: readonly NodeId[]): readonly NodeId[] {
  return ids.filter((id) => membership.learners.includes(id));
}

function isSettled({ membership, isMembershipCommitted }: RaftStatus): boolean {
  return isMembershipCommitted && !isJoint(membership);
}

function hasVoters({ membership }: RaftStatus, voters: ReadonlyMap<NodeId, string>): boolean {
  return membership.voters.length === voters.size && membership.voters.every((id) => voters.has(id));
}

/** The future voters that are far behind the leader's log or do not respond. */
function behind(status: RaftStatus, voters: ReadonlyMap<NodeId, string>): readonly NodeId[] {
  return [...voters.keys()].filter((id) => id !== status.id && !isClose(status, id));
}

function isClose({ followers, commit, membership }: RaftStatus, id: NodeId): boolean {
  // Do not wait for current voters: one may be down, and the change may remove it or keep it.
  if (membership.voters.includes(id)) return true;
  const follower = followers.find((one) => one.id === id);
  return (
    follower !== undefined &&
    follower.ticksSinceContact < caughtUpSilentTicks &&
    follower.match + caughtUpEntries >= commit &&
    follower.match > 0
  );
}
