/** The network between clients and nodes, on which a test can lose messages in flight. */
import {
  type RpcChannel,
  RpcError,
  type RpcMethod,
  type RpcNetwork,
  type RpcStream,
  type RpcStreamHandler,
  type Timers,
} from '@ottla/base';

export class Wire implements RpcNetwork {
  /** Requests of clients are lost. */
  losesRequests = false;
  /** Responses of nodes are lost. */
  losesResponses = false;
  /** The number of next streams that nodes refuse before they begin, as a stopping node does. */
  refusesStreams = 0;
  /** The latency of responses. */
  responseDelayMs = 0;
  /** The number of streams that clients have opened, by the path of the method. */
  readonly opened = new Map<string, number>();
  readonly #network: RpcNetwork;
  readonly #timers: Timers;
  readonly #open = new Set<() => void>();

  constructor(network: RpcNetwork, timers: Timers) {
    this.#network = network;
    this.#timers = timers;
  }

  listen: RpcNetwork['listen'] = (options, registrations) => this.#network.listen(options, registrations);

  channel: RpcNetwork['channel'] = (options) => {
    const channel = this.#network.channel(options);
    return {
      unary: (method, request, callOptions) => channel.unary(method, request, callOptions),
      close: () => channel.close(),
      open: (method, handler, callOptions) => this.#between(channel, method, handler, callOptions),
    };
  };

  /** All open streams fail, and the clients do not know which messages have arrived. */
  break(): void {
    for (const lose of [...this.#open]) this.#timers.soon(lose);
  }

  #between<Request, Response>(
    channel: RpcChannel,
    method: RpcMethod<Request, Response>,
    handler: RpcStreamHandler<Response>,
    options: Parameters<RpcChannel['open']>[2],
  ): RpcStream<Request> {
    this.opened.set(method.path, (this.opened.get(method.path) ?? 0) + 1);
    if (this.refusesStreams > 0) {
      this.refusesStreams -= 1;
      this.#timers.soon(() =>
        handler.failed(new RpcError('unavailable', 'the stream was refused', { isUnprocessed: true })),
      );
      return { write: () => true, pause: ignore, resume: ignore, end: ignore, abort: ignore };
    }
    const over = (): void => void this.#open.delete(lose);
    const stream = channel.open(
      method,
      {
        message: (message) => {
          if (this.losesResponses) return;
          if (this.responseDelayMs === 0) handler.message(message);
          else this.#timers.after(this.responseDelayMs, () => handler.message(message));
        },
        drained: () => handler.drained(),
        ended: () => {
          over();
          handler.ended();
        },
        failed: (error) => {
          over();
          handler.failed(error);
        },
      },
      options,
    );
    const lose = (): void => {
      over();
      const error = new RpcError('unavailable', 'the connection was lost');
      stream.abort(error);
      handler.failed(error);
    };
    this.#open.add(lose);
    return {
      write: (message, released) => this.losesRequests || stream.write(message, released),
      pause: () => stream.pause(),
      resume: () => stream.resume(),
      end: () => stream.end(),
      abort: (error) => {
        over();
        stream.abort(error);
      },
    };
  }
}

function ignore(): void {
  // The stream has no other side.
}
