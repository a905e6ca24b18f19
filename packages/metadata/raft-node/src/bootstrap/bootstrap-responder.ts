/**
 * Responds to the bootstrap requests of other initial voters, and remembers the id of each one's data directory. A voter that returns with
 * an empty disk has forgotten its votes and entries (FAULT-27). Its new directory id is refused, so it cannot bootstrap again.
 *
 * INV-FOUND-1: the directory id of an initial voter is durable here before the response confirms it, and each initial voter has at most
 * one. INV-FOUND-2: a node that has lost these ids confirms no other one.
 */

import { type Logger, messageOf, RpcError, type RpcRegistration, SerialQueue } from '@ottla/base';
import type { NodeId } from '@ottla/raft-core';
import { foundingService, type MeetRequest, type MeetResponse, MeetVerdict, serveUnary } from '@ottla/rpc';
import { bootstrapRequestsWaitingMax, directoryIdCharsMax, initialVotersMax, peerAddressCharsMax } from '../limits.ts';
import { type InitialVoter, initialVotersText } from './initial-voter.ts';
import type { KnownDirectories } from './known-directories.ts';

export interface BootstrapResponderOptions {
  readonly clusterId: string;
  readonly id: NodeId;
  /** The initial voters in the settings of this node, by ascending id. */
  readonly initialVoters: readonly InitialVoter[];
  readonly memory: KnownDirectories;
  readonly logger: Logger;
  /** Called for each valid request. */
  readonly contacted: (from: NodeId) => void;
}

export class BootstrapResponder {
  readonly #options: BootstrapResponderOptions;
  /** The initial voters in the local log. `nobody`: the log is not bootstrapped. `unknown`: it is not open yet. */
  #bootstrappedWith: readonly NodeId[] | 'nobody' | 'unknown' = 'unknown';
  /** Requests are handled one after another, so that each sees the directory ids stored before. */
  readonly #requests = new SerialQueue();
  #waiting = 0;

  constructor(options: BootstrapResponderOptions) {
    this.#options = options;
  }

  get registration(): RpcRegistration {
    return serveUnary(foundingService.meet, (request) => this.#respond(request));
  }

  /** Starts to respond. `undefined`: the local log is not bootstrapped. */
  begin(bootstrappedWith: readonly NodeId[] | undefined): void {
    this.#bootstrappedWith = bootstrappedWith ?? 'nobody';
  }

  async #respond(request: MeetRequest): Promise<MeetResponse> {
    this.#mustBeForUs(request);
    if (this.#bootstrappedWith === 'unknown' || this.#waiting >= bootstrapRequestsWaitingMax)
      throw new RpcError('unavailable', `node ${this.#options.id} cannot respond yet; try again shortly`);
    this.#options.contacted(request.from as NodeId);
    this.#waiting += 1;
    try {
      return await this.#requests.run(() => this.#evaluate(request));
    } finally {
      this.#waiting -= 1;
    }
  }

  /** Refuses requests for another node or cluster. The refusal does not reveal the ids of this node and its cluster. */
  #mustBeForUs({ clusterId, from, to, directoryId, founders: initialVoters }: MeetRequest): void {
    const { id, logger } = this.#options;
    const isOurs = clusterId === this.#options.clusterId && to === id && from !== id;
    if (
      isOurs &&
      isDirectoryId(directoryId) &&
      areInitialVoters(initialVoters) &&
      initialVoters.some((voter) => voter.id === from)
    )
      return;
    logger.warn('founding.stranger', { from, to, clusterId });
    throw new RpcError('failedPrecondition', refusalText);
  }

  async #evaluate(request: MeetRequest): Promise<MeetResponse> {
    const verdict = this.#otherInitialVoters(request) ?? this.#noMemory() ?? this.#otherDirectory(request);
    if (verdict === undefined) return await this.#remember(request);
    // This verdict tells a readmitted node to join. A node that is not readmitted reports the refusal itself.
    const level = verdict.verdict === MeetVerdict.otherDirectory ? 'info' : 'warn';
    this.#options.logger[level]('founding.refused', { from: request.from, reason: verdict.reason });
    return verdict;
  }

  /** A refusal if the caller's initial voters differ from those in the settings or in the log of this node. */
  #otherInitialVoters({ founders: initialVoters }: MeetRequest): MeetResponse | undefined {
    const { id } = this.#options;
    const [theirs, ours] = [
      initialVotersText(initialVoters as readonly InitialVoter[]),
      initialVotersText(this.#options.initialVoters),
    ];
    const verdict = MeetVerdict.otherFounders;
    if (theirs !== ours)
      return {
        verdict,
        reason: `node ${id} was started with the initial voters ${ours || '(none)'}, not with ${theirs}`,
      };
    const others = this.#bootstrappedWith;
    if (typeof others === 'string' || others.join() === initialVoters.map((voter) => voter.id).join()) return undefined;
    if (others.length === 0 && initialVoters.some((voter) => voter.id === id))
      return { verdict: MeetVerdict.otherDirectory, reason: `node ${id} has joined this cluster after its bootstrap` };
    return {
      verdict,
      hasOtherLog: true,
      reason: `node ${id} has a log already, which was bootstrapped ${withWhom(others, id)}`,
    };
  }

  #noMemory(): MeetResponse | undefined {
    const { id, memory } = this.#options;
    if (memory.lost === undefined) return undefined;
    return {
      verdict: MeetVerdict.noMemory,
      reason: `node ${id} has lost the directory ids of the initial voters: ${memory.lost}`,
    };
  }

  #otherDirectory({ from, directoryId }: MeetRequest): MeetResponse | undefined {
    const known = this.#options.memory.directoryOf(from as NodeId);
    if (known === undefined || known === directoryId) return undefined;
    const reason = `node ${this.#options.id} has stored another data directory for node ${from} (${known}, not ${directoryId})`;
    return { verdict: MeetVerdict.otherDirectory, reason };
  }

  async #remember({ from, directoryId }: MeetRequest): Promise<MeetResponse> {
    const { memory, logger, id } = this.#options;
    if (memory.directoryOf(from as NodeId) !== directoryId) {
      try {
        await memory.remember(from as NodeId, directoryId);
      } catch (error) {
        logger.error('founding.not_remembered', { from, error });
        throw new RpcError(
          'unavailable',
          `node ${id} cannot store the data directory of node ${from}: ${messageOf(error)}`,
        );
      }
    }
    return { verdict: MeetVerdict.remembered, reason: '' };
  }
}

function isDirectoryId(text: string): boolean {
  return text !== '' && text.length <= directoryIdCharsMax;
}

function areInitialVoters(initialVoters: MeetRequest['founders']): boolean {
  return (
    initialVoters.length <= initialVotersMax &&
    initialVoters.every(({ address }) => address.length <= peerAddressCharsMax)
  );
}

function withWhom(initialVoters: readonly NodeId[], id: NodeId): string {
  if (initialVoters.length === 0) return 'for a new member';
  return initialVoters.length === 1 && initialVoters[0] === id
    ? 'for a cluster of its own'
    : `with the initial voters ${initialVoters.join(', ')}`;
}

const refusalText =
  'this node is not the requested initial voter of the requested cluster; see its log; correct the cluster id or the address';
