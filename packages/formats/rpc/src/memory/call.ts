/**
 * One in-memory call with the rules of gRPC: two bounded directions, a deadline, cancellation, and a status that the
 * client receives after all messages that it has read. Callbacks never run during a call of their owner.
 */
import {
  type RpcCallInfo,
  RpcError,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  type Timer,
  type Timers,
} from '@ottla/base';
import { asRpcError } from '../stream/as-rpc-error.ts';
import { decode } from '../stream/decode.ts';
import { MessageParts } from '../stream/message-parts.ts';
import { Pipe } from './pipe.ts';

/** The settings of a call. */
export interface MemoryCallSetting {
  readonly timers: Timers;
  readonly requestBytesMax: number;
  readonly responseBytesMax: number;
  readonly deadlineMs: number | undefined;
  /** Called once, when the call is over. */
  readonly over: () => void;
}

/** waiting (no server yet) → open → over. */
export class MemoryCall<Request, Response> {
  readonly #method: RpcMethod<Request, Response>;
  readonly #client: RpcStreamHandler<Response>;
  readonly #setting: MemoryCallSetting;
  readonly #requests: Pipe;
  readonly #responses: Pipe;
  readonly #deadline: Timer | undefined;
  #server: RpcStreamHandler<unknown> | undefined;
  /** The server has completed the call. */
  #serverDone = false;
  #outcome: RpcError | undefined;
  #isOver = false;
  #isScheduled = false;

  constructor(method: RpcMethod<Request, Response>, client: RpcStreamHandler<Response>, setting: MemoryCallSetting) {
    this.#method = method;
    this.#client = client;
    this.#setting = setting;
    this.#requests = new Pipe(
      () => this.#schedulePump(),
      () => this.#client.drained(),
    );
    this.#responses = new Pipe(
      () => this.#schedulePump(),
      () => this.#serverDone || this.#server?.drained(),
    );
    if (setting.deadlineMs !== undefined)
      this.#deadline = setting.timers.after(setting.deadlineMs, () => this.break(this.#deadlinePassed()));
  }

  /** The client side. */
  clientEnd(): RpcStream<Request> {
    return {
      write: (request, released) => {
        const codec = this.#method.request;
        if (released !== undefined && codec.encodeInParts !== undefined && this.#requests.isOpen)
          return this.#sendRequest(new MessageParts(codec.encodeInParts(request)), released);
        const bytes = codec.encode(request);
        released?.();
        return this.#sendRequest(bytes);
      },
      pause: () => this.#responses.pause(),
      resume: () => this.#responses.resume(),
      end: () => this.#requests.end(),
      abort: () => this.#cancel(new RpcError('cancelled', 'the client gave up the call')),
    };
  }

  /** Passes the call to a server. */
  serve(registration: RpcRegistration, info: RpcCallInfo): void {
    if (this.#isOver) return;
    try {
      this.#server = registration.handler(this.#serverEnd(registration), info);
    } catch (thrown) {
      this.#finish(asRpcError(thrown));
    }
    this.#schedulePump();
  }

  /**
   * Ends the call on both sides, because the connection is lost, the deadline has passed, or the server has stopped.
   */
  break(error: RpcError): void {
    if (this.#isOver) return;
    const server = this.#serverDone ? undefined : this.#server;
    this.#close();
    server?.failed(error);
    this.#client.failed(error);
  }

  /** The listener begins to close. */
  closing(): void {
    if (!this.#isOver && !this.#serverDone) this.#server?.closing?.();
  }

  /** Like `break`, in a later turn. */
  #breakSoon(error: RpcError): void {
    this.#setting.timers.soon(() => this.break(error));
  }

  #serverEnd(registration: RpcRegistration): RpcStream<unknown> {
    return {
      write: (response, released) => {
        if (this.#serverDone || this.#isOver) {
          released?.();
          return false;
        }
        const codec = registration.method.response;
        if (released !== undefined && codec.encodeInParts !== undefined)
          return this.#sendResponse(new MessageParts(codec.encodeInParts(response)), released);
        const bytes = codec.encode(response);
        released?.();
        return this.#sendResponse(bytes);
      },
      pause: () => this.#requests.pause(),
      resume: () => this.#requests.resume(),
      end: () => this.#finish(undefined),
      abort: (error) => this.#finish(error),
    };
  }

  #sendRequest(message: Uint8Array | MessageParts, released?: () => void): boolean {
    const { requestBytesMax } = this.#setting;
    if (message.byteLength <= requestBytesMax) return this.#requests.write(message, released);
    released?.();
    this.#breakSoon(tooLarge(this.#method.path, message.byteLength, requestBytesMax));
    return false;
  }

  #sendResponse(message: Uint8Array | MessageParts, released?: () => void): boolean {
    const { responseBytesMax } = this.#setting;
    if (message.byteLength <= responseBytesMax) return this.#responses.write(message, released);
    released?.();
    this.#breakSoon(tooLarge(this.#method.path, message.byteLength, responseBytesMax));
    return false;
  }

  #finish(outcome: RpcError | undefined): void {
    if (this.#serverDone || this.#isOver) return;
    this.#serverDone = true;
    this.#outcome = outcome;
    this.#requests.cut();
    this.#responses.end();
  }

  #cancel(error: RpcError): void {
    if (this.#isOver) return;
    const server = this.#serverDone ? undefined : this.#server;
    this.#close();
    this.#setting.timers.soon(() => server?.failed(error));
  }

  #close(): void {
    this.#isOver = true;
    this.#deadline?.cancel();
    this.#requests.cut();
    // A node counts the memory of a delivery until it is released, so each aborted call would shrink its budget for good.
    for (const released of this.#responses.cut()) released();
    this.#setting.over();
  }

  #schedulePump(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#setting.timers.soon(() => this.#pump());
  }

  #pump(): void {
    this.#isScheduled = false;
    if (this.#isOver) return;
    if (this.#server !== undefined && !this.#serverDone)
      this.#requests.pump({ message: (bytes) => this.#onRequest(bytes), ended: () => this.#server?.ended() });
    this.#responses.pump({ message: (bytes) => this.#onResponse(bytes), ended: () => this.#conclude() });
  }

  #onRequest(bytes: Uint8Array): void {
    const decoded = decode(this.#method.request, bytes);
    if (decoded.error === undefined) {
      this.#server?.message(decoded.message);
      return;
    }
    this.#finish(decoded.error);
    this.#server?.failed(decoded.error);
  }

  #onResponse(bytes: Uint8Array): void {
    const decoded = decode(this.#method.response, bytes);
    if (decoded.error === undefined) this.#client.message(decoded.message);
    else
      this.break(
        new RpcError('internal', `${this.#method.path} received an invalid response: ${decoded.error.message}`),
      );
  }

  #conclude(): void {
    if (this.#isOver) return;
    const outcome = this.#outcome;
    this.#close();
    if (outcome === undefined) this.#client.ended();
    else this.#client.failed(outcome);
  }

  #deadlinePassed(): RpcError {
    return new RpcError(
      'deadlineExceeded',
      `${this.#method.path} took longer than its deadline of ${this.#setting.deadlineMs} ms; whether it took effect is unknown`,
    );
  }
}

function tooLarge(path: string, bytes: number, bytesMax: number): RpcError {
  return new RpcError(
    'resourceExhausted',
    `A message of ${path} has ${bytes} bytes, at most ${bytesMax} are accepted; send smaller ones.`,
  );
}
