/**
 * Handles commands on the leader: plans one after the other, proposes their records to the log, and returns the replies.
 *
 * Commands are pipelined. Each is planned against the *speculative* image: the committed image plus the records of all
 * commands in flight. So many commands commit with one sync. A reply waits until the records of its command are
 * committed. A reply without records waits for the commands in flight that it was planned on, and for a quorum.
 *
 * A change with a request id is committed together with the id and the reply. If a client repeats the request, any later
 * leader returns this reply and does not repeat the change. Results of commands in flight, and replies without a change,
 * are only in the memory of this leader.
 *
 * INV-SVC-1: if nothing is in flight, the speculative image equals the committed one. INV-SVC-2: replies with records
 * are returned in the order of their commands, after the publishers have received the records.
 */
import {
  type Clock,
  ErrorCode,
  type Logger,
  type MetadataOffset,
  messageOf,
  outcome,
  type ProtocolOutcome,
} from '@ottla/base';
import {
  decodeRecords,
  encodeRecords,
  hasCapability,
  type MetadataCommand,
  type MetadataImage,
  type MetadataRecord,
  type MetadataReply,
  type Plan,
  type PlanContext,
  plan,
  type ReplayedStep,
  rememberedReply,
  replayAll,
  requestDone,
  siteRefusal,
} from '@ottla/metadata-core';
import { bytesInFlightMax, commandsInFlightMax, requestIdCharsMax } from '../limits.ts';
import type { ProposalResult, ReplicatedLog, Term } from '../log/replicated-log.ts';
import type { Result } from '../result.ts';
import type { CommittedState } from './committed-state.ts';
import { ProposalBatcher } from './proposal-batcher.ts';
import { RequestMemory } from './request-memory.ts';
import { decodeReply, encodeReply } from './stored-reply.ts';

export interface CommandGateOptions {
  readonly log: ReplicatedLog;
  readonly committed: CommittedState;
  readonly context: PlanContext;
  /** Default: `plan`. */
  readonly planner?: typeof plan | undefined;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly logger: Logger;
  /** The commands of one turn share a log entry up to this many bytes. */
  readonly entryBytesWanted: number;
  /** Why all commands are refused; undefined while the service is running. */
  readonly closed: () => ProtocolOutcome | undefined;
}

export class CommandGate {
  readonly #options: CommandGateOptions;
  readonly #committed: CommittedState;
  readonly #batcher: ProposalBatcher;
  readonly #requests = new RequestMemory<Result>();
  #speculative: MetadataImage;
  /** The number of the current chain: commands planned on each other. A failure or a new term starts the next chain. */
  #chain = 0;
  #commandsInFlight = 0;
  #bytesInFlight = 0;
  #lastResult: Promise<Result> | undefined;

  constructor(options: CommandGateOptions) {
    this.#options = options;
    this.#committed = options.committed;
    this.#batcher = new ProposalBatcher(options.log, options.committed, options.entryBytesWanted);
    this.#speculative = options.committed.image;
  }

  /** Resolves when all accepted commands have their results. */
  async finish(): Promise<void> {
    this.#batcher.flush();
    await this.#lastResult;
  }

  /** The result of an earlier request with this id: from the memory of this node, or from the committed metadata. */
  earlierResult(requestId: string | undefined): Promise<Result> | undefined {
    if (requestId === undefined) return undefined;
    return this.#requests.find(requestId) ?? this.#committedBefore(requestId);
  }

