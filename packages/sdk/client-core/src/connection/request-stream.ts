/**
 * A stream with many concurrent requests, which are matched to their responses by correlation id. It opens at its first
 * use, and again after a failure. A failure rejects all waiting requests, and it is unknown whether the server has
 * processed them.
 */
import {
  type RpcCallOptions,
  RpcError,
  type RpcStream,
  type RpcStreamHandler,
  type Timer,
  type Timers,
} from '@ottla/base';
import { classifyFailure } from '../errors/call-failure.ts';
import { streamRequestsMax } from '../limits.ts';
import { StreamBudget, type StreamBudgetOptions } from './stream-budget.ts';

export interface Correlated {
  readonly correlationId: number;
}

/** The result of a request. `sent`: it may have reached the server. Called once, and never during `send`. */
export interface RequestEnd<Response> {
  responded(response: Response): void;
  failed(error: RpcError, sent: boolean): void;
}

interface Waiting<Response> {
  readonly end: RequestEnd<Response>;
  readonly timer: Timer;
  readonly bytes: number;
}

/** Opens a stream for requests and responses. */
export type OpensStream<Request, Response> = (
  handler: RpcStreamHandler<Response>,
  options: RpcCallOptions,
) => RpcStream<Request>;

/**
 *   idle ──request──▶ open ──budget used up──▶ draining ──all responses received──▶ open, on a new stream
 *
 * After a failure it is idle again. Draining keeps the order of requests, which a producer's sequence numbers need.
 */
export class RequestStream<Request extends Correlated, Response extends Correlated> {
  readonly #openStream: OpensStream<Request, Response>;
  readonly #timers: Timers;
  readonly #metadata: ReadonlyMap<string, string>;
  /** Allows the stream to read byte strings later. It does nothing, because the response shows that they were read. */
  readonly #onRequestRead: (() => void) | undefined;
  readonly #endsWhenDrained: boolean;
  readonly #timesOutAlone: boolean;
  readonly #waiting = new Map<number, Waiting<Response>>();
  /** The requests of `#waiting` that are held for the next stream, in order. Empty unless it is draining. */
  readonly #held = new Map<number, Request>();
  readonly #budget: StreamBudget;
  readonly #bytesOf: ((request: Request) => number) | undefined;
  #stream: RpcStream<Request> | undefined;
  /** Events of streams with a lower number are ignored: a drained stream ends after its successor has opened. */
  #streamNumber = 0;
  #nextId = 1;
  #writable = true;
  #onWritable: (() => void) | undefined;
  readonly #onStreamEnd: (() => void) | undefined;

  constructor(
    opens: OpensStream<Request, Response>,
    options: {
      readonly timers: Timers;
      readonly clientId: string;
      readonly drained?: () => void;
      /**
       * The server ends the stream only after it has responded to everything that it began. So the remaining requests had
       * no effect.
       */
      readonly endsWhenDrained?: boolean;
      /** If a request times out, only that request fails. Without this option, the whole stream is closed. */
      readonly timesOutAlone?: boolean;
      /**
       * The stream need not copy the byte strings of a request. They must not change before its response, or ever if it
       * fails.
       */
      readonly lendsRequests?: boolean;
      /** The open stream has ended, even if no request was waiting. The next request opens another one. */
      readonly over?: () => void;
      /** For streams that write. Without it, a stream is used until it fails. */
      readonly budget?: StreamBudgetOptions<Request> | undefined;
    },
  ) {
    this.#openStream = opens;
    this.#timers = options.timers;
    this.#metadata = new Map([['ottla-client-id', options.clientId]]);
    this.#onWritable = options.drained;
    this.#onStreamEnd = options.over;
    this.#budget = new StreamBudget(options.budget);
    this.#bytesOf = options.budget?.bytesOf;
    this.#onRequestRead = options.lendsRequests === true ? () => undefined : undefined;
    this.#endsWhenDrained = options.endsWhenDrained ?? false;
    this.#timesOutAlone = options.timesOutAlone ?? false;
  }

  /** The number of requests without a response. */
  get inFlight(): number {
    return this.#waiting.size;
  }

  /** False while the connection accepts no more data. `drained` reports when to continue. */
  get writable(): boolean {
    return this.#writable;
  }

