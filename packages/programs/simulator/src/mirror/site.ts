/** One of two clusters on the same network, with direct access to its partitions. */
import { type ByteNetwork, ErrorCode, type TopicId } from '@ottla/base';
import {
  type MetadataCommand,
  type MetadataImage,
  type MirrorChange,
  type NewTopic,
  type ReplyTo,
  type TopicState,
  topicByName,
} from '@ottla/metadata-core';
import { type MirrorContext, type MirrorRules, mirrorFieldsOf, NodeMirroring, type PartitionCopy } from '@ottla/mirror';
import type { Partition, PartitionTable } from '@ottla/partitions';
import { nodeHashing } from '@ottla/platform-node';
import { type Life, type SeededRandomness, VirtualObjectStore } from '@ottla/testing';
import { NodeStorage } from '@ottla/tiers';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import type { RunControl } from '../run-control.ts';
import { livingStore } from '../tiers/bucket.ts';
import { type BucketOfProcess, kafkaPort } from '../world/machine.ts';

export interface SiteOptions {
  readonly name: string;
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly swarm: ClusterSwarm;
  readonly beside?: Site;
  readonly hasBucket?: boolean;
  /** Changes the network on which mirrors reach their source. */
  readonly sourceNetwork?: (network: ByteNetwork) => ByteNetwork;
  readonly rules?: MirrorRules | undefined;
}

/** Each site has one mirror, which copies from the other site. */
const mirrorName = 'other';
/** The timeout of a request. It is needed because a node that was killed never responds. */
const responseWithinMs = 3000;

const security: MirrorContext['security'] = {
  hashing: nodeHashing,
  secretKey: undefined,
  tokenProviders: new Map(),
  tls: notSimulated,
  encrypt: notSimulated,
  decrypt: notSimulated,
};

export const tieredConfigs: Readonly<Record<string, string>> = {
  'remote.storage.enable': 'true',
  'local.retention.ms': '100',
  'segment.ms': '500',
};

export class Site {
  readonly name: string;
  readonly cluster: Cluster;
  readonly #options: SiteOptions;
  /** The processes that have loaded mirroring, by node id. */
  readonly #processes = new Map<number, { life: Life; partitions: PartitionTable; mirroring: NodeMirroring }>();

  constructor(options: SiteOptions) {
    const { name, control, chance, swarm, beside, rules } = options;
    this.name = name;
    this.#options = options;
    const settings = {
      'cluster.id': name,
      'transaction.state.log.num.partitions': '1',
      'log.retention.check.interval.ms': '1000',
      'remote.segment.bytes': '2048',
      'remote.upload.interval.ms': '1000',
    };
    this.cluster = new Cluster({
      control,
      chance,
      swarm: { ...swarm, newcomer: 'none', flushPolicy: 'group', settings },
      hostPrefix: name,
      beside: beside?.cluster,
      bucket: options.hasBucket === true ? newBucket(control) : undefined,
      mirroring: (platform, life) => (parts) => {
        const bytes = options.sourceNetwork?.(platform.bytes) ?? platform.bytes;
        const mirroring = new NodeMirroring({ ...platform, ...parts, bytes, security, rules }, () =>
          Promise.reject(new Error('the simulator has no HTTP')),
        );
        this.#processes.set(parts.nodeId, { life, partitions: parts.partitions, mirroring });
        return Promise.resolve(mirroring);
      },
      onError: (message) => {
        if (swarm.faults.length === 0) control.violate('error-without-fault', message);
      },
    });
  }

  get hasLoadedMirroring(): boolean {
    return this.#processes.size > 0;
  }

  get isMirrorPaused(): boolean {
    return this.image.links.get(mirrorName)?.isPaused === true;
  }

  get image(): MetadataImage {
    return this.cluster.image;
  }

  topic(name: string): TopicState | undefined {
    return topicByName(this.image, name);
  }

  /** The open replicas of a partition on the running nodes. The list is empty before `mirrorFrom`. */
  replicas(topic: string, index = 0): Partition[] {
    return [...this.#processes.values()]
      .flatMap(({ life, partitions }) => (life.ended ? [] : (partitions.topicNamed(topic)?.partitions[index] ?? [])))
      .filter(({ isClosed }) => !isClosed);
  }

  /** The replica that leads in the highest epoch. */
  leader(topic: string, index = 0): Partition | undefined {
    return this.replicas(topic, index)
      .filter(({ isLeader }) => isLeader)
      .sort((one, other) => other.leaderEpoch - one.leaderEpoch)[0];
  }

  async status(): Promise<PartitionCopy[]> {
    return (
      (await [...this.#processes.values()].find(({ life }) => !life.ended)?.mirroring.copying.describe(mirrorName)) ??
      []
    );
  }

  mirrorFrom({ name, cluster }: Site): Promise<void> {
    const settings = {
      'bootstrap.servers': cluster.hosts.map((host) => `${host}:${kafkaPort}`).join(),
      'request.timeout.ms': '2000',
    };
    const definition = {
      sourceClusterId: name,
      isPaused: false,
      bytesPerSecond: 0,
      ...mirrorFieldsOf({ settings, sealed: '' }),
    };
    return this.change({ kind: 'create', definition });
  }

  async change(change: MirrorChange): Promise<void> {
    const { outcome } = await this.submit({ kind: 'changeMirror', link: mirrorName, change });
    if (outcome.code !== ErrorCode.NONE && outcome.code !== ErrorCode.DUPLICATE_RESOURCE)
      throw new Error(outcome.message);
  }

  /** Creates a topic. With `sourceTopicId`, the topic is a mirror. */
  async create(
    name: string,
    configs: Readonly<Record<string, string>>,
    { sourceTopicId, ...layout }: Partial<NewTopic> & { readonly sourceTopicId?: TopicId } = {},
  ): Promise<TopicId> {
    const topic: NewTopic = {
      name,
      partitions: 1,
      replicationFactor: 3,
      assignments: [],
      configs: new Map(Object.entries({ 'min.insync.replicas': '2', ...configs })),
      mirror: sourceTopicId && { link: mirrorName, sourceTopicId },
      ...layout,
    };
    const { topics } = await this.submit({ kind: 'createTopics', topics: [topic], validateOnly: false });
    const id = this.topic(name)?.id;
    if (id === undefined) throw new Error(topics[0]?.outcome.message);
    return id;
  }

  /** Repeats the command at random nodes until one confirms it. */
  async submit<Command extends MetadataCommand>(command: Command): Promise<ReplyTo<Command>> {
    const { control, chance } = this.#options;
    for (;;) {
      const submitted = chance.pick(this.cluster.members).machine.node?.metadata.submit(command);
      const result = await Promise.race([submitted, control.pause(responseWithinMs).then(() => undefined)]);
      if (result?.kind === 'committed') return result.reply;
      await control.pause(100);
    }
  }
}

function newBucket({ time }: RunControl): BucketOfProcess {
  const store = new VirtualObjectStore(time.timers);
  return (platform, life) => (parts) =>
    new NodeStorage({ store: livingStore(store, life), platform, cacheBytes: 65_536, requestTimeoutMs: 5000 }, parts);
}

function notSimulated(): never {
  throw new Error('a simulated mirror has neither TLS nor secrets');
}
