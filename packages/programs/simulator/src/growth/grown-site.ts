/** A cluster that begins as one node and grows to three while a producer writes, with the steps of its operator. */
import { type BrokerId, succeeded } from '@ottla/base';
import {
  levelOf,
  type MemberChange,
  type MetadataCommand,
  type MetadataPlanner,
  metadataFeature,
  metadataLevel,
  plan,
} from '@ottla/metadata-core';
import type { AssembledNode } from '@ottla/node';
import type { DiskImage, SeededRandomness } from '@ottla/testing';
import { Cluster, type Member, restartFailed } from '../cluster/cluster.ts';
import { unsettled } from '../cluster/invariants/full-isr.ts';
import { drawCalmSwarm } from '../cluster/swarm.ts';
import { partitionKey } from '../history/history.ts';
import { clusterRecoverWithinMs } from '../limits.ts';
import { Ledger, recordsOn } from '../mistakes/ledger.ts';
import { Writers } from '../mistakes/writers.ts';
import type { RunControl } from '../run-control.ts';
import { plannerAtLevel } from '../world/earlier-level.ts';
import { grpcPort } from '../world/machine.ts';
import type { Plant } from '../world/plant.ts';

/**
 * How the cluster grows. `join`: the first node has no flags but its host. `list`: all nodes list only the first one, and the
 * operator adds them. `old`: the same at the feature level of 0.7.0. `upgraded`: like `old`, and the level is raised afterwards.
 */
export type Way = 'join' | 'list' | 'old' | 'upgraded';

interface GrownSiteOptions {
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly way: Way;
  readonly settings?: Readonly<Record<string, string>>;
  readonly plant: Plant | undefined;
}

/** Three for the cluster, and one for each event that needs a new machine. */
const machineCount = 5;
const noIds = { 'node.id': '-1', 'cluster.id': '', 'metadata.nodes': '' };
const pausesMs = [0, 40, 300, 1200];

export class GrownSite {
  readonly options: GrownSiteOptions;
  readonly cluster: Cluster;
  /** The acknowledged records, which `check` expects on every node. */
  readonly ledger: Ledger = new Ledger();
  readonly writers: Writers;
  readonly emptyDisk: DiskImage;
  /** The machines that should run. The first has the node with which the cluster began, or its replacement. */
  readonly members: [Member, ...Member[]];
  /** The ids of the committed topics, by name. Each has one partition. */
  readonly topics: Map<string, string> = new Map();
  #usedMachines = 0;

  constructor(options: GrownSiteOptions) {
    const { control, chance, way, plant, settings = {} } = options;
    this.options = options;
    const earlier = way === 'old' || way === 'upgraded' ? plannerAtLevel(levelOf('bootstrapIds') - 1) : plan;
    // Only the first bootstrap uses the earlier feature level. Once a topic exists, the current planner is used.
    const metadataPlanner: MetadataPlanner = (...input) => (this.topics.size === 0 ? earlier : plan)(...input);
    this.cluster = new Cluster({
      control,
      chance: chance.stream('machines'),
      swarm: { ...drawCalmSwarm(chance.stream('swarm')), founders: machineCount, settings },
      plant: { name: way, mistake: 'none', ...plant, metadataPlanner },
    });
    this.members = [this.newMachine()];
    this.emptyDisk = this.members[0].machine.snapshot();
    const { cluster, ledger } = this;
    const bootstrapServers = (): string => this.members.map(({ host }) => `${host}:${grpcPort}`).join();
    this.writers = new Writers({ control, chance, cluster, ledger, hostPrefix: 'n', bootstrapServers });
  }

  /** Starts the first node and a producer, and adds two more nodes. Any of the machines may lose power on the way. */
  async grow(): Promise<void> {
    const { chance, way } = this.options;
    const [first] = this.members;
    first.machine.changedSettings = way === 'join' ? noIds : { 'metadata.nodes': `1@${first.peerAddress}` };
    await this.await(first.supervisor.up());
    await this.createTopic('early');
    this.writers.start(['early']);
    const added = [this.newMachine(), this.newMachine()];
    for (const member of added) {
      this.members.push(member);
      this.startNew(member, first);
      await this.pause();
    }
    if (chance.chance(0.5)) chance.pick(this.members).machine.powerLoss();
    void first.supervisor.up();
    for (const { supervisor } of added) void supervisor.up();
    if (way !== 'join') {
      await this.changeMembers({ add: added.map(({ id, peerAddress: address }) => ({ id, address })), remove: [] });
      await this.spreadReplicas();
    }
    const updates = [{ name: metadataFeature, level: metadataLevel }];
    if (way === 'upgraded') await this.#submit({ kind: 'updateFeatures', updates, validateOnly: false });
    await this.settle();
  }

