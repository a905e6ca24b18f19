/**
 * Three containers of the real image in a network of their own. Clients run in a further container of this network and on this machine,
 * which have different listeners. The engine must run on this machine, because the clients in the container read this repository.
 */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  type ContainerRuntimeClient,
  GenericContainer,
  getContainerRuntimeClient,
  Network,
  type StartedNetwork,
  Wait,
} from 'testcontainers';
import { isReady } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { root, runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import {
  type Build,
  type ChaosCluster,
  type ClusterOptions,
  type Heal,
  hasSurvived,
  type Machines,
  mustBeZero,
  type Site,
} from './cluster.ts';

type Container = ReturnType<ContainerRuntimeClient['container']['getById']>;

interface Node {
  readonly id: number;
  /** The name of the container, by which others find it. */
  readonly name: string;
  /** Ports of this machine. */
  readonly ports: { readonly kafka: number; readonly grpc: number; readonly http: number };
  /** The volume or folder with its data. */
  readonly data: string;
  build: Build;
}

const ids = [1, 2, 3];
const dataPath = '/var/lib/ottla';
const readyMsMax = 180_000;
const stopSeconds = 30;
/** The one of the image starts a process every 2 seconds, and nothing reads its result here. */
const noHealthCheck = { test: ['CMD', 'true'] as ['CMD', string], interval: 3_600_000 };

export class ContainerCluster implements ChaosCluster {
  readonly kind = 'containers';
  readonly ids: readonly number[] = ids;
  readonly away: Set<number> = new Set();
  readonly sites: readonly Site[];
  readonly #client: ContainerRuntimeClient;
  readonly #network: StartedNetwork;
  readonly #image: string;
  readonly #options: ClusterOptions;
  readonly #nodes: Node[];
  readonly #clientsName: string;

  private constructor(
    client: ContainerRuntimeClient,
    network: StartedNetwork,
    image: string,
    options: ClusterOptions,
    nodes: readonly Node[],
  ) {
    this.#client = client;
    this.#network = network;
    this.#image = image;
    this.#options = options;
    this.#nodes = [...nodes];
    this.#clientsName = `${nodes[0]?.name}-clients`;
    const outside = (port: 'kafka' | 'grpc'): string => nodes.map(({ ports }) => `127.0.0.1:${ports[port]}`).join();
    const inside = (port: number): string => nodes.map(({ name }) => `${name}:${port}`).join();
    this.sites = [
      { name: 'outside', kafka: outside('kafka'), grpc: outside('grpc'), command: (program) => program },
      {
        name: 'inside',
        kafka: inside(9092),
        grpc: inside(9093),
        command: (program) => [
          ...['docker', 'exec', '-i', '-w', root, this.#clientsName],
          ...program.map((part) => (part === process.execPath ? 'node' : part)),
        ],
      },
    ];
  }

  static async started(image: string, options: ClusterOptions): Promise<ContainerCluster> {
    const client = await getContainerRuntimeClient();
    const network = await new Network().start();
    const prefix = `ottla-${randomUUID().slice(0, 8)}`;
    const nodes: Node[] = [];
    for (let id = 1; id <= ids.length + (options.brokers ?? 0); id += 1) nodes.push(await newNode(id, prefix, options));
    const cluster = new ContainerCluster(client, network, image, options, nodes);
    process.once('exit', cluster.#removeAtOnce);
    try {
      await Promise.all([...nodes.map((node) => cluster.#create(node)), cluster.#createClients()]);
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  readonly machines: Machines = {
    destroy: async (id) => {
      await this.kill(id);
      await this.#container(id).remove({ force: true, v: true });
      await this.#client.container.dockerode.getVolume(this.#node(id).data).remove();
    },
    add: async (id) => {
      const node = await newNode(id, this.#clientsName.replace(/-1-clients$/, ''), this.#options);
      this.#nodes.push(node);
      await this.#create(node);
    },
    runScript: async (id, script) =>
      (await runToEnd(['docker', 'exec', this.#node(id).name, 'node', '-e', script])).code === 0,
  };

  async kill(id: number): Promise<void> {
    this.away.add(id);
    await this.#container(id).kill();
  }

  async stop(id: number): Promise<void> {
    this.away.add(id);
    const container = this.#container(id);
    await container.stop({ t: stopSeconds });
    mustBeZero(id, (await container.inspect()).State.ExitCode);
  }

  async start(id: number): Promise<void> {
    await this.#container(id).start();
    const { http } = this.#node(id).ports;
    await until(`node ${id} is ready`, () => isReady(http), readyMsMax);
    this.away.delete(id);
  }

  async revive(id: number): Promise<void> {
    const isRunning = async (): Promise<boolean> => (await this.#container(id).inspect()).State.Running;
    if (!(await hasSurvived(isRunning, this.#node(id).ports.http))) await this.start(id);
  }

  pause(id: number): Promise<Heal> {
    const container = this.#container(id);
    return this.#during(
      id,
      () => container.pause(),
      () => container.unpause(),
    );
  }

  disconnect(id: number): Promise<Heal> {
    const network = this.#client.network.getById(this.#network.getId());
    const Container = this.#node(id).name;
    return this.#during(
      id,
      () => network.disconnect({ Container }),
      () => network.connect({ Container }),
    );
  }

  async isolate(id: number): Promise<Heal> {
    const pid = await this.pidOf(id);
    const rule = (change: '-A' | '-D'): Promise<void> =>
      succeeds([
        ...['nsenter', '-t', String(pid), '-n', 'iptables', '-w', change, 'INPUT'],
        ...['-p', 'tcp', '--dport', '9094', '-j', 'DROP'],
      ]);
    await rule('-A');
    return () => rule('-D');
  }

  async pidOf(id: number): Promise<number> {
    return (await this.#container(id).inspect()).State.Pid;
  }

  buildOf(id: number): Build {
    return this.#node(id).build;
  }

  /** Another build needs another container, with the same data. */
  async replace(id: number, build: Build): Promise<void> {
    await this.stop(id);
    await this.#container(id).remove();
    const node = this.#node(id);
    node.build = build;
    await this.#create(node);
    this.away.delete(id);
  }

  async output(id: number): Promise<string> {
    const { stdout, stderr } = await runToEnd(['docker', 'logs', '--tail', '50', this.#node(id).name]);
    return stdout + stderr;
  }

  async close(): Promise<void> {
    process.off('exit', this.#removeAtOnce);
    for (const name of this.#names())
      await this.#client.container.getById(name).remove({ force: true, v: true }).catch(ignore);
    for (const { data } of this.#nodes)
      if (!data.startsWith('/')) await this.#client.container.dockerode.getVolume(data).remove().catch(ignore);
    await this.#network.stop();
  }

  /** An interrupted run leaves no container behind. */
  readonly #removeAtOnce = (): void => {
    spawnSync('docker', ['rm', '--force', '--volumes', ...this.#names()]);
  };

  #names(): readonly string[] {
    return [this.#clientsName, ...this.#nodes.map(({ name }) => name)];
  }

  async #create({ id, name, ports, data, build }: Node): Promise<void> {
    const { envOf, reads = [], earlier = '' } = this.#options;
    await new GenericContainer(build === 'earlier' ? earlier : this.#image)
      .withName(name)
      .withNetwork(this.#network)
      .withEnvironment({
        OTTLA_CLUSTER_ID: 'chaos',
        OTTLA_NODE_ID: String(id),
        OTTLA_METADATA_NODES: ids.map((voter) => `${voter}@${this.#node(voter).name}:9094`).join(),
        ...(ids.includes(id) ? {} : { OTTLA_ROLES: 'broker' }),
        OTTLA_ADVERTISED_HOST: name,
        OTTLA_LISTENERS: 'INTERNAL://:9092,EXTERNAL://:19092',
        OTTLA_ADVERTISED_LISTENERS: `EXTERNAL://127.0.0.1:${ports.kafka}`,
        OTTLA_GRPC_LISTENERS: 'INTERNAL://:9093,EXTERNAL://:19093',
        OTTLA_GRPC_ADVERTISED_LISTENERS: `EXTERNAL://127.0.0.1:${ports.grpc}`,
        OTTLA_LOG_LEVEL: 'warn',
        ...envOf?.(id),
      })
      .withExposedPorts(
        { container: 19092, host: ports.kafka },
        { container: 19093, host: ports.grpc },
        { container: 9095, host: ports.http },
      )
      .withBindMounts([
        { source: data, target: dataPath },
        ...reads.map((path) => ({ source: path, target: path, mode: 'ro' as const })),
      ])
      .withHealthCheck(noHealthCheck)
      .withWaitStrategy(Wait.forHttp('/readyz', 9095))
      .withStartupTimeout(readyMsMax)
      .start();
  }

  /** A container that does nothing until `docker exec`. */
  async #createClients(): Promise<void> {
    await new GenericContainer(this.#image)
      .withName(this.#clientsName)
      .withNetwork(this.#network)
      .withEntrypoint(['sleep', 'infinity'])
      .withHealthCheck(noHealthCheck)
      // By default, Testcontainers would wait for the first health check.
      .withWaitStrategy(Wait.forSuccessfulCommand('true'))
      .withUser(`${process.getuid?.() ?? 0}`)
      .withBindMounts([{ source: root, target: root, mode: 'ro' }])
      .start();
  }

  async #during(id: number, begin: () => Promise<unknown>, end: () => Promise<unknown>): Promise<Heal> {
    this.away.add(id);
    await begin();
    return async () => {
      await end();
      this.away.delete(id);
    };
  }

  #container(id: number): Container {
    return this.#client.container.getById(this.#node(id).name);
  }

  #node(id: number): Node {
    const node = this.#nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }
}

async function newNode(id: number, prefix: string, { dataOf, earlier }: ClusterOptions): Promise<Node> {
  const ports = { kafka: await freePort(), grpc: await freePort(), http: await freePort() };
  const name = `${prefix}-${id}`;
  return { id, name, ports, data: dataOf?.(id) ?? name, build: earlier === undefined ? 'current' : 'earlier' };
}

/** It does not exist, because the start of the cluster failed. */
const ignore = (): void => undefined;

async function succeeds(command: readonly string[]): Promise<void> {
  const { code, stderr } = await runToEnd(command);
  if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}: ${stderr}`);
}
