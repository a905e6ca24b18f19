/**
 * Clusters of three nodes on the loopback interface, with the roles of broker and metadata on each: Apache Kafka, and
 * Ottla with its defaults. Topics get three replicas, and `acks=all` needs two of them.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../packages/programs/node/test/support/free-port.ts';
import { startNodeProcess } from '../../test-e2e/support/node-process.ts';
import {
  type KafkaMember,
  type KafkaOptions,
  newClusterId,
  startKafkaProcess,
} from '../../test-e2e/support/programs/kafka-process.ts';
import { withAdmin } from '../../test-e2e/support/topics.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { isChosen } from '../lib/options.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import type { Candidate } from './candidate.ts';
import type { Match } from './throughput.ts';

export const nodeIds = [1, 2, 3] as const;
const readyTimeoutMs = 180_000;
/** The heap of Kafka's scripts. */
const heapMegabytes = 1_024;

/** The process of a node. */
interface NodeProcess {
  readonly pid: number;
  stop(): Promise<unknown>;
  kill(): Promise<void>;
}

/** A node that can be killed and started again, with the same ports and data. */
export class ClusterNode {
  readonly id: number;
  readonly port: number;
  readonly #begin: () => Promise<NodeProcess>;
  #process: NodeProcess | undefined;

  constructor(id: number, port: number, begin: () => Promise<NodeProcess>) {
    this.id = id;
    this.port = port;
    this.#begin = begin;
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  async start(): Promise<void> {
    this.#process = await this.#begin();
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
    this.#process = undefined;
  }

  async stop(): Promise<void> {
    await this.#process?.stop();
    this.#process = undefined;
  }
}

/** A running cluster. */
export interface Cluster extends Candidate {
  readonly nodes: readonly ClusterNode[];
  stop(): Promise<void>;
}

/** Starts both clusters for one function. */
export async function withClusters<Result>(
  kafkaClassPath: string,
  { options, progress }: BenchContext,
  use: (match: Match & { readonly kafka: Cluster; readonly ottla: Cluster }) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('clusters');
  try {
    const kafka = await kafkaCluster(kafkaClassPath, join(folder, 'kafka'));
    const ottla = await ottlaCluster(join(folder, 'ottla'), { nodes: nodeIds.length });
    const match = {
      kafka,
      ottla,
      pairs: options.pairs,
      progress,
      isChosen: (label: string) => isChosen(options, label),
    };
    return await whileRunning([kafka, ottla], () => use(match));
  } finally {
    removeFolder(folder);
  }
}

/** Starts the clusters one after the other, and stops them after the function. */
export async function whileRunning<Result>(clusters: readonly Cluster[], use: () => Promise<Result>): Promise<Result> {
  try {
    for (const cluster of clusters) {
      await Promise.all(cluster.nodes.map((node) => node.start()));
      await untilRegistered(cluster);
    }
    return await use();
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}

/** Resolves when clients can see all nodes. */
async function untilRegistered({ name, port, nodes }: Cluster): Promise<void> {
  await until(
    `all nodes of ${name} are registered`,
    async () => {
      try {
        return await withAdmin(
          `127.0.0.1:${port}`,
          async (admin) => (await admin.describeCluster()).brokers.length === nodes.length,
        );
      } catch {
        return false; // the first node is not listening yet
      }
    },
    readyTimeoutMs,
  );
}

const kafkaSettings = [
  'default.replication.factor=3',
  'min.insync.replicas=2',
  'offsets.topic.replication.factor=3',
  'transaction.state.log.replication.factor=3',
  'transaction.state.log.min.isr=2',
];

/** The options in which a node of Kafka differs from the usual ones. */
export type MemberOptions = Pick<KafkaOptions, 'settings' | 'formatOptions'>;

/** Three nodes, not started yet. */
export async function kafkaCluster(
  classPath: string,
  folder: string,
  optionsOf?: (member: KafkaMember) => Promise<MemberOptions>,
): Promise<Cluster> {
  const controllerPorts = await portsOfNodes();
  const voters = nodeIds.map((id, index) => `${id}@127.0.0.1:${controllerPorts[index]}`).join(',');
  const clusterId = newClusterId();
  const ports = await portsOfNodes();
  const nodes = nodeIds.map((id, index) => {
    const port = ports[index] ?? 0;
    const member: KafkaMember = { id, port, controllerPort: controllerPorts[index] ?? 0, voters, clusterId };
    const own = join(folder, String(id));
    mkdirSync(own, { recursive: true });
    return new ClusterNode(id, port, async () => {
      const options = await optionsOf?.(member);
      const settings = [...kafkaSettings, ...(options?.settings ?? [])];
      return startKafkaProcess({ ...options, classPath, folder: own, heapMegabytes, settings, member });
    });
  });
  return clusterOf('Kafka', nodes);
}

interface OttlaOptions {
  readonly nodes: number;
  /** The command of another build. */
  readonly program?: string;
  readonly flags?: readonly string[];
  /** Returns the port at which the other nodes reach this peer port. */
  readonly inFrontOf?: (peerPort: number) => Promise<number>;
}

/** One node or three, not started yet. */
export async function ottlaCluster(
  folder: string,
  { nodes: count, program, flags = [], inFrontOf }: OttlaOptions,
): Promise<Cluster> {
  const peerPorts = await portsOfNodes();
  const reachedPorts = inFrontOf === undefined ? peerPorts : await Promise.all(peerPorts.map(inFrontOf));
  const voters = nodeIds.map((id, index) => `${id}@127.0.0.1:${reachedPorts[index]}`).join(',');
  const ports = await portsOfNodes();
  const nodes = nodeIds.slice(0, count).map((id, index) => {
    const port = ports[index] ?? 0;
    const identity = count === 1 ? [] : ['--node-id', String(id), '--cluster-id', 'bench', '--metadata-nodes', voters];
    return new ClusterNode(id, port, () =>
      startNodeProcess({
        dataDir: join(folder, String(id)),
        ports: { kafka: port, grpc: 0, peer: peerPorts[index] ?? 0, http: 0 },
        flags: [...identity, '--log-level', 'error', ...flags],
        readyTimeoutMs,
        program,
      }),
    );
  });
  return clusterOf('Ottla', nodes);
}

function clusterOf(name: Candidate['name'], nodes: readonly ClusterNode[]): Cluster {
  return {
    name,
    nodes,
    port: nodes[0]?.port ?? 0,
    bootstrap: nodes.map(({ port }) => `127.0.0.1:${port}`).join(','),
    get pids() {
      return nodes.map(({ pid }) => pid);
    },
    stop: async () => {
      await Promise.all(nodes.map((node) => node.stop()));
    },
  };
}

async function portsOfNodes(): Promise<number[]> {
  const ports: number[] = [];
  for (const _ of nodeIds) ports.push(await freePort());
  return ports;
}
