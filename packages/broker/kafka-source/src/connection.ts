/** A client connection to one broker of another Kafka cluster. Any failure closes it and rejects all its requests. */
import {
  assert,
  type BufferRef,
  type ByteConnection,
  type ConnectionHandler,
  hostAndPort,
  messageOf,
  type NetworkAddress,
  type Timer,
  type TlsClient,
} from '@ottla/base';
import {
  type ApiCodec,
  ApiKey,
  type ApiVersionsResponse,
  codecs,
  openResponse,
  startRequest,
} from '@ottla/kafka-protocol';
import { type SourceRequest, type SourceResponse, type ToolApi, usedVersions } from './apis.ts';
import type { ConnectionSettings } from './config.ts';
import {
  connectMsMax,
  loginResponseBytesMax,
  requestsInFlightMax,
  requestTimeoutMsMax,
  responseBytesMax,
} from './limits.ts';
import type { SourcePorts } from './ports.ts';
import { closedError, SourceError } from './source-error.ts';

/** A response whose byte fields are views of `buffer`. */
export interface Received<Response> {
  readonly response: Response;
  readonly buffer: BufferRef;
}

interface InFlight {
  readonly api: ToolApi;
  readonly version: number;
  readonly correlationId: number;
  readonly waitMs: number;
  readonly resolve: (received: Received<unknown>) => void;
  readonly reject: (error: SourceError) => void;
}

const loginApis: readonly ToolApi[] = ['ApiVersions', 'SaslHandshake', 'SaslAuthenticate'];
const sizeBytes = 4;

export class Connection {
  readonly address: NetworkAddress;
  /** `host:port`, for messages. */
  readonly name: string;
  readonly #ports: SourcePorts;
  readonly #settings: ConnectionSettings;
  /** In the order of sending, which is the order of the responses. */
  readonly #inFlight: InFlight[] = [];
  #socket: ByteConnection | undefined;
  #served: ApiVersionsResponse['apiKeys'] = [{ apiKey: ApiKey.ApiVersions, minVersion: 0, maxVersion: 0 }];
  #sentCount: number;
  /** The timeout of the oldest request in flight. Later ones have none yet, because a broker serves them one after the other. */
  #timeout: Timer | undefined;
  /** After a response that exceeds a quota, the broker reads nothing for this time (KIP-219). */
  #throttleMs = 0;
  readonly #size = Buffer.alloc(sizeBytes);
  /** The response that is arriving. Undefined while its size is arriving. */
  #frame: BufferRef | undefined;
  /** The received bytes of `#frame`, or else of `#size`. */
  #filled = 0;
  #isRetired = false;
  /** Set once. From then on nothing is in flight. */
  #failure: SourceError | undefined;

  /** A test sets `sentCount` to reach the last correlation id. */
  constructor(ports: SourcePorts, settings: ConnectionSettings, address: NetworkAddress, sentCount = 0) {
    this.#sentCount = sentCount;
    this.#ports = ports;
    this.#settings = settings;
    this.address = address;
    this.name = hostAndPort(address.host, address.port);
  }

  get isClosed(): boolean {
    return this.#failure !== undefined;
  }

  /** Connects, and asks for the versions of the broker. */
  async open(tls: TlsClient | undefined): Promise<void> {
    const timeoutMs = Math.min(connectMsMax, this.#settings.requestTimeoutMs);
    try {
      this.#socket = await this.#ports.bytes.connect({ ...this.address, timeoutMs, tls }, () => this.#handler());
    } catch (error) {
      this.close(new SourceError('unreachable', `The Kafka broker ${this.name} is unreachable: ${messageOf(error)}.`));
    }
    if (this.isClosed) this.#socket?.destroy();
    this.#served = (await this.request('ApiVersions', {})).apiKeys;
  }

  /** Sends a request and returns the response. Its buffer does not go back to the pool, so the response stays valid. */
  async request<Api extends ToolApi>(api: Api, body: SourceRequest<Api>): Promise<SourceResponse<Api>> {
    return (await this.send(api, body)).response;
  }

  /** Sends a request. `waitMs` is how long the broker may hold it, as a fetch's maximum wait, and is added to the timeout. */
  send<Api extends ToolApi>(
    api: Api,
    body: SourceRequest<Api>,
    { waitMs = 0, versionMax = Infinity }: { readonly waitMs?: number; readonly versionMax?: number } = {},
  ): Promise<Received<SourceResponse<Api>>> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) throw this.#failure;
      assert(this.#socket !== undefined, 'a connection is opened before its first request');
      if (this.#inFlight.length >= requestsInFlightMax)
        throw new SourceError('refused', `Too many requests wait for the Kafka broker ${this.name}. Try again later.`);
      const version = this.versionOf(api, versionMax);
      const correlationId = this.#sentCount % 2 ** 31;
      const { clientId } = this.#settings;
      const writer = startRequest({ requestApiKey: ApiKey[api], requestApiVersion: version, correlationId, clientId });
      codecOf(api).encodeRequest(writer, body, version);
      this.#socket.write(writer.finishFrame());
      this.#sentCount += 1;
      this.#inFlight.push({ api, version, correlationId, waitMs, resolve: resolve as InFlight['resolve'], reject });
      if (this.#inFlight.length === 1) this.#awaitNext();
    });
  }

