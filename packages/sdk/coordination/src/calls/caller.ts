/**
 * Sends a request until its result is known, and changes the node if the current one cannot serve it. Reads and other
 * repeatable requests are retried until the timeout. A change is sent again only if no earlier attempt can have taken
 * effect, so it is never silently executed twice.
 */
import { ErrorCode, errorByCode, RpcError } from '@ottla/base';
import {
  ClosedError,
  type Connection,
  ConnectionFailedError,
  detach,
  errorOfItem,
  errorOfRpc,
  type Failure,
  type FailureOutcome,
  type OttlaClientError,
  planRetry,
  RequestFailedError,
  TimedOutError,
  wait,
  whenAborted,
} from '@ottla/client-core';
import type { CallRequest, CallResponse } from '@ottla/rpc';
import { attemptsPerRequest, leaderlessMsMax } from '../limits.ts';
import { NodeStream, type StreamEnd } from './node-stream.ts';
import { NodeStreams } from './node-streams.ts';
import type { Servers } from './servers.ts';

/** The content of a request. */
export type Ask = NonNullable<CallRequest['ask']>;
type CallResult = NonNullable<CallResponse['answer']>;
/** The response of a kind. */
export type ResultOf<Kind extends CallResult['kind']> = Extract<CallResult, { kind: Kind }>;

export interface CallOptions {
  /** The subject of an error message. */
  readonly about: string;
  /** Whether the request can safely be executed twice. */
  readonly repeatable: boolean;
  /** Identifies the request over several attempts. */
  readonly requestId?: string;
  /** The timeout of one attempt, if the request is repeatable. Default: a part of `requestTimeoutMs`. */
  readonly attemptMs?: number;
  /** The end of all attempts, on the monotonic clock; `Infinity`: no limit. Default: after `requestTimeoutMs`. */
  readonly untilMs?: number;
  /** Cancels the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** A response, and the time at which its request was sent. */
export interface Completed<Kind extends CallResult['kind']> {
  readonly result: ResultOf<Kind>;
  readonly sentMs: number;
}

type Attempt =
  | { readonly kind: 'responded'; readonly result: CallResult; readonly sentMs: number }
  | { readonly kind: 'failed'; readonly failure: Failure; readonly error: OttlaClientError };

/** The result of one attempt. Without a stream, nothing was sent. */
interface Sent {
  readonly stream: NodeStream | undefined;
  readonly sentMs: number;
  readonly end: StreamEnd;
}

export class Caller {
  readonly connection: Connection;
  readonly streams: NodeStreams;
  readonly #requestIdPrefix: string;
  #requests = 0;
  #isClosed = false;

  constructor(connection: Connection, servers: Servers) {
    this.connection = connection;
    this.streams = new NodeStreams(connection, servers);
    const { randomness } = connection.platform;
    this.#requestIdPrefix = [randomness.uint32(), randomness.uint32(), randomness.uint32()]
      .map((n) => n.toString(36))
      .join('-');
  }

  /** A unique request id. */
  newRequestId(): string {
    this.#requests += 1;
    return `${this.#requestIdPrefix}-${this.#requests}`;
  }

  /**
   * Repeats the request until there is a response of this kind. Rejects with a client error, or with the reason of the
   * signal.
   */
  async call<Kind extends CallResult['kind']>(kind: Kind, ask: Ask, options: CallOptions): Promise<Completed<Kind>> {
    const { retryBackoffMs, retryBackoffMaxMs, requestTimeoutMs } = this.connection.settings;
    const { timers, randomness } = this.connection.platform;
    const untilMs = options.untilMs ?? this.#nowMs() + requestTimeoutMs;
    let known: FailureOutcome = 'definitelyFailed';
    for (let attempts = 1; ; attempts += 1) {
      this.#throwIfClosed(options.about, known);
      const attempt = await this.#attempt(ask, options, untilMs);
      if (attempt.kind === 'responded') {
        if (attempt.result.kind !== kind) throw unexpectedResponse(options.about, attempt.result.kind);
        return { result: attempt.result as ResultOf<Kind>, sentMs: attempt.sentMs };
      }
      const decision = planRetry(attempt.failure, {
        attempts,
        retries: Number.MAX_SAFE_INTEGER,
        leftMs: untilMs - this.#nowMs(),
        backoffMs: retryBackoffMs,
        backoffMsMax: retryBackoffMaxMs,
        mayHaveTakenEffect: known === 'unknown',
        chance: randomness.uint32() / 2 ** 32,
      });
      known = decision.outcome;
      this.#throwIfClosed(options.about, known);
      if (decision.kind === 'fail' || (!options.repeatable && known === 'unknown'))
        throw known === 'unknown' ? asUnknown(attempt.error) : attempt.error;
      await wait(timers, decision.afterMs, options.signal);
      options.signal?.throwIfAborted();
    }
  }

  /** Rejects all requests in flight and all later ones. */
  close(): void {
    this.#isClosed = true;
    this.streams.close();
  }

