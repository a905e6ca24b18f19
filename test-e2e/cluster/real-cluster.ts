/**
 * Nodes that form one cluster: real processes on the loopback interface, each with a proxy in front of its peer
 * listener.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { freePort } from '../../packages/programs/node/test/support/free-port.ts';
import { program, type RunningNode, startNodeProcess } from '../lib/node-process.ts';
import { type Finished, runToEnd, waitUntil } from '../lib/processes.ts';
import { Cut } from './cut.ts';

/** A member, running or not. Its roles and ports can change while it is stopped. */
export interface Member {
  readonly id: number;
  roles: string;
  ports: { readonly kafka: number; readonly grpc: number; readonly peer: number; readonly http: number };
  readonly cut: Cut;
  /** The program of another build. Undefined: the current one. */
  program: string | undefined;
  node: RunningNode | undefined;
}

/** Differences from a usual cluster. */
export interface Surroundings {
  /** The number of initial voters. Default: 3. */
  readonly nodes?: number;
  readonly envOf?: ((id: number) => Readonly<Record<string, string>>) | undefined;
  /** The data directory of a node. */
  readonly dataOf?: ((id: number) => string) | undefined;
  /** Nodes connect to each other directly, so that nothing accepts connections for a dead one. They cannot be cut off. */
  readonly withoutProxies?: boolean;
  /** Reserves the ports of a new member. */
  readonly newPorts?: () => Promise<Member['ports']>;
  /** Default: `OTTLA_LOG_LEVEL`, or `warn`. */
  readonly logLevel?: string;
}

const bothRoles = 'metadata,broker';
const readyTimeoutMs = 180_000;
const settleMs = 180_000;
/** The grace period of deploy/compose.yaml and of the Kubernetes manifests. */
export const graceMs = 30_000;

export class RealCluster {
  readonly members: Member[] = [];
  readonly folder: string;
  readonly #surroundings: Surroundings;
  #initialVoters: readonly Member[] = [];

  private constructor(surroundings: Surroundings) {
    this.folder = mkdtempSync(join(tmpdir(), 'ottla-cluster-'));
    this.#surroundings = surroundings;
  }

  /** Three initial voters, or another number of them, all ready. */
  static async started(
    roles: string = bothRoles,
    program?: string,
    surroundings: Surroundings = {},
  ): Promise<RealCluster> {
    const cluster = new RealCluster(surroundings);
    try {
      for (let id = 1; id <= (surroundings.nodes ?? 3); id += 1) (await cluster.addMember(id, roles)).program = program;
      cluster.#initialVoters = [...cluster.members];
      await Promise.all(cluster.members.map((member) => cluster.start(member)));
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  /** A member that is not started. */
  async addMember(id: number, roles: string = bothRoles): Promise<Member> {
    const ports = await (this.#surroundings.newPorts ?? portsOfNode)();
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
      env: { ...this.#surroundings.envOf?.(member.id), ...env },
      readyTimeoutMs,
      stopTimeoutMs: graceMs,
    });
  }

  directoryOf({ id }: Member): string {
    return this.#surroundings.dataOf?.(id) ?? join(this.folder, String(id));
  }

  flagsOf({ id, roles }: Member): readonly string[] {
    const initialVoters = this.#initialVoters
      .map(
        (voter) =>
          `${voter.id}@${this.#surroundings.withoutProxies === true ? `127.0.0.1:${voter.ports.peer}` : addressOf(voter)}`,
      )
      .join(',');
    const place = ['--node-id', String(id), '--cluster-id', 'e2e', '--metadata-nodes', initialVoters];
    return [
      ...place,
      ...(roles === bothRoles ? [] : ['--roles', roles]),
      '--log-level',
      this.#surroundings.logLevel ?? process.env['OTTLA_LOG_LEVEL'] ?? 'warn',
    ];
  }

  /**
   * `host:port` of the gRPC listeners of all running nodes, or only of this one. Clients start with any of the given
   * addresses.
   */
  bootstrap(only?: Member): string {
    const requested = only === undefined ? this.members.filter(({ node }) => node !== undefined) : [only];
    return requested.map(({ ports }) => `127.0.0.1:${ports.grpc}`).join(',');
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

  /** The leader among these members, by their own status. */
  async leader(among: readonly Member[] = this.members): Promise<Member> {
    let found: Member | undefined;
    await waitUntil('the cluster has a leader', settleMs, async () => {
      const [first] = among.filter(({ node }) => node !== undefined);
      const id = await leaderId(this.bootstrap(first));
      found = among.find((member) => member.id === id && member.node !== undefined);
      return found !== undefined;
    });
    if (found === undefined) throw new Error('there is no leader');
    return found;
  }

  /** Runs `ottla …` with the addresses of all running nodes. */
  cli(...parameters: readonly string[]): Promise<Finished> {
    return runToEnd([process.execPath, program, ...parameters, '--bootstrap-server', this.bootstrap()]);
  }

  /** Runs `ottla …` with the address of this node. */
  cliAt(asked: Member, ...parameters: readonly string[]): Promise<Finished> {
    return runToEnd([process.execPath, program, ...parameters, '--bootstrap-server', this.bootstrap(asked)]);
  }

  /** Like `cli`, and the command must succeed. */
  async mustCli(...parameters: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.cli(...parameters);
    if (code !== 0) throw new Error(`ottla ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  async close(): Promise<void> {
    for (const { node } of this.members) await node?.kill();
    for (const { cut } of this.members) cut.close();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** The address of its peer listener for the other nodes. */
export function addressOf({ cut }: Member): string {
  return `127.0.0.1:${cut.port}`;
}

async function portsOfNode(): Promise<Member['ports']> {
  return { kafka: await freePort(), grpc: await freePort(), peer: await freePort(), http: await freePort() };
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
