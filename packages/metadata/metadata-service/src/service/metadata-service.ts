/**
 * The metadata service of a node. It replays the committed entries of its log and notifies subscribers. The gate of the leader, which is this
 * node or another one, plans and commits commands. All state comes from the log.
 *
 *     created --start--> running --log fails, or a publisher throws--> failed
 *                           \------------------stop------------------------> stopped
 */
import {
  assert,
  type BrokerId,
  ErrorCode,
  type Logger,
  type MetadataOffset,
  messageOf,
  outcome,
  type ProtocolOutcome,
  type RpcRegistration,
  waitAtMost,
} from '@ottla/base';
import type {
  KeepAliveResult,
  MetadataAccess,
  MetadataCommand,
  MetadataImage,
  MetadataPublisher,
  OutcomeReply,
  QuorumAccess,
  ReplyTo,
  Revision,
  SessionId,
  SubmitResult,
  Watch,
  WatchFilter,
} from '@ottla/metadata-core';
import { membersOf } from '@ottla/raft-core';
import { Balancer } from '../balancer/balancer.ts';
import { entryBytesWanted, handOverMsMax, snapshotAfterBytes, stopGraceMs } from '../limits.ts';
import type { Leadership, LogFollower } from '../log/replicated-log.ts';
import { forwardServer } from '../peers/forward-server.ts';
import { Forwarder } from '../peers/forwarder.ts';
import { isBalancerCommand, isQuorumCommand, type LeaderCommand } from '../peers/wire/leader-command.ts';
import { introductionServer } from '../probes/introduction-server.ts';
import { learnersServer, nodeIdServer } from '../probes/learners-server.ts';
import { ForwardedQuorum, runQuorumCommand } from '../quorum/forwarded-quorum.ts';
import { OwnQuorum } from '../quorum/own-quorum.ts';
import type { Result } from '../result.ts';
import { DeadBrokers } from '../sessions/dead-brokers.ts';
import { SessionKeeper } from '../sessions/session-keeper.ts';
import { sessionsOfRemovedBrokers } from '../sessions/sessions-of-removed-brokers.ts';
import { timeLeftIn, timeLeftOf } from '../sessions/time-left.ts';
import { LeaderContact } from '../watch/leader-contact.ts';
import { WatchHub } from '../watch/watch-hub.ts';
import { CommandGate } from './command-gate.ts';
import { CommittedState } from './committed-state.ts';
import { GenerationKeeper } from './generation-keeper.ts';
import { LeaderElector } from './leader-elector.ts';
import { randomTopicId } from './random-topic-id.ts';
import type { MetadataPeers, MetadataServiceOptions } from './service-options.ts';
import { Snapshots } from './snapshots.ts';

type Phase = 'created' | 'running' | 'failed' | 'stopped';

export class MetadataService implements MetadataAccess {
  /** The services for the peer port; empty for a single node. */
  readonly registrations: readonly RpcRegistration[];
  readonly quorum: QuorumAccess;
  readonly balancer: Balancer;
  readonly #options: MetadataServiceOptions;
  readonly #logger: Logger;
  readonly #committed = new CommittedState();
  readonly checksums: CommittedState['checksums'] = this.#committed.checksums;
  readonly #gate: CommandGate;
  readonly #own: OwnQuorum;
  readonly #forwarder: Forwarder | undefined;
  readonly #sessions: SessionKeeper;
  readonly #elector: LeaderElector;
  readonly #generations: GenerationKeeper;
  readonly #deadBrokers = new DeadBrokers();
  readonly #snapshots: Snapshots;
  #unfollow: () => void = () => undefined;
  #hub: WatchHub | undefined;
  #leaderContact: LeaderContact | undefined;
  #phase: Phase = 'created';

