/**
 * The bootstrap handshake. An initial voter may bootstrap its log, and then vote, when all other initial voters have
 * stored the id of its data directory. If its disk is wiped later, its directory has a new id, and the others refuse it
 * (FAULT-27).
 *
 *     created --begin--> answering --permitted--> waiting --all others have stored the id--> permitted
 *                                                    `--one refuses, or close()--> refused
 *
 * The node answers others in all states but the first. It cannot detect that all initial voters but one have lost their
 * disks.
 */
import { assert, type Logger, type Platform, type RpcRegistration, type Timer } from '@ottla/base';
import type { NodeId } from '@ottla/raft-core';
import { foundingService, type MeetResponse } from '@ottla/rpc';
import { bootstrapAnswerMsMax, bootstrapMessageBytesMax, memberHeardMs, refusedLingerMs } from '../limits.ts';
import { peerPlaceOf } from '../transport/peer-route.ts';
import { BootstrapError, type BootstrapRefusal, otherDirectoryError, refusalError } from './bootstrap-error.ts';
import { BootstrapRequester } from './bootstrap-requester.ts';
import { BootstrapResponder } from './bootstrap-responder.ts';
import { type InitialVoter, sortedInitialVoters } from './initial-voter.ts';
import type { KnownDirectories } from './known-directories.ts';

export interface BootstrapOptions {
  readonly platform: Pick<Platform, 'rpc' | 'timers' | 'randomness' | 'logger'>;
  readonly clusterId: string;
  readonly id: NodeId;
  /** The durable id of the data directory. */
  readonly directoryId: string;
  /** All initial voters, with this node if it is one. */
  readonly initialVoters: readonly InitialVoter[];
  readonly memory: KnownDirectories;
}

export class Bootstrap {
  readonly #options: BootstrapOptions;
  readonly #logger: Logger;
  readonly #initialVoters: readonly InitialVoter[];
  readonly #answers: BootstrapResponder;
  readonly #requesters = new Map<NodeId, BootstrapRequester>();
  #phase: 'created' | 'answering' | 'waiting' | 'permitted' | 'refused' = 'created';
  #settle: { readonly done: () => void; readonly failed: (error: BootstrapError) => void } | undefined;
  #bootstrappedWith: readonly NodeId[] = [];
  readonly #refusals = new Map<NodeId, BootstrapRefusal>();
  #refusalTimer: Timer | undefined;
  #waitTimer: Timer | undefined;

