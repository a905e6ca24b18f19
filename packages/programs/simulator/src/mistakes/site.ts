/** A cluster with three topics and their writers, on which an operator makes mistakes with one node, the victim. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import type { MetadataCommand } from '@ottla/metadata-core';
import type { DiskImage, SeededRandomness } from '@ottla/testing';
import { Cluster, type Member, restartFailed } from '../cluster/cluster.ts';
import { unsettled } from '../cluster/invariants/full-isr.ts';
import { drawCalmSwarm } from '../cluster/swarm.ts';
import { partitionKey } from '../history/history.ts';
import { clusterRecoverWithinMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import type { Plant } from '../world/plant.ts';
import { Ledger, recordsOn } from './ledger.ts';
import { Writers } from './writers.ts';

/**
 * `voters`: three nodes that vote and are brokers. `brokers`: three brokers and a separate voter. `grown`: like `voters`, but node 1 has
 * run alone first.
 */
export type Layout = 'voters' | 'brokers' | 'grown';

export interface Setup {
  readonly layout: Layout;
  readonly minInsyncReplicas: number;
}

interface SiteOptions extends Setup {
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly plant: Plant | undefined;
  /** Another site with the same cluster id, whose network this one shares. */
  readonly beside?: Site;
  readonly hostPrefix?: string;
}

/** Each has one partition, and is named after the number of its replicas. */
const topicNames = ['single', 'double', 'triple'];

export class Site {
  readonly cluster: Cluster;
  readonly victim: Member;
  /** The acknowledged records, which `check` expects on the brokers' disks. */
  readonly ledger: Ledger = new Ledger();
  /** In the `grown` layout, a copy of the victim's disk from the time when it was the only voter. */
  soleVoterCopy: DiskImage | undefined;
  readonly options: SiteOptions;
  #topicIds: readonly string[] = [];
  readonly #writers: Writers;

  constructor(options: SiteOptions) {
    const { control, chance, layout, plant, beside, hostPrefix = 'n' } = options;
    this.options = options;
    const settings = {
      'min.insync.replicas': String(options.minInsyncReplicas),
      ...(layout === 'grown' && { 'metadata.nodes': `1@${hostPrefix}1:9094` }),
    };
    this.cluster = new Cluster({
      control,
      chance: chance.stream('machines'),
      swarm: { ...drawCalmSwarm(chance.stream('swarm')), settings, metadataNodes: Number(layout === 'brokers') },
      plant,
      beside: beside?.cluster,
      hostPrefix,
    });
    const { cluster, ledger } = this;
    this.#writers = new Writers({
      control,
      chance,
      cluster,
      ledger,
      hostPrefix,
      bootstrapServers: () => cluster.bootstrapServers,
    });
    const id = layout === 'grown' ? 1 : (beside?.victim.id ?? chance.between(1, 3));
    this.victim = chance.pick(this.cluster.brokers.filter((member) => member.id === id));
  }

  /** The brokers except the victim. */
  get others(): readonly Member[] {
    return this.cluster.brokers.filter((member) => member !== this.victim);
  }

  /** Starts the cluster. The victim leads all partitions. */
  async start(): Promise<void> {
    if (this.options.layout === 'grown') await this.#grow();
    await this.await(this.cluster.up());
    const ids = [this.victim, ...this.others].map(({ id }) => id as BrokerId);
    const topics = topicNames.map((name, index) => ({
      name,
      partitions: -1,
      replicationFactor: -1,
      assignments: [{ partition: 0 as PartitionIndex, replicas: ids.slice(0, index + 1) }],
      configs: new Map<string, string>(),
    }));
    await this.await(this.submit({ kind: 'createTopics', topics, validateOnly: false }));
    await this.settle();
    this.#topicIds = [...(this.victim.machine.node?.metadata.image().topics.keys() ?? [])];
  }

  startWriting(): void {
    this.#writers.start(topicNames);
  }

  async stopWriting(): Promise<void> {
    await this.await(this.#writers.stop());
  }

  /** Restarts the nodes that are down or have given up, as a process manager does, until all replicas are in sync. */
  async settle(): Promise<void> {
    const keys = topicNames.map((topic) => partitionKey(topic, 0));
    await this.options.control.untilSolved(() => {
      restartFailed(this.cluster.members);
      const waiting = this.cluster.members.find(({ machine }) => machine.node === undefined);
      return waiting === undefined ? unsettled(this.cluster.brokers, keys) : `${waiting.host} does not start`;
    });
  }

  /** Reads a snapshot, so that the disk may be in use. */
  recordsOf({ machine }: Member, options?: { readonly setAside: true }): ReturnType<typeof recordsOn> {
    return this.await(recordsOn(machine.snapshot().disk, this.#topicIds, options !== undefined));
  }

  /** Stops expecting the acknowledged records that the other brokers lack, and returns them. Called when the victim's disk is given up. */
  async excuseVictim(): Promise<readonly string[]> {
    // Acknowledgements that are on their way still count.
    await this.options.control.pass(50);
    return this.ledger.excuseAllBut(await this.#recordsOfEach(this.others));
  }

  async check(): Promise<void> {
    this.options.control.report(this.ledger.check(await this.#recordsOfEach(this.cluster.brokers)));
  }

  /** Lets time pass until the work is done. */
  await<Result>(work: Promise<Result>): Promise<Result> {
    return this.options.control.within(clusterRecoverWithinMs, 'a step', work);
  }

  async #recordsOfEach(members: readonly Member[]): Promise<readonly ReadonlySet<string>[]> {
    const records = [];
    for (const member of members) records.push(await this.recordsOf(member));
    return records;
  }

  async #grow(): Promise<void> {
    const { machine, supervisor } = this.victim;
    await this.await(supervisor.up());
    this.soleVoterCopy = machine.snapshot();
    for (const other of this.others) void other.supervisor.up();
    const add = this.others.map(({ id, peerAddress: address }) => ({ id, address }));
    await this.await(Promise.resolve(machine.node?.metadata.quorum.changeMembers({ add, remove: [] })));
  }

  async submit(command: MetadataCommand): Promise<void> {
    while ((await this.victim.machine.node?.metadata.submit(command))?.kind !== 'committed')
      await this.options.control.pause(200);
  }
}