  constructor(options: MetadataServiceOptions) {
    this.#options = options;
    this.#logger = options.platform.logger.child({ component: 'metadata' });
    const { log, platform, node, peers } = options;
    const committed = this.#committed;
    this.#gate = new CommandGate({
      log,
      committed,
      logger: this.#logger,
      clock: platform.clock,
      closed: () => this.#refusalUnlessRunning(),
      entryBytesWanted: options.entryBytesWanted ?? entryBytesWanted,
      planner: options.metadataPlanner,
      context: {
        randomTopicId: () => randomTopicId(platform.randomness),
        placementStart: () => platform.randomness.uint32(),
        node,
        heapBytesMax: platform.heapBytesMax,
        isSilent: (id) => this.#elector.isSilent(id),
      },
    });
    this.#sessions = new SessionKeeper({
      platform: { ...platform, logger: this.#logger },
      image: () => this.image(),
      ownSession: () => this.image().brokers.get(node.brokerId)?.sessionId,
      log,
      unwanted: () => [...this.#sessionsOfRemovedBrokers(), ...this.#deadBrokers.sessions(this.image())],
      // Only the leader ends sessions, so this command is not forwarded.
      end: (command) => this.#gate.submit(command, undefined) as Promise<SubmitResult<ReplyTo<typeof command>>>,
    });
    this.#elector = new LeaderElector({
      platform: { ...platform, logger: this.#logger },
      image: () => this.image(),
      node,
      log,
      submit: (command) => this.#gate.submit(command, undefined) as Promise<SubmitResult<ReplyTo<typeof command>>>,
    });
    this.balancer = new Balancer({
      ...options,
      logger: this.#logger,
      committed,
      submit: (command) => this.#gate.submit(command, undefined) as Promise<SubmitResult<ReplyTo<typeof command>>>,
      askLeader: (command) => this.#forwarder?.run(command, undefined) ?? this.balancer.serve(command),
    });
    this.#generations = new GenerationKeeper({
      ...options,
      logger: this.#logger,
      image: () => this.image(),
      submit: (command) => this.#gate.submit(command, undefined),
    });
    this.#snapshots = new Snapshots({
      log,
      committed,
      timers: platform.timers,
      logger: this.#logger,
      isRunning: () => this.#phase === 'running',
      afterBytes: options.snapshotAfterBytes ?? snapshotAfterBytes,
    });
    const own = new OwnQuorum({
      ...options,
      nodeId: node.brokerId,
      peers,
      takeSnapshot: () => this.#snapshots.take(),
      image: () => this.image(),
      unregister: (brokerId) => this.#unregister(brokerId),
    });
    const runAsLeader = (command: LeaderCommand, requestId: string | undefined): Promise<Result> => {
      if (command.kind === 'timeLeft') return Promise.resolve(timeLeftOf(this.#sessions, command));
      if (isBalancerCommand(command)) return this.balancer.serve(command);
      return isQuorumCommand(command) ? runQuorumCommand(own, command) : this.#gate.submit(command, requestId);
    };
    this.#forwarder = peers === undefined ? undefined : this.#makeForwarder(peers, runAsLeader);
    this.#own = own;
    const forwarded = this.#forwarder === undefined ? undefined : new ForwardedQuorum(own, this.#forwarder);
    this.quorum = forwarded ?? own;
    this.registrations =
      peers === undefined || forwarded === undefined
        ? []
        : [
            this.#makeListener(peers, runAsLeader),
            this.#probeServer(peers),
            learnersServer({ clusterId: peers.clusterId, join: (joining) => forwarded.admit(joining) }),
            nodeIdServer(peers.clusterId, (address) => own.assignNodeId(address)),
          ];
  }

  /** Replays the log. Rejects with a `MetadataLogError` when it is damaged or missing. */
  async start(): Promise<void> {
    assert(this.#phase === 'created', 'a metadata service is started once');
    await this.#options.log.start(this.#follower());
    if (!this.#isUp) throw new Error('the metadata service was stopped, or failed, while it started');
    this.#gate.refreshSpeculation();
    this.#phase = 'running';
    this.#generations.start();
    this.balancer.start();
    const hub = new WatchHub(this.image(), this.#options.watchHistoryBytesMax);
    this.#hub = hub;
    this.#committed.follow((delta, image) => hub.follow(delta, image));
    if (this.#forwarder !== undefined) this.#leaderContact = this.#watchLeaderContact(hub);
    this.#logger.info('metadata.started', {
      position: this.position(),
      topics: this.image().topics.size,
      partitions: this.image().partitionCount,
    });
  }

  /** Before a stop: transfers the leadership of the metadata, if this node has it, so that the others need no election. */
  handOver(): Promise<void> {
    return waitAtMost(this.#options.platform.timers, handOverMsMax, this.#own.handOver());
  }

  /** Refuses new commands, lets those in flight finish for a while, and closes the log. */
  async stop(): Promise<void> {
    if (this.#phase === 'stopped') return;
    const wasRunning = this.#phase === 'running';
    this.#phase = 'stopped';
    this.#generations.stop();
    this.#stopLeading();
    this.#leaderContact?.stop();
    if (wasRunning) await waitAtMost(this.#options.platform.timers, stopGraceMs, this.#gate.finish());
    this.#forwarder?.stop();
    await this.#options.log.stop();
  }

  image(): MetadataImage {
    return this.#committed.image;
  }

  position(): MetadataOffset {
    return this.#committed.position;
  }

  subscribe(publisher: MetadataPublisher): () => void {
    return this.#committed.subscribe(publisher);
  }

  /** Extends a session at the leader. Resolves with `notLeader` immediately if no leader is known. */
  async keepAlive(session: SessionId): Promise<KeepAliveResult> {
    const sign = await this.#sessions.keepAlive(session);
    if (sign !== 'notLeader' || this.#forwarder === undefined) return sign;
    return await this.#forwarder.keepAlive(session);
  }

  async timeLeft(sessionIds: readonly SessionId[]): Promise<readonly (number | undefined)[] | undefined> {
    const command = { kind: 'timeLeft', sessionIds } as const;
    return timeLeftIn(await (this.#forwarder?.run(command, undefined) ?? timeLeftOf(this.#sessions, command)));
  }

  /** The number of open watches on this node. */
  get watches(): number {
    return this.#hub?.size ?? 0;
  }

  caughtUp(): Promise<boolean> {
    // A removed node gets no response from a leader.
    const isPart = this.#phase === 'running' && this.#options.peers?.removal?.() === undefined;
    return isPart ? this.#options.log.caughtUp() : Promise.resolve(false);
  }

  watch(filter: WatchFilter, afterRevision: Revision, ready: () => void): Watch | undefined {
    return this.#hub?.open(filter, afterRevision, ready);
  }

  submit<Command extends MetadataCommand>(
    command: Command,
    options: { readonly requestId?: string } = {},
  ): Promise<SubmitResult<ReplyTo<Command>>> {
    return this.#submit(command, options.requestId) as Promise<SubmitResult<ReplyTo<Command>>>;
  }

  #submit(command: MetadataCommand, requestId: string | undefined): Promise<Result> {
    if (this.#forwarder === undefined) return this.#gate.submit(command, requestId);
    const known = this.#gate.earlierResult(requestId);
    if (known !== undefined) return known;
    const closed = this.#refusalUnlessRunning();
    return closed === undefined
      ? this.#forwarder.run(command, requestId)
      : Promise.resolve({ kind: 'refused', outcome: closed });
  }

  #refusalUnlessRunning(): ProtocolOutcome | undefined {
    if (this.#phase === 'running') return undefined;
    return this.#phase === 'failed'
      ? outcome(ErrorCode.KAFKA_STORAGE_ERROR, 'The metadata log of this node has failed and the node is stopping.')
      : outcome(ErrorCode.NOT_CONTROLLER, 'The metadata of this node is not running.');
  }

  #makeForwarder({ clusterId, rpc, removal = () => undefined }: MetadataPeers, runAsLeader: RunAsLeader): Forwarder {
    const { log, platform, node } = this.#options;
    return new Forwarder({
      platform: { ...platform, rpc, logger: this.#logger },
      clusterId,
      nodeId: node.brokerId,
      leadership: () => log.leadership(),
      addressOf: (id) => log.addressOf(id),
      removal,
      position: () => this.position(),
      runAsLeader,
    });
  }

  #makeListener({ clusterId }: MetadataPeers, runAsLeader: RunAsLeader): RpcRegistration {
    const { log, platform, node } = this.#options;
    return forwardServer({
      clock: platform.clock,
      timers: platform.timers,
      logger: this.#logger,
      clusterId,
      nodeId: node.brokerId,
      isMember: (id) => {
        const member = this.#phase === 'running' ? log.member : undefined;
        return member === undefined ? undefined : membersOf(member.status().membership).some((one) => one === id);
      },
      leads: () => this.#phase === 'running' && log.leadership().kind === 'leader',
      runAsLeader,
      keepAliveAll: (sessions) => this.#sessions.keepAliveAll(sessions),
    });
  }

  #probeServer({ clusterId, processId, onlyBroker = false, details }: MetadataPeers): RpcRegistration {
    const { log, node } = this.#options;
    const [status, generation] = [() => log.member?.status(), () => this.#generations.wanted];
    return introductionServer({ clusterId, nodeId: node.brokerId, processId, status, onlyBroker, generation, details });
  }

  async #unregister(brokerId: BrokerId): Promise<ProtocolOutcome> {
    const result = await this.#gate.submit({ kind: 'unregisterBroker', brokerId }, undefined);
    return result.kind === 'committed' ? (result.reply as OutcomeReply).outcome : result.outcome;
  }

  #watchLeaderContact(hub: WatchHub): LeaderContact {
    const { log, platform } = this.#options;
    return new LeaderContact({ log, ...platform, inTouch: (hasContact) => hub.inTouch(hasContact) });
  }

  #follower(): LogFollower {
    return {
      installSnapshot: (snapshot) => {
        this.#committed.install(snapshot);
        this.#snapshots.installed(snapshot);
        this.#gate.refreshSpeculation();
        this.#forwarder?.imageReached(this.position());
      },
      isReadable: (pieces) => this.#committed.isReadable(pieces),
      committed: (entries) => {
        const records = this.#committed.apply(entries);
        this.#gate.refreshSpeculation();
        this.#snapshots.count(entries, records);
        this.#forwarder?.imageReached(this.position());
      },
      leadershipChanged: (leadership) => this.#leadershipChanged(leadership),
      peerChanged: (id, state) => this.#deadBrokers.peerChanged(id, state, this.image()),
      pendingGeneration: () => this.#generations.pending,
      failed: (error) => this.#fail(error),
    };
  }

  #leadershipChanged(leadership: Leadership): void {
    this.#gate.newTerm();
    this.#logger.info('metadata.leadership', { ...leadership });
    this.#stopLeading();
    if (this.#isUp && leadership.kind === 'leader') this.#beginLeading();
    this.#generations.beginIfLeading();
    this.#forwarder?.leadershipChanged();
  }

  get #isUp(): boolean {
    return this.#phase === 'created' || this.#phase === 'running';
  }

  /** Empty for a single node: all registered brokers are earlier registrations of this node. */
  #sessionsOfRemovedBrokers(): readonly SessionId[] {
    const { log, peers } = this.#options;
    return log.member === undefined || peers === undefined
      ? []
      : sessionsOfRemovedBrokers(this.image(), log.member.status());
  }

  #beginLeading(): void {
    this.#sessions.begin();
    this.#elector.begin();
    this.balancer.begin();
    this.#own.replacer?.begin();
    this.#unfollow = this.#committed.follow((delta) => {
      this.#sessions.follow(delta);
      this.#elector.follow(delta);
    });
  }

  #stopLeading(): void {
    this.#unfollow();
    this.#sessions.end();
    this.#elector.end();
    this.balancer.end();
    this.#own.replacer?.end();
  }

  #fail(error: unknown): void {
    if (this.#phase === 'failed' || this.#phase === 'stopped') return;
    this.#phase = 'failed';
    this.#generations.stop();
    this.#stopLeading();
    this.#leaderContact?.stop();
    this.#forwarder?.stop();
    this.#logger.error('metadata.failed', { error: messageOf(error) });
    this.#options.onFailure(error instanceof Error ? error : new Error(messageOf(error)));
  }
}

type RunAsLeader = (command: LeaderCommand, requestId: string | undefined) => Promise<Result>;
