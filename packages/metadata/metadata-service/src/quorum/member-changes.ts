/**
 * Performs changes of members on the leader, one at a time:
 *
 *     planned ──▶ new members are probed ──▶ learners ──▶ caught up ──▶ voters
 *        `── refused ──'  (nothing is written before)    `── no progress ──▶ removed again
 *
 * A repeated request for a member of the current change continues that change. Other requests are refused meanwhile. Nodes
 * that are only brokers join as learners and stay learners. Their changes and those of operators wait for each other.
 */
import {
  type Clock,
  ErrorCode,
  outcome,
  type ProtocolOutcome,
  type RpcNetwork,
  success,
  type Timers,
} from '@ottla/base';
import { hasCapability, type MemberChange, type MetadataImage } from '@ottla/metadata-core';
import { emptyMembership, isVoter, membersMax, type NodeId } from '@ottla/raft-core';
import { MembershipDriver } from '@ottla/raft-node';
import { memberChangeMsMax, membersWithoutHostsMax, peerProbeMsMax } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { probeNewMembers } from '../probes/probe-new-members.ts';
import { tryProbePeer } from '../probes/probe-peer.ts';
import type { NewMember } from '../probes/validate-new-member.ts';
import { type ChangingLeader, mistakeOf, type PlannedMembers, planLearner, planMembers } from './member-change.ts';
import { inProgressText, stalledText, takenOverText, unfinishedText, votersText } from './member-change-text.ts';

export interface MemberChangesOptions {
  readonly nodeId: number;
  /** The connections to other nodes, and the own address. Undefined in a cluster of one node. */
  readonly peers: { readonly clusterId: string; readonly rpc: RpcNetwork; readonly address: string } | undefined;
  readonly platform: { readonly timers: Timers; readonly clock: Clock };
  readonly image: () => MetadataImage;
  /** This node as a member, if it is the leader. */
  readonly leading: () => LogMember | undefined;
}

interface ChangeInProgress {
  readonly change: MemberChange;
  readonly beganMs: number;
  /** The change that adds a learner. It takes only as long as one entry, so others wait for it. */
  readonly isOfLearner: boolean;
  isCancelled: boolean;
  ended: Promise<unknown>;
}

export class MemberChanges {
  readonly #options: MemberChangesOptions;
  #inProgress: ChangeInProgress | undefined;

  constructor(options: MemberChangesOptions) {
    this.#options = options;
  }

  get isInProgress(): boolean {
    return this.#inProgress !== undefined;
  }

  async change(change: MemberChange): Promise<ProtocolOutcome> {
    const { leading, peers, nodeId } = this.#options;
    const mistake = leading() === undefined ? notLeading : mistakeOf(change);
    if (mistake !== undefined) return mistake;
    if (change.add.length > 0 && peers === undefined) return singleNodeRefusal(nodeId);
    for (let other = this.#inProgress; other !== undefined; other = this.#inProgress) {
      const member = this.#options.leading();
      if (member === undefined) return notLeading;
      if (!other.isOfLearner) {
        if (!concernsSame(other.change, change)) return this.#refused(other, member);
        other.isCancelled = true;
      }
      await other.ended;
    }
    return await this.#begin(change, false, (own) => this.#run(own));
  }

  /** Adds a node that never votes, or changes its address. A voter becomes a learner if it has only the role broker now. */
  async addLearner(learner: MemberChange['add'][number]): Promise<ProtocolOutcome> {
    if (this.#isLearner(learner)) return success;
    const change: MemberChange = { add: [learner], remove: [] };
    const problem = mistakeOf(change) ?? (await this.#probe({ change, isCancelled: false }, true));
    if (problem !== undefined) return problem;
    for (let other = this.#inProgress; other !== undefined; other = this.#inProgress) {
      const member = this.#options.leading();
      if (member === undefined) return notLeading;
      // `members add 9@a` waits for node 9 to start, which it cannot do while it waits for this response.
      if (!other.isOfLearner && concernsSame(other.change, change)) return this.#refused(other, member);
      await other.ended;
    }
    return await this.#begin(change, true, async (own) => {
      if (await this.#keepsVote(learner)) return alreadyVotes(learner.id);
      const member = this.#options.leading();
      if (member === undefined) return notLeading;
      const planned = planLearner(this.#stateOf(member), learner);
      return 'code' in planned ? planned : await this.#drive(own, member, planned);
    });
  }

  /**
   * Whether a voter stays one although it asked to be a learner. A standby's request may arrive after it has replaced a voter (FAULT-906).
   */
  async #keepsVote({ id, address }: MemberChange['add'][number]): Promise<boolean> {
    const { peers, leading } = this.#options;
    if (peers === undefined || !isVoter(leading()?.status().membership ?? emptyMembership, id as NodeId)) return false;
    return (await tryProbePeer(peers.rpc, address, peerProbeMsMax))?.onlyBroker !== true;
  }

  #isLearner({ id, address }: MemberChange['add'][number]): boolean {
    const status = this.#options.leading()?.status();
    if (status === undefined || !status.isMembershipCommitted) return false;
    const { learners, outgoing, labels } = status.membership;
    return outgoing.length === 0 && learners.includes(id as NodeId) && labels.get(id as NodeId) === address;
  }

