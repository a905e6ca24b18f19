/**
 * The settings of a node except those for topics and requests: its identity, its data directory and its listeners.
 * There is one declaration each. The names of flags and environment variables follow from the setting's name
 * (`kafka.port`, `--kafka-port`, `OTTLA_KAFKA_PORT`).
 */
import type {
  BooleanSetting,
  EnumSetting,
  ListSetting,
  NumberSetting,
  ResolvedSettings,
  StringSetting,
} from '@ottla/base';
import type { BrokerSettings } from '@ottla/broker';
import type { ClientListeners } from './client-listeners.ts';
import { type HostSettingDeclarations, hostSettings } from './host-settings.ts';
import { type HttpSettingDeclarations, httpSettings } from './http-settings.ts';
import type { InitialVoters } from './initial-voters.ts';
import { type JoinSettingDeclarations, joinSettings } from './joining.ts';
import { type ListenerSettingDeclarations, listenerSettings } from './listener-settings.ts';
import type { PortSecurity } from './security.ts';

export interface NodeSettings {
  readonly dataDir: string;
  readonly nodeId: number | undefined;
  readonly clusterId: string | undefined;
  readonly clusterGeneration: number;
  readonly roles: readonly string[];
  /** Empty without `metadata.nodes`. */
  readonly initialVoters: InitialVoters;
  /** Set if the data directory belongs to a cluster with other machines. The first node of a grown cluster has no flag that says so. */
  readonly hasStoredPeers?: boolean;
  readonly host: string;
  /** Set if `host` is a name that resolves to this loopback address. */
  readonly hostLoopback?: string | undefined;
  /** Set if the node has found its host, or its advertised host, from the route to its peers. */
  readonly routedHost?: RoutedHost | undefined;
  readonly kafkaPort: number;
  readonly grpcPort: number;
  /** Undefined: `host`. */
  readonly peerHost?: string | undefined;
  readonly peerPort: number;
  readonly httpPort: number;
  /** The ports that an embedded node does not open. It serves gRPC and HTTP on sockets in its directory instead. */
  readonly closedPorts?: readonly ('kafka' | 'grpc' | 'peer' | 'http')[];
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error' | 'silent';
  readonly advertisedHost: BrokerSettings['advertisedHost'];
  readonly listeners: ClientListeners;
  readonly security: PortSecurity;
  /** One sentence for each source with settings of Apache Kafka that are ignored, and for each port that they move. */
  readonly warnings?: readonly string[];
  /** All settings, for the broker and for `config describe`. */
  readonly resolved: ResolvedSettings;
}

/** The local address from which a machine reaches these peer addresses. */
export interface RoutedHost {
  readonly address: string;
  readonly peers: readonly string[];
}

function port(name: string, value: number, documentation: string): NumberSetting {
  return {
    name,
    documentation: `${documentation} With 0, the node picks a free port, prints it and writes it to ports.json.`,
    kind: 'int',
    default: value,
    min: 0,
    max: 65_535,
    boundReason: 'a TCP port; 0 lets the system choose a free one',
    applies: 'restart',
  };
}

export interface NodeSettingDeclarations
  extends HostSettingDeclarations,
    HttpSettingDeclarations,
    JoinSettingDeclarations,
    ListenerSettingDeclarations {
  readonly dataDir: StringSetting;
  readonly nodeId: NumberSetting;
  readonly clusterId: StringSetting;
  readonly clusterGeneration: NumberSetting;
  readonly roles: ListSetting<'metadata' | 'broker'>;
  readonly metadataNodes: ListSetting;
  readonly metadataStandby: BooleanSetting;
  readonly nativeCalls: BooleanSetting;
  readonly host: StringSetting;
  readonly kafkaPort: NumberSetting;
  readonly grpcPort: NumberSetting;
  readonly peerPort: NumberSetting;
  readonly httpPort: NumberSetting;
  readonly logLevel: EnumSetting<'debug' | 'info' | 'warn' | 'error' | 'silent'>;
}