  /** Closes after the responses to the requests in flight. */
  retire(): void {
    this.#isRetired = true;
    if (this.#inFlight.length === 0) this.close();
  }

  close(failure: SourceError = closedError()): void {
    if (this.isClosed) return;
    this.#failure = failure;
    this.#timeout?.cancel();
    this.#socket?.destroy();
    // The socket may still read into this memory, so it does not go back to the pool.
    this.#frame = undefined;
    for (const { reject } of this.#inFlight.splice(0)) reject(failure);
  }

  versionOf(api: ToolApi, versionMax: number = Infinity): number {
    const [min, max] = usedVersions[api];
    const served = this.#served.find(({ apiKey }) => apiKey === ApiKey[api]);
    const version = Math.min(max, versionMax, served?.maxVersion ?? -1);
    if (version >= Math.max(min, served?.minVersion ?? 0)) return version;
    throw new SourceError(
      'unsupported',
      `The Kafka broker ${this.name} does not serve ${api} in a version from ${min} to ${max}. A mirror needs Kafka 2.8 or newer, and a listener for clients.`,
    );
  }

  #awaitNext(): void {
    this.#timeout?.cancel();
    const [next] = this.#inFlight;
    if (next === undefined) {
      if (this.#isRetired) this.close();
      return;
    }
    const timeoutMs = this.#settings.requestTimeoutMs + next.waitMs + this.#throttleMs;
    this.#timeout = this.#ports.timers.after(timeoutMs, () => {
      const message = `The Kafka broker ${this.name} did not answer ${next.api} in ${timeoutMs} ms. ${this.#advice()}`;
      this.close(new SourceError('timedOut', message));
    });
  }

  #handler(): ConnectionHandler {
    const lost = (error?: Error): void => {
      const cause = error === undefined ? '' : ` (${error.message})`;
      const message = `The Kafka broker ${this.name} closed the connection${cause}. ${this.#advice()}`;
      this.close(new SourceError('unreachable', message));
    };
    return {
      data: (chunk) => {
        try {
          this.#receive(chunk);
        } catch (error) {
          const message = `The response of ${this.name} is not valid for Kafka's protocol: ${messageOf(error)}. ${this.#advice()}`;
          this.close(new SourceError('invalidResponse', message));
        }
      },
      nextMemory: () => this.#frame?.bytes.subarray(this.#filled),
      drained: () => undefined,
      ended: lost,
      closed: lost,
    };
  }

  /** Advice after a failed connection. Kafka gives no reason, but the first request fails without TLS, and the second without a login. */
  #advice(): string {
    const { tls, login } = this.#settings;
    if (this.#sentCount <= 1)
      return `Check that this is a Kafka port, and whether it needs ${tls === undefined ? 'TLS' : 'a client certificate'}.`;
    if (this.#sentCount === 2 && login === undefined)
      return 'The port probably needs a login with SASL; give a user with --from-config.';
    return 'If this continues, check that broker and the network.';
  }

  #receive(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length && !this.isClosed;) {
      const target = this.#frame?.bytes ?? this.#size;
      const count = Math.min(target.length - this.#filled, chunk.length - at);
      const isInPlace = chunk.buffer === target.buffer && chunk.byteOffset + at === target.byteOffset + this.#filled;
      if (!isInPlace) target.set(chunk.subarray(at, at + count), this.#filled);
      at += count;
      this.#filled += count;
      if (this.#filled < target.length) return;
      this.#filled = 0;
      const [request] = this.#inFlight;
      if (request === undefined) throw new Error('it belongs to no request');
      if (this.#frame === undefined) this.#beginFrame(request);
      else this.#finishFrame(request, this.#frame);
    }
  }

  #beginFrame({ api }: InFlight): void {
    const size = this.#size.readInt32BE();
    const sizeMax = loginApis.includes(api) ? loginResponseBytesMax : responseBytesMax;
    if (size < 1 || size > sizeMax) throw new Error(`it announces ${size} bytes, and the limit is ${sizeMax}`);
    this.#frame = this.#ports.buffers.take(size);
  }

  #finishFrame({ api, version, correlationId, resolve }: InFlight, buffer: BufferRef): void {
    const opened = openResponse(buffer.bytes, ApiKey[api], version);
    if (opened.correlationId !== correlationId) throw new Error('it belongs to another request');
    const response = codecOf(api).decodeResponse(opened.body, version) as { readonly throttleTimeMs?: number };
    this.#throttleMs = Math.min(Math.max(response.throttleTimeMs ?? 0, 0), requestTimeoutMsMax);
    this.#frame = undefined;
    this.#inFlight.shift();
    resolve({ response, buffer });
    this.#awaitNext();
  }
}

function codecOf(api: ToolApi): ApiCodec {
  const codec = codecs.get(ApiKey[api]);
  assert(codec !== undefined, 'each API has a codec');
  return codec;
}
