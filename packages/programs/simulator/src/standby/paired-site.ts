/** A simulated site: one of two clusters on the same network, which an operator pairs as primary and standby through the SDK. */
import { Admin } from '@ottla/admin';
import type { MetadataImage, SitePhase } from '@ottla/metadata-core';
import type { Partition, PartitionTable } from '@ottla/partitions';
import { nodeHashing } from '@ottla/platform-node';
import { sitesService, type TakeSitePointResponse } from '@ottla/rpc';
import { NodeStandby } from '@ottla/standby';
import { Life, type SeededRandomness } from '@ottla/testing';
import { Cluster, type Link } from '../cluster/cluster.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import type { RunControl } from '../run-control.ts';
import type { BucketOfProcess, Machine } from '../world/machine.ts';
import type { StandbyPlant } from './plants.ts';

interface PairedSiteOptions {
  readonly name: string;
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly swarm: ClusterSwarm;
  readonly beside?: PairedSite;
  readonly bucket?: BucketOfProcess;
  readonly plant?: StandbyPlant | undefined;
}

export type SiteClient = NonNullable<ConstructorParameters<typeof Admin>[0]>;

/** The secret of the pair is checked, but not encrypted. */
const security: ConstructorParameters<typeof NodeStandby>[0]['security'] = {
  hashing: nodeHashing,
  secretKey: undefined,
  tokenProviders: new Map(),
  tls: () => {
    throw new Error('the simulator has no TLS');
  },
  encrypt: (_key, _vector, plain) => plain,
  decrypt: (_key, _vector, encrypted) => encrypted,
};

export class PairedSite {
  readonly name: string;
  readonly cluster: Cluster;
  readonly admin: Admin;
  /** Kills all nodes, and empties their disks. */
  readonly wipe: () => void;
  /** Set when an operator's mistake may cause errors in a run without faults. */
  expectsErrors = false;
  readonly #options: PairedSiteOptions;
  readonly #processes = new Map<number, { readonly life: Life; readonly partitions: PartitionTable }>();
  #clients = 0;

  constructor(options: PairedSiteOptions) {
    const { name, control, chance, swarm, beside, plant } = options;
    this.name = name;
    this.#options = options;
    const settings = {
      ...swarm.settings,
      'cluster.id': name,
      'transaction.state.log.num.partitions': '1',
      'log.retention.check.interval.ms': '1000',
    };
    this.cluster = new Cluster({
      control,
      chance,
      swarm: { ...swarm, newcomer: 'none', flushPolicy: 'group', settings },
      hostPrefix: name,
      beside: beside?.cluster,
      bucket: options.bucket,
      standby: (platform, life) => (parts) => {
        const node = new NodeStandby({ ...platform, ...parts, security }, plant?.rules);
        const serve = node.serve.bind(node);
        const changePoint = plant?.point;
        if (changePoint !== undefined)
          node.serve = async (path, ...rest) => {
            const response = await serve(path, ...rest);
            return path === sitesService.takeSitePoint.path
              ? changePoint(response as TakeSitePointResponse, parts.metadata.image(), control.time.elapsedMs)
              : response;
          };
        this.#processes.set(parts.nodeId, { life, partitions: parts.partitions });
        return Promise.resolve(node);
      },
      onError: (message) => {
        if (swarm.faults.length === 0 && !this.expectsErrors) control.violate('error-without-fault', message);
      },
    });
    this.admin = new Admin(this.client());
    this.wipe = this.snapshot();
  }

  get image(): MetadataImage {
    return this.cluster.image;
  }

  get phase(): SitePhase | undefined {
    return this.image.standby?.phase;
  }

  /** Whether this site is a standby with all that the primary had acknowledged at this wall time. */
  hasPointAfter(wallMs: number): boolean {
    const point = this.image.standby?.point;
    return this.phase === 'following' && point?.incomplete.length === 0 && point.takenAtMs > wallMs;
  }

  /** The options of an SDK client. Its timers and calls stop when `life`, its simulated process, ends. */
  client(life: Life = new Life()): SiteClient {
    this.#clients += 1;
    const platform = this.cluster.clientPlatform(
      'client',
      this.#options.chance.stream(`client ${this.#clients}`),
      life,
    );
    return { bootstrapServers: this.cluster.bootstrapServers, platform, requestTimeoutMs: 5000 };
  }

  follow(primary: PairedSite): Promise<unknown> {
    return this.admin.standby.pair(primary.admin.standby, {
      primary: { servers: primary.cluster.bootstrapServers },
      standby: { servers: this.cluster.bootstrapServers },
    });
  }

  /** Both directions between all nodes of the two sites. */
  linksTo(other: PairedSite): Link[] {
    return this.cluster.hosts.flatMap((own) =>
      other.cluster.hosts.flatMap((host): Link[] => [
        [own, host],
        [host, own],
      ]),
    );
  }

  replicas(topic: string, index = 0): Partition[] {
    return [...this.#processes.values()].flatMap(({ life, partitions }) =>
      life.ended ? [] : (partitions.topicNamed(topic)?.partitions[index] ?? []),
    );
  }

  leader(topic: string, index = 0): Partition | undefined {
    return this.replicas(topic, index).find(({ isLeader }) => isLeader);
  }

  /** Kills all nodes, and copies their data. Returns a function that kills them again, and puts the copies back. */
  snapshot(machines: readonly Machine[] = this.cluster.members.map(({ machine }) => machine)): () => void {
    const kill = (): void => {
      for (const machine of machines) machine.kill();
    };
    kill();
    const copies = machines.map((machine) => machine.copyData());
    return () => {
      kill();
      for (const putBack of copies) putBack();
    };
  }

  /** Starts each machine that is down, once. A node may reject its directory, or wait for the others. */
  tryToStart(): void {
    for (const { machine } of this.cluster.members) if (machine.isDown) void machine.start();
  }

  /** Restarts each node that its supervisor does not consider healthy. */
  async restartUnwell(): Promise<void> {
    for (const { machine, supervisor } of this.cluster.members) if (!supervisor.isWell) machine.kill();
    await this.cluster.up();
  }

  losePower(): void {
    for (const { machine } of this.cluster.members) machine.powerLoss();
  }
}
