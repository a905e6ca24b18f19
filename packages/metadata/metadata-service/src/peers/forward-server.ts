/** The server for requests that other nodes forward to the leader. It never forwards them again. */
import {
  type Clock,
  ErrorCode,
  type Logger,
  outcome,
  type ProtocolOutcome,
  RpcError,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
  ThrottledLog,
  type Timers,
} from '@ottla/base';
import type { KeepAliveResult, SessionId } from '@ottla/metadata-core';
import {
  type ForwardedCommand,
  type ForwardedEnd,
  type ForwardedSigns,
  type ForwardedSignsHeard,
  type ForwardHello,
  type ForwardRequest,
  type ForwardResponse,
  metadataPeersService,
} from '@ottla/rpc';
import { forwardFrameBytesMax, forwardsPerStreamMax } from '../limits.ts';
import type { Result } from '../result.ts';
import { endsOf, type SizedEnd } from './wire/ends.ts';
import { decodeLeaderCommand, type LeaderCommand } from './wire/leader-command.ts';

export interface ForwardServerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly clusterId: string;
  readonly nodeId: number;
  /** Whether a node is a member of the quorum. Undefined if this node is not running yet. */
  readonly isMember: (id: number) => boolean | undefined;
  /** Whether this node accepts commands. */
  readonly leads: () => boolean;
  readonly runAsLeader: (command: LeaderCommand, requestId: string | undefined) => Promise<Result>;
  /** Handles keep-alives of sessions. Resolves with undefined if this node cannot confirm that it is the leader. */
  readonly keepAliveAll: (sessions: readonly SessionId[]) => Promise<readonly KeepAliveResult[] | undefined>;
}

/** The service `forward` for the peer port. */
export function forwardServer(options: ForwardServerOptions): RpcRegistration {
  const log = new ThrottledLog(options.logger, options.clock);
  return serve(metadataPeersService.forward, (stream) => new ForwardStream(options, log, stream));
}

/**
 * One stream from another node.
 *
 *     new ──valid hello──▶ taking ──node stops, or the sender was removed──▶ ending ──all responses sent──▶ over
 */
class ForwardStream implements RpcStreamHandler<ForwardRequest> {
  readonly #options: ForwardServerOptions;
  readonly #log: ThrottledLog;
  readonly #stream: RpcStream<ForwardResponse>;
  #from = -1;
  #phase: 'new' | 'taking' | 'ending' | 'over' = 'new';
  #requestsInFlight = 0;
  #isPaused = false;
  #isFull = false;
  #isScheduled = false;
  #mustSendPong = false;
  #results: SizedEnd[] = [];
  #keepAliveResults: ForwardedSignsHeard[] = [];

  constructor(options: ForwardServerOptions, log: ThrottledLog, stream: RpcStream<ForwardResponse>) {
    this.#options = options;
    this.#log = log;
    this.#stream = stream;
  }

  message({ hello, commands, signs }: ForwardRequest): void {
    if (this.#phase === 'new') this.#onHello(hello);
    // The sender may have been removed since its hello. Its link sends regular pings, so this is detected soon.
    if (this.#phase === 'taking' && this.#options.isMember(this.#from) === false) this.#endRemoved();
    // Requests that arrive in state `ending` are ignored. The sender retries them at another node.
    if (this.#phase !== 'taking') return;
    for (const command of commands) this.#runCommand(command);
    for (const batch of signs) this.#onKeepAlives(batch);
    if (hello === undefined && commands.length + signs.length === 0) this.#mustSendPong = true;
    if (this.#mustSendPong) this.#schedule();
    this.#pauseOrResume();
  }

  drained(): void {
    this.#isFull = false;
    this.#flush();
    this.#pauseOrResume();
  }

  ended(): void {
    this.closing();
  }

  closing(): void {
    if (this.#phase === 'over') return;
    this.#phase = 'ending';
    this.#endWhenIdle();
  }

  failed(): void {
    this.#phase = 'over';
    this.#results = [];
    this.#keepAliveResults = [];
  }

  /** Accepts the stream if the sender is a member of this cluster and wants to reach this node. */
  #onHello(hello: ForwardHello | undefined): void {
    const { clusterId, nodeId, isMember } = this.#options;
    const isForUs = hello?.clusterId === clusterId && hello.to === nodeId && hello.from !== nodeId;
    const isKnown = isForUs ? isMember(hello.from) : false;
    if (isKnown === true) {
      this.#phase = 'taking';
      this.#from = hello?.from ?? -1;
      this.#log.over(String(hello?.from), 'metadata.peer.accepted', { from: hello?.from });
      this.#stream.write({ welcome: { clusterId, nodeId }, ends: [], signs: [] });
      return;
    }
    this.failed();
    this.#log.warn(String(hello?.from), 'metadata.peer.refused', {
      from: hello?.from,
      to: hello?.to,
      cluster: hello?.clusterId,
    });
    this.#stream.abort(
      isKnown === undefined
        ? new RpcError('unavailable', 'this node has not joined the metadata quorum yet')
        : // The refusal does not reveal the ids of this node and its cluster.
          new RpcError('failedPrecondition', refusalText),
    );
  }

  #endRemoved(): void {
    this.#log.warn(String(this.#from), 'metadata.peer.removed', { from: this.#from });
    this.closing();
  }

