/**
 * Nodes that form one cluster: real processes on the loopback interface, each with a proxy in front of its peer
 * listener.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type Ports, type RunningNode, startNodeProcess } from '../node-process.ts';
import { portsOfNode } from '../ports.ts';
import type { Finished } from '../processes.ts';
import { until } from '../wait.ts';
import { unexpectedWarnings } from '../warnings.ts';
import { Cut } from './cut.ts';
import { Deployment, runOttla } from './deployment.ts';

/** A member, running or not. Its roles and ports can change while it is stopped. */
export interface Member {
  readonly id: number;
  roles: string;
  ports: Ports;
  readonly cut: Cut;
  /** The program of another build. Undefined: the current one. */
  program: string | undefined;
  node: RunningNode | undefined;
}

/** Differences from a usual cluster. */
export interface ClusterOptions {
  /** The number of initial voters. Default: 3. */
  readonly nodes?: number;
  /** The roles of the initial voters. Default: both. */
  readonly roles?: string | undefined;
  /** The number of additional nodes that are only brokers. Their ids follow those of the voters. */
  readonly brokers?: number;
  /** The program of another build, with which the nodes start. */
  readonly program?: string | undefined;
  /** Additional flags of `ottla start`. */
  readonly flags?: readonly string[];
  /** The environment of all nodes. It is read at each start, so a case can change it. */
  readonly env?: Readonly<Record<string, string>>;
  /** Additional variables of one node. */
  readonly envOf?: ((id: number) => Readonly<Record<string, string>>) | undefined;
  /** The data directory of a node. */
  readonly dataOf?: ((id: number) => string) | undefined;
  /** Nodes connect to each other directly, so that nothing accepts connections for a dead one. They cannot be cut off. */
  readonly withoutProxies?: boolean;
  /** Reserves the ports of a new member. */
  readonly newPorts?: () => Promise<Ports>;
  /** Default: `OTTLA_LOG_LEVEL`, or `warn`. */
  readonly logLevel?: string;
}

const bothRoles = 'metadata,broker';
const readyTimeoutMs = 180_000;
/** The grace period of deploy/compose.yaml and of the Kubernetes manifests. */
export const graceMs = 30_000;

export class RealCluster extends Deployment {
  readonly members: Member[] = [];
  readonly #options: ClusterOptions;
  /** The last process of each member, also after its end. */
  readonly #processes = new Map<number, RunningNode>();
  /** The output of every process so far. */
  readonly #outputs: (() => string)[] = [];
  #initialVoters: readonly Member[] = [];

  private constructor(options: ClusterOptions) {
    super();
    this.#options = options;
  }

