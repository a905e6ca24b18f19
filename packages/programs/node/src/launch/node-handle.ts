/** What the caller gets of a started node: its addresses, its clients and its stop. */
import { assert, type DirectoryLock, type NetworkAddress, type Platform, type RpcNetwork } from '@ottla/base';
import { clusterIdentityOf } from '@ottla/broker';
import type { ByteSize, Client, ConnectOptions } from '@ottla/client';
import type { PrometheusMetrics } from '@ottla/platform-node';
import type { HoldingsFile } from '../holdings/holdings-file.ts';
import type { HttpListener } from '../http/http-listener.ts';
import { type MountPoint, mountPointKey } from '../http/mount/mount-point.ts';
import { lastPointMsMax } from '../limits.ts';
import type { AssembledNode } from '../node/assemble.ts';
import { singleNodeWarnings } from '../node/cluster-warnings.ts';
import type { DirectoryWatch } from '../node/directory-watch.ts';
import type { HttpApi } from '../node/http-api.ts';
import type { NodeStatus } from '../node/node-status.ts';
import { type NodePorts, writePortsFile } from '../node/ports-file.ts';
import type { NodeTls } from '../security/node-tls.ts';
import { interBrokerListener } from '../settings/client-listeners.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { hasBucket } from '../settings/storage-settings.ts';
import { removeAddresses, writeAddressFile } from './address-file.ts';
import { httpUrlOf, withAddresses } from './node-addresses.ts';
import type { NodeSockets } from './node-sockets.ts';
import { OwnClients } from './own-clients.ts';
import type { OwnNetwork } from './own-network.ts';
import type { Node } from './running-node.ts';

/** What a node that is shared between processes needs beyond the public handle. */
export interface NodeInternals {
  /** Of the gRPC listener. */
  readonly address: NetworkAddress;
  readonly sockets: NodeSockets;
  readonly mountPoint: MountPoint;
  /** Resolves during `stop`, just before the listeners close. */
  readonly closing: Promise<void>;
  /** Wraps the network of a client in this process. `keepsSocket`: that client has a platform of its own. */
  readonly around: (rpc: RpcNetwork, keepsSocket: boolean) => RpcNetwork;
}

const internals = new WeakMap<Node, NodeInternals>();

export function internalsOf(node: Node): NodeInternals {
  const found = internals.get(node);
  assert(found !== undefined, 'each handle has its internals');
  return found;
}

/** Also writes the files from which tools learn the addresses. */
export async function handleOf(
  node: AssembledNode,
  context: {
    readonly platform: Platform;
    readonly settings: NodeSettings;
    readonly directory: string;
    readonly directories: DirectoryWatch;
    readonly lock: DirectoryLock;
    readonly network: OwnNetwork;
    readonly sockets: NodeSockets;
    readonly mountPoint: MountPoint;
    readonly isEmbedded: boolean;
    readonly holdings: HoldingsFile | undefined;
    readonly failed: Promise<Error>;
    readonly metrics: PrometheusMetrics;
    readonly state: NodeStatus;
    readonly http: HttpListener;
    readonly tls: NodeTls | undefined;
  },
): Promise<Node> {
  const { platform, settings, directory, failed, metrics, state, http, sockets, mountPoint } = context;
  const ports: NodePorts = {
    kafka: node.kafka?.port ?? 0,
    grpc: node.grpc.port,
    peer: node.peer.port,
    http: http.port,
  };
  const isOnDisk = context.holdings !== undefined;
  const clusterIdentity = clusterIdentityOf(node.metadata.image());
  if (isOnDisk) await writeAddressFile(directory, settings, { ports, clusterIdentity }, platform.logger);
  await writePortsFile(platform.files, directory, ports);
  if (node.hasCreatedCluster)
    platform.logger.info('cluster.created', { clusterId: node.identity.clusterId, directory });
  platform.logger.info('node.ready', { nodeId: node.identity.nodeId, clusterId: node.identity.clusterId, ...ports });
  const clients = new OwnClients();
  let savingPoint: Promise<unknown> | undefined;
  const { promise: closing, resolve: announceClosing } = Promise.withResolvers<void>();
  const stop = async (): Promise<void> => {
    context.lock.markStopping?.();
    await clients.close();
    if (context.isEmbedded && hasBucket(settings) && state.failure === undefined)
      savingPoint ??= node.broker.saveLastPoint(lastPointMsMax);
    await savingPoint;
    announceClosing();
    await context.holdings?.close();
    // After a first stop or a loss, the directory may belong to another node.
    if (isOnDisk && !state.isStopping && state.failure === undefined) await removeAddresses(platform.files, directory);
    state.isStopping = true;
    metrics.close();
    // The next process of the application opens the port as soon as it has the directory, which is free before the last response.
    if (context.isEmbedded && isOnDisk) http.stopListening?.();
    context.tls?.close();
    await closeParts(node, { http, api: state.httpApi }, platform).catch((error: unknown) => {
      // A lost directory cannot be closed cleanly, and `failed` has the reason.
      if (!context.directories.hasLoss) throw error;
    });
  };
  const httpUrl = httpUrlOf(settings, directory, ports);
  const around: NodeInternals['around'] = (rpc, keepsSocket) =>
    context.network.around(rpc, { node, holdings: context.holdings, keepsSocket });
  const members = {
    nodeId: node.identity.nodeId,
    clusterId: node.identity.clusterId,
    remarks: [...singleNodeWarnings(settings, node.hasCreatedCluster), ...node.remarks],
    hasCreatedCluster: node.hasCreatedCluster,
    failed,
    connect: (options?: ConnectOptions<ByteSize>): Promise<Client> => {
      const aroundRpc = (rpc: RpcNetwork): RpcNetwork => around(rpc, options?.platform !== undefined);
      // `withTestSecurity` sets `security` after the start.
      const own = { bootstrapServers: handle.grpcBootstrap, httpUrl, env: {}, ...handle.security?.clientOptions };
      return clients.connect({ ...own, aroundRpc, ...options });
    },
    stop,
    announceStop: () => context.lock.markStopping?.(),
    [Symbol.asyncDispose]: stop,
    [mountPointKey]: mountPoint,
  };
  const handle: Node = withAddresses(members, settings, { ports, directory });
  const address = { host: sockets.grpc?.host ?? interBrokerListener(settings.listeners.grpc).host, port: ports.grpc };
  internals.set(handle, { address, sockets, mountPoint, closing, around });
  return handle;
}

async function closeParts(
  node: AssembledNode,
  { http, api }: { readonly http: HttpListener; readonly api: HttpApi | undefined },
  { workerPool, logger }: Pick<Platform, 'workerPool' | 'logger'>,
): Promise<void> {
  try {
    await node.stop();
  } finally {
    await api?.close();
    await workerPool.close();
    await http.close();
  }
  logger.info('node.stopped');
}
