/**
 * Compares the metadata of this node with that of the others, as long as it runs. A follower asks its leader, and all voters unless the
 * leader agrees. The leader and a starting node ask all voters. `verdict.ts` decides.
 */
import { alignedTimers, type Platform, type RpcChannel, RpcError, type RpcRegistration, type Timer } from '@ottla/base';
import { membersOf, type RaftStatus } from '@ottla/raft-core';
import { peerEndpointOf } from '@ottla/raft-node';
import { type CompareMetadataRequest, type CompareMetadataResponse, introductionService, serveUnary } from '@ottla/rpc';
import {
  comparisonAloneMs,
  comparisonMs,
  comparisonResponseMsMax,
  comparisonRetryMs,
  disputesMax,
  introductionBytesMax,
} from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';
import { isSameCluster } from '../probes/same-cluster.ts';
import type { ChecksumHistory } from './checksum-history.ts';
import { findOpponent, judge, type OwnView, type PeerView, type Verdict } from './verdict.ts';

interface MetadataComparisonOptions {
  readonly clusterId: string;
  /** The metadata of a cluster with another bootstrap id differs, but must never overrule that of this node. */
  readonly bootstrapId?: () => string | undefined;
  readonly platform: Pick<Platform, 'rpc' | 'clock' | 'timers' | 'logger'>;
  readonly log: Pick<ReplicatedLog, 'member' | 'addressOf'>;
  readonly checksums: Pick<ChecksumHistory, 'latest' | 'at'>;
  /** Possible addresses of voters, in addition to those in the membership. */
  readonly hints: readonly string[];
}

/** `mayCopy`: the node may set its store aside and copy the metadata. The comparisons have ended then. */
type OnDifference = (reason: string, mayCopy: boolean) => void;

export class MetadataComparison {
  /** The service for the peer port. */
  readonly registration: RpcRegistration;
  readonly #options: MetadataComparisonOptions;
  /** The channels with a call in flight. */
  readonly #channels = new Set<RpcChannel>();
  #onDifference: OnDifference = () => undefined;
  /** Undefined during a comparison, so that there is one at a time. */
  #timer: Timer | undefined;
  #isStopped = false;
  #hasCaughtUp = false;
  /** The next comparison is due after this time, or when `situationOf` changes. */
  #nextComparison = { inMs: 0, situation: '' };
  #disputes = 0;
  #difference: string | undefined;
  #whenAccepted: (() => void) | undefined;

