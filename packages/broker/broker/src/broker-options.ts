import type { Admission } from '@ottla/admission';
import type {
  BrokerId,
  NetworkAddress,
  Platform,
  ProtocolOutcome,
  ResolvedSetting,
  ResolvedSettings,
  RpcNetwork,
} from '@ottla/base';
import type { KafkaListenerAddress } from '@ottla/kafka-listener';
import type { LogManager } from '@ottla/log';
import type { LoginOptions } from '@ottla/login';
import type { BrokerEndpoint, MetadataAccess } from '@ottla/metadata-core';
import type { DirectoryMarker, ReplicationServer } from '@ottla/partitions';
import type { SchemaWorkers } from '@ottla/registry';
import type { ReplicationRules } from '@ottla/replication';
import type {
  BrokerMetrics,
  BrokerServices,
  DiskWatchOptions,
  MayDescribe,
  Mirroring,
  MirroringParts,
  NodeFinding,
  PairedNode,
  PeerCallServer,
  RemoteStorage,
  RemoteStorageParts,
  StandbyParts,
} from '@ottla/services';

/** The parts that a broker needs. The caller opens them, and closes them after `stop`. */
export interface BrokerOptions {
  readonly platform: Pick<
    Platform,
    | 'clock'
    | 'timers'
    | 'randomness'
    | 'files'
    | 'bytes'
    | 'buffers'
    | 'compression'
    | 'crc32c'
    | 'workerPool'
    | 'logger'
    | 'metrics'
    | 'heapBytesMax'
  >;
  /** For connections to other brokers. Without it, this broker follows none, and metrics lack the lag of groups there. */
  readonly rpc?: Pick<RpcNetwork, 'channel'>;
  /** The service for followers on the peer port. The broker attaches itself to it. */
  readonly replicationServer?: ReplicationServer;
  /** The service for other calls of brokers on the peer port. The broker attaches itself to it. */
  readonly peerCallServer?: PeerCallServer;
  /** Default: `replicationRules`. */
  readonly replicationRules?: ReplicationRules | undefined;
  /** Creates the tiered storage and the backups. Undefined if the node has no object store bucket. */
  readonly remoteStorage?: ((parts: RemoteStorageParts) => RemoteStorage) | undefined;
  /** Loads the code that copies topics from another cluster. Called once a mirror exists, or at the first request about one. */
  readonly mirroring?: ((parts: MirroringParts) => Promise<Mirroring>) | undefined;
  /** Loads the code for failover between a primary and a standby cluster. Without it, this cluster cannot be paired with another. */
  readonly standby?: ((parts: StandbyParts) => Promise<PairedNode>) | undefined;
  readonly login: LoginOptions;
  /** The workers that parse and compare schemas. Without them, the schema registry accepts no schemas. */
  readonly schemaWorkers?: SchemaWorkers | undefined;
  readonly nodeId: BrokerId;
  /** Whether `register` will be called. A node with only the metadata is never a ready broker. Default: true. */
  readonly registers?: boolean;
  /** The id of the data directory. With another directory it is another broker, even under the same node id. */
  readonly directoryId: string;
  /** Detects a data directory that was replaced by an older copy of itself. Undefined in a cluster of one node. */
  readonly marker?: DirectoryMarker | undefined;
  readonly metadata: MetadataAccess;
  /** Opened with `logSettingsOf(metadata, settings, nodeId)` as its `settingsOf`. */
  readonly logManager: LogManager;
  /**
   * The settings of the node. Their declarations include `brokerSettingDeclarations` and metadata-core's
   * `brokerConfigsByName`.
   */
  readonly settings: ResolvedSettings;
  /** The configs that Kafka's tools expect of a broker, such as `log.dirs`, for DescribeConfigs. */
  readonly kafkaConfigs?: (() => readonly ResolvedSetting[]) | undefined;
  /** The directory of the logs, for DescribeLogDirs. */
  readonly logDirectory: string;
  /** Free bytes on the volume of the logs, for DescribeLogDirs. */
  readonly freeBytes: () => Promise<number>;
  /** The maximum number of open files and connections of the process; undefined if it is unknown. */
  readonly handlesMax?: number | undefined;
  /** The size of the volume of the logs, for DescribeLogDirs. */
  readonly volumeBytes: () => Promise<number>;
  /** The used bytes of that volume, for the balancer. Default: all that is not free. */
  readonly usedBytes?: (() => Promise<number>) | undefined;
  /** Measures some syncs in the log directory, in milliseconds. Undefined if the logs are in memory. */
  readonly measureSyncs?: (() => Promise<readonly number[]>) | undefined;
  readonly probeDisk?: DiskWatchOptions['probeDisk'];
  /** Further rows for `ottla doctor`. */
  readonly findings?: (mayDescribe: MayDescribe) => readonly NodeFinding[];
  /** The ports that other machines can use without a login, for `ottla doctor`. */
  readonly openPorts?: readonly string[];
  /** Whether batches are sent by `sendfile`, or else why not, for `ottla doctor`. */
  readonly readPath?: { readonly usesSendfile: boolean; readonly reason: string };
  /** Connects to the peer port of each other node, for `ottla doctor`. */
  readonly probePeers?: () => Promise<readonly { readonly nodeId: number; readonly fault: string }[]>;
  /** The rows of `ottla doctor` about the copies of the metadata. */
  readonly examineMetadata?: () => Promise<readonly NodeFinding[]>;
  /** The rows of `ottla doctor` about the data directory. Never rejects. */
  readonly examineDirectory?: () => Promise<readonly NodeFinding[]>;
  /** The files and directories that this node keeps until an operator deletes them, other than those in `logs/set-aside`. Never rejects. */
  readonly keptPaths?: () => Promise<readonly string[]>;
  /** The version of the program, as clients see it. */
  readonly version: string;
}

