/** Operations on the quorum that this node performs itself: its own state, and, as the leader, changes. */
import {
  type BrokerId,
  type Clock,
  ErrorCode,
  type Logger,
  outcome,
  type ProtocolOutcome,
  pollUntil,
  type RpcNetwork,
  success,
  type Timers,
} from '@ottla/base';
import type {
  JoiningNode,
  LocalQuorum,
  MemberChange,
  MetadataImage,
  NodeDefaults,
  QuorumAccess,
  QuorumDescription,
  SnapshotTaken,
} from '@ottla/metadata-core';
import { membersOf, type NodeId } from '@ottla/raft-core';
import { memberSilenceMsMax, newMemberResponseMsMax, transferMsMax, transferPollMs } from '../limits.ts';
import type { LogMember, ReplicatedLog } from '../log/replicated-log.ts';
import { tryProbePeer } from '../probes/probe-peer.ts';
import { describeQuorum, localQuorum } from './describe-quorum.ts';
import { admitLearner } from './learner-admission.ts';
import { mistakeOf } from './member-change.ts';
import { MemberChanges } from './member-changes.ts';
import { NodeIds } from './node-ids.ts';
import { VoterReplacer } from './voter-replacer.ts';

export interface OwnQuorumOptions {
  readonly nodeId: number;
  readonly node: NodeDefaults;
  /** The addresses of the other nodes, and that of this one (`host:port`); undefined for a single-node cluster. */
  readonly peers: { readonly clusterId: string; readonly rpc: RpcNetwork; readonly address: string } | undefined;
  readonly log: ReplicatedLog;
  readonly platform: { readonly timers: Timers; readonly clock: Clock; readonly logger: Logger };
  readonly takeSnapshot: () => Promise<SnapshotTaken>;
  readonly image: () => MetadataImage;
  /** Removes the registration of a broker. */
  readonly unregister: (brokerId: BrokerId) => Promise<ProtocolOutcome>;
}

export class OwnQuorum implements QuorumAccess {
  /** Undefined for a single node. */
  readonly replacer: VoterReplacer | undefined;
  readonly #options: OwnQuorumOptions;
  readonly #changes: MemberChanges;
  readonly #nodeIds = new NodeIds();

