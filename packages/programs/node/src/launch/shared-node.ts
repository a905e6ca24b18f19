/**
 * `startNode({ shared: true })`: several processes use the node of one directory. The process that has the kernel's lock on the directory
 * runs the node, and is the *holder*. The others are its *guests*: their clients call it through its socket.
 *
 *   seeking ── a holder responds ──▶ guest ── the holder stops or dies ──▶ seeking ── this process gets the lock ──▶ holder
 *
 * A hand-over is a restart of the node, which clients survive. The lock of each running job is stored with its worker's id, so the job
 * stays with that worker. New calls wait while a process is seeking.
 *
 * The next start releases the holdings of the holder's own clients, as after any crash. Those of a guest are not recorded, so a new holder
 * releases nothing of a process that may still live. What a killed guest has held ends at its timeout.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { FileSystemError, type Logger, nodeAddressPath, socketsIn, ThrottledLog, wait } from '@ottla/base';
import type { ByteSize, Client, ConnectOptions } from '@ottla/client';
import { keepAliveTimers, nodeClock } from '@ottla/platform-node';
import { type MountPoint, mountPointKey } from '../http/mount/mount-point.ts';
import { holderSearchMs, stoppingHolderWaitMsMax, unsharedHolderWaitMsMax } from '../limits.ts';
import { dataEntries } from '../node/data-entries.ts';
import { invalidSettings, NodeError } from '../node-error.ts';
import { isPortClosed, portNames } from '../settings/closed-ports.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { CurrentNode } from '../sharing/current-node.ts';
import { findHolder, type Holder, type HolderFacts, serveGuests } from '../sharing/holder-socket.ts';
import { httpUrlOf, withAddresses } from './node-addresses.ts';
import { internalsOf, type NodeInternals } from './node-handle.ts';
import { OwnClients } from './own-clients.ts';
import type { Node } from './running-node.ts';

export interface Sharing {
  readonly settings: NodeSettings;
  readonly logger: Logger;
  /** Starts the node in this process. Rejects at once with `dataDirectoryInUse` if another one has the lock. */
  start(stopRequested: Promise<unknown>): Promise<Node>;
}

/** Resolves when this process is the holder or a guest. */
export async function startSharedNode(sharing: Sharing): Promise<Node> {
  const { settings } = sharing;
  const { kafkaPort: kafka, grpcPort: grpc, peerPort: peer, httpPort: http } = settings;
  const ports = { kafka, grpc, peer, http };
  if (
    settings.closedPorts === undefined ||
    portNames.some((name) => ports[name] === 0 && !isPortClosed(settings, name))
  )
    throw invalidSettings(
      'shared needs a single node with dataDir, without TLS, logins and a peer port, and with a fixed number for each of its ports; otherwise run "ottla start" separately, and call connect() in each process',
    );
  const directory = resolve(settings.dataDir);
  const node = new SharedNode(sharing, directory, httpUrlOf(settings, directory, ports));
  const { nodeId, clusterId } = await node.begin();
  const stop = (): Promise<void> => node.stop();
  const members = {
    nodeId,
    clusterId,
    remarks: node.own?.remarks ?? [],
    hasCreatedCluster: node.own?.hasCreatedCluster === true,
    failed: node.failed,
    connect: (options?: ConnectOptions<ByteSize>): Promise<Client> => node.connect(handle.grpcBootstrap, options),
    stop,
    announceStop: (): void => node.own?.announceStop?.(),
    [Symbol.asyncDispose]: stop,
    [mountPointKey]: node.mountPoint,
  };
  const handle: Node = withAddresses(members, settings, { ports, directory });
  return handle;
}

class SharedNode {
  /** Set once this process is the holder, which it then stays. */
  own: Node | undefined;
  readonly failed: Promise<Error>;
  readonly mountPoint: MountPoint;
  readonly #sharing: Sharing;
  readonly #directory: string;
  readonly #httpUrl: string;
  readonly #current = new CurrentNode();
  readonly #clients = new OwnClients();
  /** Aborted when the clients of this process have closed, so that it needs no node any more. */
  readonly #done = new AbortController();
  readonly #stopRequested: Promise<unknown> = once(this.#done.signal, 'abort');
  /** The last holder of which this process was a guest. */
  #holder: Holder | undefined;
  /** The last search for a node. Never rejects. */
  #seeking: Promise<unknown> = Promise.resolve();
  #stopping: Promise<void> | undefined;
  /** When the directory was last found locked by a node that was starting or stopping. */
  #lastUnreadyMs = 0;
  #fail: (error: Error) => void = () => undefined;