  /** Resolves when all nodes are ready. */
  static async started(options: ClusterOptions = {}): Promise<RealCluster> {
    const { nodes = 3, brokers = 0, roles, program } = options;
    const cluster = new RealCluster(options);
    try {
      for (let id = 1; id <= nodes + brokers; id += 1)
        (await cluster.addMember(id, id <= nodes ? roles : 'broker')).program = program;
      cluster.#initialVoters = cluster.members.slice(0, nodes);
      for (const group of [cluster.#initialVoters, cluster.members.slice(nodes)])
        await Promise.all(group.map((member) => cluster.start(member)));
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  member(id: number): Member {
    const member = this.members.find((each) => each.id === id);
    if (member === undefined) throw new Error(`there is no node ${id}`);
    return member;
  }

  /** The process of a member that must be running. */
  processOf({ id, node }: Member): RunningNode {
    if (node === undefined) throw new Error(`node ${id} does not run`);
    return node;
  }

  /** A member that is not started. */
  async addMember(id: number, roles: string = bothRoles): Promise<Member> {
    const ports = await (this.#options.newPorts ?? portsOfNode)();
    const member: Member = { id, roles, ports, cut: await Cut.before(ports.peer), program: undefined, node: undefined };
    this.members.push(member);
    return member;
  }

  /** Resolves when the node is ready. `env` is for this start only. */
  async start(member: Member, env: Readonly<Record<string, string>> = {}): Promise<void> {
    member.node = await startNodeProcess({
      dataDir: this.directoryOf(member),
      ports: member.ports,
      flags: this.flagsOf(member),
      program: member.program,
      env: { ...this.#options.env, ...this.#options.envOf?.(member.id), ...env },
      readyTimeoutMs,
      stopTimeoutMs: graceMs,
    });
    this.#processes.set(member.id, member.node);
    this.#outputs.push(member.node.output.bind(member.node));
  }

  directoryOf({ id }: Member): string {
    return this.#options.dataOf?.(id) ?? join(this.folder, String(id));
  }

  flagsOf({ id, roles }: Member): readonly string[] {
    const initialVoters = this.#initialVoters
      .map(
        (voter) =>
          `${voter.id}@${this.#options.withoutProxies === true ? `127.0.0.1:${voter.ports.peer}` : addressOf(voter)}`,
      )
      .join(',');
    const identityFlags = ['--node-id', String(id), '--cluster-id', 'e2e', '--metadata-nodes', initialVoters];
    return [
      ...identityFlags,
      ...(roles === bothRoles ? [] : ['--roles', roles]),
      '--log-level',
      this.#options.logLevel ?? process.env['OTTLA_LOG_LEVEL'] ?? 'warn',
      ...(this.#options.flags ?? []),
    ];
  }

  /**
   * `host:port` of the gRPC listeners of all running nodes, or only of this one. Clients start with any of the given
   * addresses.
   */
  override bootstrap(only?: Member): string {
    return this.#addresses('grpc', only);
  }

  override kafkaBootstrap(only?: Member): string {
    return this.#addresses('kafka', only);
  }

  /** The other members are lost, with their disks. Nodes start with the address of this member only. */
  loseAllBut(survivor: Member): void {
    for (const lost of this.members.filter((member) => member !== survivor)) this.forget(lost);
    this.#initialVoters = [survivor];
  }

  /** A stopped member is lost, with its disk. */
  forget(lost: Member): void {
    lost.cut.close();
    rmSync(this.directoryOf(lost), { recursive: true, force: true, maxRetries: 5 });
    this.members.splice(this.members.indexOf(lost), 1);
  }

  async kill(member: Member): Promise<void> {
    await member.node?.kill();
    member.node = undefined;
  }

  async stop(member: Member): Promise<number | undefined> {
    const code = await member.node?.stop();
    member.node = undefined;
    return code;
  }

  /** Kills a member, and deletes its data directory. */
  async wipe(member: Member): Promise<void> {
    await this.kill(member);
    rmSync(this.directoryOf(member), { recursive: true, maxRetries: 5 });
  }

  /** Suspends the process of a member. Its connections stay open. Returns the function that resumes it. */
  pause(member: Member): () => void {
    const { pid } = this.processOf(member);
    process.kill(pid, 'SIGSTOP');
    return () => void process.kill(pid, 'SIGCONT');
  }

  /** Cuts the connections between a member and the others, in both directions. Clients still reach it. Returns the function that heals all cuts. */
  disconnect(member: Member): () => void {
    if (this.#options.withoutProxies === true) throw new Error('a cluster without proxies cannot cut off a node');
    const { pid } = this.processOf(member);
    for (const each of this.members) each.cut.cut(each === member ? undefined : pid);
    return () => {
      for (const { cut } of this.members) cut.heal();
    };
  }

  /** The leader among these members, by their own status. */
  leader(among: readonly Member[] = this.members): Promise<Member> {
    return until('the cluster has a leader', async () => {
      const [first] = among.filter(({ node }) => node !== undefined);
      const id = await leaderId(this.bootstrap(first));
      return among.find((member) => member.id === id && member.node !== undefined);
    });
  }

  /** Runs `ottla …` with the address of this node. */
  cliAt(asked: Member, ...parameters: readonly string[]): Promise<Finished> {
    return runOttla([...parameters, '--bootstrap-server', this.bootstrap(asked), ...this.clientFlags]);
  }

  /** See `unexpectedWarnings`. */
  warnings(sinceMs = 0, expected?: RegExp): string[] {
    const warnings = unexpectedWarnings(this.#outputs.map((output) => output()).join('\n'), sinceMs, expected);
    // A node rightly reports that its listed address is that of the proxy.
    return warnings.filter((line) => this.#options.withoutProxies === true || !line.includes('cluster.other_port'));
  }

  override lastOutput(): string {
    return [...this.#processes].map(([id, node]) => `node ${id}: ${node.output().slice(-2_000)}`).join('\n');
  }

  protected override async endProcesses(): Promise<void> {
    for (const { node } of this.members) await node?.kill();
    for (const { cut } of this.members) cut.close();
  }

  #addresses(listener: keyof Ports, only: Member | undefined): string {
    const requested = only === undefined ? this.members.filter(({ node }) => node !== undefined) : [only];
    return requested.map(({ ports }) => `127.0.0.1:${ports[listener]}`).join(',');
  }
}

/** The address of its peer listener for the other nodes. */
export function addressOf({ cut }: Member): string {
  return `127.0.0.1:${cut.port}`;
}

async function leaderId(bootstrapServers: string): Promise<number> {
  const admin = new Admin({ bootstrapServers, requestTimeoutMs: 2_000 });
  try {
    const { quorum } = await admin.describeQuorum();
    return quorum?.leaderId ?? -1;
  } catch {
    return -1;
  } finally {
    await admin.close();
  }
}
