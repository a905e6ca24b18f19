/**
 * Serves one request frame: reads the header, calls the handler of the API, and encodes its response. An invalid
 * request closes the connection, and the log event gives the reason. One exception follows the protocol: an ApiVersions
 * request of an unknown version gets a response. This file contains nothing about single APIs.
 */

import type { ClientQuotas } from '@ottla/admission';
import { type BufferRef, messageOf, type NetworkAddress, succeeded } from '@ottla/base';
import {
  ApiKey,
  encodeApiVersionsResponse,
  findApi,
  openRequest,
  ProtocolError,
  type Reader,
  type RequestHeader,
  startResponse,
} from '@ottla/kafka-protocol';
import type { Caller, Principal } from '@ottla/login';
import { outdatedClientRemedy } from '@ottla/services';
import type { ConnectionLogin } from './connection/connection-login.ts';
import type { KafkaConnection } from './connection/kafka-connection.ts';
import type { PendingResponse } from './connection/pending-response.ts';
import { unsupportedApiVersions } from './handlers/18-api-versions.ts';
import type { ApiHandler, EncodeResponse, KafkaCall, KafkaListenerParts } from './handlers/handler.ts';
import { handlersByKey } from './handlers/table.ts';
import { elementsBytes, type LargeRequests } from './large-requests.ts';
import { largeRequestBytesMin, plainRequestBytesMax } from './limits.ts';
import type { ListenerMetrics } from './listener-metrics.ts';
import { RequestQuota } from './request-quota.ts';

export interface DispatchParts {
  readonly listener: KafkaListenerParts;
  readonly quotas: ClientQuotas;
  readonly nowMs: () => number;
  readonly metrics: ListenerMetrics;
  readonly largeRequests: LargeRequests;
}

export function dispatch(
  parts: DispatchParts,
  connection: KafkaConnection,
  frame: Uint8Array,
  pending: PendingResponse,
): void {
  if (connection.login.expectsBareMessage) {
    serveBareMessage(connection, frame, pending);
    return;
  }
  guarded(connection, undefined, () => {
    const { header, body } = openRequest(frame, parts.listener.services.cluster.partitionCount);
    const principal = connection.login.admit(header.requestApiKey);
    if (principal === undefined) return;
    const handler = handlersByKey.get(header.requestApiKey);
    if (handler === undefined) {
      connection.close('requestRefused', `API key ${header.requestApiKey} is not served`);
    } else if (header.requestApiVersion < handler.minVersion && header.requestApiVersion >= 0) {
      const request = describeRequest(header);
      parts.listener.services.diagnosis.outdatedClients.refused(request, connection.remote.host);
      connection.close('requestRefused', `${request}: Kafka 4 has removed that version; ${outdatedClientRemedy}`);
    } else if (header.requestApiVersion < handler.minVersion || header.requestApiVersion > handler.maxVersion) {
      refuseVersion(parts, connection, header, pending);
    } else {
      guarded(connection, header, () => {
        new Dispatched(parts, connection, { header, principal }, pending).take(handler, body, frame.length);
      });
    }
  });
}

/** Serves a SASL message after SaslHandshake v0: it and its reply have a size but no header. A failure closes the connection silently. */
function serveBareMessage(connection: KafkaConnection, frame: Uint8Array, pending: PendingResponse): void {
  pending.exclusive = true;
  connection.login
    .authenticate(frame)
    .then(({ outcome, reply }) => {
      const size = Buffer.alloc(4);
      size.writeInt32BE(Buffer.byteLength(reply));
      pending.fill(succeeded(outcome) ? [size, Buffer.from(reply)] : []);
    })
    .catch((error: unknown) => connection.close('requestFailed', messageOf(error)));
}

/**
 * Closes the connection if the request is invalid or the handler throws. The log event names the request if its header
 * could be read.
 */