/**
 * A broker. Call its methods in this order: `start`, `listenKafka` (and start the gRPC listener with `services`),
 * `register` with the addresses of the listeners, and finally `stop`.
 */
export interface Broker {
  readonly services: BrokerServices;
  /** Authorization and limits, for listeners that use `services`. */
  readonly admission: Admission;
  /** The metrics, for listeners that use `services`. */
  readonly metrics: BrokerMetrics;
  /** Whether time-based expiry waits because the clock has jumped. */
  readonly isClockJumpUnconfirmed: boolean;
  /** Measures the lag of the consumer groups that this node coordinates, for the next scrape. Takes a bounded time. */
  measureGroups(): Promise<void>;
  /** Samples throughput and lag from now on, for `services.history`. */
  keepHistory(): void;
  /** Registers a function that counts the open connections of a listener, for the metrics. */
  watchConnections(listener: string, count: () => number): void;
  /**
   * Follows the metadata and opens the logs of this node's partitions. Resolves when all known logs are open or
   * offline.
   */
  start(): Promise<void>;
  /**
   * Opens a Kafka listener; called once for each. Port 0 selects a free port. Without `address`, the listener has no
   * name, and `advertised.host` and `advertised.port` apply. Throws a `NetworkError` if that fails.
   */
  listenKafka(host: string, port: number, address?: KafkaListenerAddress): Promise<NetworkAddress>;
  /**
   * Registers this node in the cluster with a session. Resolves when the broker is active, or was refused permanently.
   * Afterwards the session is kept alive, and the broker registers again whenever its session has ended.
   */
  register(endpoints: readonly BrokerEndpoint[]): Promise<ProtocolOutcome>;
  /** The number of requests that wait for replicas, records or readiness. */
  readonly waiting: number;
  /**
   * Whether the broker has opened its partitions, is registered and not fenced, and is in contact with the metadata
   * leader.
   */
  readonly ready: boolean;
  /** Why it is not ready; undefined if it is. */
  readonly notReadyBecause: string | undefined;
  /** A message that names the hung disk; undefined if none hangs. It also works on a node that has only the metadata. */
  readonly diskProblem: string | undefined;
  /** Does nothing unless this is the only broker, and the backup is on. Call it before `prepareStop`. Never rejects. */
  saveLastPoint(timeoutMs: number): Promise<void>;
  /**
   * The first step of a shutdown, while the listeners are still open. Waiting fetches complete with the available
   * records, and no further fetch waits. Leaderships are transferred to other brokers if possible. This takes a bounded
   * time.
   */
  prepareStop(): Promise<void>;
  /**
   * Stops accepting connections, gives requests in flight `graceMs` to complete, and drops the rest. Then it leaves the
   * cluster. Accepted appends are still written to the disk. If the metadata service does not respond, it waits only for
   * a bounded time.
   */
  stop(graceMs?: number): Promise<void>;
}
