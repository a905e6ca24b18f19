/** The cluster on which the procedures run one after another, and the steps that several of them have. */
import { rmSync } from 'node:fs';
import { type Member, RealCluster } from '../cluster/real-cluster.ts';
import { program } from '../lib/node-process.ts';
import { runToEnd, waitUntil } from '../lib/processes.ts';
import { mustEqual, read, stuckAfterMs, write } from './healthy.ts';

/** A procedure of the runbook. It begins and ends with a healthy cluster, and throws if a step fails. */
export type Procedure = readonly [name: string, run: (stage: Stage) => Promise<void>];

const orders = ['a', 'b', 'c'];

export class Stage {
  readonly cluster: RealCluster;
  /** The environment of the nodes that start from now on. */
  readonly settings: Record<string, string>;
  #nextId = 4;

  private constructor(cluster: RealCluster, settings: Record<string, string>) {
    this.cluster = cluster;
    this.settings = settings;
  }

  static async started(): Promise<Stage> {
    // The procedures stop the nodes that have certain partitions, so these must stay where they are.
    const settings = { OTTLA_OFFSETS_TOPIC_NUM_PARTITIONS: '4', OTTLA_BALANCER_MODE: 'repair' };
    const cluster = await RealCluster.started(undefined, undefined, { withoutProxies: true, envOf: () => settings });
    return new Stage(cluster, settings);
  }

  /** Creates the topic `orders`, which all procedures keep. */
  async fill(): Promise<void> {
    await this.cluster.mustCli('topic', 'create', 'orders', '--partitions', '3');
    await write(this.cluster, 'orders', orders);
  }

  async mustHaveOrders(): Promise<void> {
    mustEqual('the records of orders', await read(this.cluster, 'orders'), orders);
  }

  /** The member at this position. Ids change with the procedures. */
  member(index: number): Member {
    const member = this.cluster.members.at(index);
    if (member === undefined) throw new Error(`the cluster has no member at ${index}`);
    return member;
  }

  /** A member with an unused id that is not started. */
  newMember(roles?: string): Promise<Member> {
    this.#nextId += 1;
    return this.cluster.addMember(this.#nextId - 1, roles);
  }

  /** Starts new nodes, and runs `ottla cluster members add` for them, with these flags. */
  async addVoters(count: number, ...flags: readonly string[]): Promise<readonly Member[]> {
    const added: Member[] = [];
    while (added.length < count) added.push(await this.newMember());
    await Promise.all([...added.map((member) => this.cluster.start(member)), this.#addWhenWaiting(added, flags)]);
    return added;
  }

  /** Ends the node, and deletes its data directory. */
  async wipe(member: Member): Promise<void> {
    await this.cluster.kill(member);
    rmSync(this.cluster.directoryOf(member), { recursive: true });
  }

  /** The node never returns. It is fenced soon after its end or its removal. */
  async unregister(member: Member): Promise<void> {
    await this.cluster.kill(member);
    this.cluster.forget(member);
    await waitUntil(`node ${member.id} is unregistered`, stuckAfterMs, async () => {
      return (await this.cluster.cli('cluster', 'unregister', String(member.id))).code === 0;
    });
  }

  async #addWhenWaiting(added: readonly Member[], flags: readonly string[]): Promise<void> {
    for (const member of added) await untilStatus(member, '/readyz', 'ottla cluster members add');
    await this.cluster.mustCli('cluster', 'members', 'add', ...added.map(placeOf), ...flags);
  }
}

/** `id@host:port` of its peer port. */
export function placeOf({ id, ports }: Member): string {
  return `${id}@127.0.0.1:${ports.peer}`;
}

/** Waits until the response of a node to this path has the text. */
export function untilStatus({ id, ports }: Member, path: string, text: string): Promise<void> {
  return waitUntil(`${path} of node ${id} says ${text}`, stuckAfterMs, async () => {
    const response = await fetch(`http://127.0.0.1:${ports.http}${path}`).catch(() => undefined);
    return (await response?.text())?.includes(text) === true;
  });
}

/** Runs a command that connects to no node, and must succeed. */
export async function offline(...parameters: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runToEnd([process.execPath, program, ...parameters]);
  if (code !== 0) throw new Error(`ottla ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
  return stdout;
}

export function mustContain(text: string, part: string): void {
  if (!text.includes(part)) throw new Error(`"${part}" is missing in: ${text}`);
}
