/** The contract between the Kafka listener and the handler of each API, and `defineHandler`, which builds a handler. */
import type {
  BufferRef,
  NamedListener,
  NetworkAddress,
  ProtocolOutcome,
  SecurityProtocol,
  Timers,
  TlsServer,
} from '@ottla/base';
import type { Reader, Writer } from '@ottla/kafka-protocol';
import type { Caller } from '@ottla/login';
import type { BrokerServices } from '@ottla/services';
import type { ConnectionLogin } from '../connection/connection-login.ts';
import type { FetchSessions } from '../sessions/fetch-sessions.ts';
import type { SessionConnection, ShareSessions } from '../sessions/share-sessions.ts';

/** What clients of one Kafka listener see. */
export interface KafkaListenerAddress {
  /** The named listener through which clients connect; undefined if it has no name. */
  readonly through: NamedListener | undefined;
  /**
   * The address that clients should connect to. Undefined parts are taken from the connection of the client itself.
   */
  readonly advertised: { readonly host: string | undefined; readonly port: number | undefined };
  /** Default: PLAINTEXT. The `security` of a connection overrides it. */
  readonly securityProtocol?: SecurityProtocol;
  readonly tls?: TlsServer | undefined;
}

export interface KafkaListenerParts extends KafkaListenerAddress {
  readonly services: BrokerServices;
  readonly sessions: FetchSessions;
  readonly nodeId: number;
  /** The wall clock, in milliseconds since the epoch. */
  readonly wallMs: () => number;
  /** Resolves after other work had its turn of the event loop. */
  readonly nextTurn: () => Promise<void>;
  /** The advertised versions, for ApiVersions. */
  readonly served: () => readonly ServedApi[];
  readonly shareSessions: ShareSessions;
  readonly after: Timers['after'];
  /** Runs a task after other work had its turn. */
  readonly soon: (task: () => void) => void;
}

export interface ServedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** One request, as its handler sees it. */
export interface KafkaCall {
  readonly caller: Caller;
  /** The login of the client's connection. */
  readonly login: Pick<ConnectionLogin, 'mechanisms' | 'handshake' | 'authenticate'>;
  readonly connection: SessionConnection;
  readonly version: number;
  /** The local address of the client's connection. */
  readonly local: NetworkAddress;
  readonly listener: KafkaListenerParts;
  /** Registers what to cancel if the client disconnects before the response. */
  whenGone(cancel: () => void): void;
  /** Registers what to call when the client closes its write side. It is called immediately if that has happened. */
  whenEnded(respondNow: () => void): void;
  /**
   * The pooled memory of the request's frame, if it has any. The caller takes over the connection's reference, which
   * would otherwise be released with the response.
   */
  takeFrame(): BufferRef | undefined;
  /** Why the records of a produce request were skipped while it arrived; undefined if they are there. */
  readonly recordsRefused: string | undefined;
  /** The response uses this much response memory, and these buffers, until it is sent. */
  holdResponse(bytes: number, bufferRefs: readonly BufferRef[]): void;
  /** Whether responses that the client has not read yet hold response memory. */
  readonly holdsResponses: boolean;
  /** Counts the file ranges that this connection has yet to send with `sendfile`. */
  readonly rangeReader: { ranges: number };
  /** Stops reading from the client for this many milliseconds. */
  pauseReading(ms: number): void;
  /**
   * The maximum number of bytes for a fetch. 0: the client is over its quota, so the response is empty and the client
   * is throttled.
   */
  fetchableBytes(): number;
  /** Whether this many fetched bytes may be sent. If not, the response is empty and the client is throttled. */
  mayTake(bytes: number): boolean;
  /**
   * Continues the call from a callback. If `work` throws, the connection is closed and other requests are not affected.
   */
  resume(work: () => void): void;
  /** Closes the connection because of a bug in the broker, which is logged as an error. */
  closeConnection(detail: string): void;
  /**
   * Closes the connection because a produce request with acks=0 was rejected. Without a response there is no other way
   * to tell the client.
   */
  refuseSilentProduce(detail: string): void;
}

/** How the connection treats the requests of an API. */
interface RequestTraits {
  /**
   * No later request of the connection begins before this one has its response, because later requests may depend on
   * the change.
   */
  readonly exclusive?: boolean;
  /**
   * Parts of the request are used after `handle` has returned: by the handler until the response, and later by the
   * holders of the result of `takeFrame`.
   */
  readonly keepsFrame?: boolean;
  /** The request may wait for an event. A connection may have only a few of these in flight. */
  readonly waits?: boolean;
  /** The request contains records, so its bytes count against `producer_byte_rate`. */
  readonly bringsRecords?: boolean;
}