  constructor(options: MetadataComparisonOptions) {
    this.#options = options;
    this.registration = serveUnary(introductionService.compareMetadata, (request) => this.#respond(request));
  }

  /** Why this node must not serve, as part of a sentence. */
  get difference(): string | undefined {
    return this.#difference;
  }

  begin(onDifference: OnDifference): void {
    this.#onDifference = onDifference;
    this.#schedule();
  }

  /** For a starting node that has caught up: resolves when a comparison that began after this call has accepted its metadata. */
  untilAccepted(): Promise<void> {
    return new Promise((resolve) => {
      this.#whenAccepted = resolve;
      if (this.#timer !== undefined) void this.#compareIfDue();
    });
  }

  /** As the leader, for `ottla doctor`: the members that do not serve because their metadata differs. */
  async differingMembers(): Promise<readonly { readonly nodeId: number; readonly reason: string }[]> {
    const status = this.#options.log.member?.status();
    if (status?.role !== 'leader') return [];
    const peers = await this.#askAll(this.#addressesOf(status, membersOf(status.membership)), 0);
    return peers.flatMap(({ nodeId, compared }) =>
      compared.difference ? [{ nodeId, reason: compared.difference }] : [],
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    for (const channel of this.#channels) channel.close();
  }

  #respond(request: CompareMetadataRequest): CompareMetadataResponse {
    const { log, checksums, clusterId } = this.#options;
    const status = log.member?.status();
    if (status === undefined || request.clusterId !== clusterId)
      throw new RpcError('failedPrecondition', 'This node has no metadata of that cluster.');
    return {
      ...checksums.latest,
      requestedChecksum: checksums.at(request.position),
      ledTerm: status.role === 'leader' ? status.term : 0,
      forkedTerm: status.hasForked ? status.term : 0,
      lastIndex: status.lastIndex,
      hasCaughtUp: this.#hasCaughtUp,
      difference: this.#difference ?? '',
    };
  }

  #schedule(): void {
    if (this.#isStopped) return;
    const { log, platform } = this.#options;
    const status = log.member?.status();
    const isAlone = status?.role === 'leader' && status.followers.length === 0;
    const isSettled = this.#whenAccepted === undefined && this.#disputes === 0;
    const pauseMs = isAlone && isSettled ? comparisonAloneMs : comparisonRetryMs;
    this.#timer = alignedTimers(platform.timers, platform.clock).after(pauseMs, () => {
      this.#nextComparison.inMs -= pauseMs;
      void this.#compareIfDue();
    });
  }

  async #compareIfDue(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    const status = this.#options.log.member?.status();
    const whenAccepted = this.#whenAccepted;
    if (status !== undefined && this.#isDue(status)) {
      const verdict = await this.#compare(status);
      if (this.#isStopped) return;
      const isUrgent = verdict.kind === 'disputed' && this.#difference === undefined;
      this.#nextComparison = { inMs: isUrgent ? 0 : comparisonMs, situation: situationOf(status) };
      this.#applyVerdict(verdict);
      if (verdict.kind === 'accepted' && whenAccepted !== undefined) {
        this.#whenAccepted = undefined;
        this.#hasCaughtUp = true;
        whenAccepted();
      }
    }
    this.#schedule();
  }

  #isDue(status: RaftStatus): boolean {
    if (this.#whenAccepted !== undefined && this.#difference === undefined) return true;
    return (
      status.commit > 0 && (this.#nextComparison.inMs <= 0 || this.#nextComparison.situation !== situationOf(status))
    );
  }

  async #compare(status: RaftStatus): Promise<Verdict> {
    const { checksums, hints } = this.#options;
    const own: OwnView = { ...checksums.latest, status, checksumAt: (position) => checksums.at(position) };
    const leader = this.#addressesOf(status, status.leader === undefined ? [] : [status.leader]);
    // A starting node may just have copied its metadata from a leader that is about to be overruled.
    if (leader.length > 0 && this.#whenAccepted === undefined) {
      const verdict = judge(own, await this.#askAll(leader, own.position), []);
      if (verdict.kind === 'accepted' || verdict.kind === 'overruled') return verdict;
    }
    const voters = this.#addressesOf(status, status.membership.voters);
    const knowsVoters = status.leader !== undefined && status.hasCommittedInTerm;
    const addresses = [...leader, ...voters, ...(knowsVoters ? [] : hints)];
    const peers = await this.#askAll(addresses, own.position);
    const opponent = findOpponent(own, peers)?.compared;
    if (opponent === undefined) return judge(own, peers, []);
    const witnesses = await this.#askAll(addresses, opponent.position);
    const supporters = witnesses.filter(({ compared }) => compared.requestedChecksum === opponent.checksum);
    return judge(own, peers, [...new Set(supporters.map(({ nodeId }) => nodeId))]);
  }

  #applyVerdict(verdict: Verdict): void {
    const { platform, checksums } = this.#options;
    if (verdict.kind === 'accepted') {
      if (this.#difference !== undefined) platform.logger.info('metadata.agrees');
      this.#disputes = 0;
      this.#difference = undefined;
    }
    if (!('reason' in verdict)) return;
    this.#disputes += 1;
    const mayCopy = verdict.kind === 'overruled';
    if (!mayCopy && this.#disputes !== disputesMax) return;
    this.#difference = verdict.reason;
    platform.logger.error('metadata.differs', { reason: verdict.reason, ...checksums.latest });
    if (mayCopy) this.stop();
    this.#onDifference(verdict.reason, mayCopy);
  }

  #addressesOf({ id: own }: RaftStatus, ids: readonly number[]): readonly string[] {
    return ids.filter((id) => id !== own).flatMap((id) => this.#options.log.addressOf(id) ?? []);
  }

  /** Leaves out the nodes that do not respond, and this one. */
  async #askAll(addresses: readonly string[], position: number): Promise<readonly PeerView[]> {
    const own = this.#options.log.member?.status().id;
    const peers = await Promise.all([...new Set(addresses)].map((address) => this.#ask(address, position)));
    return peers.flatMap((peer) => (peer === undefined || peer.nodeId === own ? [] : [peer]));
  }

  /** Asks one node for its checksum. The local feature level is not checked: a forked node may have missed the entry that raised it. */
  async #ask(address: string, position: number): Promise<PeerView | undefined> {
    const { clusterId, platform } = this.#options;
    const endpoint = peerEndpointOf(address);
    if (endpoint === undefined || this.#isStopped) return undefined;
    const channel = platform.rpc.channel({ ...endpoint, messageBytesMax: introductionBytesMax });
    const call = { deadlineMs: comparisonResponseMsMax };
    this.#channels.add(channel);
    try {
      const peer = await channel.unary(introductionService.introduce, {}, call);
      if (!isSameCluster(peer, { clusterId, bootstrapId: this.#options.bootstrapId?.() })) return undefined;
      return {
        ...peer,
        compared: await channel.unary(introductionService.compareMetadata, { clusterId, position }, call),
      };
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    } finally {
      this.#channels.delete(channel);
      channel.close();
    }
  }
}

/** A fork begins with a new leader or a new start, so a change of this text makes a comparison due. */
function situationOf({ leader, term, hasForked, hasCommittedInTerm }: RaftStatus): string {
  return `${leader} ${term} ${hasForked} ${hasCommittedInTerm}`;
}
