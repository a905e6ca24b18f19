/** Opens the listeners for clients, and describes them for the registration of the broker. */
import {
  type NetworkAddress,
  type Platform,
  type RpcCallInfo,
  type RpcListener,
  type RpcRegistration,
  usesSasl,
  usesTls,
} from '@ottla/base';
import {
  authenticated,
  type Broker,
  behindListener,
  brokerSettings,
  type ClientProtocol,
  connectionsAllowed,
  endpointName,
  grpcListener,
  otherSiteRegistrations,
} from '@ottla/broker';
import type { BrokerEndpoint } from '@ottla/metadata-core';
import type { MetadataService } from '@ottla/metadata-service';
import { onlyForNode } from '@ottla/rpc';
import type { BehalfServer } from '../http/calls-on-behalf.ts';
import { grpcMessageBytesMax, grpcStreamsPerConnectionMax, stopGraceMs } from '../limits.ts';
import type { NodeTls } from '../security/node-tls.ts';
import { type ClientListener, isWildcard } from '../settings/client-listeners.ts';
import { isPortClosed } from '../settings/closed-ports.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { Undo } from './undo.ts';

export interface OpenClientListeners {
  /** The inter-broker listener. Undefined if the node is no broker. */
  readonly kafka: NetworkAddress | undefined;
  /** The inter-broker listener. */
  readonly grpc: NetworkAddress;
  /** All listeners, as the broker registers them. */
  readonly endpoints: readonly BrokerEndpoint[];
  readonly kafkaListeners: readonly OpenListener[];
}

/** The socket that replaces a closed gRPC port. */
export interface GrpcSocket {
  /** `unix:PATH` */
  readonly host: string;
  /** Resolves with undefined if the node must do without the socket. */
  open(listen: () => Promise<RpcListener>): Promise<RpcListener | undefined>;
}

export interface ListeningNode {
  readonly settings: NodeSettings;
  readonly broker: Broker;
  readonly metadata: MetadataService;
  readonly tls: NodeTls | undefined;
  readonly behalf: BehalfServer;
  /** Gets a twin of the inter-broker gRPC listener, with the same address. */
  readonly ownRpc: Platform['rpc'] | undefined;
  readonly socket: GrpcSocket | undefined;
  readonly version: string;
  readonly nodeId: number;
  /** Gets each call of another site that does not have the secret of this cluster's pair. */
  readonly onUnknownSite: (call: RpcCallInfo) => void;
}

/** Opens all listeners for clients. Only a broker has Kafka listeners. `undo` gets the step that closes the others. */
export async function openClientListeners(
  platform: Platform,
  node: ListeningNode,
  undo: Undo,
): Promise<OpenClientListeners> {
  const { roles, listeners } = node.settings;
  const kafka: OpenListener[] = [];
  for (const listener of roles.includes('broker') && !isPortClosed(node.settings, 'kafka') ? listeners.kafka : []) {
    const { host, port, name: through, securityProtocol } = listener;
    const advertised = { ...listener.advertised, host: ownKafkaHost(listener) };
    const options = {
      through,
      advertised,
      securityProtocol,
      tls: node.tls?.server('kafka', securityProtocol, through?.name),
    };
    kafka.push({ listener, address: await node.broker.listenKafka(host, port, options) });
  }
  const grpc = await openGrpcListeners(platform, node, undo);
  return {
    kafka: kafka.find(isInterBroker)?.address,
    grpc: (grpc.find(isInterBroker) ?? grpc[0]).address,
    endpoints: [...endpointsOf('kafka', kafka), ...endpointsOf('grpc', grpc)],
    kafkaListeners: kafka,
  };
}

/**
 * The host that a node gives Kafka clients for itself. If it is undefined, each client gets the IP address that it has reached. With TLS,
 * clients compare the host with the certificate, which usually has the name in `--host` and no IP address.
 */
function ownKafkaHost({ advertised, host, securityProtocol }: ClientListener): string | undefined {
  return advertised.host ?? (usesTls(securityProtocol) && !isWildcard(host) ? host : undefined);
}

export interface OpenListener {
  readonly listener: ClientListener;
  readonly address: NetworkAddress;
}

