/** A cluster of real nodes on virtual machines, with a bucket. Its settings are the defaults, except for addresses and those of the caller. */

import { type Metrics, type Platform, settingValue, silentMetrics } from '@ottla/base';
import { NodeMirroring } from '@ottla/mirror';
import { type AssembledNode, type AssembleOptions, storageSettings } from '@ottla/node';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { Life, type ProcessPorts, VirtualMachine, VirtualObjectStore } from '@ottla/platform-virtual';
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
    await Promise.all(this.machines.map((machine) => machine.shutDown()));
  }

  kill(): void {
    for (const machine of this.machines) machine.kill();
  }
}

/** A machine of a site. It starts the version and the settings that the site has at that moment. */
export class Machine extends VirtualMachine<AssembledNode> {
  readonly id: number;
  /** As in `metadata.nodes`. */
  readonly member: string;
  readonly #site: Site;
  #voters: readonly string[];

  constructor(site: Site, id: number, voters: readonly string[]) {
    const host = `${site.name}-${id}`;
    const { time, network, links } = site.world;
    super({ host, time, network, rpc: links.ofHost(host) });
    this.id = id;
    this.member = `${id}@${host}:9094`;
    this.#site = site;
    this.#voters = voters;
  }

  /** Resolves when the node is up, or was killed before that. */
  async start(): Promise<void> {
    const result = await this.run({
      ports: () => this.#ports(),
      start: (platform, life) => this.#site.version.assembleNode(platform, this.#assembleOptions(platform, life)),
    });
    if (result.kind === 'refused') throw result.error;
  }

  /** The stopped node loses its metadata, and will start as the only voter. */
  loseMetadata(): void {
    this.wipeStores();
    this.#voters = [this.member];
  }

  /** The ports of a command that works on the directory of the stopped node. */
  platform(): Platform {
    return this.platformFor(new Life(), () => this.#ports());
  }

  #ports(): ReturnType<ProcessPorts> {
    const { world, events } = this.#site;
    const warned = (line: string): void => {
      world.note(`${this.host}: ${line}`);
      events.push(line);
    };
    return {
      randomness: world.processRandomness(),
      compression: createNodeCompression(),
      crc32c: nodeCrc32c,
      logger: lineLogger(warned, (line) => events.push(line)),
      metrics: this.#site.metricsOf(this),
    };
  }

  #assembleOptions(platform: Platform, life: Life): AssembleOptions {
    const { world, version, bucket } = this.#site;
    const texts = {
      ...this.#site.settings,
      'node.id': String(this.id),
      host: this.host,
      'metadata.nodes': this.#voters.join(),
    };
    const settings = version.resolveNodeSettings([{ name: 'combinations', texts: new Map(Object.entries(texts)) }]);
    const storage = {
      store: livingStore(bucket, life),
      platform,
      cacheBytes: settingValue(settings.resolved, storageSettings.cacheBytes),
      requestTimeoutMs: settingValue(settings.resolved, storageSettings.requestTimeoutMs),
    };
    const noHttp = (): Promise<never> => Promise.reject(new Error('a virtual machine has no HTTP'));
    return {
      settings,
      directory: dataDir,
      // A jump of the clock stands for time that has passed, so the node must not wait for its correction.
      isInMemory: true,
      remoteStorage: (parts) => new version.NodeStorage(storage, parts),
      mirroring: (parts) =>
        Promise.resolve(new NodeMirroring({ ...platform, ...parts, security: sourceSecurity(settings) }, noHttp)),
      standby: (parts) =>
        Promise.resolve(new NodeStandby({ ...platform, ...parts, security: sourceSecurity(settings) })),
      onFailure: life.call((error: Error) => world.fail(error)),
    };
  }
}
