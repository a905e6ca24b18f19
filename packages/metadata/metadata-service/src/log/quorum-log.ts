/**
 * Implements the interface `ReplicatedLog` with Raft. The position of an entry is its Raft index. Raft's own entries (the
 * no-op of each term, and memberships) also have an index, so positions increase with gaps.
 *
 * INV-QLOG-1: the service is told that this node leads only after the first entry of the node's own term is applied. Then
 * all entries of earlier terms are applied too (Raft §8). INV-QLOG-2: after a refused proposal, all others are refused
 * until its promise has settled. It settles after all earlier proposals, so the next command is planned on their results.
 */
import {
  assert,
  type KeyValueStore,
  KeyValueStoreError,
  type MetadataOffset,
  messageOf,
  type Platform,
} from '@ottla/base';
import {
  type Entry,
  type EntryId,
  emptyMembership,
  type LogIndex,
  type Membership,
  type NodeId,
  type Leadership as RaftLeadership,
  type RaftOptions,
  RaftStateError,
  type RaftStatus,
  type Snapshot,
  type StoredState,
  type Term,
} from '@ottla/raft-core';
import {
  type LegacyLog,
  type OpenedStorage,
  type OpenStorageOptions,
  openRaftStorage,
  type PeerTransport,
  type ProposalOutcome,
  QuorumNode,
  type QuorumNodeOptions,
  RaftStorageError,
  type StateMachine,
  type StorageOpening,
  type StorageRefusal,
} from '@ottla/raft-node';
import { framePieces, unframePieces } from './framed-pieces.ts';
import { readLegacyLog } from './legacy-log.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import type { Leadership, LogFollower, LogSnapshot, ProposalResult, ReplicatedLog } from './replicated-log.ts';

/** Decides when a new store may be bootstrapped. `IdentityLoop` implements it. */
export interface BootstrapGate {
  /** Starts the exchange of directory ids. The argument has the initial voters of an existing store, or is undefined. */
  begin(bootstrappedWith: readonly NodeId[] | undefined): void;
  /** Resolves when the store may be bootstrapped. Rejects if it must not be. */
  permitted(): Promise<void>;
  /** Ends the wait, because the node stops. */
  close(): void;
}

export interface QuorumLogOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger'>;
  readonly storage: Omit<OpenStorageOptions, 'legacy'>;
  /** The voters that bootstrap a new store, the same on all of them. `nobody` if the node is added later by the leader. */
  readonly initialVoters: Membership;
  /** Default: the store may be bootstrapped immediately. */
  readonly bootstrap?: BootstrapGate;
  /**
   * Records outside of the store that the store is bootstrapped. From the next start on, `expectExisting` is true. This
   * happens before the node can vote. Otherwise a store that is lost after a vote would resemble a new one, and the node
   * could vote twice in a term (FAULT-27).
   */
  readonly remember?: () => Promise<void>;
  /** Runs when the store is open, before the node takes part in Raft. The start fails if it rejects. */
  readonly checkStored?: (stored: StoredState) => Promise<void>;
  /** `RaftOptions.joinedAt`, read after the gate and `checkStored`. With it, a new store has no initial voters. */
  readonly joinedAt?: () => EntryId | undefined;
  readonly transport: PeerTransport;
  readonly directories?: QuorumNodeOptions['directories'];
  readonly raft?: Omit<RaftOptions, 'id' | 'randomness'>;
  readonly tickMs?: number;
}

export class QuorumLog implements ReplicatedLog {
  readonly #options: QuorumLogOptions;
  #node: QuorumNode | undefined;
  #follower: LogFollower | undefined;
  #raftLeadership: RaftLeadership | undefined;
  #leadership: Leadership = { kind: 'follower', term: 0 as Term, leader: undefined };
  #appliedTerm: Term = 0 as Term;
  /** The last accepted proposal. It settles after all earlier ones. */
  #lastProposal: Promise<unknown> = Promise.resolve();
  /** A refusal whose promise has not settled yet. */
  #pendingRefusal: Promise<ProposalResult> | undefined;
  #isStopped = false;
  #whenLeading: { readonly done: () => void; readonly failed: (error: Error) => void } | undefined;

