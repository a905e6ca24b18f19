/** A channel whose calls carry the client's login. A call that needs a new token begins when the token is there. */
import { type MessageCodec, type RpcChannel, RpcError, type RpcNetwork, type RpcStream } from '@ottla/base';
import { asRpcError, unaryCall } from '@ottla/rpc';
import { intercept } from '../intercept.ts';
import type { ClientLogin } from './client-login.ts';

/** The same network, whose channels use the login, if there is one. */
export function withLogin(rpc: RpcNetwork, login: ClientLogin | undefined): RpcNetwork {
  if (login === undefined) return rpc;
  return {
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (options) => loggedInChannel(rpc.channel(options), login),
  };
}

function loggedInChannel(channel: RpcChannel, login: ClientLogin): RpcChannel {
  const loggedIn: RpcChannel = {
    unary: (method, request, options = {}) => unaryCall(loggedIn, method, request, options),
    open: (method, handler, options = {}) => {
      const begin = (authorization: string, isNew: boolean) =>
        intercept(channel, () => ({
          metadata: { authorization },
          failed: (error) => login.failure(error, authorization, isNew),
        })).open(method, handler, options);
      const header = login.header();
      if (typeof header === 'string') return begin(header, false);
      const waiting = new WaitingStream(method.request);
      // oxlint-disable-next-line ottla/contained-callbacks -- the handler is contained, and `abort` only sets a field
      header
        .then((later) => {
          if (!waiting.isAborted && waiting.attach(begin(later, true))) handler.drained();
        })
        .catch((thrown: unknown) => {
          if (waiting.isAborted) return;
          waiting.abort(new RpcError('cancelled', 'the call did not begin'));
          handler.failed(asRpcError(thrown));
        });
      return waiting;
    },
    close: () => channel.close(),
  };
  return loggedIn;
}

/** Keeps what is done to a stream until the stream exists. */
class WaitingStream<Request> implements RpcStream<Request> {
  isAborted = false;
  readonly #codec: MessageCodec<Request>;
  #stream: RpcStream<Request> | undefined;
  readonly #messages: Uint8Array[] = [];
  #isPaused = false;
  #isEnded = false;

  constructor(codec: MessageCodec<Request>) {
    this.#codec = codec;
  }

  /** Returns whether a writer waits for `drained` and may go on. */
  attach(stream: RpcStream<Request>): boolean {
    this.#stream = stream;
    if (this.#isPaused) stream.pause();
    let mayGoOn = false;
    for (const bytes of this.#messages.splice(0)) mayGoOn = stream.write(this.#codec.decode(bytes));
    if (this.#isEnded) stream.end();
    return mayGoOn;
  }

  write(message: Request, released?: () => void): boolean {
    if (this.#stream !== undefined) return this.#stream.write(message, released);
    // The caller may change the message after this returns.
    if (!this.isAborted) this.#messages.push(this.#codec.encode(message));
    released?.();
    return false;
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#stream?.resume();
  }

  end(): void {
    this.#isEnded = true;
    this.#stream?.end();
  }

  abort(error: RpcError): void {
    this.isAborted = true;
    this.#stream?.abort(error);
  }
}
