/**
 * The client side of one gRPC call, on the library's lowest level. Messages are passed on one by one, and the next one
 * is read only when the handler accepts it. No Node streams are used, so nothing is read ahead.
 */

import { type ChannelInterface, type Metadata, type StatusObject, status } from '@grpc/grpc-js';
import {
  type BufferPool,
  type MessageCodec,
  RpcError,
  type RpcMethod,
  type RpcStream,
  type RpcStreamHandler,
} from '@ottla/base';
import { decode } from '../stream/decode.ts';
import { MessageParts } from '../stream/message-parts.ts';
import { SendWindow } from '../stream/send-window.ts';
import { type MessageBufferRefs, PooledDecoder } from './pooled-requests.ts';
import { replaceDecoder } from './pooled-responses.ts';
import { type FramedCall, framedCallOf, piecesOf } from './request-parts.ts';
import { ResponseDecoder } from './response-decoder.ts';
import { errorOf } from './status.ts';

type GrpcCall = ReturnType<ChannelInterface['createCall']>;

/** What a call needs besides its method and handler. */
export interface GrpcClientStreamSetting {
  /** Maximum bytes of one request. The library refuses a larger one. */
  readonly requestBytesMax: number;
  /** Called once, when the call is over. `isReset` tells whether this side aborted it. */
  readonly released: (isReset: boolean) => void;
  /** The message of the last TLS error of its channel. */
  readonly tlsFault: () => string | undefined;
  /** The pool for large responses. Without it, each response gets its own memory. */
  readonly buffers: BufferPool | undefined;
}

/** open → (halfClosed) → finished. It finishes once: by the status of the call or by `abort`. */
export class GrpcClientStream<Request, Response> implements RpcStream<Request> {
  readonly #call: GrpcCall;
  readonly #handler: RpcStreamHandler<Response>;
  readonly #path: string;
  readonly #request: MessageCodec<Request>;
  readonly #response: MessageCodec<Response>;
  readonly #queue: Array<Buffer | MessageParts> = [];
  readonly #window: SendWindow;
  readonly #setting: GrpcClientStreamSetting;
  #isSending = false;
  #isEnding = false;
  #paused = false;
  #isReadPending = false;
  #isFinished = false;
  /** References to the pooled buffers of responses; undefined until the library's decoder is replaced. */
  #bufferRefs: MessageBufferRefs | undefined;

  constructor(
    call: GrpcCall,
    method: RpcMethod<Request, Response>,
    handler: RpcStreamHandler<Response>,
    setting: GrpcClientStreamSetting,
  ) {
    this.#call = call;
    this.#setting = setting;
    this.#handler = handler;
    this.#path = method.path;
    this.#request = method.request;
    this.#response = method.response;
    this.#window = new SendWindow(() => handler.drained());
  }

  start(metadata: Metadata): void {
    this.#call.start(metadata, {
      onReceiveMetadata: () => this.#chooseDecoder(),
      onReceiveMessage: (bytes: Buffer) => this.#received(bytes),
      onReceiveStatus: (outcome) => this.#ended(outcome),
    });
    this.#read();
  }

  write(message: Request, released?: () => void): boolean {
    const isOpen = !this.#isFinished && !this.#isEnding;
    // The library does not report when it has read the memory, so `released` is not called.
    if (isOpen && released !== undefined && this.#request.encodeInParts !== undefined)
      return this.#write(new MessageParts(this.#request.encodeInParts(message)));
    const goOn = isOpen && this.#write(bufferOf(this.#request.encode(message)));
    released?.();
    return goOn;
  }

  #write(message: Buffer | MessageParts): boolean {
    this.#queue.push(message);
    const goOn = this.#window.take(message.byteLength);
    this.#send();
    return goOn;
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#read();
  }

  end(): void {
    if (this.#isFinished || this.#isEnding) return;
    this.#isEnding = true;
    this.#send();
  }

  abort(error: RpcError): void {
    if (this.#isFinished) return;
    this.#finish(true);
    this.#call.cancelWithStatus(status.CANCELLED, error.message);
  }

  /** Passes the next message on; the library accepts one at a time. */
  #send(): void {
    if (this.#isSending || this.#isFinished) return;
    const message = this.#queue.shift();
    if (message === undefined) {
      if (this.#isEnding) this.#call.halfClose();
      return;
    }
    this.#isSending = true;
    const call = message instanceof MessageParts ? this.#framedCallFor(message) : undefined;
    if (message instanceof MessageParts && call !== undefined)
      this.#sendPieces(call, piecesOf(message), message.byteLength);
    else {
      const bytes = message instanceof MessageParts ? bufferOf(message.joined()) : message;
      this.#call.sendMessageWithContext({ callback: () => this.#sent(bytes.length) }, bytes);
    }
  }

  /**
   * The inner call that takes a message in parts. Undefined if there is none, or if the message is too large, so that the library refuses
   * it.
   */
  #framedCallFor({ byteLength }: MessageParts): FramedCall | undefined {
    return byteLength > this.#setting.requestBytesMax ? undefined : framedCallOf(this.#call);
  }

  #sendPieces(call: FramedCall, [piece, ...rest]: readonly Buffer[], messageBytes: number): void {
    if (piece === undefined) this.#sent(messageBytes);
    else if (!this.#isFinished)
      call.sendMessageWithContext({ callback: () => this.#sendPieces(call, rest, messageBytes) }, piece);
  }

  #sent(bytes: number): void {
    this.#isSending = false;
    if (this.#isFinished) return;
    this.#window.give(bytes);
    this.#send();
  }

  #read(): void {
    if (this.#paused || this.#isReadPending || this.#isFinished) return;
    this.#isReadPending = true;
    this.#call.startRead();
  }

  #received(bytes: Buffer): void {
    this.#isReadPending = false;
    if (this.#isFinished) return;
    const decoded = decode(this.#response, bytes);
    if (decoded.error !== undefined) {
      const error = new RpcError('internal', `${this.#path} received an invalid response: ${decoded.error.message}`);
      this.abort(error);
      this.#handler.failed(error);
      return;
    }
    const bufferRef = this.#bufferRefs?.get(bytes.buffer);
    this.#handler.message(decoded.message, bufferRef);
    bufferRef?.release();
    this.#read();
  }

  #chooseDecoder(): void {
    if (this.#isFinished) return;
    const { buffers } = this.#setting;
    replaceDecoder(this.#call, (messageBytesMax) => {
      if (buffers === undefined) return new ResponseDecoder(messageBytesMax);
      this.#bufferRefs = new WeakMap();
      return new PooledDecoder(buffers, this.#bufferRefs, messageBytesMax);
    });
  }

  #ended(outcome: StatusObject): void {
    if (this.#isFinished) return;
    // The library aborts a call whose deadline has passed.
    this.#finish(outcome.code === status.DEADLINE_EXCEEDED);
    if (outcome.code === status.OK) this.#handler.ended();
    else this.#handler.failed(errorOf(outcome, this.#path, this.#setting.tlsFault()));
  }

  #finish(isReset: boolean): void {
    this.#isFinished = true;
    this.#queue.length = 0;
    this.#setting.released(isReset);
  }
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