function guarded(connection: KafkaConnection, header: RequestHeader | undefined, work: () => void): void {
  try {
    work();
  } catch (error) {
    const reason = error instanceof ProtocolError ? 'requestRefused' : 'requestFailed';
    const detail = reason === 'requestFailed' && error instanceof Error ? error.stack : messageOf(error);
    connection.close(reason, header === undefined ? detail : `${describeRequest(header)}: ${detail}`);
  }
}

/** Describes a frame of which only the first bytes arrived, or which is no Kafka request. */
export function describeFrame(start: Uint8Array): string {
  try {
    return describeRequest(openRequest(start).header);
  } catch {
    // The frame is refused because of its size, whatever it contains.
    return 'no Kafka request, or only its beginning';
  }
}

/** `Metadata (version 9) of client "billing"`. */
function describeRequest({ requestApiKey, requestApiVersion, clientId }: RequestHeader): string {
  const name = findApi(requestApiKey)?.name ?? `API key ${requestApiKey}`;
  return `${name} (version ${requestApiVersion}) of client ${JSON.stringify(clientId ?? '')}`;
}

function refuseVersion(
  parts: DispatchParts,
  connection: KafkaConnection,
  header: RequestHeader,
  pending: PendingResponse,
): void {
  const { requestApiKey: key, correlationId } = header;
  if (key !== ApiKey.ApiVersions) {
    connection.close('requestRefused', `${describeRequest(header)}: that version is not served`);
    return;
  }
  const writer = startResponse({ key, version: 0, correlationId });
  encodeApiVersionsResponse(writer, unsupportedApiVersions(parts.listener.served()), 0);
  pending.fill(writer.finishFrame());
}

/** A request while its handler works on it. */
class Dispatched implements KafkaCall {
  readonly caller: Caller;
  readonly #parts: DispatchParts;
  readonly #connection: KafkaConnection;
  readonly #header: RequestHeader;
  readonly #pending: PendingResponse;
  /** Undefined while no client has a quota. */
  #quota: RequestQuota | undefined;
  /** For how long the socket is paused because of this request. */
  #pausedMs = 0;

  constructor(
    parts: DispatchParts,
    connection: KafkaConnection,
    { header, principal }: { readonly header: RequestHeader; readonly principal: Principal },
    pending: PendingResponse,
  ) {
    this.#parts = parts;
    this.#connection = connection;
    this.#header = header;
    this.#pending = pending;
    this.caller = {
      principal,
      clientId: header.clientId ?? undefined,
      host: connection.remote.host,
      listener: 'kafka',
      through: parts.listener.through,
    };
  }

  get version(): number {
    return this.#header.requestApiVersion;
  }

  get local(): NetworkAddress {
    return this.#connection.local;
  }

  get connection(): KafkaConnection {
    return this.#connection;
  }

  get login(): ConnectionLogin {
    return this.#connection.login;
  }

  get listener(): KafkaListenerParts {
    return this.#parts.listener;
  }

  /** Serves the request immediately. Large requests without records wait for their turn. */
  take(handler: ApiHandler, body: Reader, frameBytes: number): void {
    const pending = this.#pending;
    pending.exclusive = handler.exclusive;
    pending.keepsFrame = handler.keepsFrame;
    pending.waits = handler.waits;
    if (handler.bringsRecords || frameBytes < largeRequestBytesMin) {
      this.#serve(
        () => handler.open(body, this.version)(this, (encode) => this.#respond(encode)),
        handler.bringsRecords ? frameBytes : 0,
      );
      return;
    }
    if (frameBytes > plainRequestBytesMax)
      throw new ProtocolError(
        'invalidFrameSize',
        `the request has ${frameBytes} bytes; requests without records can have at most ${plainRequestBytesMax}: split it into several`,
      );
    // The handler reads the frame later, and no later request may overtake this one.
    pending.exclusive = true;
    pending.keepsFrame = true;
    this.#serveInTurns(handler, body, frameBytes);
  }

