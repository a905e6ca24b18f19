import type { BrokerId, Platform, RpcNetwork } from '@ottla/base';
import type { MetadataDelta, MetadataImage } from '@ottla/metadata-core';
import { replicationMessageBytesMax, replicationSilenceMsMax } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicaLink } from './followed-replica.ts';
import { type LeaderAddress, LeaderStream } from './leader-stream.ts';

export interface ReplicaManagerOptions {
  readonly nodeId: BrokerId;
  readonly image: () => MetadataImage;
  readonly rpc: Pick<RpcNetwork, 'channel'>;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger'>;
  readonly setAside: ReplicaLink['setAside'];
  readonly lacksSpace: () => boolean;
}

/** Replicates the partitions of which this broker is a follower. There is one stream to each broker that leads any of them. */
export class ReplicaManager {
  readonly #options: ReplicaManagerOptions;
  readonly #streams = new Map<BrokerId, LeaderStream>();
  readonly #followed = new Map<Partition, LeaderStream>();
  #isClosed = false;

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
  }

  /** The role of a partition has changed: another leader, another epoch, or the partition is closed. */
  update(partition: Partition): void {
    const current = this.#followed.get(partition);
    const leader = this.#leaderOf(partition);
    if (current === undefined && leader === undefined) return;
    if (current !== undefined && current.to !== leader) {
      this.#followed.delete(partition);
      current.leave(partition);
      this.#closeIfEmpty(current);
    }
    if (leader === undefined) return;
    const stream = this.#streams.getOrInsertComputed(leader, () => this.#newStream(leader));
    this.#followed.set(partition, stream);
    stream.follow(partition);
  }

  /** Brokers have registered, or their registrations have changed. */
  follow({ brokers }: MetadataDelta): void {
    if (brokers.length > 0) for (const stream of this.#streams.values()) stream.brokersChanged();
  }

  /** The leaders must know whether this broker has space for more records. */
  spaceChanged(): void {
    for (const stream of this.#streams.values()) stream.spaceChanged();
  }

  close(): void {
    this.#isClosed = true;
    for (const stream of this.#streams.values()) stream.close();
    this.#streams.clear();
    this.#followed.clear();
  }

  #leaderOf({ isClosed, state }: Partition): BrokerId | undefined {
    const { nodeId } = this.#options;
    const isFollower = !isClosed && !this.#isClosed && state.leader >= 0 && state.leader !== nodeId;
    return isFollower && state.replicas.includes(nodeId) ? state.leader : undefined;
  }

  #closeIfEmpty(stream: LeaderStream): void {
    if (!stream.isEmpty) return;
    this.#streams.delete(stream.to);
    stream.close();
  }

  #newStream(leader: BrokerId): LeaderStream {
    const { platform, rpc, lacksSpace, nodeId, setAside } = this.#options;
    return new LeaderStream({
      to: leader,
      nodeId,
      setAside,
      address: () => this.#addressOf(leader),
      connect: ({ host, port }) =>
        rpc.channel({
          host,
          port,
          messageBytesMax: replicationMessageBytesMax,
          silenceMsMax: replicationSilenceMsMax,
        }),
      timers: platform.timers,
      nowMs: () => platform.clock.monotonicMs(),
      wallMs: () => platform.clock.wallMs(),
      chance: () => platform.randomness.uint32() / 2 ** 32,
      lacksSpace,
      logger: platform.logger.child({ component: 'replication' }),
    });
  }

  #addressOf(leader: BrokerId): LeaderAddress | undefined {
    const { nodeId, image } = this.#options;
    const { brokers, cluster } = image();
    const endpoint = brokers.get(leader)?.endpoints.find(({ name }) => name === 'peer');
    const own = brokers.get(nodeId);
    if (endpoint === undefined || own === undefined) return undefined;
    const hello = { clusterId: cluster.clusterId, from: nodeId, fromEpoch: own.epoch, to: leader };
    return { host: endpoint.host, port: endpoint.port, hello };
  }
}