/** The parts of an API's generated descriptor that a server needs. */
interface ServerCodec<Request, Response> {
  readonly key: number;
  readonly decodeRequest: (body: Reader, version: number) => Request;
  readonly encodeResponse: (writer: Writer, response: Response, version: number) => void;
}

/** How one API is served. It has either `respond` or `handle`. */
type HandlerDefinition<Request, Response> = RequestTraits & {
  /** The first and the last served version. They are not taken from the schema, because a new version may need new behaviour. */
  readonly versions: readonly [min: number, max: number];
  /** The first advertised version, if it is below the first served one. */
  readonly advertisedFrom?: number;
} & ({ readonly respond: Respond<Request, Response> } | { readonly handle: Handle<Request, Response> });

/** Returns the response. One that is no promise is encoded immediately. */
type Respond<Request, Response> = (call: KafkaCall, request: Request) => Response | Promise<Response>;

/** For services that take a callback. Calls `respond` once, immediately or later. `undefined` means that no response is sent. */
type Handle<Request, Response> = (
  call: KafkaCall,
  request: Request,
  respond: (response: Response | undefined) => void,
) => void;

/** Writes the body of a response. `throttleMs` is the throttle time to report to the client. */
export type EncodeResponse = (writer: Writer, throttleMs: number) => void;

/**
 * Handles a decoded request. `respond` receives the function that writes the response body, or undefined if no response
 * is sent.
 */
export type HandleRequest = (call: KafkaCall, respond: (encode: EncodeResponse | undefined) => void) => void;

/** Serves one API. The types of its messages are hidden, so that all handlers fit into one table. */
export interface ApiHandler extends Required<RequestTraits> {
  readonly key: number;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly advertisedFrom: number;
  /** Decodes a request and returns the function that handles it. */
  open(body: Reader, version: number): HandleRequest;
}

/** Makes the handler of an API from its descriptor, which also gives the request and the response their types. */
export function defineHandler<Request, Response>(
  api: ServerCodec<Request, Response>,
  definition: NoInfer<HandlerDefinition<Request, Response>>,
): ApiHandler {
  const { key, decodeRequest, encodeResponse } = api;
  const [minVersion, maxVersion] = definition.versions;
  const handle = 'handle' in definition ? definition.handle : withCallback(definition.respond);
  return {
    key,
    minVersion,
    maxVersion,
    advertisedFrom: definition.advertisedFrom ?? minVersion,
    exclusive: definition.exclusive ?? false,
    keepsFrame: definition.keepsFrame ?? false,
    bringsRecords: definition.bringsRecords ?? false,
    waits: definition.waits ?? false,
    open(body, version) {
      const request = decodeRequest(body, version);
      return (call, respond) => {
        handle(call, request, (response) => {
          respond(
            response === undefined
              ? undefined
              : (writer, throttleMs) => encodeResponse(writer, throttled(response, throttleMs), version),
          );
        });
      };
    },
  };
}

function withCallback<Request, Response>(respond: Respond<Request, Response>): Handle<Request, Response> {
  return (call, request, send) => {
    const response = respond(call, request);
    if (isPromise(response)) respondLater(call, response, send);
    else send(response);
  };
}

/** `instanceof Promise` would fail under Jest, which runs an embedded node in another realm. */
function isPromise<Response>(response: Response | Promise<Response>): response is Promise<Response> {
  return typeof (response as Partial<Promise<Response>>).then === 'function';
}

/** Sets the throttle time. All responses use the same field name, and codecs omit it in versions without the field. */
function throttled<Response>(response: Response, throttleTimeMs: number): Response {
  return throttleTimeMs === 0 ? response : { ...response, throttleTimeMs };
}

/**
 * Responds with the result of a promise. A rejection is a bug in the broker: the connection is closed, and the error is
 * logged.
 */
export function respondLater<Response>(
  call: KafkaCall,
  response: Promise<Response>,
  respond: (response: Response) => void,
): void {
  response.then(respond).catch((error: unknown) => {
    call.closeConnection(error instanceof Error ? (error.stack ?? error.message) : String(error));
  });
}

/** The message of an outcome in the protocol's form: null on success. */
export function messageOrNull(result: { readonly code: number; readonly message: string }): string | null {
  return result.code === 0 ? null : result.message;
}

/** The two fields in which most responses report an outcome. */
export function errorFields(result: ProtocolOutcome): { errorCode: number; errorMessage: string | null } {
  return { errorCode: result.code, errorMessage: messageOrNull(result) };
}
