/**
 * How one producer, consumer or other SDK object reaches the cluster. It keeps a channel to each node, and sends calls to any node or to a
 * specific one.
 *
 * An object that is made with the option `client` is a *part* of that client. It still has its own `Connection`, but borrows sockets, the login
 * and metadata from the client, through `settings.shared`. See `SharedResources`.
 */
import { doubledMs, RpcError, type RpcMethod, wait } from '@ottla/base';
import { asRpcError, clusterService, type GetMetadataRequest, type GetMetadataResponse } from '@ottla/rpc';
import type { ServerAddress } from '../arguments/address.ts';
import { classifyFailure } from '../errors/call-failure.ts';
import { markOutcomeUnknown } from '../errors/client-error.ts';
import { ClosedError } from '../errors/errors.ts';
import { errorOfRpc } from '../errors/from-server.ts';
import { attemptsPerCallMax, firstResponseMsMax } from '../limits.ts';
import { ClientLogin } from '../login/client-login.ts';
import { withLogin } from '../login/logged-in-channel.ts';
import type { ClientSettings } from '../options/options.ts';
import { withTls } from '../options/tls-options.ts';
import type { ClosablePart, PartKind, SharedResources, ViewOwner } from '../parts/shared-resources.ts';
import type { ClientPlatform } from '../platform.ts';
import { retryPauseMs } from '../retry/retry-plan.ts';
import { Channels, type ChannelsOptions, WrongNodeError } from './channels.ts';
import { NotPrimaryError } from './cluster-check.ts';
import { checkNodeVersion } from './node-version.ts';
import { OpenCalls } from './open-calls.ts';

/** Options that differ between clients. */
export interface ConnectionOptions extends ChannelsOptions {
  /** Makes channels that have TLS and a login already. Default: the option `client`, if it is set. */
  readonly network?: Pick<SharedResources, 'channel'>;
  /** The unary methods that wait at the node until something happens. */
  readonly longPollPaths?: readonly string[];
}

/** open → closed. */
export class Connection {
  readonly platform: ClientPlatform;
  readonly settings: ClientSettings;
  readonly channels: Channels;
  /** The gRPC metadata of each call and stream. */
  readonly callMetadata: ReadonlyMap<string, string>;
  readonly #login: ClientLogin | undefined;
  #learnedNodes: readonly ServerAddress[] = [];
  /** The first server is random, so that clients with the same list do not all use the same one. */
  #serverIndex: number;
  #hasCheckedVersion = false;
  #closed = false;
  readonly #openCalls: OpenCalls;
  readonly #longPollPaths: readonly string[];
  readonly #leaveLeaders: (() => void)[] = [];
  #leaveClient: (() => void) | undefined;

