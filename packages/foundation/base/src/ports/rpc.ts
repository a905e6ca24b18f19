import type { CancelSignal } from '../budget.ts';
import type { RpcError } from '../errors/rpc-error.ts';
import type { BufferRef } from '../memory/buffer-ref.ts';
import type { ConnectionSecurity, TlsClient, TlsServer } from './tls.ts';

/** Encodes and decodes one message type. `decode` throws an `RpcError` (`invalidArgument`) on invalid bytes. */
export interface MessageCodec<Message> {
  encode(message: Message): Uint8Array;
  /**
   * Encodes a message into successive parts. Long byte strings are parts of their own and are not copied, so they share
   * the caller's memory. Only for message types with byte strings.
   */
  encodeInParts?(message: Message): Uint8Array[];
  decode(bytes: Uint8Array): Message;
}

/** A method of a service. All kinds use streams internally; `kind` defines how many messages each side sends. */
export interface RpcMethod<Request, Response> {
  /** Full path, as `/ottla.v1.Log/Produce`. */
  readonly path: string;
  readonly kind: 'unary' | 'serverStream' | 'clientStream' | 'bidirectional';
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
}

/** The metadata of a call. Keys are lower case. */
export type RpcMetadata = ReadonlyMap<string, string>;

/** The callbacks of one side of a stream. They are called one at a time. */
export interface RpcStreamHandler<Incoming> {
  /**
   * A message has arrived. Not called while the stream is paused. With `bufferRef`, the byte strings are in pooled
   * memory that is valid only during this call; retain `bufferRef` to use them later. This applies only to methods with
   * `borrowsRequests` and calls with `borrowsResponses`.
   */
  message(message: Incoming, bufferRef?: BufferRef): void;
  /** Called after `write` returned false, when there is room again. */
  drained(): void;
  /** The other side sends no more messages. On a client: the call has ended with success. */
  ended(): void;
  /**
   * The call has failed: an error status from the server, the deadline, a cancellation or a lost connection. This is
   * the last call.
   */
  failed(error: RpcError): void;
  /**
   * Only on a server: its listener is closing. A call without a natural end should complete its current work and end.
   */
  closing?(): void;
}

/** One side of an open call. */
export interface RpcStream<Outgoing> {
  /**
   * Queues a message. False: stop writing until `drained`.
   *
   * Without `released`, the message may be changed after this returns. With it, byte strings may be read until
   * `released` is called. That happens once, possibly before this returns. It is never called if the call fails while
   * the message is being sent, because it is then unknown whether the memory is still in use.
   *
   * On a client, the network may be unable to tell, and never call `released`. A response to the message shows that all of
   * it was read.
   */
  write(message: Outgoing, released?: () => void): boolean;
  pause(): void;
  resume(): void;
  /** This side sends no more messages. On a server this also ends the call with success. */
  end(): void;
  /** Ends the call immediately: on a server with this status, on a client as cancelled. */
  abort(error: RpcError): void;
}

/** One of the listeners that a node has for the same protocol. */
export interface NamedListener {
  /** The name in the setting `listeners` or `grpc.listeners`. */
  readonly name: string;
  /** Whether the other nodes of the cluster use this listener. */
  readonly isInterBroker: boolean;
}

/** What a server knows about a call. */
export interface RpcCallInfo {
  readonly peer: string;
  readonly metadata: RpcMetadata;
  /** The remaining time when the call arrived, in milliseconds; undefined without a deadline. */
  readonly deadlineMs: number | undefined;
  /** The listener that received the call. Undefined if the server's listener has no name. */
  readonly listener?: NamedListener | undefined;
  /** The security of the connection. The services for clients refuse a call without it. */
  readonly security?: ConnectionSecurity | undefined;
  /** Call it when the client of this call is known. It ends the limits of `requiresLogin` for the connection. */
  readonly loggedIn?: (() => void) | undefined;
}

/** Serves a call: receives the server's side of the stream, and returns the callbacks for incoming messages. */
export type RpcServerHandler<Request, Response> = (
  stream: RpcStream<Response>,
  call: RpcCallInfo,
) => RpcStreamHandler<Request>;