  /**
   * Sends `make(correlationId)`. Without a response within `timeoutMs` it fails, either with the whole stream or alone
   * (`timesOutAlone`).
   */
  send(make: (correlationId: number) => Request, timeoutMs: number, end: RequestEnd<Response>): void {
    const id = this.#nextId++;
    if (this.#waiting.size >= streamRequestsMax) {
      this.#timers.soon(() =>
        end.failed(new RpcError('resourceExhausted', 'Too many requests wait for this node.'), false),
      );
      return;
    }
    try {
      const request = make(id);
      const bytes = this.#bytesOf?.(request) ?? 0;
      const timer = this.#timers.after(timeoutMs, () => this.#timedOut(id, timeoutMs));
      const waiting = { end, timer, bytes };
      this.#waiting.set(id, waiting);
      this.#budget.offered(bytes);
      if (this.#held.size === 0 && this.#budget.fits(bytes)) this.#write(id, request, waiting);
      else this.#held.set(id, request);
    } catch (thrown) {
      this.#rejectUnsent(id, end, thrown);
    }
    this.#replaceIfDrained();
  }

  /** Rejects all waiting requests. */
  close(error: RpcError = new RpcError('cancelled', 'the client was closed')): void {
    this.#stream?.abort(error);
    this.#fail(error);
  }

  #write(id: number, request: Request, { end, bytes }: Waiting<Response>): void {
    try {
      this.#stream ??= this.#open();
      this.#writable = this.#stream.write(request, this.#onRequestRead);
      this.#budget.sent(bytes);
    } catch (thrown) {
      this.#rejectUnsent(id, end, thrown);
    }
  }

  #rejectUnsent(id: number, end: RequestEnd<Response>, thrown: unknown): void {
    this.#forget(id);
    const error = thrown instanceof RpcError ? thrown : new RpcError('internal', String(thrown), { cause: thrown });
    this.#timers.soon(() => end.failed(error, false));
  }

  #replaceIfDrained(): void {
    if (this.#held.size === 0 || this.#held.size < this.#waiting.size) return;
    const drained = this.#stream;
    this.#leaveStream();
    drained?.end();
    for (const [id, request] of this.#held) {
      const waiting = this.#waiting.get(id) as Waiting<Response>;
      if (!this.#budget.fits(waiting.bytes)) return;
      this.#held.delete(id);
      this.#write(id, request, waiting);
    }
  }

  #leaveStream(): void {
    this.#stream = undefined;
    this.#streamNumber += 1;
    this.#writable = true;
    this.#budget.startNext();
  }

  #open(): RpcStream<Request> {
    const number = this.#streamNumber;
    const ends = (error: RpcError, mayHaveBegun = true): void => {
      if (number !== this.#streamNumber) return;
      if (!error.isUnprocessed && classifyFailure(error).kind === 'broken') this.#budget.broke();
      this.#fail(error, mayHaveBegun);
      this.#onStreamEnd?.();
    };
    return this.#openStream(
      {
        message: (response) => this.#received(response),
        drained: () => {
          if (number !== this.#streamNumber) return;
          this.#writable = true;
          this.#onWritable?.();
        },
        ended: () => ends(new RpcError('unavailable', 'the server ended the stream'), !this.#endsWhenDrained),
        failed: (error) => ends(error),
      },
      { metadata: this.#metadata, isUpload: this.#budget.isUpload },
    );
  }

  #received(response: Response): void {
    const waiting = this.#forget(response.correlationId);
    if (waiting === undefined) return;
    this.#budget.responded(waiting.bytes);
    waiting.end.responded(response);
    this.#replaceIfDrained();
  }

  #forget(id: number): Waiting<Response> | undefined {
    const waiting = this.#waiting.get(id);
    waiting?.timer.cancel();
    this.#waiting.delete(id);
    this.#held.delete(id);
    return waiting;
  }

  #timedOut(id: number, timeoutMs: number): void {
    const error = new RpcError('deadlineExceeded', `no response within ${timeoutMs} ms`);
    const sent = !this.#held.has(id);
    if (this.#timesOutAlone) this.#forget(id)?.end.failed(error, sent);
    else this.close(error);
    this.#replaceIfDrained();
  }

  #fail(error: RpcError, sent = true): void {
    this.#budget.failed();
    this.#leaveStream();
    const waiting = [...this.#waiting];
    const held = new Set(this.#held.keys());
    this.#waiting.clear();
    this.#held.clear();
    for (const [id, { end, timer }] of waiting) {
      timer.cancel();
      end.failed(error, sent && !held.has(id));
    }
  }
}