  constructor(
    settings: ClientSettings,
    platform: ClientPlatform,
    { network, longPollPaths = [], ...options }: ConnectionOptions = {},
  ) {
    this.settings = settings;
    this.platform = platform;
    this.#openCalls = new OpenCalls(platform.timers);
    this.#longPollPaths = longPollPaths;
    const { shared = network, credentials } = settings;
    if (shared === undefined)
      this.#login = credentials && new ClientLogin(credentials, platform, settings.requestTimeoutMs);
    const rpc = shared ?? withLogin(withTls(platform.rpc, settings.tls), this.#login);
    this.channels = new Channels(rpc, settings, platform, options);
    this.#serverIndex = platform.randomness.uint32() % settings.bootstrapServers.length;
    this.callMetadata = new Map([['ottla-client-id', settings.clientId]]);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** The log level for a failure that a planned switch of sites also causes, and from which the client recovers by itself. */
  get interruptionLevel(): 'info' | 'warn' {
    const isSwitching = this.channels.cluster.expected.isSwitching(this.platform.clock.monotonicMs());
    // A client with the addresses of only one site cannot follow the switch.
    return isSwitching && this.channels.cluster.asksForPrimary ? 'info' : 'warn';
  }

  /** With the option `client`, that client closes `part`, which owns this connection. */
  closeWithClient(kind: PartKind, part: ClosablePart): void {
    this.#leaveClient = this.settings.shared?.adopt(kind, part);
  }

  /** With the option `client`, the owner gets the leaders that other parts read, until `close`. */
  shareLeaders(owner: ViewOwner): void {
    const { shared } = this.settings;
    if (shared !== undefined && !this.#closed) this.#leaveLeaders.push(shared.leaders.join(owner));
  }

  /** Rejects with a client error. */
  async readMetadata(request: GetMetadataRequest): Promise<GetMetadataResponse> {
    const together = this.#closed ? undefined : this.settings.shared?.readMetadata(request, this.settings);
    const response = await (together ??
      this.readAny(clusterService.getMetadata, request, 'the metadata of the cluster'));
    if (response.version === undefined && !this.#hasCheckedVersion) await this.#checkVersion();
    this.channels.cluster.expected.sawMetadataOf(response.clusterId);
    return response;
  }

  /** Asks for the version if the metadata has none, as with both the oldest supported node and all unsupported ones. */
  async #checkVersion(): Promise<void> {
    const { version } = await this.readAny(clusterService.describeCluster, {}, 'the version of the cluster');
    checkNodeVersion(version);
    this.#hasCheckedVersion = true;
  }

  /** Sets the nodes of the cluster, according to its metadata. */
  learn(nodes: readonly ServerAddress[]): void {
    // Any node may serve the calls that go to these addresses.
    this.#learnedNodes = nodes.map(({ host, port }) => ({ host, port }));
    this.channels.keepOnly([...nodes, ...this.settings.bootstrapServers]);
  }

  /**
   * The next call to any node begins with another one than this. A node that is cut off from the cluster still responds, with
   * old metadata.
   */
  avoid(node: ServerAddress): void {
    this.settings.shared?.avoid(node);
    const servers = this.#servers;
    const isIt = (): boolean => {
      const next = servers[this.#serverIndex % servers.length];
      return next?.host === node.host && next.port === node.port;
    };
    for (let tried = 0; tried < servers.length && isIt(); tried += 1) this.#serverIndex += 1;
  }

  /**
   * Sends a unary call to any node. If a node cannot be reached, the next one is tried; the bootstrap servers are
   * included. `about` is the subject of the error message. If `isNotHere` is true for a response, the next node is
   * tried; if there is none, the last response is returned.
   */
  callAny<Request, Response>(
    method: RpcMethod<Request, Response>,
    request: Request,
    about: string,
    isNotHere: (response: Response) => boolean = () => false,
  ): Promise<Response> {
    return this.#callAny(method, request, { about, isNotHere, responseMsMax: this.settings.requestTimeoutMs });
  }

  /**
   * Like `callAny`, for a request that can be repeated. The next node is also tried if one does not respond soon. Such a
   * node may be suspended or cut off.
   */
  readAny<Request, Response>(method: RpcMethod<Request, Response>, request: Request, about: string): Promise<Response> {
    return this.#callAny(method, request, { about, isNotHere: () => false, responseMsMax: firstResponseMsMax });
  }

  async #callAny<Request, Response>(
    method: RpcMethod<Request, Response>,
    request: Request,
    options: {
      readonly about: string;
      readonly isNotHere: (response: Response) => boolean;
      /** For the first attempt. */
      readonly responseMsMax: number;
    },
  ): Promise<Response> {
    const { about, isNotHere, responseMsMax } = options;
    const { requestTimeoutMs } = this.settings;
    const servers = this.#servers;
    const attempts = Math.min(attemptsPerCallMax, Math.max(servers.length, 3));
    let lastProcessed: RpcError | undefined;
    let mayHaveTakenEffect = false;
    let refusals = 0;
    for (let attempt = 1; ;) {
      const server = servers[this.#serverIndex % servers.length];
      if (server === undefined) throw new ClosedError(`${about}: no server address is known`);
      const isLast = attempt >= attempts;
      const timeoutMs = isLast ? requestTimeoutMs : doubledMs(responseMsMax, requestTimeoutMs, attempt);
      try {
        const response = await this.#call(server, method, request, timeoutMs);
        if (!isNotHere(response)) return response;
        this.#serverIndex += 1;
        if (attempt >= Math.min(attempts, servers.length) || this.#closed) return response;
      } catch (thrown) {
        // The nodes of a standby respond at once, so an attempt goes through all of them without a pause.
        if (thrown instanceof NotPrimaryError && refusals < servers.length) {
          if (attempt === 1 && refusals === 0) await this.channels.cluster.whenCompared();
          refusals += 1;
          if (thrown.isOtherCluster || this.channels.cluster.asksForPrimary) this.avoid(server);
          continue;
        }
        const error = asRpcError(thrown);
        // A node that does not respond is not the first choice of the next call either.
        if (error.code === 'unavailable' || error.code === 'deadlineExceeded') this.avoid(server);
        const isLate = error.code === 'deadlineExceeded' && timeoutMs < requestTimeoutMs;
        if (!error.isUnprocessed) lastProcessed = error;
        mayHaveTakenEffect ||= classifyFailure(error).outcome === 'unknown';
        if (!(error.code === 'unavailable' || isLate) || isLast || this.#closed) {
          // An earlier attempt may have taken effect, even if the last one never began or was refused.
          const failure = errorOfRpc(lastProcessed ?? error, about);
          throw mayHaveTakenEffect ? markOutcomeUnknown(failure) : failure;
        }
      }
      await wait(this.platform.timers, retryPauseMs(this, attempt));
      attempt += 1;
      refusals = 0;
    }
  }

  /**
   * Sends a unary call to a specific server. Rejects with a client error. The default timeout is that of the settings.
   */
  async callAt<Request, Response>(
    server: ServerAddress,
    method: RpcMethod<Request, Response>,
    request: Request,
    about: string,
    timeoutMs?: number,
  ): Promise<Response> {
    const call = (): Promise<Response> => this.#call(server, method, request, timeoutMs);
    try {
      return await call().catch(async (thrown: unknown) => {
        // The second attempt has a new connection.
        if (thrown instanceof WrongNodeError) return call();
        if (!(thrown instanceof NotPrimaryError)) throw thrown;
        await this.channels.cluster.whenCompared();
        if (!thrown.isOtherCluster && this.channels.cluster.asksForPrimary) throw thrown;
        return call();
      });
    } catch (thrown) {
      throw errorOfRpc(asRpcError(thrown), about);
    }
  }

  get #servers(): readonly ServerAddress[] {
    const learned = this.#learnedNodes.length > 0 ? this.#learnedNodes : (this.settings.shared?.nodes ?? []);
    return [...learned, ...this.settings.bootstrapServers];
  }

  /** Requests that were sent may still get their responses for `graceMs`. Nothing is sent any more. */
  close(graceMs = 0): void {
    this.#closed = true;
    this.#leaveClient?.();
    for (const leave of this.#leaveLeaders.splice(0)) leave();
    this.#login?.close();
    this.#openCalls.close(graceMs);
    this.channels.close();
  }

  #call<Request, Response>(
    server: ServerAddress,
    method: RpcMethod<Request, Response>,
    request: Request,
    timeoutMs: number = this.settings.requestTimeoutMs,
  ): Promise<Response> {
    if (this.#closed) return Promise.reject(new RpcError('cancelled', 'the client is closed'));
    return this.#openCalls.run(this.#longPollPaths.includes(method.path), (signal) =>
      this.channels.to(server).unary(method, request, { deadlineMs: timeoutMs, metadata: this.callMetadata, signal }),
    );
  }
}
