/** Three nodes, and a Java program of other people that works with them. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { killed } from '../../support/cluster/node-faults.ts';
import type { ClusterOptions, RealCluster } from '../../support/cluster/real-cluster.ts';
import { allReportInSync } from '../../support/cluster/under-replicated.ts';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { lightJava } from '../../support/programs/java.ts';
import { sleep, until } from '../../support/wait.ts';

/** Then the run ends, because something hangs. */
const hangMsMax = 180_000;

/** `startCluster` is the fixture, which also ends the nodes. */
export async function startStage(
  startCluster: (options: ClusterOptions) => Promise<RealCluster>,
  classPath: string,
): Promise<Stage> {
  return new Stage(await startCluster({ withoutProxies: true }), classPath);
}

export class Stage {
  readonly cluster: RealCluster;
  /** The addresses of the Kafka listeners. */
  readonly kafka: string;
  /** The command line of Java, up to the class. */
  readonly java: readonly string[];
  /** The last output of the engine. */
  output: () => string = () => '';
  #engine: ChildProcess | undefined;

  constructor(cluster: RealCluster, classPath: string) {
    this.cluster = cluster;
    this.kafka = cluster.kafkaBootstrap();
    const properties = [`-Djava.io.tmpdir=${cluster.folder}`, '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
    this.java = [...lightJava, ...properties, '-cp', classPath];
  }

  async createTopics(names: readonly string[], partitions: number): Promise<void> {
    const configs = { 'min.insync.replicas': '2' };
    await this.cluster.admin.createTopics(names.map((name) => ({ name, partitions, replicationFactor: 3, configs })));
  }

  startEngine(...classAndParameters: string[]): void {
    const [java = '', ...flags] = this.java;
    this.#engine = spawn(java, [...flags, ...classAndParameters], { stdio: ['ignore', 'pipe', 'pipe'] });
    endWithUs(this.#engine);
    this.output = gatherOutput(this.#engine);
  }

  async killEngine(): Promise<void> {
    if (this.#engine?.kill('SIGKILL') === true) await once(this.#engine, 'close');
  }

  /** Throws if the engine ends meanwhile. */
  async until(sentence: string, condition: () => Promise<boolean> | boolean): Promise<void> {
    try {
      await until(
        sentence,
        async () => {
          await sleep(250);
          if ((this.#engine?.exitCode ?? this.#engine?.signalCode) !== null) throw new Error('the engine has ended');
          return condition();
        },
        hangMsMax,
      );
    } catch (error) {
      console.error(
        this.output()
          .replaceAll(/^\tat .*\n/gm, '')
          .slice(-6_000),
      );
      throw error;
    }
  }

  untilTransactionIsOpen(): Promise<void> {
    const isOpen = async (): Promise<boolean> =>
      (await this.cluster.admin.transactions.listBlocking()).transactions.length > 0;
    return this.until('a transaction is open', isOpen);
  }

  /** Each node starts again. `before` resolves with a sentence about the progress. */
  async killEachNode(before: () => Promise<string>): Promise<void> {
    for (const member of this.cluster.members) {
      console.log(`  node ${member.id} is killed at ${await before()}`);
      await killed.run(this.cluster, member);
      await this.until('all replicas are in sync', () => allReportInSync(this.cluster.members));
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.killEngine();
  }
}