  async #attempt(ask: Ask, options: CallOptions, untilMs: number): Promise<Attempt> {
    options.signal?.throwIfAborted();
    const { about } = options;
    const { stream, sentMs, end } = await this.#send(ask, options, untilMs);
    options.signal?.throwIfAborted();
    if (end.kind === 'failed') {
      if (stream !== undefined) this.#leaveIfFailing(stream, end);
      return {
        kind: 'failed',
        failure: { kind: 'call', error: end.error, sent: end.sent },
        error: errorOf(end, about),
      };
    }
    const { error, answer: result } = end.response;
    if (error !== undefined) {
      if (stream !== undefined && isElsewhere(error.code)) this.#refused(stream, error.code, sentMs, options);
      return { kind: 'failed', failure: { kind: 'code', code: error.code }, error: errorOfItem(error, about) };
    }
    if (result === undefined) throw unexpectedResponse(about, 'nothing');
    if (takesLeader(ask)) stream?.served(this.#nowMs());
    return { kind: 'responded', result, sentMs };
  }

  /** Decides from a failure whether to leave the node. */
  #leaveIfFailing(stream: NodeStream, { error, sent }: Extract<StreamEnd, { kind: 'failed' }>): void {
    if (error.code === 'deadlineExceeded') this.streams.suspect(stream);
    // Too many requests of this client are in flight. Another node would not change that.
    else if (sent || error.code !== 'resourceExhausted') this.streams.leave(stream);
  }

  /**
   * The node responds but cannot reach a metadata leader. Usually a new leader is elected soon. If the node remains
   * without one, it is probably partitioned. NOT_CONTROLLER means that the node has already waited for a leader, or that
   * it stops or was removed; a wait at each of two removed nodes would use up the timeout.
   */
  #refused(stream: NodeStream, code: number, sentMs: number, { attemptMs = Infinity }: CallOptions): void {
    const unservedMs = this.#nowMs() - stream.refused(sentMs);
    if (code === ErrorCode.NOT_CONTROLLER || unservedMs >= Math.min(leaderlessMsMax, attemptMs))
      this.streams.leave(stream);
  }

  /** Ends when the stream returns a result, the attempt times out, or the signal is aborted. */
  #send(ask: Ask, options: CallOptions, untilMs: number): Promise<Sent> {
    const { repeatable, requestId = '', attemptMs, signal } = options;
    const { requestTimeoutMs } = this.connection.settings;
    const ownMs = repeatable ? (attemptMs ?? Math.ceil(requestTimeoutMs / attemptsPerRequest)) : Infinity;
    const beganMs = this.#nowMs();
    const endMs = Math.min(untilMs, beganMs + Math.min(ownMs, requestTimeoutMs));
    return new Promise((resolve) => {
      let stream: NodeStream | undefined;
      let sentMs = beganMs;
      let isOver = false;
      const settle = (end: StreamEnd): void => {
        if (isOver) return;
        isOver = true;
        timer.cancel();
        forget?.();
        resolve({ stream, sentMs, end });
      };
      const fail = (error: RpcError): void => settle({ kind: 'failed', error, sent: stream !== undefined });
      const aborted = (): void => fail(new RpcError('cancelled', 'it was cancelled'));
      const late = (): void => fail(new RpcError('deadlineExceeded', 'no response in time'));
      const timer = this.connection.platform.timers.after(Math.max(0, endMs - beganMs), late);
      const forget = signal && whenAborted(this.connection.platform.timers, signal, aborted);
      if (endMs <= beganMs) {
        late();
        return;
      }
      detach(
        this.connection.platform.timers,
        this.streams.ready().then((ready) => {
          if (isOver) return;
          if (!(ready instanceof NodeStream)) {
            fail(ready);
            return;
          }
          stream = ready;
          sentMs = this.#nowMs();
          stream.send({ requestId, ask }, Math.max(1, endMs - sentMs), settle);
        }),
      );
    });
  }

  #throwIfClosed(about: string, outcome: FailureOutcome): void {
    if (this.#isClosed) throw new ClosedError(`${about}: the client was closed`, { outcome });
  }

  #nowMs(): number {
    return this.connection.platform.clock.monotonicMs();
  }
}

/** Whether another node may succeed. If the node is only busy, the client waits for it. */
function isElsewhere(code: number): boolean {
  return code !== ErrorCode.THROTTLING_QUOTA_EXCEEDED && (errorByCode(code)?.retriable ?? false);
}

/** Whether the request requires the metadata leader. */
function takesLeader({ value }: Ask): boolean {
  return !('stale' in value && value.stale);
}

function errorOf({ error, sent }: Extract<StreamEnd, { kind: 'failed' }>, about: string): OttlaClientError {
  const reported = errorOfRpc(error, about);
  if (sent || reported.outcome === 'definitelyFailed') return reported;
  return new ConnectionFailedError(`${about}: no node accepted it: ${error.message}`, {
    cause: error,
    outcome: 'definitelyFailed',
  });
}

/** The last attempt had no effect, but an earlier one may have had. */
function asUnknown(error: OttlaClientError): OttlaClientError {
  if (error.outcome === 'unknown') return error;
  const { message, kafkaError, retriable } = error;
  const details = { cause: error, kafkaError, retriable, outcome: 'unknown' } as const;
  if (error.code === 'connectionFailed') return new ConnectionFailedError(message, details);
  return error.code === 'timedOut' ? new TimedOutError(message, details) : new RequestFailedError(message, details);
}

function unexpectedResponse(about: string, kind: string): OttlaClientError {
  return errorOfRpc(new RpcError('internal', `the node returned ${kind}, which was not requested`), about);
}
