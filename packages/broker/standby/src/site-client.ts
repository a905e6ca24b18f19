/** The connections of one node to the other site, which is the other cluster of a primary and standby pair. Both sites share a secret. */
import {
  type BufferRef,
  hostAndPort,
  messageOf,
  type NetworkAddress,
  type RpcCallInfo,
  type RpcCallOptions,
  type RpcChannel,
  RpcError,
  type RpcMethod,
  type TlsClient,
} from '@ottla/base';
import { connectionSettings, openSource, type StoredSource, sealSource } from '@ottla/kafka-source';
import { hasCapability, type OtherSite } from '@ottla/metadata-core';
import { lostPrimaryKeys, type PairSiteRequest, pairSecretKey, type SiteReport, sitesService } from '@ottla/rpc';
import { refusal, type StandbyContext } from './context.ts';
import { exchangeMsMax, secretCharsMin, siteCallMsMax, siteMessageBytesMax, siteSilenceMsMax } from './limits.ts';

/** The connection is encrypted and stored like that of a mirror, under this name. The pair's secret is its `secretSetting`. */
const linkName = '(standby)';
const secretSetting = 'bearer.auth.token';

/** `stopReason` is empty unless it was requested, and the other site is a standby that has stopped. */
export type OtherReport = SiteReport & { readonly stopReason: string };

interface Connection {
  readonly stored: string;
  readonly secret: string;
  readonly addresses: readonly NetworkAddress[];
  readonly tls: TlsClient | undefined;
}

/** The other site as the metadata stores it. Throws if the request cannot be used. */
export function otherSiteOf(
  context: StandbyContext,
  { otherClusterId, connection, secret }: PairSiteRequest,
): OtherSite {
  if (otherClusterId === '' || secret.length < secretCharsMin || !/^[\w+/=-]+$/.test(secret))
    throw refusal(
      `A pair needs the id of the other cluster, and a secret of at least ${secretCharsMin} letters and digits.`,
    );
  const config = { ...Object.fromEntries(connection.map(({ name, value }) => [name, value])), [secretSetting]: secret };
  const { stored } = sealSource(context, linkName, config, secretSetting);
  const addresses = connectionSettings(config).bootstrap.map(({ host, port }) => hostAndPort(host, port));
  return { clusterId: otherClusterId, addresses: addresses.join(), connection: JSON.stringify(stored) };
}

export class SiteClient {
  readonly #context: StandbyContext;
  readonly #channels = new Map<string, RpcChannel>();
  readonly #longCallRejecters = new Set<(error: RpcError) => void>();
  #connection: Connection | undefined;
  /** The other site's node that `call` uses. It stays until a call fails, because it caches the metadata that it has sent last. */
  #preferred: NetworkAddress | undefined;
  /** Whether the last exchange failed at all addresses. */
  #isUnreachable = false;
  #isClosed = false;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  /** Whether an incoming call has the pair's secret, and so comes from the other site. */
  admits({ metadata }: RpcCallInfo): boolean {
    const { hashing } = this.#context.security;
    const hash = (text: string): Uint8Array => hashing.hash('sha256', Buffer.from(text));
    try {
      return hashing.isEqual(hash(metadata.get(pairSecretKey) ?? ''), hash(this.#current().secret));
    } catch {
      // This node is stopping, is not paired, or cannot read the secret. Its own outgoing calls report the reason.
      return false;
    }
  }

  /**
   * Sends this site's report (its phase, and its era, which counts promotions), and resolves with the other site's. It asks all addresses
   * at once and uses the first response, so a dead node costs no time.
   */
  async exchange(site: SiteReport, withStopReason: boolean): Promise<OtherReport> {
    const attempts = this.#current().addresses.map(async (address) => {
      const response = await this.#unary(address, sitesService.exchangeSites, { site, withStopReason }, exchangeMsMax);
      if (response.site === undefined || response.site.clusterId === site.clusterId)
        throw refusal(
          `${hostAndPort(address.host, address.port)} leads to this site. Give each site addresses of its own.`,
        );
      this.#preferred ??= address;
      this.#isUnreachable = false;
      return { ...response.site, stopReason: response.stopReason };
    });
    return Promise.any(attempts).catch((error: unknown) => {
      this.#isUnreachable = true;
      throw (error as AggregateError).errors[0];
    });
  }

  /** Whether `call` has a node to send to. A successful `exchange` chooses one. */
  get hasNode(): boolean {
    return this.#preferred !== undefined;
  }