  #runCommand({ correlationId, requestId, text, parts }: ForwardedCommand): void {
    const command = decodeLeaderCommand({ text, parts });
    if ('refused' in command) {
      this.#onResult(correlationId, { kind: 'refused', outcome: command.refused });
      return;
    }
    if (!this.#options.leads()) {
      this.#onResult(correlationId, { kind: 'refused', outcome: notLeading });
      return;
    }
    this.#requestsInFlight += 1;
    void this.#options.runAsLeader(command, requestId === '' ? undefined : requestId).then((result) => {
      this.#requestsInFlight -= 1;
      this.#onResult(correlationId, result);
    });
  }

  #onKeepAlives({ correlationId, sessionIds }: ForwardedSigns): void {
    this.#requestsInFlight += 1;
    void this.#options.keepAliveAll(sessionIds as readonly SessionId[]).then((signs) => {
      this.#requestsInFlight -= 1;
      if (this.#phase === 'over') return;
      const gone = sessionIds.filter((_, at) => signs?.[at] === 'gone');
      this.#keepAliveResults.push({ correlationId, notLeader: signs === undefined, gone });
      this.#schedule();
    });
  }

  #onResult(correlationId: number, result: Result): void {
    if (this.#phase === 'over') return;
    for (const end of endsOf(correlationId, result)) this.#results.push(end);
    this.#schedule();
  }

  /** Sends the replies of this turn together. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.timers.soon(() => {
      this.#isScheduled = false;
      this.#flush();
      this.#pauseOrResume();
    });
  }

  #flush(): void {
    while (this.#phase !== 'over' && !this.#isFull && this.#hasOutput) {
      const signs = this.#keepAliveResults;
      this.#keepAliveResults = [];
      this.#mustSendPong = false;
      this.#isFull = !this.#stream.write({ ends: this.#takeFrame(), signs });
    }
    this.#endWhenIdle();
  }

  get #hasOutput(): boolean {
    return this.#results.length > 0 || this.#keepAliveResults.length > 0 || this.#mustSendPong;
  }

  #takeFrame(): readonly ForwardedEnd[] {
    let bytes = 0;
    let count = 0;
    for (const end of this.#results) {
      bytes += end.bytes;
      if (bytes > forwardFrameBytesMax && count > 0) break;
      count += 1;
    }
    return this.#results.splice(0, count).map(({ end }) => end);
  }

  /** Pauses reading while the send buffer is full or too many requests of this stream are in flight. */
  #pauseOrResume(): void {
    if (this.#phase === 'over') return;
    const hold = this.#isFull || this.#requestsInFlight >= forwardsPerStreamMax;
    if (hold === this.#isPaused) return;
    this.#isPaused = hold;
    if (hold) this.#stream.pause();
    else this.#stream.resume();
  }

  #endWhenIdle(): void {
    if (this.#phase !== 'ending' || this.#requestsInFlight > 0 || this.#hasOutput) return;
    this.#phase = 'over';
    this.#stream.end();
  }
}

const notLeading: ProtocolOutcome = outcome(ErrorCode.NOT_CONTROLLER);

const refusalText =
  'this node refuses commands from the sender: the sender is no member of its quorum, or the request is for another node or cluster; see the log of this node';