  constructor(sharing: Sharing, directory: string, httpUrl: string) {
    this.#sharing = sharing;
    this.#directory = directory;
    this.#httpUrl = httpUrl;
    this.failed = new Promise((settle) => {
      this.#fail = settle;
    });
    const log = new ThrottledLog(sharing.logger, nodeClock);
    this.mountPoint = {
      handleMounted: async (request) => (await this.#current.route).handleMounted(request),
      report: (event, reason) => log.warn(`${event} ${reason}`, event, { reason }),
    };
  }

  /** Resolves when this process has found a holder, or has become it. */
  async begin(): Promise<HolderFacts> {
    // The wait counts from the first refusal, because `restore.if.empty` can take minutes before it tries the lock.
    let refusedMs: number | undefined;
    for (;;) {
      const holder = await findHolder(this.#directory);
      if (holder !== undefined) return this.#visit(holder);
      try {
        return await this.#hold();
      } catch (error) {
        const isInUse = error instanceof NodeError && error.code === 'dataDirectoryInUse';
        refusedMs ??= performance.now();
        if (!isInUse || this.#done.signal.aborted || this.#hasWaitedEnough(refusedMs, error)) throw error;
      }
      await wait(keepAliveTimers, holderSearchMs);
    }
  }

  connect(bootstrapServers: string, options?: ConnectOptions<ByteSize>): Promise<Client> {
    const aroundRpc: ConnectOptions['aroundRpc'] = (rpc) => this.#current.around(rpc, options?.platform !== undefined);
    const httpUrl = options?.httpUrl ?? this.#httpUrl;
    const currentHttpUrl = options?.httpUrl === undefined ? (ms: number) => this.#httpUrlWhenServed(ms) : undefined;
    const own = { bootstrapServers, env: {}, aroundRpc, hasOwnNode: true };
    return this.#clients.connect({ ...own, ...options, httpUrl, currentHttpUrl });
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** Never rejects. Without a node, the request itself fails. */
  async #httpUrlWhenServed(timeoutMs: number): Promise<string> {
    if (!this.#current.isServed)
      await Promise.race([this.#current.route, once(AbortSignal.timeout(timeoutMs), 'abort')]).catch(() => undefined);
    return this.#httpUrl;
  }

  /** A guest still takes the node over while its handlers finish, because they could not complete their jobs without one. */
  async #stop(): Promise<void> {
    this.own?.announceStop?.();
    await this.#clients.close();
    this.#done.abort();
    await this.#seeking;
    this.#holder?.leave();
    this.#current.end('the node is stopped');
    await this.own?.stop();
  }

  /**
   * The process with the lock may be stopping, or starting a node that it will share. If its node is ready and still has no socket for guests, it does
   * not share it. A former guest waits without a limit, because its application is running.
   */
  #hasWaitedEnough(startMs: number, { cause }: NodeError): boolean {
    if (this.#holder !== undefined) return false;
    const isStopping = cause instanceof FileSystemError && cause.isHolderStopping === true;
    const isReady = !isStopping && existsSync(`${this.#directory}/${nodeAddressPath}`);
    if (!isReady) this.#lastUnreadyMs = performance.now();
    const readyMs = performance.now() - Math.max(startMs, this.#lastUnreadyMs);
    return readyMs > unsharedHolderWaitMsMax || performance.now() - startMs > stoppingHolderWaitMsMax;
  }

  #visit(holder: Holder): HolderFacts {
    this.#holder = holder;
    // Another container may have the volume at another path.
    const address = holder.facts.grpc ?? { host: socketsIn(this.#directory).grpcBootstrap, port: 0 };
    this.#current.set({ address, around: (rpc) => rpc, handleMounted: (request) => holder.handleMounted(request) });
    void holder.gone.then(() => {
      if (this.#done.signal.aborted) return;
      this.#current.lose();
      this.#seeking = this.begin().catch((error: unknown) => this.#giveUp(error as Error));
    });
    return holder.facts;
  }

  async #hold(): Promise<HolderFacts> {
    const { signal } = this.#done;
    // A new cluster would silently replace the one with which this application has worked.
    if (this.#holder !== undefined && !existsSync(`${this.#directory}/${dataEntries.identity}`))
      throw new NodeError(
        'dataDirectory',
        `the data directory ${this.#directory} was deleted while its node was running, so its records may be lost; start the application again`,
      );
    signal.throwIfAborted();
    const own = await this.#sharing.start(this.#stopRequested);
    this.own = own;
    void own.failed.then(this.#fail);
    const internals = internalsOf(own);
    const { address, mountPoint } = internals;
    const grpc = isPortClosed(this.#sharing.settings, 'grpc') ? undefined : address;
    const facts = { nodeId: own.nodeId, clusterId: own.clusterId, grpc };
    this.#current.set({ ...internals, handleMounted: (request) => mountPoint.handleMounted(request) });
    await this.#admitGuests(own, internals, facts);
    return facts;
  }

  async #admitGuests(own: Node, { sockets, mountPoint, closing }: NodeInternals, facts: HolderFacts): Promise<void> {
    const dismiss = await sockets.open(() => serveGuests(this.#directory, facts, mountPoint));
    void Promise.race([closing, own.failed]).then(dismiss);
  }

  #giveUp(error: Error): void {
    if (this.#done.signal.aborted) return;
    this.#sharing.logger.error('node.take_over_failed', { reason: error.message });
    this.#current.end(`this process could not take the node over: ${error.message}`);
    this.#fail(error);
  }
}
