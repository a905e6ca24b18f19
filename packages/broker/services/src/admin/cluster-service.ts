import { authorizedOperations } from '@ottla/admission';
import { type BrokerId, ErrorCode, type NamedListener } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import {
  type FeatureRange,
  featureLevel,
  isActive,
  type MetadataAccess,
  type MetadataImage,
  supportedFeatures,
  topicByName,
} from '@ottla/metadata-core';
import { type ClientProtocol, endpointFor } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import type { LogDirectoryDescription } from './topics-types.ts';

export interface ClusterContext extends ServiceContext<'randomness' | 'admission' | 'partitions'> {
  readonly metadata: Pick<MetadataAccess, 'image' | 'quorum'>;
  readonly logDirectory: string;
  readonly freeBytes: () => Promise<number>;
  readonly volumeBytes: () => Promise<number>;
  readonly version: string;
}

/** A node with its address for clients of one listener. */
export interface NodeDescription {
  readonly id: BrokerId;
  /** Undefined if the node has no such listener. */
  readonly host: string | undefined;
  readonly port: number | undefined;
  readonly rack: string | undefined;
  readonly fenced: boolean;
}

/** The cluster in this node's metadata. */
export interface ClusterDescription {
  readonly clusterId: string;
  /** -1 if there is no controller. */
  readonly controllerId: number;
  /** Sorted by id. */
  readonly nodes: readonly NodeDescription[];
  readonly version: string;
}

export interface DescribeNodesOptions {
  /** Fenced nodes are included only on request. */
  readonly includeFenced?: boolean;
  /** The listener that the client has connected to. Undefined: the one without a name, or the inter-broker listener. */
  readonly through?: NamedListener | undefined;
}

/** The feature levels by name: what this version supports, and what the cluster uses. */
export interface ClusterFeatures {
  readonly supported: readonly FeatureRange[];
  readonly finalized: readonly { readonly name: string; readonly level: number }[];
}

/** Describes the nodes of the cluster, and the log directory of this node. */
export class ClusterService {
  readonly #context: ClusterContext;

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  get partitionCount(): number {
    return this.#context.metadata.image().partitionCount;
  }

  /** The nodes with their addresses for a client of one protocol. */
  describe(
    protocol: ClientProtocol,
    { includeFenced = false, through }: DescribeNodesOptions = {},
  ): ClusterDescription {
    const image = this.#context.metadata.image();
    const nodes = [...image.brokers.values()]
      .filter((broker) => includeFenced || isActive(broker))
      .sort((a, b) => a.id - b.id)
      .map((broker) => {
        const endpoint = endpointFor(broker.endpoints, protocol, through);
        return { id: broker.id, host: endpoint?.host, port: endpoint?.port, rack: broker.rack, fenced: broker.fenced };
      });
    const { version } = this.#context;
    return { clusterId: image.cluster.clusterId, controllerId: this.#controllerId(image), nodes, version };
  }

  /**
   * The node to which clients should send changes: the metadata leader, or any active broker if the leader is not one.
   * Every broker forwards changes to the leader.
   */
  #controllerId({ brokers }: MetadataImage): BrokerId | -1 {
    const { metadata, randomness } = this.#context;
    const leader = brokers.get(metadata.quorum.local().leaderId as BrokerId);
    if (isActive(leader)) return leader.id;
    const active = [...brokers.values()].filter((broker) => isActive(broker));
    return active[randomness.uint32() % active.length]?.id ?? -1;
  }

  /** The operations that the caller may perform on the cluster, as Kafka's bit field. */
  authorizedOperations(caller: Caller): number {
    const { admission } = this.#context;
    return admission.permits(caller, 'describe', clusterResource)
      ? authorizedOperations(admission, caller, clusterResource)
      : 0;
  }

  /** The features that this version supports, and their levels in the cluster. Disabled features are omitted. */
  features(): ClusterFeatures {
    const image = this.#context.metadata.image();
    const levels = supportedFeatures.map(({ name }) => ({ name, level: featureLevel(image, name) }));
    return { supported: supportedFeatures, finalized: levels.filter(({ level }) => level > 0) };
  }

  /**
   * Confirms that a replica is in a log directory. Tools repeat the request after REPLICA_NOT_AVAILABLE, until a
   * reassignment has created the replica.
   */
  alterReplicaDirectory(
    caller: Caller,
    { topic, index }: { readonly topic: string; readonly index: number },
    path: string,
  ): ErrorCode {
    const { admission, logDirectory, metadata, partitions } = this.#context;
    if (!admission.authorize(caller, 'alter', clusterResource)) return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    if (path !== logDirectory) return ErrorCode.LOG_DIR_NOT_FOUND;
    const found = topicByName(metadata.image(), topic);
    if (found?.partitions[index] === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (partitions.isOffline(found.id, index)) return ErrorCode.KAFKA_STORAGE_ERROR;
    return partitions.get(found.id, index) === undefined ? ErrorCode.REPLICA_NOT_AVAILABLE : ErrorCode.NONE;
  }

  /** The log directory with the sizes of partitions. If `wanted` is undefined, all partitions are included. */
  async describeLogDirectory(
    caller: Caller,
    wanted: ReadonlyMap<string, readonly number[]> | undefined,
  ): Promise<LogDirectoryDescription> {
    const { admission, logDirectory, freeBytes, volumeBytes } = this.#context;
    const nothing = { path: '', topics: [], freeBytes: -1, volumeBytes: -1 };
    if (!admission.authorize(caller, 'describe', clusterResource))
      return { ...nothing, error: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };
    const topics = new Map<string, { index: number; sizeBytes: number; lagOffsets: number }[]>();
    for (const { topicName, index, log, highWatermark } of this.#context.partitions) {
      if (wanted !== undefined && !(wanted.get(topicName)?.includes(index) ?? false)) continue;
      const partitions = topics.getOrInsert(topicName, []);
      partitions.push({ index, sizeBytes: log.sizeBytes, lagOffsets: Math.max(0, highWatermark - log.endOffset) });
    }
    return {
      error: ErrorCode.NONE,
      path: logDirectory,
      topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
      freeBytes: await freeBytes().catch(() => -1),
      volumeBytes: await volumeBytes().catch(() => -1),
    };
  }
}
