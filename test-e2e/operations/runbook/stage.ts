/** The cluster on which the procedures run one after another, and the steps that several of them have. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { brokerDirectoryAt } from '../../../packages/programs/node/src/node/further-brokers.ts';
import { brokerIdAt } from '../../../packages/programs/node/src/settings/host-settings.ts';
import { preset } from '../../deploy/kubernetes/helm.ts';
import { runOttla } from '../../support/cluster/deployment.ts';
import { mustBeHealthy, read, untilPasses, untilStatus, withAdmin, write } from '../../support/cluster/healthy.ts';
import { type Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { NodeDidNotStart } from '../../support/node-process.ts';
import { portStep, portsOfHost } from '../../support/ports.ts';
import { chartSettings } from './chart-settings.ts';

/**
 * A procedure begins and ends with a healthy cluster, and throws if a step fails. `sections` are the headings in the pages of sections.ts
 * whose steps it follows.
 */
export type Procedure = readonly [
  name: string,
  run: (stage: Stage, skip: TestContext['skip']) => Promise<void>,
  ...sections: string[],
];

export interface StageOptions {
  /** `hosts` have two brokers each. */
  readonly layout: 'nodes' | 'hosts';
  /** The program. */
  readonly helm: string;
  /** One member with the chart's preset `single`, in place of three. */
  readonly isSingle?: boolean;
  readonly hasBucket?: boolean;
}

/** One broker of a member. */
export interface StageBroker {
  readonly id: number;
  readonly member: Member;
  readonly directory: string;
  /** `host:port`. */
  readonly grpc: string;
}

interface StageReplica extends StageBroker {
  /** The directory of the log. */
  readonly path: string;
}

/** One for each partition. With six, each broker of three hosts has some. */
const orders = ['a', 'b', 'c', 'd', 'e', 'f'];

export class Stage {
  readonly cluster: RealCluster;
  /** The environment of the nodes that start from now on. */
  readonly settings: Record<string, string>;
  /** For the bucket, for copies and for other files. */
  readonly folder: string;
  readonly brokersPerMember: number;
  #nextId = 4;

  private constructor(cluster: RealCluster, settings: Record<string, string>, folder: string) {
    this.cluster = cluster;
    this.settings = settings;
    this.folder = folder;
    this.brokersPerMember = Number(settings['OTTLA_BROKERS'] ?? 1);
  }

  static async started({ layout, helm, isSingle = false, hasBucket = false }: StageOptions): Promise<Stage> {
    const settings = await chartSettings(helm, [
      `--set=broker.perPod=${layout === 'hosts' ? 2 : 1}`,
      // The procedures stop the nodes that have certain partitions, so these must stay where they are.
      '--set=settings.balancer.mode=repair',
      '--set=settings.offsets.topic.num.partitions=4,settings.transaction.state.log.num.partitions=2',
      '--set=settings.group.initial.rebalance.delay.ms=0',
      ...(isSingle ? [preset('single')] : []),
      ...(hasBucket ? ['--set=bucket.url=s3://replaced/below,bucket.backup=true'] : []),
    ]);
    const folder = mkdtempSync(join(tmpdir(), 'ottla-stage-'));
    mkdirSync(join(folder, 'bucket'));
    if (hasBucket) settings['OTTLA_REMOTE_STORAGE_URL'] = `file://${folder}/bucket`;
    settings['OTTLA_BROKERS_PORT_STEP'] = String(portStep);
    const cluster = await RealCluster.started({
      nodes: isSingle ? 1 : 3,
      withoutProxies: true,
      env: settings,
      newPorts: portsOfHost,
    });
    return new Stage(cluster, settings, folder);
  }