  constructor(options: QuorumLogOptions) {
    this.#options = options;
  }

  /** This node as a member of the quorum: status, membership, linearizable reads. Only after the start. */
  get node(): QuorumNode {
    assert(this.#node !== undefined, 'a log has a member after its start');
    return this.#node;
  }

  get member(): QuorumNode | undefined {
    return this.#node;
  }

  /** Resolves when the node takes part in Raft. If it is the only voter, resolves when it is the leader. */
  async start(follower: LogFollower): Promise<void> {
    assert(this.#follower === undefined, 'a log is started once');
    this.#follower = follower;
    const opened = await this.#open();
    try {
      await this.#options.remember?.();
      if (this.#options.checkStored !== undefined) await this.#options.checkStored(opened.stored);
      if (this.#isStopped) throw stoppedInStart(this.#options.storage.path);
    } catch (error) {
      await opened.storage.close();
      throw error;
    }
    const node = await this.#create(opened);
    this.#node = node;
    const leads = isOnlyVoter(node.status()) ? this.#untilLeading() : undefined;
    try {
      await node.start();
      await leads;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  propose(bytes: Uint8Array): Promise<ProposalResult> {
    if (this.#pendingRefusal !== undefined) return this.#trackRefusal(this.#pendingRefusal.then(refusalBehind));
    if (this.#leadership.kind !== 'leader') return this.#refuse('notLeader');
    const begun = this.node.tryPropose(bytes);
    if (begun.kind === 'refused') return this.#refuse(reasonOf(begun.reason));
    const result = begun.outcome.then(resultOf);
    this.#lastProposal = result;
    return result;
  }

  async caughtUp(): Promise<boolean> {
    const { kind } = await this.node.read();
    return kind === 'readable';
  }

  async saveSnapshot({ position, pieces }: LogSnapshot): Promise<boolean> {
    return (await this.node.saveSnapshot((position - 1) as LogIndex, framePieces(pieces))) === 'saved';
  }

  leadership(): Leadership {
    return this.#leadership;
  }

  addressOf(id: number): string | undefined {
    return this.#options.transport.addressOf(id as NodeId);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#options.bootstrap?.close();
    this.#whenLeading?.failed(stoppedInStart(this.#options.storage.path));
    this.#whenLeading = undefined;
    await this.#node?.stop();
  }

  #untilLeading(): Promise<void> {
    return new Promise((done, failed) => {
      this.#whenLeading = { done, failed };
    });
  }

  async #open(): Promise<OpenedStorage> {
    const { storage, bootstrap } = this.#options;
    const { path } = storage;
    const opening = await opened(path, () =>
      openRaftStorage({ ...storage, legacy: (store) => this.#readLegacy(store) }),
    );
    if (opening.kind === 'refused')
      throw new MetadataLogError(codeOf(opening.reason), opening.message, { advice: opening.advice });
    bootstrap?.begin(opening.kind === 'whole' ? opening.bootstrap.voters : undefined);
    return opening.kind === 'whole' ? opening : await this.#bootstrap(opening);
  }

  async #bootstrap(opening: Extract<StorageOpening, { kind: 'fresh' }>): Promise<OpenedStorage> {
    const { storage, initialVoters, bootstrap } = this.#options;
    try {
      await bootstrap?.permitted();
      if (this.#isStopped) throw stoppedInStart(storage.path);
    } catch (error) {
      await opening.close();
      throw error;
    }
    const membership = this.#options.joinedAt?.() === undefined ? initialVoters : emptyMembership;
    return await opened(storage.path, () => opening.bootstrap(membership));
  }

  /** Reads a legacy log. It can only become the log of a single voter, because other initial voters would start without it. */
  async #readLegacy(store: KeyValueStore): Promise<LegacyLog | undefined> {
    const { storage, initialVoters } = this.#options;
    const { path, crc32c, owner } = storage;
    const legacy = await readLegacyLog(store, { path, crc32c, clusterId: owner.clusterId });
    if (legacy === undefined || isSole(initialVoters, owner.nodeId)) return legacy;
    const message = `The metadata log at ${path} was written by an earlier version for a cluster with the single node ${owner.nodeId}, and cannot bootstrap a cluster of several nodes. Nothing was changed. Start the node once without metadata.nodes, then with only itself in metadata.nodes, and add the other nodes with \`ottla cluster members add\`.`;
    throw new MetadataLogError('unsupported', message);
  }

  async #create(opened: OpenedStorage): Promise<QuorumNode> {
    const { platform, storage, transport, raft, tickMs } = this.#options;
    const generation = (): number => this.#requireFollower().pendingGeneration?.() ?? 0;
    try {
      return new QuorumNode({
        platform,
        raft: { ...raft, id: storage.owner.nodeId, joinedAt: this.#options.joinedAt?.(), generation },
        opened,
        transport,
        directories: this.#options.directories,
        stateMachine: this.#stateMachine(),
        ...(tickMs === undefined ? {} : { tickMs }),
        peerChanged: (id, state) => this.#requireFollower().peerChanged(id, state),
        failed: (error) => this.#fail(error),
      });
    } catch (error) {
      await opened.storage.close();
      throw error instanceof RaftStateError ? new MetadataLogError('damaged', error.message, { cause: error }) : error;
    }
  }

  /** Refuses a proposal after all accepted ones have settled. Until then, further proposals are refused too. */
  #refuse(reason: Extract<ProposalResult, { kind: 'refused' }>['reason']): Promise<ProposalResult> {
    return this.#trackRefusal(this.#lastProposal.then((): ProposalResult => ({ kind: 'refused', reason })));
  }

  /** Stores the refusal until it has settled. Its caller gets the result in the same turn in which proposals are accepted again. */
  #trackRefusal(refusal: Promise<ProposalResult>): Promise<ProposalResult> {
    this.#pendingRefusal = refusal;
    void refusal.then(() => {
      if (this.#pendingRefusal === refusal) this.#pendingRefusal = undefined;
    });
    return refusal;
  }

  #stateMachine(): StateMachine {
    const follower = this.#requireFollower();
    return {
      apply: (entries) => {
        const commands = entries.flatMap(committedEntryOf);
        if (commands.length > 0) follower.committed(commands);
        this.#appliedTerm = entries.at(-1)?.term ?? this.#appliedTerm;
        this.#notifyLeadership();
      },
      restore: (snapshot, pieces) => {
        follower.installSnapshot(logSnapshotOf(snapshot, pieces));
        this.#appliedTerm = snapshot.term;
      },
      isSound: (pieces) => {
        const whole = unframePieces(pieces);
        return whole !== undefined && follower.isReadable(whole);
      },
      leadershipChanged: (leadership) => {
        this.#raftLeadership = leadership;
        this.#notifyLeadership();
      },
    };
  }

  #notifyLeadership(): void {
    const raft = this.#raftLeadership;
    if (raft === undefined) return;
    const leads = raft.role === 'leader' && this.#appliedTerm === raft.term;
    const next: Leadership = leads
      ? { kind: 'leader', term: raft.term }
      : { kind: 'follower', term: raft.term, leader: raft.role === 'leader' ? undefined : raft.leader };
    if (isSame(next, this.#leadership)) return;
    this.#leadership = next;
    this.#requireFollower().leadershipChanged(next);
    if (!leads) return;
    this.#whenLeading?.done();
    this.#whenLeading = undefined;
  }

  #fail(error: unknown): void {
    const failure = failureOf(this.#options.storage.path, error);
    if (this.#whenLeading === undefined) this.#requireFollower().failed(failure);
    this.#whenLeading?.failed(failure);
    this.#whenLeading = undefined;
  }

  #requireFollower(): LogFollower {
    assert(this.#follower !== undefined, 'a log that runs has a follower');
    return this.#follower;
  }
}

/** Adds the path of the log to a storage error. Errors that the follower has thrown are returned unchanged. */
function failureOf(path: string, error: unknown): Error {
  if (error instanceof Error && !(error instanceof RaftStorageError)) return error;
  const message = `The metadata log at ${path} has failed: ${messageOf(error)}. The node stops, because it is unknown what the disk contains; check the disk, then start the node again.`;
  return new MetadataLogError('io', message, { cause: error });
}

/** Converts errors of the store into a `MetadataLogError`. The error for a store that another process uses stays unchanged. */
async function opened<Result>(path: string, open: () => Promise<Result>): Promise<Result> {
  try {
    return await open();
  } catch (error) {
    if (!(error instanceof KeyValueStoreError) || error.code === 'locked') throw error;
    const message = `The metadata log at ${path} cannot be opened: ${error.message}`;
    const advice = 'Nothing was changed; check the disk, then start the node again.';
    throw new MetadataLogError(error.code === 'corrupt' ? 'damaged' : 'io', message, { cause: error, advice });
  }
}

function committedEntryOf(entry: Entry): readonly { position: MetadataOffset; term: Term; bytes: Uint8Array }[] {
  if (entry.kind !== 'command') return [];
  return [{ position: entry.index as number as MetadataOffset, term: entry.term, bytes: entry.bytes }];
}

function logSnapshotOf({ index, term }: Snapshot, chunks: readonly Uint8Array[]): LogSnapshot {
  const pieces = unframePieces(chunks);
  if (pieces === undefined)
    throw new MetadataLogError('damaged', `The snapshot up to entry ${index} of the metadata log cannot be read.`);
  return { position: (index + 1) as MetadataOffset, term, pieces };
}

/** Whether this node is the only voter, so that it wins an election without other nodes. */
function isOnlyVoter({ id, membership: { voters, outgoing }, abstains }: RaftStatus): boolean {
  return voters.length === 1 && voters[0] === id && outgoing.length === 0 && !abstains;
}

function isSole({ voters }: Membership, id: NodeId): boolean {
  return voters.length === 1 && voters[0] === id;
}

function stoppedInStart(path: string): MetadataLogError {
  return new MetadataLogError('io', `The metadata log at ${path} was stopped while it was being opened.`);
}

/** The refusal of a proposal that follows a refused one. It is valid itself, so `tooLarge` becomes `busy`, and it can be retried. */
function refusalBehind(refusal: ProposalResult): ProposalResult {
  return refusal.kind === 'refused' && refusal.reason === 'tooLarge' ? { kind: 'refused', reason: 'busy' } : refusal;
}

function resultOf(outcome: ProposalOutcome): ProposalResult {
  switch (outcome.kind) {
    case 'committed':
      return { kind: 'committed', position: outcome.index as number as MetadataOffset };
    case 'refused':
      return { kind: 'refused', reason: reasonOf(outcome.reason) };
    case 'lost':
      return { kind: 'refused', reason: 'notLeader' };
    case 'unknown':
      return outcome;
  }
}

type Refusal = Extract<ProposalOutcome, { kind: 'refused' }>['reason'];

function reasonOf(reason: Refusal): Extract<ProposalResult, { kind: 'refused' }>['reason'] {
  switch (reason) {
    case 'notLeader':
    case 'transferring':
      return 'notLeader';
    case 'failed':
    case 'stopped':
    case 'tooLarge':
      return reason;
    default:
      return 'busy';
  }
}

function codeOf(reason: StorageRefusal): 'damaged' | 'missing' | 'foreign' | 'unsupported' {
  return reason === 'newer' ? 'unsupported' : reason;
}

function isSame(one: Leadership, other: Leadership): boolean {
  const leaderOf = (leadership: Leadership): number | undefined =>
    leadership.kind === 'follower' ? leadership.leader : undefined;
  return one.kind === other.kind && one.term === other.term && leaderOf(one) === leaderOf(other);
}