export const nodeSettings: NodeSettingDeclarations = {
  dataDir: {
    name: 'data.dir',
    documentation: 'The directory where the node stores all its persistent data. Only one node at a time can use it.',
    kind: 'string',
    default: './ottla-data',
    charsMin: 1,
    boundReason: 'write . for the current directory',
    applies: 'restart',
  },
  ...joinSettings,
  nodeId: {
    name: 'node.id',
    documentation:
      'The id of this node in its cluster. With -1, the node uses the id stored in its data directory, or, if the directory is new, 1 or an id from the cluster that it joins.',
    kind: 'int',
    default: -1,
    min: -1,
    max: 2_147_483_647,
    boundReason: 'Kafka clients carry node ids in 31 bits',
    applies: 'restart',
  },
  clusterId: {
    name: 'cluster.id',
    documentation:
      'The id of the cluster that this node must belong to. If empty, the node uses the id stored in its data directory, or a new id if there is none.',
    kind: 'string',
    default: '',
    charsMax: 64,
    applies: 'restart',
  },
  clusterGeneration: {
    name: 'cluster.generation',
    documentation:
      'Increase this by one on all nodes after you restore their data directories from backups. The first metadata leader then closes all coordination sessions and restarts all watches, because clients may have seen changes that are missing from the backups. Keep the new value afterwards.',
    kind: 'int',
    default: 0,
    min: 0,
    max: 2_147_483_647,
    boundReason: 'the same maximum as for node ids',
    applies: 'restart',
  },
  roles: {
    name: 'roles',
    documentation:
      'The roles of this node. A `metadata` node votes on changes to the cluster metadata. A `broker` stores partitions and serves Kafka clients. A broker-only node joins the cluster automatically and never votes. A metadata-only node has no Kafka listener.',
    kind: 'list',
    default: ['metadata', 'broker'],
    allowed: ['metadata', 'broker'],
    itemsMin: 1,
    applies: 'restart',
  },
  metadataNodes: {
    name: 'metadata.nodes',
    aliases: ['controller.quorum.voters'],
    documentation:
      "The initial voters of the metadata quorum, such as `1@host:port,2@host:port`. Each entry has a node's id and the address at which other nodes reach its peer port. Use the same list on all nodes. If empty, this node forms a single-node cluster, unless it has `join` or its directory belongs to a larger cluster. A node that is not in the list waits until you add it with `ottla cluster members add`, unless it is a broker-only node or a standby voter. `controller.quorum.voters` is an alias for this setting.",
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  metadataStandby: {
    name: 'metadata.standby',
    documentation:
      'Whether this node is a standby voter. A standby voter joins the cluster automatically, but does not vote until it replaces a lost voter. It needs the `metadata` role, and must not be listed in its own `metadata.nodes`.',
    kind: 'boolean',
    default: false,
    applies: 'restart',
  },
  host: {
    name: 'host',
    documentation:
      "The address that all listeners listen on. `0.0.0.0` means all of the machine's IPv4 addresses. `::` also includes its IPv6 addresses, if it has any.",
    kind: 'string',
    default: '127.0.0.1',
    charsMin: 1,
    charsMax: 255,
    boundReason: 'write 0.0.0.0 for all addresses of the machine',
    applies: 'restart',
  },
  kafkaPort: port('kafka.port', 9092, 'The port for the Kafka wire protocol.'),
  grpcPort: port('grpc.port', 9093, 'The port for the public gRPC API.'),
  peerPort: port('peer.port', 9094, 'The port for gRPC traffic between nodes.'),
  httpPort: port('http.port', 9095, 'The port for health probes, metrics, the Schema Registry and the REST API.'),
  ...hostSettings,
  ...httpSettings,
  ...listenerSettings,
  nativeCalls: {
    name: 'native.calls.enable',
    documentation:
      'Whether the node uses the `koffi` package for system calls that Node.js does not provide, such as `sendfile` and `io_submit`. If false, the node never loads that package, and uses more CPU.',
    kind: 'boolean',
    default: true,
    applies: 'restart',
  },
  logLevel: {
    name: 'log.level',
    documentation: 'The minimum level of the events that the node logs.',
    kind: 'enum',
    default: 'info',
    allowed: ['debug', 'info', 'warn', 'error', 'silent'],
    applies: 'restart',
  },
};

/** The flag of a setting: `kafka.port` is `--kafka-port`. */
export function flagOf(name: string): string {
  return `--${name.replaceAll('.', '-')}`;
}

/** The environment variable of a setting: `kafka.port` is `OTTLA_KAFKA_PORT`. */
export function environmentNameOf(name: string): string {
  return `OTTLA_${name.toUpperCase().replace(/[.-]/g, '_')}`;
}
