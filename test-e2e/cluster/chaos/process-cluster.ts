/** Three plain processes on the loopback interface, for machines without a Docker engine. */
import { RealCluster } from '../../support/cluster/real-cluster.ts';
import {
  type Build,
  type ChaosCluster,
  type ClusterOptions,
  type Heal,
  hasSurvived,
  mustBeZero,
  type Site,
} from './cluster.ts';

export class ProcessCluster implements ChaosCluster {
  readonly kind = 'processes';
  readonly ids: readonly number[];
  readonly away: Set<number> = new Set();
  readonly sites: readonly Site[];
  readonly #cluster: RealCluster;
  readonly #earlier: string | undefined;

  private constructor(cluster: RealCluster, earlier: string | undefined) {
    this.#cluster = cluster;
    this.#earlier = earlier;
    this.ids = cluster.members.map(({ id }) => id);
    this.sites = [
      { name: 'local', kafka: cluster.kafkaBootstrap(), grpc: cluster.bootstrap(), command: (program) => program },
    ];
  }

  static async started({ envOf, dataOf, earlier }: ClusterOptions): Promise<ProcessCluster> {
    return new ProcessCluster(await RealCluster.started({ program: earlier, envOf, dataOf }), earlier);
  }

  async kill(id: number): Promise<void> {
    this.away.add(id);
    await this.#cluster.kill(this.#cluster.member(id));
  }

  async stop(id: number): Promise<void> {
    this.away.add(id);
    mustBeZero(id, await this.#cluster.stop(this.#cluster.member(id)));
  }

  async start(id: number): Promise<void> {
    await this.#cluster.start(this.#cluster.member(id));
    this.away.delete(id);
  }

  async revive(id: number): Promise<void> {
    const member = this.#cluster.member(id);
    const isRunning = (): Promise<boolean> => Promise.resolve(member.node?.isRunning() === true);
    if (!(await hasSurvived(isRunning, member.ports.http))) await this.start(id);
  }

  pause(id: number): Promise<Heal> {
    return this.#awayUntil(id, this.#cluster.pause(this.#cluster.member(id)));
  }

  /** The clients still reach it. */
  disconnect(id: number): Promise<Heal> {
    return this.#awayUntil(id, this.#cluster.disconnect(this.#cluster.member(id)));
  }

  isolate(id: number): Promise<Heal> {
    const { cut } = this.#cluster.member(id);
    cut.cut();
    return Promise.resolve(() => {
      cut.heal();
      return Promise.resolve();
    });
  }

  pidOf(id: number): Promise<number> {
    return Promise.resolve(this.#cluster.processOf(this.#cluster.member(id)).pid);
  }

  buildOf(id: number): Build {
    return this.#cluster.member(id).program === undefined ? 'current' : 'earlier';
  }

  async replace(id: number, build: Build): Promise<void> {
    await this.stop(id);
    this.#cluster.member(id).program = build === 'earlier' ? this.#earlier : undefined;
    await this.start(id);
  }

  output(id: number): Promise<string> {
    return Promise.resolve(this.#cluster.member(id).node?.output() ?? '');
  }

  close(): Promise<void> {
    return this.#cluster.close();
  }

  #awayUntil(id: number, end: () => void): Promise<Heal> {
    this.away.add(id);
    return Promise.resolve(() => {
      end();
      this.away.delete(id);
      return Promise.resolve();
    });
  }
}