/** A method with its handler. Create it with `serve`, which checks that their types match. */
export interface RpcRegistration {
  readonly method: RpcMethod<unknown, unknown>;
  readonly handler: RpcServerHandler<unknown, unknown>;
  /** Whether the handler supports byte strings in pooled memory, and retains the buffer while it uses them. */
  readonly borrowsRequests?: boolean;
}

export interface RpcServerOptions {
  readonly host: string;
  readonly port: number;
  readonly messageBytesMax: number;
  /** Open calls that each connection may have; further ones may wait at the client. */
  readonly streamsPerConnectionMax: number;
  /** Further connections are closed immediately, and their calls fail with `unavailable`. */
  readonly connectionsMax: number;
  /** Whether the server also offers the standard health service and server reflection. */
  readonly healthAndReflection: boolean;
  /** Puts the methods of reflection behind a login. Health stays open, because probes have none. */
  readonly guardReflection?: ((methods: readonly RpcRegistration[]) => readonly RpcRegistration[]) | undefined;
  /** Gives a connection little time and memory, until a call on it has reported `loggedIn`. */
  readonly requiresLogin?: boolean;
  /** Servers that get the same object share it. Without it, uploads are ordinary calls, and no request waits for memory. */
  readonly uploadMemory?: RpcUploadMemory;
  readonly tls?: TlsServer | undefined;
}

/** The memory for requests that no handler has seen yet. */
export interface RpcUploadMemory {
  /** The bytes that the receive windows of all uploads divide among them. */
  readonly windowBytesMax: number;
  /**
   * Reserves the memory for a large request, and calls `granted` when it may be read, possibly at once.
   * The returned function ends the wait or the reservation; call it once.
   */
  reserve(bytes: number, granted: () => void): () => void;
}

export interface RpcListener {
  readonly address: { readonly host: string; readonly port: number };
  /** The number of open client connections. */
  readonly connections: number;
  /** Refuses new calls, gives open ones `graceMs` to end, and then cancels them. */
  close(graceMs: number): Promise<void>;
}

export interface RpcChannelOptions {
  readonly host: string;
  readonly port: number;
  readonly messageBytesMax: number;
  /**
   * The maximum time without any data from the server while a call is open, in milliseconds. A healthy server responds
   * pings. Afterwards the connection counts as lost, and its calls fail with `unavailable`. Default: the network's own
   * limit, which is long.
   */
  readonly silenceMsMax?: number;
  readonly tls?: TlsClient | undefined;
}

export interface RpcCallOptions {
  readonly deadlineMs?: number;
  readonly metadata?: RpcMetadata;
  /** Whether the handler supports byte strings in pooled memory, and retains the buffer while it uses them. */
  readonly borrowsResponses?: boolean;
  /** Whether the call sends much and receives little. Such calls share a second connection, on which more bytes can be in flight. */
  readonly isUpload?: boolean;
  /** Only for `unary`: cancels the call, also at the server. The request may have taken effect. */
  readonly signal?: CancelSignal;
}

/** A connection to one server. It connects at the first use, and reconnects after a failure. */
export interface RpcChannel {
  /** Sends one request and returns the response. Throws an `RpcError`. */
  unary<Request, Response>(
    method: RpcMethod<Request, Response>,
    request: Request,
    options?: RpcCallOptions,
  ): Promise<Response>;
  /** Opens a call of any kind. */
  open<Request, Response>(
    method: RpcMethod<Request, Response>,
    handler: RpcStreamHandler<Response>,
    options?: RpcCallOptions,
  ): RpcStream<Request>;
  close(): void;
}

/** Typed calls between processes: gRPC in production, an in-memory implementation in tests and simulations. */
export interface RpcNetwork {
  listen(options: RpcServerOptions, registrations: readonly RpcRegistration[]): Promise<RpcListener>;
  channel(options: RpcChannelOptions): RpcChannel;
}

/** Combines a method with its handler. */
export function serve<Request, Response>(
  method: RpcMethod<Request, Response>,
  handler: RpcServerHandler<Request, Response>,
  options: Pick<RpcRegistration, 'borrowsRequests'> = {},
): RpcRegistration {
  return { method, handler, ...options };
}