  constructor(options: OwnQuorumOptions) {
    this.#options = options;
    this.#changes = new MemberChanges({ ...options, leading: () => this.#leading() });
    const { peers } = options;
    const idleLeader = (): LogMember | undefined => (this.#changes.isInProgress ? undefined : this.#leading());
    this.replacer = peers && new VoterReplacer({ ...options, peers, idleLeader });
  }

  local(): LocalQuorum {
    return localQuorum(this.#options.nodeId, this.#options.log.member);
  }

  /** A quorum must first confirm that this node is the leader. */
  async describe(): Promise<QuorumDescription | ProtocolOutcome> {
    if (this.#leading() === undefined || !(await this.#options.log.caughtUp())) return notLeading;
    const member = this.#leading();
    return member === undefined ? notLeading : describeQuorum(member.status(), member.tickMs);
  }

  changeMembers(change: MemberChange): Promise<ProtocolOutcome> {
    // While `readmit 2` waits for the node, a machine that joins at that address must become node 2.
    if (mistakeOf(change) === undefined) for (const { id, address } of change.add) this.#nodeIds.reserve(address, id);
    return this.#changes.change(change);
  }

  /** The id for an empty machine at this address. Undefined unless this node is the leader. */
  assignNodeId(address: string): number | undefined {
    const membership = this.#leading()?.status().membership;
    return membership && this.#nodeIds.assign(address, membership, this.#options.image());
  }

  /** Handles the request of a node that is only a broker to join as a learner. */
  admit(node: JoiningNode): Promise<ProtocolOutcome> {
    const { image, unregister, peers } = this.#options;
    const leading = (): LogMember | undefined => this.#leading();
    return admitLearner(node, {
      leading,
      image,
      unregister,
      probe: async (address) => {
        const found = peers && (await tryProbePeer(peers.rpc, address, newMemberResponseMsMax));
        return found?.clusterId === peers?.clusterId ? found : undefined;
      },
      addLearner: (learner) => this.#changes.addLearner(learner),
    });
  }

  async transferLeadership(to: number): Promise<ProtocolOutcome> {
    const member = this.#leading();
    if (member === undefined) return notLeading;
    const { id, membership } = member.status();
    if (to === id) return success;
    const begun = member.transferTo(to as NodeId);
    if (begun.kind === 'accepted') return await this.#waitForTransfer(member, to);
    if (begun.reason === 'notLeader') return notLeading;
    if (begun.reason === 'transferring') return transferring;
    return outcome(
      ErrorCode.VOTER_NOT_FOUND,
      `Node ${to} is no voter of the metadata quorum, so it cannot lead; its voters are ${membership.voters.join(', ')}.`,
    );
  }

  /** Transfers the leadership, if this node has it, to the voter with the longest known log. Does nothing if none has contact. */
  async handOver(): Promise<void> {
    const member = this.#leading();
    if (member === undefined) return;
    const { leaderId, members } = describeQuorum(member.status(), member.tickMs);
    const [next] = members
      .filter(
        ({ id, role, silentMs = Infinity }) => id !== leaderId && role === 'voter' && silentMs < memberSilenceMsMax,
      )
      .sort((one, other) => (other.lastPosition ?? 0) - (one.lastPosition ?? 0));
    if (next !== undefined) await this.transferLeadership(next.id);
  }

  /** Brokers report their levels with their registrations. The other members are asked. */
  async metadataLevels(): Promise<ReadonlyMap<number, number>> {
    const { peers, log, image, nodeId } = this.#options;
    const membership = log.member?.status().membership;
    if (peers === undefined || membership === undefined) return new Map();
    const { brokers } = image();
    const members = membersOf(membership).filter((id) => id !== nodeId && !brokers.has(id as number as BrokerId));
    const levels = await Promise.all(members.map((id) => metadataLevelAt(peers.rpc, membership.labels.get(id) ?? '')));
    return new Map(members.map((id, index) => [id, levels[index] ?? 0]));
  }

  takeSnapshot(): Promise<SnapshotTaken> {
    return this.#options.takeSnapshot();
  }

  #leading(): LogMember | undefined {
    const { log } = this.#options;
    return log.leadership().kind === 'leader' ? log.member : undefined;
  }

  /** Resolves when the other node leads, when it certainly does not, or after the time limit. */
  async #waitForTransfer(member: LogMember, to: number): Promise<ProtocolOutcome> {
    const timedOut = outcome(
      ErrorCode.REQUEST_TIMED_OUT,
      `Node ${to} did not become the leader in time; check that it runs and has the whole log, then try again.`,
    );
    const result = await pollUntil(
      this.#options.platform,
      { intervalMs: transferPollMs, timeoutMs: transferMsMax },
      () => {
        const { role, leader, transferTarget } = member.status();
        if (leader === to) return success;
        if (role === 'leader') return transferTarget === undefined && timedOut;
        if (leader === undefined) return false;
        return outcome(ErrorCode.NEW_LEADER_ELECTED, `Node ${leader} leads the metadata now, and not node ${to}.`);
      },
    );
    return result ?? timedOut;
  }
}

async function metadataLevelAt(rpc: RpcNetwork, address: string): Promise<number> {
  return (await tryProbePeer(rpc, address, newMemberResponseMsMax))?.metadataLevelMax ?? 0;
}

const notLeading: ProtocolOutcome = outcome(ErrorCode.NOT_CONTROLLER);

const transferring: ProtocolOutcome = outcome(
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  'A transfer of the metadata leadership is already in progress; nothing was changed. Check which node is the leader, then try again.',
);