  #committedBefore(requestId: string): Promise<Result> | undefined {
    const bytes = rememberedReply(this.#committed.image.requests, requestId);
    if (bytes === undefined) return undefined;
    const reply = decodeReply(bytes);
    const result: Result =
      reply === undefined
        ? { kind: 'unknown', outcome: replyNotKept }
        : { kind: 'committed', reply, position: (this.#committed.position - 1) as MetadataOffset };
    return Promise.resolve(result);
  }

  submit(command: MetadataCommand, requestId: string | undefined): Promise<Result> {
    return this.earlierResult(requestId) ?? this.#admit(command, requestId);
  }

  /** Call this after a commit or a snapshot. If no command is in flight, planning continues from the committed image. */
  refreshSpeculation(): void {
    if (this.#commandsInFlight === 0) this.#speculative = this.#committed.image;
  }

  /** Starts a new chain from the committed image. Commands that are not proposed yet are refused. */
  newTerm(): void {
    this.#chain += 1;
    this.#batcher.drop();
    this.#speculative = this.#committed.image;
  }

  #admit(command: MetadataCommand, requestId: string | undefined): Promise<Result> {
    const refusal = this.#refusal(requestId);
    if (refusal !== undefined) return Promise.resolve(refusal);
    const result = this.#run(command, requestId);
    if (requestId === undefined) return result;
    this.#requests.keep(requestId, result);
    return result.then((settled) => {
      // If a command with an unknown outcome took effect, its request id is in the committed metadata.
      if (settled.kind === 'refused' || (settled.kind === 'unknown' && this.#storesRequestIds))
        this.#requests.forget(requestId);
      return settled;
    });
  }

  #refusal(requestId: string | undefined): Result | undefined {
    const closed = this.#options.closed();
    if (closed !== undefined) return { kind: 'refused', outcome: closed };
    if (this.#options.log.leadership().kind !== 'leader') return refused(ErrorCode.NOT_CONTROLLER);
    if (this.#commandsInFlight >= commandsInFlightMax || this.#bytesInFlight >= bytesInFlightMax)
      return refused(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        'Too many metadata commands are waiting for the disk; try again shortly.',
      );
    if (requestId !== undefined && requestId.length > requestIdCharsMax)
      return refused(ErrorCode.INVALID_REQUEST, `A request id has at most ${requestIdCharsMax} characters.`);
    return undefined;
  }

  /** Plans the command immediately, so that commands take effect in the order of their submission. */
  #run(command: MetadataCommand, requestId: string | undefined): Promise<Result> {
    const closed = siteRefusal(this.#speculative, command);
    if (closed !== undefined) return Promise.resolve(refused(closed.code, closed.message));
    let planned: Plan<MetadataReply>;
    let bytes: Uint8Array;
    let step: ReplayedStep;
    try {
      planned = (this.#options.planner ?? plan)(this.#speculative, command, this.#options.context);
      bytes = encodeRecords(this.#withRequestId(planned, requestId));
      // Every node will decode these bytes. A record that cannot be decoded must not get into the log.
      const records = decodeRecords(bytes);
      const before = this.#speculative;
      step = { before, after: replayAll(before, records), records };
    } catch (error) {
      this.#options.logger.error('metadata.command.failed', { command: command.kind, error });
      return Promise.resolve(
        refused(
          ErrorCode.UNKNOWN_SERVER_ERROR,
          `The command could not be planned: ${messageOf(error)}. Nothing was changed.`,
        ),
      );
    }
    if (planned.records.length === 0) return this.#replyWithoutRecords(planned.reply);
    this.#speculative = step.after;
    const result = this.#propose(bytes, step, planned.reply);
    this.#lastResult = result;
    return result;
  }

  /** The records of a plan, followed by a record with the request id and the reply. */
  #withRequestId({ records, reply }: Plan<MetadataReply>, requestId: string | undefined): readonly MetadataRecord[] {
    if (requestId === undefined || records.length === 0 || !this.#storesRequestIds) return records;
    const nowMs = Math.floor(this.#options.clock.wallMs());
    return [...records, requestDone(this.#speculative.requests, { requestId, reply: encodeReply(reply), nowMs })];
  }

  /** Whether request ids can be stored. Nodes of older versions cannot read these records. */
  get #storesRequestIds(): boolean {
    return hasCapability(this.#speculative, 'requestIds');
  }

  /**
   * Returns a reply without records when it is known to be valid. The commands in flight must be committed, and a quorum must confirm
   * that this node is still the leader. The commit alone does not show that (FAULT-912): a leader that was paused at revision 40 still
   * finds the acknowledgements for it, although its successor has reached 43. The term is compared too: after a leader change,
   * `caughtUp` succeeds through the new leader.
   */
  async #replyWithoutRecords(reply: MetadataReply): Promise<Result> {
    const { term } = this.#options.log.leadership();
    const plannedOn = this.#commandsInFlight === 0 ? undefined : this.#lastResult;
    const leads = (await this.#options.log.caughtUp()) && this.#leadsIn(term);
    const holds = leads && (plannedOn === undefined || (await plannedOn).kind === 'committed');
    if (holds) return { kind: 'committed', reply, position: (this.#committed.position - 1) as MetadataOffset };
    return refused(
      ErrorCode.NOT_CONTROLLER,
      'An earlier command failed, or this node is no longer the leader of the metadata; try again.',
    );
  }

  #leadsIn(term: Term): boolean {
    const leadership = this.#options.log.leadership();
    return leadership.kind === 'leader' && leadership.term === term;
  }

  #propose(bytes: Uint8Array, step: ReplayedStep, reply: MetadataReply): Promise<Result> {
    const chain = this.#chain;
    this.#commandsInFlight += 1;
    this.#bytesInFlight += bytes.length;
    const onFailed = (): void => this.#breakChain(chain);
    return this.#batcher.propose(bytes, step, onFailed).then((ended) => {
      this.#commandsInFlight -= 1;
      this.#bytesInFlight -= bytes.length;
      this.refreshSpeculation();
      return resultOf(ended, reply);
    });
  }

  /** A command has failed. The later commands of its chain were planned on it, and the log refuses them too. */
  #breakChain(chain: number): void {
    if (chain === this.#chain) this.newTerm();
  }
}

const replyNotKept = outcome(
  ErrorCode.REQUEST_TIMED_OUT,
  'The change with this request id took effect before and was not repeated; its reply was too large to store, so read the changed metadata instead.',
);

function refused(code: ErrorCode, sentence?: string): Result {
  return { kind: 'refused', outcome: outcome(code, sentence) };
}

function resultOf(ended: ProposalResult, reply: MetadataReply): Result {
  if (ended.kind === 'committed') return { kind: 'committed', reply, position: ended.position };
  const code = ended.reason === 'failed' ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_CONTROLLER;
  if (ended.kind === 'refused') return refusalFor(ended.reason, code);
  const why =
    ended.reason === 'leadershipLost'
      ? 'Another node became the leader of the metadata while the command was being written; it may have taken effect.'
      : 'The metadata log failed while the command was being written; whether it took effect is known after a restart.';
  return { kind: 'unknown', outcome: outcome(ErrorCode.REQUEST_TIMED_OUT, why) };
}

function refusalFor(reason: Extract<ProposalResult, { kind: 'refused' }>['reason'], code: ErrorCode): Result {
  if (reason === 'busy') return refused(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  if (reason !== 'tooLarge') return refused(code);
  return refused(
    ErrorCode.INVALID_REQUEST,
    'The command needs more records than fit into one entry of the metadata log; split it into several commands.',
  );
}