  constructor(options: BootstrapOptions) {
    const { clusterId, id, memory } = options;
    this.#options = options;
    this.#logger = options.platform.logger.child({ component: 'raft.founding' });
    this.#initialVoters = sortedInitialVoters(options.initialVoters);
    this.#answers = new BootstrapResponder({
      clusterId,
      id,
      initialVoters: this.#initialVoters,
      memory,
      logger: this.#logger,
      contacted: (from) => this.#requesters.get(from)?.wake(),
    });
  }

  /** The services for the peer port. */
  get registrations(): readonly RpcRegistration[] {
    return [this.#answers.registration];
  }

  /** The initial voters without an answer, with the reasons. Empty before the first request. */
  get waitingFor(): readonly (InitialVoter & { readonly fault: string })[] {
    return [...this.#requesters.values()].map(({ initialVoter, fault }) => ({ ...initialVoter, fault }));
  }

  /** Whether this node was bootstrapped as a cluster of its own before this start. */
  get isSingleNode(): boolean {
    return this.#bootstrappedWith.length === 1 && this.#bootstrappedWith[0] === this.#options.id;
  }

  /** Called when the log is open, with the initial voters in it. `undefined`: the log is not bootstrapped. */
  begin(bootstrappedWith: readonly NodeId[] | undefined): void {
    if (this.#phase === 'refused') return;
    assert(this.#phase === 'created', 'a bootstrap starts once');
    this.#phase = 'answering';
    this.#answers.begin(bootstrappedWith);
    this.#bootstrappedWith = bootstrappedWith ?? [];
    const initialVoters = this.#initialVoters.map(({ id }) => id);
    if (
      bootstrappedWith === undefined ||
      bootstrappedWith.length === 0 ||
      bootstrappedWith.join() === initialVoters.join()
    )
      return;
    this.#logger.warn('founding.other_founders', { foundedWith: bootstrappedWith, founders: initialVoters });
  }

  /**
   * Sends requests to all other initial voters. Resolves when all have stored the directory id of this node. It may
   * then bootstrap its log, but only before the next restart. Rejects with a `BootstrapError`.
   */
  permitted(): Promise<void> {
    if (this.#phase === 'refused') return Promise.reject(stopped());
    assert(this.#phase === 'answering', 'initial voters are contacted once, after the start of the bootstrap');
    const { id } = this.#options;
    const others = this.#initialVoters.filter((initialVoter) => initialVoter.id !== id);
    this.#phase = 'waiting';
    return new Promise((done, failed) => {
      this.#settle = { done, failed };
      if (others.length === 0 || others.length === this.#initialVoters.length) this.#end(undefined);
      else
        for (const initialVoter of others) this.#requesters.set(initialVoter.id, this.#createRequester(initialVoter));
    });
  }

  /**
   * Called when a Raft message arrives: its sender considers this node a member. If the sender is no initial voter, it
   * was added after the bootstrap, so this node has lost its log. The node still waits for a while, in case the other
   * initial voters permit the bootstrap.
   */
  noteMemberContact(from: NodeId): void {
    if (this.#phase !== 'waiting' || this.#initialVoters.some(({ id }) => id === from)) return;
    this.#waitTimer ??= this.#options.platform.timers.after(memberHeardMs, () =>
      this.#end(wipedAfterBootstrap(this.#options.id, from)),
    );
  }

  /** The node starts its log as a new member. It has no directory ids of the others, so it confirms none (INV-FOUND-2). */
  becomeNewMember(): void {
    this.#answers.begin([]);
  }

  /** Ends the bootstrap. */
  close(): void {
    if (this.#phase !== 'permitted') this.#end(this.#refusal() ?? stopped());
  }

  #createRequester(initialVoter: InitialVoter): BootstrapRequester {
    const { timers, randomness } = this.#options.platform;
    return new BootstrapRequester({
      initialVoter,
      ask: () => this.#ask(initialVoter),
      timers,
      chance: () => randomness.uint32() / 2 ** 32,
      answered: (refusal) => this.#answered(initialVoter.id, refusal),
    });
  }

  /** Uses a new connection for each request, so that a broken one does not delay it. */
  async #ask({ id: to, address }: InitialVoter): Promise<MeetResponse> {
    const { platform, clusterId, id: from, directoryId } = this.#options;
    const place = peerPlaceOf(address);
    assert(place !== undefined, 'the settings have valid addresses of initial voters');
    const channel = platform.rpc.channel({ ...place, messageBytesMax: bootstrapMessageBytesMax });
    try {
      const request = { clusterId, from, to, directoryId, founders: this.#initialVoters };
      return await channel.unary(foundingService.meet, request, { deadlineMs: bootstrapAnswerMsMax });
    } finally {
      channel.close();
    }
  }

  #answered(from: NodeId, refusal: BootstrapRefusal | undefined): void {
    this.#requesters.delete(from);
    if (refusal !== undefined) this.#refusals.set(from, refusal);
    if (this.#refusals.size === 0 && this.#requesters.size === 0) this.#end(undefined);
    if (this.#refusals.size === 0 || this.#refusalTimer !== undefined) return;
    this.#refusalTimer = this.#options.platform.timers.after(refusedLingerMs, () => this.#end(this.#refusal()));
  }

  /** The refusals so far, and the initial voters that have not answered. */
  #refusal(): BootstrapError | undefined {
    const [first, ...others] = this.#initialVoters.flatMap(({ id }) => this.#refusals.get(id) ?? []);
    if (first === undefined) return undefined;
    const silent = this.waitingFor.map(
      ({ id, address, fault }) => `initial voter ${id} at ${address} has not answered (${fault})`,
    );
    return refusalError(this.#options.id, [first, ...others], silent);
  }

  #end(error: BootstrapError | undefined): void {
    this.#phase = error === undefined ? 'permitted' : 'refused';
    this.#refusalTimer?.cancel();
    this.#waitTimer?.cancel();
    for (const requester of this.#requesters.values()) requester.close();
    this.#requesters.clear();
    if (error === undefined) this.#settle?.done();
    else this.#settle?.failed(error);
    this.#settle = undefined;
  }
}

function wipedAfterBootstrap(id: NodeId, member: NodeId): BootstrapError {
  return otherDirectoryError(
    id,
    `node ${member}, which is no initial voter, runs in this cluster already and knows this node as a member, so the cluster was bootstrapped before this data directory was made`,
  );
}

function stopped(): BootstrapError {
  return new BootstrapError('stopped', 'the node was stopped while it waited for the other initial voters');
}
