/**
 * Serves a unary call: measures it, counts it against the client's quotas, and delays the response if the client
 * exceeds one. A unary call has no stream that could be paused instead.
 *
 * The response is delayed here, after the handler is done, so that no request memory is held meanwhile.
 */
import {
  type RpcCallInfo,
  type RpcError,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
  type Timer,
} from '@ottla/base';
import type { Caller } from '@ottla/login';
import { serveUnary } from '@ottla/rpc';
import { resumeCall } from './guarded.ts';
import { heldResponseMsMax } from './limits.ts';
import { callerOf, type GrpcListenerParts } from './listener-parts.ts';
import { costOfProduced, costOfWork } from './quota-costs.ts';

/** The function that serves such a call. */
export type UnaryCall<Request, Response> = (
  parts: GrpcListenerParts,
  caller: Caller,
  request: Request,
) => Promise<Response>;

/** Registers a method. `producedBytes` returns the size of the records in a request. */
export function unary<Request, Response>(
  parts: GrpcListenerParts,
  method: RpcMethod<Request, Response>,
  serveCall: UnaryCall<Request, Response>,
  producedBytes: (request: Request) => number = () => 0,
): RpcRegistration {
  const name = method.path.slice(method.path.lastIndexOf('/') + 1);
  const inner = serveUnary(method, (request, call) =>
    parts.metrics.unary(name, () => serveCall(parts, callerOf(parts, call), request)),
  );
  return serve(method, (stream, call) => {
    const held = new HeldResponse({ parts, path: method.path, stream, deadlineMs: call.deadlineMs });
    return new ChargedCall({ parts, call, held, producedBytes, inner: inner.handler(held, call) });
  });
}

/** Registers some methods of the listener. */
export type Calls = (parts: GrpcListenerParts) => RpcRegistration[];

/** Serves the unary methods of `service` with the functions of the same names, which get their types from it. */
export function unaryCalls<Service extends Readonly<Record<string, object>>>(
  service: Service,
  calls: NoInfer<{ readonly [Name in keyof Service]?: CallOf<Service[Name]> }>,
): Calls {
  const named = Object.entries(calls) as [string, UnaryCall<unknown, unknown>][];
  return (parts) => named.map(([name, call]) => unary(parts, service[name] as RpcMethod<unknown, unknown>, call));
}

type CallOf<Method> = Method extends RpcMethod<infer Request, infer Response> ? UnaryCall<Request, Response> : never;

/** A `ChargedCall` charges its request to the client's quotas, and delays the response (`held`) by the throttle time. */
interface ChargedCallParts<Request> {
  readonly parts: GrpcListenerParts;
  readonly call: RpcCallInfo;
  readonly held: HeldResponse<unknown>;
  readonly producedBytes: (request: Request) => number;
  readonly inner: RpcStreamHandler<unknown>;
}

class ChargedCall<Request> implements RpcStreamHandler<Request> {
  readonly #call: ChargedCallParts<Request>;

  constructor(call: ChargedCallParts<Request>) {
    this.#call = call;
  }

  message(request: Request): void {
    const { parts, call, held, producedBytes, inner } = this.#call;
    const caller = callerOf(parts, call);
    held.hold(costOfProduced(parts, caller, parts.admission.quotas.isActive ? producedBytes(request) : 0));
    held.hold(costOfWork(parts, caller, () => inner.message(request)));
  }

  drained(): void {
    this.#call.inner.drained();
  }

  ended(): void {
    this.#call.inner.ended();
  }

  /** The server is shutting down: delayed responses are sent immediately. */
  closing(): void {
    this.#call.held.holdNoMore();
    this.#call.inner.closing?.();
  }

  failed(error: RpcError): void {
    this.#call.held.drop();
    this.#call.inner.failed(error);
  }
}

/** The collaborators of a held response, and the deadline of its call. */
interface HeldResponseParts<Response> {
  readonly parts: GrpcListenerParts;
  readonly path: string;
  readonly stream: RpcStream<Response>;
  readonly deadlineMs: number | undefined;
}

/** The server's side of the stream, which delays the response. */
class HeldResponse<Response> implements RpcStream<Response> {
  readonly #path: string;
  readonly #stream: RpcStream<Response>;
  readonly #platform: GrpcListenerParts['platform'];
  readonly #arrivedMs: number;
  readonly #deadlineMs: number;
  #holdMs = 0;
  #holds = true;
  #response: Response | undefined;
  #release: (() => void) | undefined;
  #timer: Timer | undefined;

  constructor({ parts, path, stream, deadlineMs }: HeldResponseParts<Response>) {
    this.#path = path;
    this.#stream = stream;
    this.#platform = parts.platform;
    this.#arrivedMs = parts.platform.clock.monotonicMs();
    this.#deadlineMs = deadlineMs ?? Infinity;
  }

  /** Delays the response by this many milliseconds, or longer if an earlier delay lasts longer. */
  hold(ms: number): void {
    this.#holdMs = Math.max(this.#holdMs, Math.min(ms, heldResponseMsMax));
  }

  /** Sends the response immediately, or as soon as it is there. */
  holdNoMore(): void {
    this.#holds = false;
    this.#timer?.cancel();
    this.#release?.();
  }

  /** The call has ended without a response. */
  drop(): void {
    this.#timer?.cancel();
    this.#release = undefined;
    this.#response = undefined;
  }

  write(response: Response): boolean {
    this.#response = response;
    return true;
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  end(): void {
    this.#releaseLater(() => {
      if (this.#response !== undefined) this.#stream.write(this.#response);
      this.#stream.end();
    });
  }

  abort(error: RpcError): void {
    this.#releaseLater(() => this.#stream.abort(error));
  }

  #releaseLater(release: () => void): void {
    const { clock, timers, logger } = this.#platform;
    const leftMs = this.#deadlineMs - (clock.monotonicMs() - this.#arrivedMs);
    const holdMs = this.#holds ? Math.min(this.#holdMs, leftMs / 2) : 0;
    if (holdMs <= 0) {
      release();
      return;
    }
    this.#release = () => {
      this.#release = undefined;
      release();
    };
    const call = { path: this.#path, stream: this.#stream, failed: () => this.drop() };
    this.#timer = timers.after(holdMs, () => {
      resumeCall(logger, call, () => this.#release?.());
    });
  }
}
