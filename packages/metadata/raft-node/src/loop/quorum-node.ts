/**
 * One node of a Raft quorum: the loop around `RaftNode`, which has no I/O. Ticks, messages, proposals, reads and disk
 * confirmations go to `RaftNode` immediately. Once per turn of the event loop, `#perform` carries out its outputs: it
 * sends messages, writes entries, and applies committed ones.
 *
 *     created --start--> running --disk or state machine fails--> failed
 *                           \--------------stop-----------------> stopped
 *
 * INV-LOOP-2: after a failed write nothing is sent, applied or confirmed.
 */
import { assert, type Platform } from '@ottla/base';
import {
  type LogIndex,
  type Membership,
  type MembershipTarget,
  type NodeId,
  type ProposeResult,
  RaftNode,
  type RaftOptions,
  type RaftStatus,
  type Ready,
  type Snapshot,
  type TransferResult,
} from '@ottla/raft-core';
import { idleTicksDefault, tickMsDefault } from '../limits.ts';
import type { OpenedStorage } from '../storage/open-storage.ts';
import type { RaftStorage, SaveResult } from '../storage/raft-storage.ts';
import type { PeerState } from '../transport/failure-detector.ts';
import type { PeerTransport } from '../transport/peer-transport.ts';
import { Applier } from './applier.ts';
import { ChunkSender } from './chunk-sender.ts';
import {
  OpenProposals,
  OpenReads,
  outcomeOf,
  type ProposalBegun,
  type ProposalOutcome,
  type ReadResult,
} from './open-requests.ts';
import { QuorumCounts } from './quorum-counts.ts';
import type { StateMachine } from './state-machine.ts';
import { Ticker } from './ticker.ts';
import { VoterDirectories, type VoterDirectoriesOptions } from './voter-directories.ts';

export interface QuorumNodeOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger'>;
  /** The options of `RaftNode`. Its randomness comes from `platform`. */
  readonly raft: Omit<RaftOptions, 'randomness'>;
  readonly opened: OpenedStorage;
  readonly transport: PeerTransport;
  readonly stateMachine: StateMachine;
  readonly tickMs?: number;
  /** Default: no directory is recorded. */
  readonly directories?: VoterDirectoriesOptions | undefined;
  /** The connection to another node was opened or lost, or its process has ended. */
  readonly peerChanged?: (id: NodeId, state: PeerState) => void;
  /**
   * The disk or the state machine has failed, and the node closes itself. Called once. `stop` waits for the end of it.
   */
  readonly failed: (error: unknown) => void;
}

export class QuorumNode {
  readonly #options: QuorumNodeOptions;
  readonly #storage: RaftStorage;
  readonly #node: RaftNode;
  readonly #proposals = new OpenProposals();
  readonly #reads = new OpenReads();
  readonly #applier: Applier;
  readonly #chunks: ChunkSender;
  readonly #directories: VoterDirectories;
  /** Counters for metrics, since the start. */
  readonly counts: QuorumCounts;
  #phase: 'created' | 'running' | 'failed' | 'stopped' = 'created';
  #isScheduled = false;
  #isSaving = false;
  #ticker: Ticker | undefined;
  #closing: Promise<void> | undefined;

