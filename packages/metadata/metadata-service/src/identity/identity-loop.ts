/**
 * The shell of `decideIdentity`: it probes the peers, remembers their calls, and carries out each decision. The metadata log calls
 * `permitted` if it has no store, and then `checkStored`. After that, `watch` continues until the node stops.
 */
import { alignedTimers, backoffMs, chanceOf, type Platform, type RpcRegistration, setNewest, wait } from '@ottla/base';
import { type EntryId, type NodeId, raftRules, type StoredState } from '@ottla/raft-core';
import { BootstrapResponder, type InitialVoter, type KnownDirectories } from '@ottla/raft-node';
import type { IntroduceRequest, IntroduceResponse } from '@ottla/rpc';
import {
  callKeptMs,
  callsKeptMax,
  identityPollMs,
  identityRecheckMs,
  identityRetryMsMax,
  identityRetryMsMin,
  leaderSilenceMsMax,
  voterResponseMsMax,
} from '../limits.ts';
import type { BootstrapGate } from '../log/quorum-log.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { type Removal, removalInLog } from '../probes/removal.ts';
import {
  addressesToProbe,
  classifyCaller,
  committedEntryOf,
  decideIdentity,
  isMemberAsConfigured,
  lastingCalls,
} from './decide-identity.ts';
import {
  type Call,
  type Handshake,
  type IdentityDecision,
  IdentityError,
  type IdentityFacts,
  type LogFacts,
  type MemberAhead,
  type NodeFacts,
  type Probe,
  type Refusal,
} from './facts.ts';
import { askToJoin, probe, shakeHands } from './peer-calls.ts';
import { behind, forked, notJoined } from './reasons.ts';

export interface IdentityLoopOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'rpc' | 'logger'>;
  readonly node: () => NodeFacts;
  /** Undefined until the node takes part in Raft. */
  readonly member: () => LogMember | undefined;
  /** The directory ids of the other initial voters. */
  readonly memory: KnownDirectories;
  /** Stores where the node joins, before it creates its log. `node` must return these values afterwards. */
  readonly rememberJoin: (joined: Pick<NodeFacts, 'joinedAt' | 'bootstrapId'>) => Promise<void>;
}

/** The callbacks of a running node. */
interface IdentityWatcher {
  /** Called at most once. The node must stop. */
  readonly refused: (error: IdentityError) => void;
  /** Another member reports that this node was removed. It may be added again. */
  readonly removed: (removal: Removal) => void;
}

export class IdentityLoop implements BootstrapGate {
  readonly #options: IdentityLoopOptions;
  readonly #responder: BootstrapResponder;
  readonly #beganMs: number;
  readonly #handshakes = new Map<number, Handshake>();
  /** By the caller's address, the oldest first. */
  readonly #calls = new Map<string, Call & { readonly atMs: number }>();
  #probes: readonly Probe[] = [];
  /** The log until the node takes part in Raft. */
  #log: LogFacts = { kind: 'none' };
  #beganAlone = false;
  #wasMember = false;
  #hasStarted = false;
  #memberAhead: MemberAhead | undefined;
  #removal: Removal | undefined;
  #waitingFor: string | undefined;
  #watcher: IdentityWatcher | undefined;
  /** Ends the pause after the current round. */
  #wake = new AbortController();
  /** Ends a wait of the start, also during a round. */
  #cancelStart: () => void = () => undefined;
  #isClosed = false;

