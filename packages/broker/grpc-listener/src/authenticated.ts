/**
 * Gives each gRPC call its caller before its handler begins. No message is read until then. The call ends when the login
 * ends or the caller loses a right, or when the site closes and the call is only for the primary.
 */

import type { Admission } from '@ottla/admission';
import {
  assert,
  type BufferRef,
  ErrorCode,
  plainHost,
  type RpcCallInfo,
  RpcError,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  type Timer,
  type Timers,
} from '@ottla/base';
import { type Authentication, type Caller, type Client, type Principal, refused, type TrackedCall } from '@ottla/login';
import {
  asRpcError,
  changedClusterRefusal,
  coordinationService,
  keysService,
  logService,
  messagesService,
  notPrimaryRefusal,
  otherClusterRefusal,
  queuesService,
  transactionsService,
} from '@ottla/rpc';
import { expiredCallsMsMax } from './limits.ts';
import type { SiteChecks } from './site-checks.ts';

// Only this process can set it, because no message can contain a symbol.
const callerKey = Symbol('caller');

interface MarkedCall extends RpcCallInfo {
  readonly [callerKey]?: Caller;
}

/** The same call from a caller that was authenticated elsewhere, for example by the HTTP listener. */
export function withCaller(call: RpcCallInfo, caller: Caller): RpcCallInfo {
  const marked: MarkedCall = { ...call, [callerKey]: caller };
  return marked;
}

/** The caller of a call that has passed `authenticated`. */
export function knownCaller(call: RpcCallInfo): Caller {
  const caller = (call as MarkedCall)[callerKey];
  assert(caller !== undefined, 'a handler gets only authenticated calls');
  return caller;
}

/** The same method for authenticated callers only. Without `siteChecks`, each site serves each call. */
export function authenticated(
  registration: RpcRegistration,
  admission: Admission,
  timers: Timers,
  siteChecks?: SiteChecks,
): RpcRegistration {
  const parts = { admission, registration, timers, siteChecks };
  return { ...registration, handler: (stream, call) => new AuthenticatedCall(parts, stream, call) };
}

function authenticate({ authenticator }: Admission, call: MarkedCall): Authentication | Promise<Authentication> {
  const { [callerKey]: caller, security, metadata } = call;
  if (caller !== undefined) return { caller };
  if (security === undefined) return refused('The listener has no security protocol.');
  return authenticator.authenticateSoon({ ...clientOf(call, security), authorization: metadata.get('authorization') });
}

export function clientOf({ peer, metadata, listener }: RpcCallInfo, security: Client['security']): Client {
  // The library writes an IPv6 address without brackets, so the port follows the last colon.
  const [, host = peer, port] = /^\[?(.*?)\]?:(\d+)$/.exec(peer) ?? [];
  return {
    listener: 'grpc',
    security,
    host: plainHost(host),
    port: port === undefined ? undefined : Number(port),
    clientId: metadata.get('ottla-client-id'),
    through: listener,
  };
}

interface MethodParts {
  readonly admission: Admission;
  readonly registration: RpcRegistration;
  readonly timers: Timers;
  readonly siteChecks: SiteChecks | undefined;
}

/** The streams whose requests change something. Those that only read end immediately with their token. */
const writingPaths: ReadonlySet<string> = new Set([
  coordinationService.call.path,
  keysService.appendToKeys.path,
  logService.produce.path,
  messagesService.publish.path,
  queuesService.work.path,
  transactionsService.transact.path,
]);

/** waiting for the login → open → (draining) → over. */
class AuthenticatedCall implements RpcStreamHandler<unknown> {
  readonly #admission: Admission;
  readonly #registration: RpcRegistration;
  readonly #timers: Timers;
  readonly #stream: RpcStream<unknown>;
  readonly #call: RpcCallInfo;
  readonly #siteChecks: SiteChecks | undefined;
  /** Set if the call is only for the primary, or not for a drill. */
  readonly #whyNotPrimary: ReturnType<SiteChecks['roleCheck']>;
  #inner: RpcStreamHandler<unknown> | undefined;
  #tracked: TrackedCall | undefined;
  #drainTimer: Timer | undefined;
  /** The status with which a draining stream ends. It tells the client to get a new token. */
  #drainStatus: RpcError | undefined;
  /** The user of a unary call. Its login is checked again when the request arrives, because a client can delay that. */
  #unaryPrincipal: Principal | undefined;
  #hasEnded = false;
  #isOver = false;