  /** Throws `RaftStateError` if the stored state is inconsistent. */
  constructor(options: QuorumNodeOptions) {
    const { platform, raft, opened, stateMachine } = options;
    this.#options = options;
    this.#storage = opened.storage;
    this.#directories = new VoterDirectories(raft.id, options.directories ?? { own: '', mayRecord: () => false });
    this.counts = new QuorumCounts(raft.id, {
      term: opened.stored.hardState.term,
      snapshot: opened.stored.snapshot.index,
    });
    this.#node = new RaftNode({ idleTicks: idleTicksDefault, ...raft, randomness: platform.randomness }, opened.stored);
    this.#applier = new Applier(
      {
        storage: opened.storage,
        stateMachine,
        proposals: this.#proposals,
        reads: this.#reads,
        failed: (error) => this.#fail(error),
      },
      opened.stored.snapshot.index,
    );
    this.#chunks = new ChunkSender({
      storage: opened.storage,
      send: (message) => {
        if (this.#isRunning) options.transport.send([message]);
      },
      unreadable: (to, index) => this.#input(() => this.#node.unreadable(to, index)),
      failed: (error) => this.#fail(error),
    });
    opened.storage.onFailure((error) => this.#fail(error));
  }

  /** The index of the last applied entry. */
  get applied(): LogIndex {
    return this.#applier.applied;
  }

  /** The latest membership in the log. */
  get membership(): Membership {
    return this.#node.membership;
  }

  /** The length of a tick. `status` has times in ticks. */
  get tickMs(): number {
    return this.#options.tickMs ?? tickMsDefault;
  }

  /** The number of proposals without an outcome. */
  get openProposals(): number {
    return this.#proposals.size;
  }

  async start(): Promise<void> {
    assert(this.#phase === 'created', 'a node is started once');
    this.#phase = 'running';
    await this.#options.transport.start({
      received: (messages, directoryId) =>
        this.#input(() => {
          for (const message of messages)
            if (this.#directories.accepts(message, directoryId, this.#node.membership)) this.#node.step(message);
        }),
      unreachable: (id) => {
        this.counts.dropped(id);
        this.#input(() => this.#node.unreachable(id));
      },
      peerChanged: (id, state) => this.#peerChanged(id, state),
      addressOf: (id) => this.#node.membership.labels.get(id),
    });
    if (!this.#isRunning) {
      await this.#options.transport.close();
      return;
    }
    this.#campaignInNewCluster();
    const tick = (): void => this.#run(() => this.#node.tick());
    this.#ticker = new Ticker({ platform: this.#options.platform, node: this.#node, tickMs: this.tickMs, tick });
    this.#schedule();
  }

  /** As leader: proposes a command. Never rejects. */
  propose(bytes: Uint8Array): Promise<ProposalOutcome> {
    return outcomeOf(this.tryPropose(bytes));
  }

  /**
   * As leader: proposes a command. Returns immediately whether it was accepted, so that the caller can plan the next
   * one.
   */
  tryPropose(bytes: Uint8Array): ProposalBegun {
    return this.#begin(() => this.#node.propose(bytes));
  }

  /** As leader: begins a membership change. `committed` refers to its first entry. Never rejects. */
  changeMembership(target: MembershipTarget): Promise<ProposalOutcome> {
    const directories = this.#directories.recordable;
    return outcomeOf(this.#begin(() => this.#node.changeMembership({ ...target, directories })));
  }

  /** Whether the next membership change would record the directory of a current voter, as after a bootstrap or an upgrade. */
  get hasUnrecordedVoters(): boolean {
    const { voters, directories } = this.#node.membership;
    return voters.length > 1 && voters.some((id) => !directories?.has(id) && this.#directories.recordable.has(id));
  }

  /** Resolves when all entries that were acknowledged before the call are applied on this node. Never rejects. */
  read(): Promise<ReadResult> {
    if (!this.#isRunning) return Promise.resolve({ kind: 'refused', reason: this.#refusalReason() });
    if (!this.#reads.hasRoom) return Promise.resolve({ kind: 'refused', reason: 'busy' });
    this.#ticker?.catchUp();
    const result = this.#node.read();
    if (result.kind === 'refused') return Promise.resolve(result);
    const outcome = this.#reads.add(result.read);
    this.#schedule();
    return outcome;
  }

  /** As leader: begins a leadership transfer. `status` shows whether it has succeeded. */
  transferTo(target: NodeId): TransferResult {
    if (!this.#isRunning) return { kind: 'refused', reason: 'notLeader' };
    this.#schedule();
    return this.#node.transferTo(target);
  }

  /**
   * Stores a snapshot of the state after entry `index`, and deletes the log before it. `overtaken`: there is a newer
   * snapshot, or another one is being stored.
   */
  async saveSnapshot(index: LogIndex, pieces: readonly Uint8Array[]): Promise<SaveResult> {
    if (!this.#isRunning) return 'failed';
    const described = this.#isSaving ? undefined : this.#node.describeSnapshot(index);
    if (described === undefined) return 'overtaken';
    const snapshot = { ...described, bytes: pieces.reduce((sum, { byteLength }) => sum + byteLength, 0) };
    this.#isSaving = true;
    try {
      const result = await this.#storage.saveSnapshot(snapshot, pieces);
      if (result === 'saved') {
        this.counts.snapshotsWritten += 1;
        this.#deleteBeforeSnapshot(snapshot);
      }
      return result;
    } finally {
      this.#isSaving = false;
    }
  }

  status(): RaftStatus {
    return this.#node.status();
  }

  /** Finishes the current write and closes transport and storage. The outcome of open proposals is unknown. */
  async stop(): Promise<void> {
    if (this.#phase === 'created' || this.#phase === 'running') this.#phase = 'stopped';
    await this.#close('stopped');
  }

  #peerChanged(peer: NodeId, state: PeerState): void {
    if (!this.#isRunning) return;
    if (state === 'suspected') this.#input(() => this.#node.suspect(peer));
    this.#options.peerChanged?.(peer, state);
  }

  /** A new cluster has no leader for which an election timeout must pass, so its first voter campaigns at once. */
  #campaignInNewCluster(): void {
    const { id, term, membership } = this.#node.status();
    if (term === 0 && membership.voters[0] === id) this.#node.campaign();
  }

  get #isRunning(): boolean {
    return this.#phase === 'running';
  }

  #refusalReason(): 'failed' | 'stopped' {
    return this.#phase === 'failed' ? 'failed' : 'stopped';
  }

  #begin(propose: () => ProposeResult): ProposalBegun {
    if (!this.#isRunning) return { kind: 'refused', reason: this.#refusalReason() };
    const result = propose();
    if (result.kind === 'refused') return result;
    const outcome = this.#proposals.add(result.index, result.term);
    this.#schedule();
    return { kind: 'accepted', outcome };
  }

  #deleteBeforeSnapshot(snapshot: Snapshot): void {
    if (!this.#isRunning) return;
    const first = this.#node.snapshotSaved(snapshot);
    if (first !== undefined) this.#storage.deleteEntriesBelow(first);
    const inUse = this.#node.status().followers.map(({ snapshotIndex }) => snapshotIndex);
    this.#storage.deleteSnapshotsBut(new Set(inUse.filter((index) => index !== undefined)));
  }

  /** Passes an input to `RaftNode`. Its outputs are carried out at the end of this turn. */
  #input(give: () => void): void {
    this.#ticker?.catchUp();
    this.#run(give);
  }

  #run(give: () => void): void {
    if (!this.#isRunning) return;
    try {
      give();
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#schedule();
  }

  /**
   * Schedules the end of the turn. A single request is handled sooner; several requests wait a little and share a
   * write.
   */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const { timers } = this.#options.platform;
    const turn = (): void => {
      this.#isScheduled = false;
      this.#turn();
    };
    if (this.#proposals.size + this.#reads.size > 1) timers.soon(turn);
    else timers.next(turn);
  }

  #turn(): void {
    try {
      for (let ready = this.#takeReady(); ready !== undefined; ready = this.#takeReady()) this.#perform(ready);
      this.#ticker?.plan();
    } catch (error) {
      this.#fail(error);
    }
  }

  #takeReady(): Ready | undefined {
    return this.#isRunning ? this.#node.takeReady() : undefined;
  }

  /** Carries out the outputs in the order that the README of raft-core demands. */
  #perform(ready: Ready): void {
    const { messages, chunks, write, verify, committed } = ready;
    this.counts.turn(ready);
    this.#options.transport.send(messages);
    for (const chunk of chunks) this.#chunks.send(chunk);
    if (write !== undefined) this.#storage.write(write, () => this.#input(() => this.#node.persisted(write.number)));
    if (verify !== undefined) void this.#verify(verify);
    this.#applier.take(ready);
    if (ready.restore !== undefined || committed.some(({ kind }) => kind === 'membership'))
      this.#options.transport.retain(this.#node.status().membership);
  }

  async #verify(snapshot: Snapshot): Promise<void> {
    try {
      const pieces = await this.#storage.readSnapshot(snapshot);
      const isSound = pieces !== undefined && this.#options.stateMachine.isSound(pieces);
      this.#input(() => this.#node.verified(snapshot, isSound));
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#phase === 'failed' || this.#phase === 'stopped') return;
    this.#phase = 'failed';
    this.#options.platform.logger.error('raft.failed', { error });
    // Report the failure first, because closing may hang.
    this.#options.failed(error);
    this.#close('failed').catch((failure: unknown) => {
      this.#options.platform.logger.error('raft.close_failed', { error: failure });
    });
  }

  #close(reason: 'failed' | 'stopped'): Promise<void> {
    this.#closing ??= this.#closeAll(reason);
    return this.#closing;
  }

  async #closeAll(reason: 'failed' | 'stopped'): Promise<void> {
    this.#ticker?.stop();
    this.#applier.stop();
    this.#proposals.end(reason);
    this.#reads.end(reason);
    await this.#options.transport.close();
    await this.#storage.close();
  }
}