  async call<Request, Response>(method: RpcMethod<Request, Response>, request: Request): Promise<Response> {
    if (this.#preferred === undefined) throw new RpcError('unavailable', 'The other site does not respond.');
    return this.#unary(this.#preferred, method, request, siteCallMsMax);
  }

  /**
   * Makes a streaming call, and passes its responses to `take`, one at a time. It settles only after the last call of `take` has ended.
   * `take` must not reject. A response's buffer is released after `take`, which must retain `bufferRef` to use the bytes for longer.
   */
  async stream<Request, Response>(
    address: NetworkAddress,
    method: RpcMethod<Request, Response>,
    request: Request,
    take: (response: Response, bufferRef: BufferRef | undefined) => Promise<void>,
  ): Promise<void> {
    let taken = Promise.resolve();
    let isOver = false;
    const message = (response: Response, bufferRef?: BufferRef): void => {
      if (isOver) return;
      bufferRef?.retain();
      taken = taken.then(() => take(response, bufferRef)).then(() => bufferRef?.release());
    };
    const open = (channel: RpcChannel, options: RpcCallOptions): Promise<void> =>
      new Promise((ended, failed) => {
        const handler = { message, drained: () => undefined, ended, failed };
        const stream = channel.open(method, handler, { ...options, borrowsResponses: true });
        stream.write(request);
        stream.end();
      });
    try {
      await this.#callAt(address, method.path, siteCallMsMax, open);
    } finally {
      isOver = true;
      await taken;
    }
  }

  #unary<Request, Response>(
    address: NetworkAddress,
    method: RpcMethod<Request, Response>,
    request: Request,
    deadlineMs: number,
  ): Promise<Response> {
    return this.#callAt(address, method.path, deadlineMs, (channel, options) =>
      channel.unary(method, request, options),
    );
  }

  #callAt<Result>(
    address: NetworkAddress,
    path: string,
    deadlineMs: number,
    call: (channel: RpcChannel, options: RpcCallOptions) => Promise<Result>,
  ): Promise<Result> {
    const { secret, tls } = this.#current();
    const { host, port } = address;
    const name = hostAndPort(host, port);
    const channel = this.#channels.getOrInsertComputed(name, () =>
      this.#context.rpc.channel({
        host,
        port,
        tls,
        messageBytesMax: siteMessageBytesMax,
        silenceMsMax: siteSilenceMsMax,
      }),
    );
    return new Promise((resolve, reject) => {
      if (deadlineMs === siteCallMsMax) this.#longCallRejecters.add(reject);
      const failed = (error: unknown): void => {
        const isRefusal = error instanceof RpcError && error.code === 'failedPrecondition';
        if (!isRefusal && this.#preferred === address) this.#preferred = undefined;
        reject(
          new RpcError(
            isRefusal ? error.code : 'unavailable',
            `The other site at ${name}: ${messageOf(error).replace(path, 'the request')}`,
          ),
        );
      };
      void call(channel, { deadlineMs, metadata: new Map([[pairSecretKey, secret], ...this.#lostPrimaryHeaders()]) })
        .then(resolve, failed)
        .finally(() => this.#longCallRejecters.delete(reject));
    });
  }

  /**
   * Headers by which a standby stops a primary that has restarted empty. A promoted site sends none: an empty cluster may be its new
   * standby.
   */
  #lostPrimaryHeaders(): [string, string][] {
    const image = this.#context.metadata.image();
    const { phase = '', point } = image.standby ?? {};
    const isStandby = ['following', 'drillStarting', 'drill', 'drillEnding'].includes(phase);
    if (!this.#isUnreachable || !isStandby || point === undefined || !hasCapability(image, 'emptyPrimaries')) return [];
    return [
      [lostPrimaryKeys.standbyId, encodeURI(image.cluster.clusterId)],
      [lostPrimaryKeys.wasOneNode, String(point.isOneNode === true)],
      [lostPrimaryKeys.proof, point.pairProof ?? ''],
    ];
  }

  /** Rejects the long calls in flight. A promotion must not wait for the timeout of a call to the lost site. */
  interrupt(): void {
    for (const reject of this.#longCallRejecters)
      reject(new RpcError('unavailable', 'The phase of the site has changed.'));
  }

  disconnect(): void {
    this.interrupt();
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
    this.#preferred = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.disconnect();
  }

  #current(): Connection {
    const stored = this.#context.metadata.image().standby?.other.connection;
    if (stored === undefined || this.#isClosed)
      throw new RpcError('unavailable', 'This node is stopping, or is not paired.');
    if (stored === this.#connection?.stored) return this.#connection;
    this.disconnect();
    const config = this.#decrypted(stored);
    const { bootstrap: addresses, tls } = connectionSettings(config);
    const secret = config[secretSetting];
    if (secret === undefined) throw refusal('The pair has no secret; run "ottla standby pair" again.');
    this.#connection = { stored, secret, addresses, tls: tls && this.#context.security.tls(tls) };
    return this.#connection;
  }

  #decrypted(stored: string): ReturnType<typeof openSource> {
    try {
      return openSource(this.#context, linkName, JSON.parse(stored) as StoredSource);
    } catch {
      throw refusal(
        `Node ${this.#context.nodeId} cannot decrypt the secret of the pair. Give all nodes the same mirror.secret.key, and run "ottla standby pair" again.`,
      );
    }
  }
}
