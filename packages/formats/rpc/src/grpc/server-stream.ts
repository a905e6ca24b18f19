/**
 * The server side of one gRPC call. All calls are handled as bidirectional streams, because they are the same on the
 * wire.
 */
import type { ServerDuplexStream } from '@grpc/grpc-js';
import {
  type MessageCodec,
  type RpcCallInfo,
  RpcError,
  type RpcRegistration,
  type RpcStatusName,
  type RpcStream,
  type RpcStreamHandler,
} from '@ottla/base';
import { asRpcError } from '../stream/as-rpc-error.ts';
import { decode } from '../stream/decode.ts';
import { MessageParts } from '../stream/message-parts.ts';
import { SendWindow } from '../stream/send-window.ts';
import type { LibraryCall, MessageBufferRefs } from './pooled-requests.ts';
import { ReservingDecoder } from './reserved-requests.ts';
import { statusOf } from './status.ts';

/** A call of the gRPC library, with messages as bytes. */
export type GrpcServerCall = ServerDuplexStream<Buffer, Buffer | MessageParts>;

/** The settings of a call. */
export interface GrpcStreamSetting {
  /** References to the pooled buffers of requests. */
  readonly bufferRefs: MessageBufferRefs;
  /** Called once, when the call is over. */
  readonly released: () => void;
  /** The maximum size of one response. A larger one ends the call. */
  readonly responseBytesMax: number;
  /** Runs a task after the current one. */
  readonly next: (task: () => void) => void;
}

/** open → finished. It finishes once: by `end`, by `abort`, or when the client has disconnected. */
export class GrpcServerStream implements RpcStream<unknown> {
  readonly #call: GrpcServerCall;
  readonly #response: MessageCodec<unknown>;
  readonly #window: SendWindow;
  #handler: RpcStreamHandler<unknown> | undefined;
  #isFinished = false;
  readonly #setting: GrpcStreamSetting;

  constructor(call: GrpcServerCall, response: MessageCodec<unknown>, setting: GrpcStreamSetting) {
    this.#call = call;
    this.#response = response;
    this.#setting = setting;
    this.#window = new SendWindow(() => this.#handler?.drained());
  }

  /** Starts the handler of the call. */
  start(registration: RpcRegistration, info: RpcCallInfo): void {
    const call = this.#call;
    stopReadingAhead(call);
    call.on('cancelled', () => this.#onClientGone('cancelled', 'the client gave up the call, or its deadline passed'));
    call.on('close', () => this.#onClientGone('unavailable', 'the connection to the client was lost'));
    try {
      this.#handler = registration.handler(this, info);
    } catch (thrown) {
      this.abort(asRpcError(thrown));
      return;
    }
    const { decoder } = libraryCallOf(call);
    call.on('data', (bytes: Buffer) => {
      this.#received(registration.method.request, bytes);
      if (decoder instanceof ReservingDecoder) decoder.delivered();
    });
    call.on('end', () => {
      if (isCutOff(call)) this.#onClientGone('cancelled', 'the client gave up the call, or its connection was lost');
      else if (!this.#isFinished) this.#handler?.ended();
    });
  }

  write(message: unknown, released?: () => void): boolean {
    if (released !== undefined && !this.#isFinished && this.#response.encodeInParts !== undefined)
      return this.#send(new MessageParts(this.#response.encodeInParts(message)), released);
    const goOn = !this.#isFinished && this.#send(bufferOf(this.#response.encode(message)));
    released?.();
    return goOn;
  }

  #send(message: Buffer | MessageParts, released?: () => void): boolean {
    const { responseBytesMax } = this.#setting;
    if (message.byteLength > responseBytesMax) {
      this.#refuse(tooLarge(message.byteLength, responseBytesMax));
      released?.();
      return false;
    }
    const goOn = this.#window.take(message.byteLength);
    this.#call.write(message, (error?: Error | null) => {
      // After an error, bytes may still be on their way to the socket, so their memory is not released.
      if (error === undefined || error === null) released?.();
      if (!this.#isFinished) this.#window.give(message.byteLength);
    });
    return goOn;
  }

  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    if (!this.#isFinished) this.#call.resume();
  }

  end(): void {
    if (!this.#finish()) return;
    this.#call.end();
  }

  abort(error: RpcError): void {
    if (!this.#finish()) return;
    this.#call.emit('error', statusOf(error));
  }

  #received(codec: MessageCodec<unknown>, bytes: Buffer): void {
    if (this.#isFinished) return;
    const decoded = decode(codec, bytes);
    if (decoded.error === undefined) {
      const bufferRef = this.#setting.bufferRefs.get(bytes.buffer);
      this.#setting.bufferRefs.delete(bytes.buffer);
      this.#handler?.message(decoded.message, bufferRef);
      bufferRef?.release();
      return;
    }
    this.abort(decoded.error);
    this.#handler?.failed(decoded.error);
  }

  /** Informs both sides why the call is over. The library would only inform the client. */
  #refuse(error: RpcError): void {
    this.abort(error);
    this.#setting.next(() => this.#handler?.failed(error));
  }

  /** The listener begins to close. */
  closing(): void {
    if (!this.#isFinished) this.#handler?.closing?.();
  }

  /** Ends the call on both sides, because the server is shutting down. */
  shutDown(error: RpcError): void {
    if (this.#isFinished) return;
    this.abort(error);
    this.#handler?.failed(error);
  }

  #finish(): boolean {
    if (this.#isFinished) return false;
    this.#isFinished = true;
    this.#setting.released();
    return true;
  }

  /** Fails the call unless it has finished. The library also emits `cancelled` and `close` after most successful calls. */
  #onClientGone(code: RpcStatusName, message: string): void {
    if (!this.#finish()) return;
    this.#handler?.failed(new RpcError(code, message));
  }
}

/**
 * A paused stream of Node keeps reading until it has 16 objects, whatever their size. A producer that waits for a quota would then hold
 * 16 MiB here, in addition to its window. The library has no option for that number.
 */
function stopReadingAhead(call: GrpcServerCall): void {
  (call as unknown as { _readableState: { highWaterMark: number } })._readableState.highWaterMark = 0;
}

/**
 * Node also ends the readable side of an HTTP/2 stream when its socket closes, and the library passes that on as the end of
 * the requests. After a real end the stream is still open for responses. A test checks these internals of the library.
 */
function isCutOff(call: GrpcServerCall): boolean {
  const { stream } = libraryCallOf(call);
  return stream !== undefined && (stream.closed || stream.destroyed);
}

function libraryCallOf(call: GrpcServerCall): Partial<LibraryCall> {
  return (call as unknown as { call?: LibraryCall }).call ?? {};
}

function tooLarge(bytes: number, bytesMax: number): RpcError {
  return new RpcError(
    'resourceExhausted',
    `The response has ${bytes} bytes; a message has at most ${bytesMax}. Request less at a time.`,
  );
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