  constructor(options: IdentityLoopOptions) {
    const { platform, memory } = options;
    const { clusterId, nodeId: id, initialVoters } = options.node();
    this.#options = options;
    this.#beganMs = platform.clock.monotonicMs();
    const logger = platform.logger.child({ component: 'raft.founding' });
    const contacted = (from: NodeId): void => {
      if (this.#log.kind === 'none' && !this.#handshakes.has(from)) this.#wake.abort();
    };
    this.#responder = new BootstrapResponder({ clusterId, id, initialVoters, memory, logger, contacted });
  }

  /** The service for the handshakes of other initial voters. */
  get registration(): RpcRegistration {
    return this.#responder.registration;
  }

  /** Why the node has not started or joined, as part of a sentence. */
  get waitingFor(): string | undefined {
    return this.#waitingFor;
  }

  /** Why the node does not campaign, as part of a sentence. */
  get abstainsBecause(): string | undefined {
    const { member, node } = this.#options;
    return this.#memberAhead && member()?.status().abstains ? behind(node(), this.#memberAhead) : undefined;
  }

  /** A node outside this cluster that has this address in its membership, and keeps calling. */
  get foreignCall(): Call | undefined {
    const facts = this.#facts();
    const refused = facts.calls.filter(({ caller, isUnverified }) => caller === 'foreign' || isUnverified);
    return [...refused, ...lastingCalls(facts)].find(({ isGuess }) => !isGuess);
  }

  /** Undefined if this node is a member, or never was one. */
  get removal(): Removal | undefined {
    const status = this.#options.member()?.status();
    return (status && removalInLog(status)) ?? this.#removal;
  }

  /** The node must neither campaign nor vote for a log without this entry. */
  get requiredEntry(): EntryId | undefined {
    const { joinedAt } = this.#options.node();
    const committed = this.#memberAhead?.committed;
    return committed === undefined || (joinedAt !== undefined && raftRules.isUpToDate(joinedAt, committed))
      ? joinedAt
      : committed;
  }

  /**
   * The voters that this node must call although Raft sends them nothing. A voter that lags asks for no votes, so the others would never
   * learn that it has moved. A learner never does, so its only voter would not learn that it has started without its volume.
   */
  get unaskedVoters(): readonly NodeId[] {
    const stored =
      this.#log.kind === 'stored' && this.#log.membership.voters.length === 1 ? this.#log.membership.voters : [];
    const voters = this.#memberAhead?.isOlderCopy === false ? this.#memberAhead.member.voters : stored;
    return voters.filter((id) => id !== this.#options.node().nodeId) as NodeId[];
  }

  begin(bootstrappedWith: readonly NodeId[] | undefined): void {
    this.#beganAlone = bootstrappedWith?.join() === String(this.#options.node().nodeId);
    this.#responder.begin(bootstrappedWith);
  }

  /** Resolves when the node may create its log. Rejects with an `IdentityError`. */
  async permitted(): Promise<void> {
    const decision = await this.#untilDecided();
    if (decision.kind !== 'join') return;
    // A new member has no directory ids of the initial voters, so it must confirm none (INV-FOUND-2).
    this.#responder.begin([]);
    const { member } = decision;
    await this.#options.rememberJoin({ joinedAt: committedEntryOf(member), bootstrapId: member.bootstrapId });
  }

  /** Resolves when the node may take part in Raft. Rejects with an `IdentityError`. */
  async checkStored({ snapshot, entries }: StoredState): Promise<void> {
    const { node, platform } = this.#options;
    const { membership } = entries.findLast((entry) => entry.kind === 'membership') ?? snapshot;
    this.#log = { kind: 'stored', membership, last: entries.at(-1) ?? snapshot, beganAlone: this.#beganAlone };
    const decision = await this.#untilDecided();
    this.#memberAhead = decision.kind === 'resume' ? decision.ahead : undefined;
    if (this.#memberAhead?.isOlderCopy)
      platform.logger.warn('metadata.older_copy', { reason: behind(node(), this.#memberAhead) });
  }

  watch(watcher: IdentityWatcher): void {
    this.#watcher = watcher;
    this.#probes = [];
    this.#refuseIfClaimed();
    void this.#keepDeciding();
  }

  /** Gets the hello of each Raft stream. Returns whether the sender belongs to this cluster. */
  admits(hello: Omit<Call, 'caller'>): boolean {
    const caller = classifyCaller(this.#options.node(), this.#options.member()?.status(), hello);
    this.#noteCall({ ...hello, caller });
    if (caller === 'foreign') this.#refuseIfClaimed();
    return caller !== 'foreign';
  }

  /** Gets each probe of another node. Returns the fields of the response that concern identities. */
  introduce({ nodeId = -1, invitation }: IntroduceRequest): Partial<IntroduceResponse> {
    const node = this.#options.node();
    const status = this.#options.member()?.status();
    if (invitation !== undefined && this.#log.kind === 'none') this.#noteCall({ ...invitation, caller: 'inviting' });
    const { leader = -1 as NodeId, membership } = status ?? {};
    return {
      bootstrapId: node.bootstrapId,
      wantsVote: node.joinsAs === 'voter' && this.#hasStarted,
      leaderAddress: leader === node.nodeId ? node.address : membership?.labels.get(leader),
      callerDirectoryId: membership?.directories?.get(nodeId as NodeId),
    };
  }

  noteStarted(): void {
    this.#hasStarted = true;
  }

  /** The metadata differs from that of the leader. No majority can overrule an older copy, because it knows none of the other voters. */
  noteDispute(): void {
    if (this.#memberAhead?.isOlderCopy && this.abstainsBecause)
      this.#refuse(forked(this.#options.node(), this.#memberAhead.member));
  }

  close(): void {
    this.#isClosed = true;
    this.#wake.abort();
    this.#cancelStart();
  }

  #untilDecided(): Promise<IdentityDecision> {
    return new Promise((resolve, reject) => {
      this.#cancelStart = () => reject(new IdentityError(stopped));
      this.#repeatRounds().then(resolve, reject);
    });
  }

  async #repeatRounds(): Promise<IdentityDecision> {
    const { timers, randomness } = this.#options.platform;
    const backoff = { firstMs: identityRetryMsMin, maxMs: identityRetryMsMax };
    for (let round = 1, needsProbes = true; ; round += 1) {
      const decision = await this.#round(needsProbes);
      if (decision.kind === 'refuse') throw new IdentityError(decision);
      if (decision.kind !== 'wait') return decision;
      await wait(timers, decision.forMs ?? backoffMs(backoff, round, chanceOf(randomness)), this.#wake.signal);
      needsProbes = decision.forMs === undefined || this.#wake.signal.aborted;
    }
  }

  async #keepDeciding(): Promise<void> {
    const { platform, node } = this.#options;
    while (!this.#isClosed) {
      const isJoining = node().joinsAs !== undefined && !this.#wasMember;
      const pauseMs = this.#probes.length === 0 || isJoining ? identityPollMs : identityRecheckMs;
      await wait(alignedTimers(platform.timers, platform.clock), pauseMs, this.#wake.signal);
      const decision = await this.#round(true);
      const wasRemoved = this.#removal !== undefined;
      this.#removal = decision.kind === 'refuse' ? decision.removal : undefined;
      if (this.#removal === undefined && decision.kind === 'refuse') this.#refuse(decision);
      if (this.#removal === undefined || wasRemoved) continue;
      platform.logger.error('metadata.removed', { nodeId: node().nodeId, members: this.#removal.members });
      this.#watcher?.removed(this.#removal);
    }
  }

  /** Probes and decides. A `join` is returned only after the leader has accepted its request. */
  async #round(needsProbes: boolean): Promise<IdentityDecision> {
    const { platform, node } = this.#options;
    this.#wake = new AbortController();
    const before = this.#facts();
    if (needsProbes && !this.#isClosed) this.#probes = await this.#probeAll(before);
    if (this.#isClosed) return stopped;
    // A call may have expired during a slow probe.
    for (const call of lastingCalls({ ...this.#facts(), calls: before.calls })) this.#noteCall(call);
    let decision = decideIdentity(this.#facts());
    if (decision.kind === 'join' && decision.request !== undefined) {
      this.#waitingFor ??= notJoined(node(), 'the metadata leader is being asked to add it');
      const fault = await askToJoin(platform.rpc, node(), decision.member, decision.request.isNew);
      if (fault !== undefined) decision = { kind: 'wait', reason: notJoined(node(), fault) };
    }
    this.#waitingFor = decision.kind === 'wait' ? decision.reason : undefined;
    return decision;
  }

  async #probeAll(facts: IdentityFacts): Promise<readonly Probe[]> {
    const { node, log } = facts;
    const unmet = node.initialVoters.filter(({ id }) => id !== node.nodeId && !this.#handshakes.has(id));
    const failed = log.kind === 'none' ? await Promise.all(unmet.map((voter) => this.#shakeHands(node, voter))) : [];
    const options =
      log.kind === 'stored'
        ? { deadlineMs: voterResponseMsMax }
        : { probesBack: log.kind === 'running' && !log.hearsLeader };
    const addresses = [...new Set(addressesToProbe(facts))];
    const probes = await Promise.all(addresses.map((one) => probe(this.#options.platform.rpc, node, one, options)));
    return [...failed.flat(), ...probes];
  }

  /** Returns the fault if there is no response. */
  async #shakeHands(node: NodeFacts, voter: InitialVoter): Promise<readonly Probe[]> {
    const result = await shakeHands(this.#options.platform.rpc, node, voter);
    if ('fault' in result) return [result];
    this.#handshakes.set(voter.id, { ...result, atMs: this.#elapsedMs });
    return [];
  }

  #facts(): IdentityFacts {
    const node = this.#options.node();
    const elapsedMs = this.#elapsedMs;
    const calls = [...this.#calls.values()].filter(({ atMs }) => elapsedMs - atMs < callKeptMs);
    return { node, log: this.#logFacts(node), probes: this.#probes, handshakes: this.#handshakes, calls, elapsedMs };
  }

  #logFacts(node: NodeFacts): LogFacts {
    const member = this.#options.member();
    if (member === undefined) return this.#log;
    const status = member.status();
    this.#wasMember ||= isMemberAsConfigured(node, status.membership);
    const hearsLeader = status.leader !== undefined && status.electionElapsed * member.tickMs < leaderSilenceMsMax;
    return { kind: 'running', status, hearsLeader, hasStarted: this.#hasStarted, wasMember: this.#wasMember };
  }

  #noteCall(call: Call): void {
    const before = this.#calls.get(call.address);
    setNewest(this.#calls, call.address, { ...call, atMs: this.#elapsedMs }, callsKeptMax);
    const isRoutine = call.caller === 'member' && this.#options.member() !== undefined;
    if (before?.caller !== call.caller && !isRoutine) this.#wake.abort();
  }

  /** Stops at once if another cluster counts this address as its member. That needs no probe, and a delay can cost acknowledged writes. */
  #refuseIfClaimed(): void {
    const decision = decideIdentity({ ...this.#facts(), probes: [] });
    if (decision.kind === 'refuse' && decision.code === 'claimed') this.#refuse(decision);
  }

  #refuse(refusal: Refusal): void {
    if (this.#isClosed || this.#watcher === undefined) return;
    this.close();
    this.#watcher.refused(new IdentityError(refusal));
  }

  get #elapsedMs(): number {
    return this.#options.platform.clock.monotonicMs() - this.#beganMs;
  }
}

const stopped: Refusal = { kind: 'refuse', code: 'stopped', reason: 'the node was stopped while it waited for others' };