/** All gRPC listeners have the same services. */
async function openGrpcListeners(
  platform: Platform,
  { settings, broker, metadata, behalf, version, nodeId, tls, ownRpc, socket, onUnknownSite }: ListeningNode,
  undo: Undo,
): Promise<readonly [OpenListener, ...OpenListener[]]> {
  const { services, admission, metrics } = broker;
  const registrations = onlyForNode(
    grpcListener({ services, admission, metrics, metadata, platform, version }),
    nodeId,
  );
  behalf.attach(registrations);
  const { connectionsMax, memory } = brokerSettings(settings.resolved);
  const options = {
    messageBytesMax: grpcMessageBytesMax,
    streamsPerConnectionMax: grpcStreamsPerConnectionMax,
    connectionsMax: connectionsAllowed(connectionsMax, platform.files.handlesMax),
    uploadMemory: {
      windowBytesMax: memory.uploadWindowBytes,
      reserve: admission.arrivalMemory.reserve.bind(admission.arrivalMemory),
    },
    healthAndReflection: true,
  };
  const servers: RpcListener[] = [];
  undo.add(async () => {
    await Promise.all(servers.map((server) => server.close(stopGraceMs)));
  });
  broker.watchConnections('grpc', () => servers.reduce((sum, { connections }) => sum + connections, 0));
  const open = async (listener: ClientListener): Promise<OpenListener> => {
    const { host, port, name, securityProtocol } = listener;
    const behindLogin = (methods: readonly RpcRegistration[]): readonly RpcRegistration[] =>
      behindListener(
        methods.map((method) => authenticated(method, admission, platform.timers)),
        name,
        securityProtocol,
      );
    const login = usesSasl(securityProtocol) ? { guardReflection: behindLogin, requiresLogin: true } : {};
    const methods = behindListener(
      [...registrations, ...otherSiteRegistrations(services, onUnknownSite)],
      name,
      securityProtocol,
    );
    const listen = (): Promise<RpcListener> =>
      platform.rpc.listen(
        { host, port, ...options, ...login, tls: tls?.server('grpc', securityProtocol, name?.name) },
        methods,
      );
    const server = await (socket === undefined ? listen() : socket.open(listen));
    if (server !== undefined) servers.push(server);
    const opened = { listener, address: server?.address ?? { host, port } };
    if (ownRpc !== undefined && isInterBroker(opened))
      servers.push(
        await ownRpc.listen({ ...options, host, port: opened.address.port, healthAndReflection: false }, methods),
      );
    return opened;
  };
  const [first, ...others] = settings.listeners.grpc;
  const opened: [OpenListener, ...OpenListener[]] = [
    await open(socket === undefined ? first : onSocket(first, socket)),
  ];
  for (const listener of others) opened.push(await open(listener));
  return opened;
}

/** With an empty advertised host, each client keeps its own path to the socket, which may differ between containers. */
function onSocket(listener: ClientListener, { host }: GrpcSocket): ClientListener {
  return { ...listener, host, advertised: { host: '', port: undefined } };
}

/** The address of the inter-broker listener, and those of all named ones. */
function endpointsOf(protocol: ClientProtocol, open: readonly OpenListener[]): readonly BrokerEndpoint[] {
  return open.flatMap((one) => {
    const { name, securityProtocol } = one.listener;
    const endpoint = { ...advertisedOf(one), securityProtocol };
    return [
      ...(isInterBroker(one) ? [{ name: endpointName(protocol), ...endpoint }] : []),
      ...(name === undefined ? [] : [{ name: endpointName(protocol, name.name), ...endpoint }]),
    ];
  });
}

export function isInterBroker({ listener }: OpenListener): boolean {
  return listener.name === undefined || listener.name.isInterBroker;
}

export function advertisedOf({ listener, address }: OpenListener): NetworkAddress {
  const { host, port } = listener.advertised;
  return { host: advertisable(host ?? listener.host), port: port ?? address.port };
}

/** Clients cannot connect to a wildcard address. With an empty host they keep the address that they have used. */
export function advertisable(host: string): string {
  return isWildcard(host) ? '' : host;
}