  constructor(parts: MethodParts, stream: RpcStream<unknown>, call: RpcCallInfo) {
    const { admission, registration, timers, siteChecks } = parts;
    this.#siteChecks = siteChecks;
    this.#whyNotPrimary = siteChecks?.roleCheck(call);
    this.#admission = admission;
    this.#registration = registration;
    this.#timers = timers;
    this.#stream = stream;
    this.#call = call;
    if (admission.openCalls.refusal !== undefined) {
      this.#abort(admission.openCalls.refusal);
      return;
    }
    const result = authenticate(admission, call);
    if (!('then' in result)) {
      this.#begin(result);
      return;
    }
    stream.pause();
    result
      .then((later) => {
        if (this.#isOver) return;
        if (later.refusal === undefined) stream.resume();
        this.#begin(later);
        if (this.#hasEnded) this.#inner?.ended();
      })
      .catch((thrown: unknown) => this.#abort(asRpcError(thrown)));
  }

  /** Starts the handler once the login is decided. Aborts the call instead if the login has failed or ended, or if this site refuses it. */
  #begin({ caller, refusal }: Authentication): void {
    if (refusal !== undefined) {
      const kafkaCode = refusal.isRetriable ? undefined : ErrorCode.SASL_AUTHENTICATION_FAILED;
      this.#abort(
        new RpcError(refusal.isRetriable ? 'unavailable' : 'unauthenticated', refusal.message, { kafkaCode }),
      );
      return;
    }
    const { authenticator, openCalls } = this.#admission;
    const ended = authenticator.endOf(caller.principal);
    if (ended !== undefined) {
      this.#abort(ended);
      return;
    }
    this.#call.loggedIn?.();
    // Check the site only after the login, because the refusal reveals the addresses of the other site.
    const elsewhere = this.#siteRefusal();
    if (elsewhere !== undefined) {
      this.#abort(elsewhere);
      return;
    }
    // A unary call that has begun its work may complete, so that its client knows the result.
    const isUnary = this.#registration.method.kind === 'unary';
    const siteEnd = this.#whyNotPrimary && (() => this.#siteEnd());
    const openCall = isUnary
      ? undefined
      : openCalls.open(caller.principal, (error) => this.#endOrDrain(error), siteEnd);
    this.#tracked = openCall;
    this.#unaryPrincipal = isUnary ? caller.principal : undefined;
    const stream = openCall === undefined ? this.#stream : this.#innerStream();
    try {
      this.#inner = this.#registration.handler(stream, withCaller(this.#call, { ...caller, openCall }));
    } catch (thrown) {
      this.#abort(asRpcError(thrown));
    }
  }

  #siteRefusal(): RpcError | undefined {
    const notPrimary = this.#whyNotPrimary?.();
    if (notPrimary !== undefined) return notPrimaryRefusal(notPrimary);
    const otherCluster = this.#siteChecks?.whyOtherCluster(this.#call);
    if (otherCluster !== undefined) return otherClusterRefusal(otherCluster);
    const changed = this.#siteChecks?.whyChanged(this.#call);
    return changed === undefined ? undefined : changedClusterRefusal(changed);
  }

  /** The error that ends an open stream when the site stops being primary. It is not a refusal: requests in flight may have succeeded. */
  #siteEnd(): RpcError | undefined {
    const reason = this.#whyNotPrimary?.();
    return reason === undefined ? undefined : new RpcError('unavailable', reason);
  }

  #innerStream(): RpcStream<unknown> {
    const stream = this.#stream;
    return {
      write: (message, released) => stream.write(message, released),
      pause: () => stream.pause(),
      resume: () => stream.resume(),
      end: () => {
        this.#release();
        if (this.#drainStatus === undefined) stream.end();
        else stream.abort(this.#drainStatus);
      },
      abort: (error) => {
        this.#release();
        stream.abort(this.#drainStatus ?? error);
      },
    };
  }

  /**
   * The login or a right has ended, or the site has closed. The expiry of a token, which has no Kafka code, is routine. So a stream
   * that writes is drained as at a shutdown: it begins no more requests, and completes the begun ones. Otherwise a worker, for example,
   * could not tell whether the outcomes of its jobs were stored.
   *
   * Clients cannot repeat a change of a coordination key whose result is unknown. That stream is also drained at a switch of sites,
   * and it ends with success, which tells them that the remaining requests had no effect.
   */
  #endOrDrain(error: RpcError): void {
    const { path } = this.#registration.method;
    const isCoordination = path === coordinationService.call.path;
    const drains = error.code === 'unauthenticated' ? writingPaths.has(path) : isCoordination;
    if (error.kafkaCode !== undefined || !drains) {
      this.#abort(error);
      return;
    }
    if (!isCoordination) this.#drainStatus = error;
    this.#drainTimer = this.#timers.after(expiredCallsMsMax, () => this.#abort(error));
    this.#inner?.closing?.();
  }

  #release(): void {
    this.#tracked?.close();
    this.#drainTimer?.cancel();
  }

  #abort(error: RpcError): void {
    this.#stream.pause();
    this.#stream.abort(error);
    this.failed(error);
  }

  message(message: unknown, bufferRef?: BufferRef): void {
    const ended = this.#unaryPrincipal && this.#admission.authenticator.endOf(this.#unaryPrincipal);
    if (ended === undefined) this.#inner?.message(message, bufferRef);
    else this.#abort(ended);
  }

  drained(): void {
    this.#inner?.drained();
  }

  ended(): void {
    this.#hasEnded = true;
    this.#inner?.ended();
  }

  closing(): void {
    if (this.#inner === undefined) this.#abort(new RpcError('unavailable', 'The node is stopping.'));
    else this.#inner.closing?.();
  }

  failed(error: RpcError): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#release();
    this.#inner?.failed(error);
  }
}
