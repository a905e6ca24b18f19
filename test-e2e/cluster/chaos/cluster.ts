/** The three nodes to which the chaos scenarios happen: containers, or plain processes. */
import { isReady } from '../../support/node-process.ts';
import { until } from '../../support/wait.ts';

/** Where clients run, and how they reach the nodes from there. */
export interface Site {
  readonly name: string;
  /** The addresses of the Kafka listeners of all nodes. */
  readonly kafka: string;
  /** The same for the gRPC API. */
  readonly grpc: string;
  /** The command line that runs a program of this repository there. */
  command(program: readonly string[]): readonly string[];
}

/** What a scenario needs from its cluster. */
export interface ClusterOptions {
  /** Environment of a node. */
  readonly envOf?: (id: number) => Readonly<Record<string, string>>;
  /** Folders of this machine that the nodes read. */
  readonly reads?: readonly string[];
  /** The folder with the data of a node, if the scenario provides it. */
  readonly dataOf?: (id: number) => string;
  /** The program or image of an earlier build, with which the nodes start. */
  readonly earlier?: string;
  /** The number of further nodes, which are only brokers. Only containers have them. */
  readonly brokers?: number;
}

export type Build = 'earlier' | 'current';

/** Ends a fault. */
export type Heal = () => Promise<void>;

/** Machines that come and go. */
export interface Machines {
  /** Ends a node, and deletes its data. */
  destroy(id: number): Promise<void>;
  /** Starts a new node that is only a broker. */
  add(id: number): Promise<void>;
  /** Runs JavaScript in the data directory of a node. Resolves with whether its exit code is 0. */
  runScript(id: number, script: string): Promise<boolean>;
}

export interface ChaosCluster {
  /** Only containers have them. */
  readonly machines?: Machines;
  readonly kind: 'containers' | 'processes';
  readonly ids: readonly number[];
  /** Nodes that do not serve now, because of a fault. */
  readonly away: ReadonlySet<number>;
  /** The first one is this machine. */
  readonly sites: readonly Site[];
  /** kill -9. */
  kill(id: number): Promise<void>;
  /** A normal stop. Throws an error if the exit code is not 0. */
  stop(id: number): Promise<void>;
  /** Resolves when the node is ready. */
  start(id: number): Promise<void>;
  /** Resolves when the node is ready. Starts it if it has ended itself, as Docker and Kubernetes do. */
  revive(id: number): Promise<void>;
  /** All threads of the node stop. Its connections remain open. */
  pause(id: number): Promise<Heal>;
  /** No packets between this node and the others. */
  disconnect(id: number): Promise<Heal>;
  /** No packets from the others to the peer listener of this node. It still reaches theirs. */
  isolate(id: number): Promise<Heal>;
  /** The process of a running node on this machine. */
  pidOf(id: number): Promise<number>;
  buildOf(id: number): Build;
  /** Stops a node and starts it with another build. */
  replace(id: number, build: Build): Promise<void>;
  /** The last output of a node. */
  output(id: number): Promise<string>;
  close(): Promise<void>;
}

export function mustBeZero(id: number, code: number | undefined): void {
  if (code !== 0) throw new Error(`node ${id} stopped with the exit code ${code}`);
}

const reviveMsMax = 180_000;

/** Resolves with whether the node still runs, as soon as it is ready or has ended. */
export async function hasSurvived(isRunning: () => Promise<boolean>, httpPort: number): Promise<boolean> {
  let runs = true;
  await until(
    'the node is ready or has ended',
    async () => {
      runs = await isRunning();
      return !runs || (await isReady(httpPort));
    },
    reviveMsMax,
  );
  return runs;
}