  /** Decodes, handles and responds to a large request, each in its own turn of the event loop. */
  #serveInTurns(handler: ApiHandler, body: Reader, frameBytes: number): void {
    const { largeRequests } = this.#parts;
    const pending = this.#pending;
    let isOver = false;
    const queueStep = (step: () => void): void => {
      largeRequests.queueStep(() => {
        if (!isOver) guarded(this.#connection, this.#header, step);
      });
    };
    // The memory for the decoded objects is known after decoding. The estimate is one element for each 32 bytes of the
    // frame.
    const expectedBytes = elementsBytes(Math.ceil(frameBytes / 32));
    pending.onGone = largeRequests.enter(expectedBytes, (held) => {
      pending.onGone = undefined;
      pending.onOver = () => {
        isOver = true;
        held.release();
      };
      guarded(this.#connection, this.#header, () => {
        const handle = handler.open(body, this.version);
        held.correct(elementsBytes(body.elements));
        queueStep(() => this.#serve(() => handle(this, (encode) => queueStep(() => this.#respond(encode)))));
      });
    });
  }

  /** Runs a handler, measures it, and applies the client's quotas. */
  #serve(work: () => void, producedBytes = 0): void {
    const { quotas, nowMs } = this.#parts;
    if (quotas.isActive) {
      this.#quota = new RequestQuota(quotas, this.caller, nowMs);
      this.#quota.begin(producedBytes);
    }
    const timing = this.#parts.metrics.begin(this.#header.requestApiKey, this.#pending);
    work();
    timing.handled();
    if (this.#quota === undefined) return;
    this.#quota.worked();
    this.#pauseReading(this.#quota.throttleMs);
  }

  #pauseReading(throttleMs: number): void {
    if (throttleMs <= this.#pausedMs) return;
    this.#pausedMs = throttleMs;
    this.#connection.throttle(throttleMs);
  }

  #respond(encode: EncodeResponse | undefined): void {
    this.#quota?.responding();
    const throttleMs = this.#quota?.throttleMs ?? 0;
    this.#pauseReading(throttleMs);
    if (encode === undefined) {
      this.#pending.timing?.responded();
      this.#pending.fill([]);
      return;
    }
    const { requestApiKey: key, requestApiVersion: version, correlationId } = this.#header;
    const writer = startResponse({ key, version, correlationId });
    encode(writer, throttleMs);
    this.#pending.timing?.responded();
    this.#parts.metrics.sent(writer.size);
    this.#pending.fill(writer.finishSendable());
  }

  whenGone(cancel: () => void): void {
    if (this.#pending.chunks === undefined) this.#pending.onGone = cancel;
  }

  whenEnded(respondNow: () => void): void {
    if (this.#pending.chunks !== undefined) return;
    if (this.#connection.inputEnded) respondNow();
    else this.#pending.onEnded = respondNow;
  }

  takeFrame(): BufferRef | undefined {
    const { frameRef } = this.#pending;
    this.#pending.frameRef = undefined;
    return frameRef;
  }

  get recordsRefused(): string | undefined {
    return this.#pending.recordsRefused;
  }

  holdResponse(bytes: number, bufferRefs: readonly BufferRef[]): void {
    this.#pending.heldResponseBytes = bytes;
    this.#pending.bufferRefs = bufferRefs;
  }

  fetchableBytes(): number {
    return this.#quota?.fetchableBytes() ?? Infinity;
  }

  mayTake(bytes: number): boolean {
    return this.#quota?.mayTake(bytes) ?? true;
  }

  pauseReading(ms: number): void {
    this.#connection.throttle(ms);
  }

  get rangeReader(): KafkaCall['rangeReader'] {
    return this.#connection.rangeReader;
  }

  get holdsResponses(): boolean {
    return this.#connection.holdsResponses;
  }

  resume(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.closeConnection(error instanceof Error ? (error.stack ?? error.message) : String(error));
    }
  }

  closeConnection(detail: string): void {
    this.#connection.close('requestFailed', detail);
  }

  refuseSilentProduce(detail: string): void {
    this.#connection.close('produceFailed', detail);
  }
}