  async #begin(
    change: MemberChange,
    isOfLearner: boolean,
    run: (own: ChangeInProgress) => Promise<ProtocolOutcome>,
  ): Promise<ProtocolOutcome> {
    const beganMs = this.#nowMs();
    const own: ChangeInProgress = { change, beganMs, isOfLearner, isCancelled: false, ended: Promise.resolve() };
    this.#inProgress = own;
    const result = run(own).finally(() => {
      this.#inProgress = undefined;
    });
    own.ended = result;
    return await result;
  }

  async #run(own: ChangeInProgress): Promise<ProtocolOutcome> {
    const refusal = this.#plan(own.change);
    if ('code' in refusal) return refusal;
    const problem = await this.#probe(own);
    if (own.isCancelled) return takenOver;
    if (problem !== undefined) return problem;
    // Plan again, because the members or the leader may have changed during the probe.
    const planned = this.#plan(own.change);
    const member = this.#options.leading();
    if (member === undefined) return notLeading;
    return 'code' in planned ? planned : await this.#drive(own, member, planned);
  }

  #plan(change: MemberChange): PlannedMembers | ProtocolOutcome {
    const member = this.#options.leading();
    return member === undefined ? notLeading : planMembers(this.#stateOf(member), change);
  }

  #stateOf(member: LogMember): ChangingLeader {
    return {
      status: member.status(),
      tickMs: member.tickMs,
      membersMax: hasCapability(this.#options.image(), 'hosts') ? membersMax : membersWithoutHostsMax,
      address: this.#options.peers?.address,
    };
  }

  /** Probes new members, and voters with a new address. */
  async #probe(
    own: Pick<ChangeInProgress, 'change' | 'isCancelled'>,
    learns = false,
  ): Promise<ProtocolOutcome | undefined> {
    const { peers, platform, nodeId } = this.#options;
    const { voters, labels } = this.#options.leading()?.status().membership ?? emptyMembership;
    const newMembers = own.change.add
      .map((one): NewMember => ({ ...one, learns, votes: voters.includes(one.id as NodeId) }))
      .filter(({ id, address, votes }) => !votes || (id !== nodeId && labels.get(id as NodeId) !== address));
    if (peers === undefined || newMembers.length === 0) return undefined;
    const problems = await probeNewMembers(newMembers, {
      rpc: peers.rpc,
      ...platform,
      quorum: () => this.#probingQuorum(peers),
      isCancelled: () => own.isCancelled,
    });
    if (problems.length === 0) return undefined;
    return outcome(
      ErrorCode.INVALID_REQUEST,
      `${listOf(newMembers.map(({ id }) => id))} cannot be added: ${problems.join('; ')}. Nothing was changed.`,
    );
  }

  #probingQuorum({ clusterId, address }: NonNullable<MemberChangesOptions['peers']>) {
    const status = this.#options.leading()?.status();
    const own = { clusterId, bootstrapId: this.#options.image().cluster.bootstrapId, leaderAddress: address };
    if (status === undefined) return { ...own, members: '', commit: 0, leaderId: -1 };
    return {
      ...own,
      members: votersText(status.membership, status.id, address),
      commit: status.commit,
      leaderId: status.id,
    };
  }

  async #drive(
    own: ChangeInProgress,
    member: LogMember,
    { voters, leaving, learners }: PlannedMembers,
  ): Promise<ProtocolOutcome> {
    const driver = new MembershipDriver({ node: member, ...this.#options.platform });
    const withinMs = memberChangeMsMax - (this.#nowMs() - own.beganMs);
    const end = await driver.drive(voters, { withinMs, isCancelled: () => own.isCancelled }, { leaving, learners });
    const addressOf = (id: NodeId): string => voters.get(id) ?? '?';
    switch (end.kind) {
      case 'done':
        return success;
      case 'cancelled':
        return takenOver;
      case 'stalled': {
        const added = own.change.add.map(({ id }) => id as NodeId);
        return outcome(ErrorCode.POLICY_VIOLATION, stalledText(end, addressOf, added));
      }
      default:
        return outcome(ErrorCode.REQUEST_TIMED_OUT, unfinishedText(end, addressOf));
    }
  }

  #refused({ change, beganMs }: ChangeInProgress, member: LogMember): ProtocolOutcome {
    const text = inProgressText(change, this.#nowMs() - beganMs, member.status(), member.tickMs);
    return outcome(ErrorCode.OPERATION_NOT_ATTEMPTED, text);
  }

  #nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }
}

function concernsSame(one: MemberChange, other: MemberChange): boolean {
  const idsOf = ({ add, remove }: MemberChange): readonly number[] => [...add.map(({ id }) => id), ...remove];
  return idsOf(one).some((id) => idsOf(other).includes(id));
}

function listOf(ids: readonly number[]): string {
  return ids.length === 1 ? `Node ${ids.join()}` : `Nodes ${ids.join(', ')}`;
}

function alreadyVotes(nodeId: number): ProtocolOutcome {
  return outcome(
    ErrorCode.DUPLICATE_VOTER,
    `Node ${nodeId} votes in this cluster, and has not confirmed that it has only the role broker now. Nothing was changed.`,
  );
}

function singleNodeRefusal(nodeId: number): ProtocolOutcome {
  return outcome(
    ErrorCode.INVALID_REQUEST,
    `Node ${nodeId} was started without metadata.nodes, as a cluster of its own, so no other node can reach it. Nothing was changed; restart it with \`--metadata-nodes ${nodeId}@<its host>:<its peer port>\`, then add others.`,
  );
}

const notLeading: ProtocolOutcome = outcome(ErrorCode.NOT_CONTROLLER);
const takenOver: ProtocolOutcome = outcome(ErrorCode.OPERATION_NOT_ATTEMPTED, takenOverText);