  async close(): Promise<void> {
    await this.cluster.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Creates the topic `orders`, which all procedures keep, and the topic of the groups. */
  async fill(): Promise<void> {
    await this.cluster.mustCli('topic', 'create', 'orders', '--partitions', String(orders.length));
    await write(this.cluster, 'orders', orders);
    await mustBeHealthy(this.cluster);
  }

  /** The brokers of all members. */
  get brokers(): readonly StageBroker[] {
    return this.cluster.members.flatMap((member) => this.brokersOf(member));
  }

  brokersOf(member: Member): readonly StageBroker[] {
    return Array.from({ length: this.brokersPerMember }, (_, index) => ({
      id: brokerIdAt(member.id, index),
      member,
      directory: brokerDirectoryAt(this.cluster.directoryOf(member), index),
      grpc: `127.0.0.1:${member.ports.grpc + index * portStep}`,
    }));
  }

  /** The replicas of a partition, with the leader first. */
  async replicasOf(topic: string, partition = 0): Promise<readonly StageReplica[]> {
    const [found] = await withAdmin(this.cluster, (admin) => admin.describeTopics([topic], { sizes: false }));
    const { leaderId, replicaIds } = found!.partitions[partition]!;
    return this.brokers
      .filter(({ id }) => replicaIds.includes(id))
      .sort((one, other) => Number(other.id === leaderId) - Number(one.id === leaderId))
      .map((broker) => ({ ...broker, path: join(broker.directory, 'logs', found!.topicId, String(partition)) }));
  }

  /** Creates a topic with one partition, on the last broker of each of these members. Returns its replica on the first of them. */
  async createOn(topic: string, members: readonly Member[]): Promise<StageReplica> {
    const replicaIds = members.map((member) => this.brokersOf(member).at(-1)!.id);
    await withAdmin(this.cluster, async (admin) => {
      await admin.createTopics([{ name: topic, partitions: 1, replicationFactor: members.length }]);
      await admin.reassignPartitions([{ topic, partition: 0, replicaIds }]);
      await untilPasses(async () => expect((await admin.moves.status()).ongoing, 'the ongoing moves').toEqual([]));
    });
    return (await this.replicasOf(topic)).find(({ id }) => id === replicaIds[0])!;
  }

  /** Gives a topic the three replicas that the final comparison expects. */
  async replicate(topic: string): Promise<void> {
    await this.cluster.mustCli('topic', 'alter', topic, '--replication-factor', '3');
  }

  async whileStopped(member: Member, work: () => void): Promise<void> {
    expect(await this.cluster.stop(member), `the exit code of node ${member.id}`).toEqual(0);
    work();
    await this.cluster.start(member);
  }

  /** Runs `ottla cluster members readmit`, and starts the wiped member when it has lost its vote. */
  async readmit(
    member: Member,
    flags: readonly string[] = [],
    env: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const start = async (): Promise<void> => {
      await withAdmin(this.cluster, (admin) =>
        untilPasses(async () => {
          const { quorum } = await admin.describeQuorum();
          expect(quorum?.changing, 'whether the members are changing').toBe(false);
          expect(
            quorum?.members.map(({ id }) => id),
            'the members',
          ).not.toContain(member.id);
        }),
      );
      await this.cluster.start(member, env);
    };
    await Promise.all([this.cluster.mustCli('cluster', 'members', 'readmit', String(member.id), ...flags), start()]);
  }

  /** Repeats a command until its output matches, whatever its exit code is. */
  untilPrinted(pattern: RegExp, ...parameters: readonly string[]): Promise<void> {
    return untilPasses(async () => {
      const { stdout, stderr } = await this.cluster.cli(...parameters);
      expect(stdout + stderr).toMatch(pattern);
    });
  }

  /** The output of a node that must not start. */
  async refusalOf(member: Member): Promise<string> {
    try {
      await this.cluster.start(member);
    } catch (error) {
      if (error instanceof NodeDidNotStart) return error.output;
      throw error;
    }
    throw new Error(`node ${member.id} has started`);
  }

  /** Waits until all brokers of a member are out of service. */
  untilFenced(member: Member): Promise<void> {
    // A member that runs may not learn of it.
    const others = {
      bootstrap: () =>
        this.cluster.bootstrap(this.cluster.members.find((one) => one !== member && one.node !== undefined)),
    };
    return withAdmin(others, (admin) =>
      untilPasses(async () => {
        const { brokers } = await admin.describeQuorum();
        const serving = brokers.filter(({ id, hostId = id, fenced }) => hostId === member.id && !fenced);
        expect(serving, 'the brokers that are not fenced').toEqual([]);
      }),
    );
  }

  async mustHaveOrders(): Promise<void> {
    expect(await read(this.cluster, 'orders'), 'the records of orders').toEqual(orders);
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

  /** The node never returns. It is fenced soon after its end or its removal. */
  async unregister(member: Member): Promise<void> {
    await this.cluster.kill(member);
    this.cluster.forget(member);
    await this.untilFenced(member);
    await this.cluster.mustCli('cluster', 'unregister', String(member.id));
  }

  async #addWhenWaiting(added: readonly Member[], flags: readonly string[]): Promise<void> {
    for (const member of added) await untilStatus(member, '/readyz', 'ottla cluster members add');
    await this.cluster.mustCli('cluster', 'members', 'add', ...added.map(memberAddressOf), ...flags);
  }
}

/** `id@host:port` of its peer port. */
export function memberAddressOf({ id, ports }: Member): string {
  return `${id}@127.0.0.1:${ports.peer}`;
}

export function untilInSync(member: Member): Promise<void> {
  return untilStatus(member, '/readyz/replicas', '"status":"ready"');
}

/** Runs a command that does not connect to the cluster, and must succeed. */
export async function offline(...parameters: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runOttla(parameters);
  if (code !== 0) throw new Error(`ottla ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
  return stdout;
}
