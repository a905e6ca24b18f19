/** A cluster of real nodes on virtual machines, with a bucket. Its settings are the defaults, except for addresses and those of the caller. */
import {
  BufferPool,
  createSameThreadPool,
  type Metrics,
  type Platform,
  settingValue,
  silentMetrics,
} from '@ottla/base';
import { NodeMirroring } from '@ottla/mirror';
import { type AssembledNode, storageSettings } from '@ottla/node';
import {
  Life,
  livingBytes,
  livingFiles,
  livingStores,
  VirtualDisk,
  VirtualKeyValueStores,
  VirtualObjectStore,
} from '@ottla/platform-virtual';
import { NodeStandby } from '@ottla/standby';
import { sourceSecurity } from '../../../../packages/programs/node/src/security/source-security.ts';
import { livingStore } from '../../../../packages/programs/simulator/src/tiers/bucket.ts';
import { presentVersion, type Version } from './version.ts';
import { lineLogger, type World } from './world.ts';

export const dataDir = '/data';

export class Site {
  readonly world: World;
  readonly name: string;
  /** A node reads these and `version` at its start. */
  readonly settings: Record<string, string>;
  version: Version = presentVersion;
  bucket: VirtualObjectStore;
  /** Called for each process. */
  metricsOf: (machine: Machine) => Metrics = () => silentMetrics;
  readonly machines: Machine[] = [];
  /** What the nodes have logged. */
  readonly events: string[] = [];

  constructor(world: World, name: string, settings: Readonly<Record<string, string>>, nodes = 1) {
    this.world = world;
    this.name = name;
    this.settings = { 'cluster.id': name, ...settings };
    this.bucket = new VirtualObjectStore(world.time.timers);
    const voters = Array.from({ length: nodes }, (_, index) => `${index + 1}@${name}-${index + 1}:9094`);
    for (let id = 1; id <= nodes; id += 1) this.machines.push(new Machine(this, id, voters));
  }

  addresses(port = 9093): string {
    return this.machines.map(({ host }) => `${host}:${port}`).join();
  }

  /** A machine whose node waits until it is added. The caller puts it into `machines` then. */
  newMachine(): Machine {
    return new Machine(
      this,
      this.machines.at(-1)!.id + 1,
      this.machines.map(({ member }) => member),
    );
  }

  async start(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.start()));
  }

  async stop(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.stop()));
  }

  kill(): void {
    for (const machine of this.machines) machine.kill();
  }
}

export class Machine {
  readonly id: number;
  readonly host: string;
  /** As in `metadata.nodes`. */
  readonly member: string;
  readonly #site: Site;
  #voters: readonly string[];
  #disk = new VirtualDisk();
  #stores = new VirtualKeyValueStores();
  #life = new Life();
  #node: AssembledNode | undefined;

  constructor(site: Site, id: number, voters: readonly string[]) {
    this.id = id;
    this.host = `${site.name}-${id}`;
    this.member = `${id}@${this.host}:9094`;
    this.#site = site;
    this.#voters = voters;
  }

  /** Undefined unless it runs. */
  get node(): AssembledNode | undefined {
    return this.#node;
  }

  get disk(): VirtualDisk {
    return this.#disk;
  }

  async start(): Promise<void> {
    const { world, version, bucket } = this.#site;
    const texts = {
      ...this.#site.settings,
      'node.id': String(this.id),
      host: this.host,
      'metadata.nodes': this.#voters.join(),
    };
    const settings = version.resolveNodeSettings([{ name: 'combinations', texts: new Map(Object.entries(texts)) }]);
    const platform = this.platform();
    const storage = {
      store: livingStore(bucket, this.#life),
      platform,
      cacheBytes: settingValue(settings.resolved, storageSettings.cacheBytes),
      requestTimeoutMs: settingValue(settings.resolved, storageSettings.requestTimeoutMs),
    };
    const noHttp = (): Promise<never> => Promise.reject(new Error('a virtual machine has no HTTP'));
    this.#node = await version.assembleNode(platform, {
      settings,
      directory: dataDir,
      // A jump of the clock stands for time that has passed, so the node must not wait for its correction.
      isInMemory: true,
      remoteStorage: (parts) => new version.NodeStorage(storage, parts),
      mirroring: (parts) =>
        Promise.resolve(new NodeMirroring({ ...platform, ...parts, security: sourceSecurity(settings) }, noHttp)),
      standby: (parts) =>
        Promise.resolve(new NodeStandby({ ...platform, ...parts, security: sourceSecurity(settings) })),
      onFailure: this.#life.call((error: Error) => world.fail(error)),
    });
  }

  async stop(): Promise<void> {
    await this.#node?.stop();
    this.kill();
  }

  kill(): void {
    const { network, links } = this.#site.world;
    this.#life.end();
    network.crashHost(this.host);
    void links.ended(this.#life);
    this.#life = new Life();
    this.#node = undefined;
    this.copyData();
  }

  /** Copies the data of a stopped node. The result puts the copy back. */
  copyData(): () => void {
    const disk = this.#disk;
    const stores = this.#stores;
    const putBack = (): void => {
      this.#disk = disk.killProcess();
      this.#stores = stores.crash((unsynced) => unsynced);
    };
    putBack();
    return putBack;
  }

  /** The stopped node gets an empty disk. */
  wipe(): void {
    this.#disk = new VirtualDisk();
    this.#stores = new VirtualKeyValueStores();
  }

  /** The stopped node loses its metadata, and will start as the only voter. */
  loseMetadata(): void {
    this.#stores = new VirtualKeyValueStores();
    this.#voters = [this.member];
  }

  /** The ports of a process, which work until `kill`. */
  platform(): Platform {
    const { world, events } = this.#site;
    const life = this.#life;
    const ports = world.ports(this.host, life);
    return {
      ...ports,
      files: livingFiles(this.#disk, life),
      keyValueStores: livingStores(this.#stores, life),
      buffers: new BufferPool(),
      bytes: livingBytes(world.network.host(this.host), life),
      workerPool: createSameThreadPool(ports),
      logger: lineLogger(
        (line) => {
          world.note(`${this.host}: ${line}`);
          events.push(line);
        },
        (line) => events.push(line),
      ),
      metrics: this.#site.metricsOf(this),
    };
  }
}
