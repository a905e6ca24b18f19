/**
 * Joins the quorum as a learner. A node that is only a broker does this by itself. Without metadata of its own, it joins
 * before it creates its log: the leader then knows that an earlier broker with this id has lost its replicas. A node with a
 * log joins again if its log does not have it as a learner at its current address. It also does so while it hears no leader: a copy of this
 * node may have run at another address, and the entry with that address never arrives here.
 */
import { ErrorCode, RpcError, type RpcNetwork, type Timer, type Timers } from '@ottla/base';
import { membersOf, type RaftStatus } from '@ottla/raft-core';
import { peerPlaceOf, unreachedText } from '@ottla/raft-node';
import { learnersService } from '@ottla/rpc';
import { introductionBytesMax, quorumJoinAnswerMsMax, quorumJoinPollMs, removalCheckRetryMs } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { type FoundMember, hasNoLeaderContact, queryMembers, voterAddresses } from './query-members.ts';

export interface QuorumJoinOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The address of this node's peer port for the other nodes, `host:port`. */
  readonly address: string;
  readonly platform: { readonly timers: Timers; readonly rpc: RpcNetwork };
  /** This node as a member of the quorum. Undefined before the start. */
  readonly member: () => LogMember | undefined;
  /** Possible addresses of members, in addition to those in the membership. */
  readonly addresses: readonly string[];
  /** A standby joins in the same way, but keeps a vote that it has got. Default: false. */
  readonly isStandby?: boolean;
}

export class QuorumJoin {
  readonly #options: QuorumJoinOptions;
  #timer: Timer | undefined;
  #isStopped = false;
  #fault: string | undefined;
  /** Its log has had it in the right place. If it is removed after that, it stays out. */
  #wasInPlace = false;

  constructor(options: QuorumJoinOptions) {
    this.#options = options;
  }

  /** The reason why the last attempt failed, as part of a sentence. Undefined if it succeeded. */
  get fault(): string | undefined {
    return this.#fault;
  }

  /**
   * Asks one of these members to add this node. Returns the reason if it is not added. `isNew`: this node has no metadata.
   */
  async join(members: readonly FoundMember[], isNew: boolean): Promise<string | undefined> {
    const member = members.find(({ nodeId, leaderId }) => nodeId === leaderId) ?? members[0];
    const place = peerPlaceOf(member?.address ?? '');
    if (member === undefined || place === undefined) return 'no member responds';
    const { clusterId, nodeId, address, platform } = this.#options;
    const channel = platform.rpc.channel({ ...place, messageBytesMax: introductionBytesMax });
    try {
      const request = { clusterId, nodeId, address, isNew };
      const deadlineMs = quorumJoinAnswerMsMax;
      const { errorCode, message } = await channel.unary(learnersService.joinQuorum, request, { deadlineMs });
      return errorCode === ErrorCode.NONE ? undefined : withoutFullStop(message);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return error.code === 'unimplemented'
        ? `node ${member.nodeId} at ${member.address} runs an earlier version, which accepts no nodes that are only brokers: upgrade it first`
        : unreachedText(error, member.address);
    } finally {
      channel.close();
    }
  }

  /** Checks the place of this node in the quorum, until the stop. */
  begin(): void {
    this.#checkAfter(quorumJoinPollMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #checkAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.platform.timers.after(delayMs, () => {
      void this.#check().then(() => this.#checkAfter(this.#wasInPlace ? removalCheckRetryMs : quorumJoinPollMs));
    });
  }

  async #check(): Promise<void> {
    const member = this.#options.member();
    if (member === undefined) return;
    const status = member.status();
    const { address: own, isStandby = false, addresses } = this.#options;
    const votes = isStandby && status.membership.voters.includes(status.id);
    if (votes || isLearnerAt(status, own)) {
      this.#wasInPlace = true;
      this.#fault = undefined;
      if (!votes && hasNoLeaderContact(member)) await this.#askToJoin(status, voterAddresses(status, addresses));
    } else if (!this.#wasInPlace || (status.membership.learners.includes(status.id) && hasNoLeaderContact(member))) {
      const known = [...status.membership.labels].filter(([id]) => id !== status.id).map(([, address]) => address);
      this.#fault = await this.#askToJoin(status, [...new Set([...addresses, ...known])]);
    }
  }

  /** Returns the reason if it is not added. */
  async #askToJoin({ id, membership }: RaftStatus, addresses: readonly string[]): Promise<string | undefined> {
    const { clusterId, platform, isStandby = false } = this.#options;
    const { members, faults } = await queryMembers(platform.rpc, clusterId, addresses);
    // Its own log may lack the entry that made it a voter.
    if (this.#isStopped || (isStandby && members.some(({ voters }) => voters.includes(id)))) return undefined;
    // A member with an empty log has joined as a new one before, or copies its metadata again and still has its replicas.
    const isNew = membersOf(membership).length === 0 && !members.some((one) => one.members.includes(id));
    return members.length === 0 ? faults.join('; ') : await this.join(members, isNew);
  }
}

function isLearnerAt({ id, membership }: RaftStatus, address: string): boolean {
  return membership.learners.includes(id) && membership.labels.get(id) === address;
}

function withoutFullStop(text: string): string {
  return text.replace(/\.$/, '');
}