  newMachine(): Member {
    const member = this.cluster.all[this.#usedMachines];
    if (member === undefined) throw new Error('no machine is left');
    this.#usedMachines += 1;
    return member;
  }

  /** Starts an empty machine with the address of one running node. */
  startNew({ machine, supervisor }: Member, known: Member): void {
    machine.changedSettings =
      this.options.way === 'join'
        ? { ...noIds, join: known.host }
        : { 'metadata.nodes': `${this.idOf(known)}@${known.peerAddress}` };
    void supervisor.up();
  }

  idOf({ machine, host }: Member): BrokerId {
    if (machine.node === undefined) throw new Error(`${host} does not run`);
    return machine.node.identity.nodeId as BrokerId;
  }

  async createTopic(name: string): Promise<void> {
    const topics = [
      { name, partitions: 1, replicationFactor: -1, assignments: [], configs: new Map<string, string>() },
    ];
    await this.#repeat(async ({ metadata }) => {
      await metadata.submit({ kind: 'createTopics', topics, validateOnly: false });
      const id = metadata.image().topicIds.get(name);
      if (id !== undefined) this.topics.set(name, id);
      return id !== undefined;
    });
  }

  changeMembers(change: MemberChange): Promise<void> {
    return this.#repeat(async ({ metadata: { quorum } }) => {
      const described = await quorum.describe();
      if (!('members' in described)) return false;
      const remove = change.remove.filter((id) => described.members.some((member) => member.id === id));
      return change.add.length + remove.length === 0 || succeeded(await quorum.changeMembers({ ...change, remove }));
    });
  }

  /** Puts a replica of each topic on each of the machines, and unregisters a lost broker. */
  async spreadReplicas(lost?: BrokerId): Promise<void> {
    await this.await(Promise.all(this.members.map(({ supervisor }) => supervisor.up())));
    const replicas = this.members.map((member) => this.idOf(member));
    const partitions = [...this.topics.keys()].map((topic) => ({ topic, partition: 0, replicas }));
    await this.#submit({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true });
    if (lost !== undefined) await this.#submit({ kind: 'unregisterBroker', brokerId: lost });
  }

  /** Restarts the nodes that are down or have given up, until all three vote at their addresses and have all records. */
  async settle(): Promise<void> {
    await this.options.control.untilSolved(() => this.#problem());
    await this.#repeat(async ({ metadata }) => {
      const quorum = await metadata.quorum.describe();
      if (!('members' in quorum) || quorum.isChanging || quorum.members.length !== 3) return false;
      return this.members.every(({ peerAddress }) =>
        quorum.members.some(({ role, address }) => role === 'voter' && address === peerAddress),
      );
    });
  }

  /** Checks that each node has all acknowledged records. The cluster must be settled, and the writers stopped. */
  async check(): Promise<void> {
    for (const { machine } of this.members) {
      const records = await this.await(recordsOn(machine.snapshot().disk, [...this.topics.values()], false));
      this.options.control.report(this.ledger.check([records]));
    }
  }

  pause(): Promise<void> {
    return this.options.control.pass(this.options.chance.pick(pausesMs));
  }

  /** Lets time pass until the work is done. */
  await<Result>(work: Promise<Result>): Promise<Result> {
    return this.options.control.within(clusterRecoverWithinMs, 'a step', work);
  }

  #problem(): string | undefined {
    restartFailed(this.members);
    for (const { machine, host } of this.members) {
      const image = machine.node?.metadata.image();
      if (image === undefined) return `${host} does not start`;
      for (const [name, id] of this.topics) {
        const topic = [...image.topics.values()].find((one) => one.id === id);
        if (topic === undefined) return `the committed topic ${name} is missing on ${host}`;
        if (topic.partitions[0]?.replicas.length !== 3) return `${name} does not have three replicas`;
      }
    }
    return unsettled(
      this.members.map((member) => ({ ...member, id: this.idOf(member) })),
      [...this.topics.keys()].map((topic) => partitionKey(topic, 0)),
    );
  }

  #submit(command: MetadataCommand): Promise<void> {
    return this.#repeat(async ({ metadata }) => (await metadata.submit(command)).kind === 'committed');
  }

  /** Repeats a step on any running node until it returns true. */
  #repeat(step: (node: AssembledNode) => Promise<boolean>): Promise<void> {
    const { chance, control } = this.options;
    const attempts = async (): Promise<void> => {
      for (;;) {
        const { node } = chance.pick(this.members).machine;
        if (node !== undefined && (await step(node))) return;
        await control.pause(200);
      }
    };
    return this.await(attempts());
  }
}
