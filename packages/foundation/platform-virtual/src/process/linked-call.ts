/** Both sides of a simulated gRPC call between two hosts. Each event passes through `arrive`, which lets the virtual link delay it. */
import { RpcError, type RpcStream, type RpcStreamHandler, type Timer, type Timers } from '@ottla/base';
import type { Life } from './life.ts';

/** The way of a call, and the process that has made it. */
export interface CallRoute {
  readonly from: string;
  readonly to: string;
  readonly life: Life;
  readonly silenceMsMax: number;
}

export interface LinkedCallPorts {
  readonly timers: Timers;
  /** Runs an event from the server at the client. */
  readonly arrive: (event: () => void) => void;
  readonly over: () => void;
}

/** Holds messages back while their receiver has paused the stream. */
class Inbox {
  #isPaused = false;
  #waiting: (() => void)[] = [];

  take(event: () => void): void {
    if (this.#isPaused || this.#waiting.length > 0) this.#waiting.push(event);
    else event();
  }

  pause(): void {
    this.#isPaused = true;
  }

  /** The receiver is still in its own call, so the messages follow later. */
  resume(timers: Pick<Timers, 'after'>): void {
    this.#isPaused = false;
    if (this.#waiting.length === 0) return;
    timers.after(0, () => {
      while (!this.#isPaused) {
        const event = this.#waiting.shift();
        if (event === undefined) return;
        event();
      }
    });
  }
}

/** The stream as its owner sees it: a pause holds the messages back in the inbox, not in the network. */
function pausing<Message>(stream: RpcStream<Message>, inbox: Inbox, timers: Pick<Timers, 'after'>): RpcStream<Message> {
  return {
    write: (message, released) => stream.write(message, released),
    pause: () => inbox.pause(),
    resume: () => inbox.resume(timers),
    end: () => stream.end(),
    abort: (error) => stream.abort(error),
  };
}

/** The client's side. */
export class LinkedCall {
  readonly route: CallRoute;
  readonly #ports: LinkedCallPorts;
  readonly #inbox = new Inbox();
  #fail: (error: RpcError) => void = () => undefined;
  #abort: (error: RpcError) => void = () => undefined;
  #deadline: Timer | undefined;
  #isOver = false;

  constructor(route: CallRoute, ports: LinkedCallPorts) {
    this.route = route;
    this.#ports = ports;
  }

  /** Opens the call through `connect`. The server's events reach `handler` over the link, and none does after the call has ended. */
  open<Request, Response>(
    handler: RpcStreamHandler<Response>,
    deadlineMs: number | undefined,
    connect: (handler: RpcStreamHandler<Response>) => RpcStream<Request>,
  ): RpcStream<Request> {
    const { timers, arrive } = this.#ports;
    this.#fail = (error) => {
      handler.failed(error);
    };
    const last = (event: () => void): void => {
      if (this.#isOver) return;
      this.#end();
      event();
    };
    const inOrder = (event: () => void): void => arrive(() => this.#inbox.take(event));
    const stream = connect({
      message: (message) => {
        inOrder(() => {
          if (!this.#isOver) handler.message(message);
        });
      },
      drained: this.route.life.call(() => {
        if (!this.#isOver) handler.drained();
      }),
      ended: () => inOrder(() => last(() => handler.ended())),
      failed: (error) => arrive(() => last(() => handler.failed(error))),
    });
    this.#abort = (error) => {
      stream.abort(error);
    };
    // The response may be on its way, so the client has a deadline of its own.
    if (deadlineMs !== undefined)
      this.#deadline = timers.after(deadlineMs, () => {
        this.#breakWith(new RpcError('deadlineExceeded', `no answer from ${this.route.to} in ${deadlineMs} ms`));
      });
    return {
      ...pausing(stream, this.#inbox, timers),
      abort: (error) => {
        if (!this.#isOver) this.#end();
        stream.abort(error);
      },
    };
  }

  /** The connection is lost: both sides notice it. */
  break(reason: string): void {
    this.#breakWith(new RpcError('unavailable', reason));
  }

  #breakWith(error: RpcError): void {
    if (this.#isOver) return;
    this.#end();
    this.#abort(error);
    this.route.life.run(() => {
      this.#fail(error);
    });
  }

  #end(): void {
    this.#isOver = true;
    this.#deadline?.cancel();
    this.#ports.over();
  }
}

/** The process that serves a call. */
export interface ServerPorts {
  readonly timers: Pick<Timers, 'after'>;
  readonly life: Life;
  /** Runs an event from the client at the server. */
  readonly arrive: (event: () => void) => void;
}

/** The server's side. It passes the client's events to the handler of `serve` when they arrive, and holds messages while it pauses. */
export function servedCall(
  stream: RpcStream<unknown>,
  { timers, life, arrive }: ServerPorts,
  serve: (stream: RpcStream<unknown>) => RpcStreamHandler<unknown>,
): RpcStreamHandler<unknown> {
  const inbox = new Inbox();
  let isOver = false;
  const handler = serve(pausing(stream, inbox, timers));
  const inOrder = (event: () => void): void => arrive(() => inbox.take(event));
  const unlessOver = (event: () => void) => (): void => {
    if (!isOver) event();
  };
  return {
    message: (message, bufferRef) => {
      // The message may have to wait.
      bufferRef?.retain();
      inOrder(() => {
        if (!isOver) handler.message(message, bufferRef);
        bufferRef?.release();
      });
    },
    drained: life.call(unlessOver(() => handler.drained())),
    ended: () => inOrder(unlessOver(() => handler.ended())),
    failed: (error) => {
      arrive(() => {
        if (isOver) return;
        isOver = true;
        handler.failed(error);
      });
    },
    closing: life.call(unlessOver(() => handler.closing?.())),
  };
}
