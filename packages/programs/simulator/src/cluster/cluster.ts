/**
 * The machines of a cluster, and the network between them and their clients. Each machine gets the settings of its node
 * from the *swarm* (the configuration drawn from the seed), and a supervisor that restarts it. All scenarios with several nodes
 * build on this class, except `scale`.
 */

import { silentLogger } from '@ottla/base';
import { emptyImage, type MetadataImage } from '@ottla/metadata-core';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { replicationRules } from '@ottla/replication';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import {
  createVirtualLan,
  Life,
  type LossyRpc,
  type RpcLinks,
  type SeededRandomness,
  type VirtualNetwork,
} from '@ottla/testing';
import { diskHangTimeoutMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import type { SdkOptions } from '../workload/surroundings.ts';
import {
  type BucketOfProcess,
  grpcPort,
  Machine,
  type MachineOptions,
  newestMetadata,
  peerPort,
} from '../world/machine.ts';
import { commonSettingsOf } from '../world/node-settings.ts';
import type { Plant } from '../world/plant.ts';
import { Supervisor } from '../world/supervisor.ts';
import { type Step, stepOfEvent, watchedRules } from './steps.ts';
import type { ClusterSwarm } from './swarm.ts';

/** The nodes that bootstrap the cluster. A further one can join them. */
export const foundersCount = 3;
const firstMetadataNode = 10;

export interface ClusterOptions {
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly swarm: ClusterSwarm;
  /** A deliberate bug in all nodes, which the checks must find. */
  readonly plant?: Plant | undefined;
  readonly bucket?: BucketOfProcess | undefined;
  readonly mirroring?: MachineOptions['mirroring'];
  readonly standby?: MachineOptions['standby'];
  readonly metadata?: (id: number) => MachineOptions['metadata'];
  readonly hasSlowStores?: boolean;
  /** Puts a network that can lose messages below the links. By default a fault only delays them, or breaks their call. */
  readonly wires?: LossyRpc;
  /** Called for each message. Later messages in the same direction wait for it. */
  readonly extraDelayMs?: () => number;
  /** Another cluster, whose network this one shares. The two need different prefixes for their hosts. */
  readonly beside?: Cluster | undefined;
  readonly hostPrefix?: string;
  /** Gets the errors in the logs of the nodes. */
  readonly onError?: (message: string) => void;
  /** A node has taken one of the steps between which machines can crash. */
  readonly onStep?: (member: Member, step: Step) => void;
  /** Gets the events of normal operation in the logs of the nodes. */
  readonly onInfo?: (member: Member, event: string) => void;
}

/** A machine with the supervisor that restarts its node. */
export interface Member {
  readonly id: number;
  /** Its name in the network. */
  readonly host: string;
  /** Members with the same value stand for the brokers of one host. Each keeps a virtual disk of its own. */
  readonly hostId: number;
  /** For the metadata quorum. */
  readonly peerAddress: string;
  readonly machine: Machine;
  readonly supervisor: Supervisor;
}

/** One direction between two hosts. */
export type Link = readonly [from: string, to: string];

export class Cluster {
  readonly network: VirtualNetwork;
  readonly links: RpcLinks;
  /** A machine that joins the cluster later. */
  readonly newcomer: Member | undefined;
  /** See `ClusterSwarm.spares`. */
  readonly spares: readonly Member[];
  /** The machines that were created with the broker role, including the newcomer and the spares. */
  readonly brokers: readonly Member[];
  /** The id of a node that is being removed. Nobody moves replicas to it. */
  leaving: number | undefined;
  readonly #options: ClusterOptions;
  readonly #all: Member[];
  #members: readonly Member[];
  /** Additional delays in milliseconds, by link. */
  readonly #slow: Map<string, number>;
  /** The stalls that have not ended. They can overlap. */
  readonly #stalls: Set<readonly Link[]>;

  constructor(options: ClusterOptions) {
    const { control, chance, swarm, beside } = options;
    this.#options = options;
    this.#slow = beside === undefined ? new Map<string, number>() : beside.#slow;
    this.#stalls = beside === undefined ? new Set() : beside.#stalls;
    const delays = chance.stream('delays');
    const [least, most] = swarm.wireMs;
    const delayMs = (from: string, to: string): number => {
      const wireMs = least + ((most - least) * delays.below(1000)) / 1000;
      return wireMs + (this.#slow.get(`${from} ${to}`) ?? 0) + (options.extraDelayMs?.() ?? 0);
    };
    const { network, links } = beside ?? createVirtualLan(control.time, delayMs, { createMemoryRpc, unaryCall });
    this.network = network;
    this.links = links;
    this.#members = founderIds(swarm).map((id) => this.#member(id));
    this.newcomer = swarm.newcomer === 'none' ? undefined : this.#member(foundersCount + 1);
    const others = this.newcomer === undefined ? this.#members : [...this.#members, this.newcomer];
    const { running = 0, later = 0 } = swarm.spares ?? {};
    this.spares = Array.from({ length: running + later }, (_, index) => this.#member(others.length + 1 + index));
    const voters = metadataNodeIds(swarm).map((id) => this.#member(id));
    this.brokers = [...others, ...this.spares];
    this.#all = [...this.brokers, ...voters];
    this.#members = [...this.#members, ...this.spares.slice(0, running), ...voters];
  }

  /** All machines, including one that has not joined yet or has left. */
  get all(): readonly Member[] {
    return this.#all;
  }

  /** The machines that should run. */
  get members(): readonly Member[] {
    return this.#members;
  }

  /** Adds the machine to `members`, so that faults hit it too. */
  join(newcomer: Member): void {
    this.#members = [...this.#members, newcomer];
  }

  /** Creates a machine with the next id, which should run from now on. It is not started. */
  addMachine(): Member {
    const member = this.#member(Math.max(...this.#all.map(({ id }) => id)) + 1);
    this.#all.push(member);
    this.join(member);
    return member;
  }

  /** Removes the machine from `members`, so that faults and `up` no longer stop or start it. */
  retire(leaver: Member): void {
    this.#members = this.#members.filter((member) => member !== leaver);
  }

  get hosts(): readonly string[] {
    return this.all.map(({ host }) => host);
  }

  get bootstrapServers(): string {
    return this.all
      .slice(0, foundersCount)
      .map(({ host }) => `${host}:${grpcPort}`)
      .join();
  }

  /** The newest metadata of any running node. */
  get image(): MetadataImage {
    return newestMetadata(this.members)?.image() ?? emptyImage;
  }

  /** The ports of a client of the SDK on this host. Its timers and calls stop when `life`, its simulated process, ends. */
  clientPlatform(host: string, randomness: SeededRandomness, life?: Life): SdkOptions['platform'] {
    const { clock, timers } = this.#options.control.time;
    const rpc = this.links.of(host, life ?? clientLife);
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c, logger: silentLogger };
    return { clock, timers: life?.timers(timers) ?? timers, rpc, randomness, ...tools };
  }

  /** Starts all machines that are down. Each of them may wait for the others. */
  async up(): Promise<void> {
    await Promise.all(this.members.map(({ supervisor }) => supervisor.up()));
  }

  /** Holds back all data in these directions. Returns a function that ends it. */
  stall(links: readonly Link[]): () => void {
    this.#stalls.add(links);
    for (const [from, to] of links) this.network.stall(from, to);
    this.links.stalled();
    return () => {
      if (!this.#stalls.delete(links)) return;
      this.network.heal();
      for (const other of this.#stalls) for (const [from, to] of other) this.network.stall(from, to);
      this.links.heal();
      this.links.stalled();
    };
  }

  /** Delays all data in one direction, in addition to the normal delay. Returns a function that ends it. */
  slow([from, to]: Link, byMs: number): () => void {
    this.#slow.set(`${from} ${to}`, byMs);
    return () => {
      this.#slow.delete(`${from} ${to}`);
    };
  }

  /** Ends all faults of the network. */
  heal(): void {
    this.#slow.clear();
    this.#stalls.clear();
    this.network.heal();
    this.links.heal();
  }

  #member(id: number): Member {
    const options = this.#options;
    const { control, chance, swarm, plant, onError, onStep } = options;
    const { time, timeline } = control;
    const host = hostOf(id, options);
    const stepped = (step: Step | undefined): void => {
      if (step === undefined) return;
      timeline.note(host, `step: ${step.kind}`);
      onStep?.(member, step);
    };
    const machine = new Machine({
      host,
      time,
      network: this.network,
      rpc: this.links.ofHost(host, options.wires?.of(host)),
      randomness: chance.stream(host),
      timeline,
      syncMs: swarm.syncMs,
      hasSlowStores: options.hasSlowStores,
      settings: settingsOf(id, options),
      metadata: options.metadata?.(id),
      plant,
      bucket: options.bucket,
      mirroring: options.mirroring,
      standby: options.standby,
      rules: watchedRules(plant?.rules ?? replicationRules, stepped),
      onError: ({ event, text }) => {
        if (event !== 'metadata.removed' || id !== this.leaving) onError?.(`${host}: ${event} ${text}`);
      },
      onInfo: (event) => {
        options.onInfo?.(member, event);
        stepped(stepOfEvent(event));
      },
    });
    const supervisor = new Supervisor({ machine, pause: control.pause, clearFaults: () => machine.clearDiskFaults() });
    const hostId = swarm.hostIds?.[id] ?? id;
    const member: Member = { id, host, hostId, peerAddress: `${host}:${peerPort}`, machine, supervisor };
    return member;
  }
}

/** Starts the nodes that are down, and restarts those that have given up, as a process manager does. It does not wait for them. */
export function restartFailed(members: readonly Member[]): void {
  for (const { machine, supervisor } of members) {
    if (machine.node !== undefined && machine.gaveUp !== undefined) machine.kill();
    if (machine.isDown) void supervisor.up();
  }
}

/** The simulated process of the clients, which never ends during a run. */
export const clientLife: Life = new Life();

function hostOf(id: number, { hostPrefix = 'n' }: ClusterOptions): string {
  return `${hostPrefix}${id}`;
}

function founderIds({ founders = foundersCount }: ClusterSwarm): readonly number[] {
  return Array.from({ length: founders }, (_, index) => index + 1);
}

function metadataNodeIds({ metadataNodes = 0 }: ClusterSwarm): readonly number[] {
  return Array.from({ length: metadataNodes }, (_, index) => firstMetadataNode + index);
}

function settingsOf(id: number, options: ClusterOptions): ReadonlyMap<string, string> {
  const { swarm } = options;
  const separate = metadataNodeIds(swarm);
  const voters = separate.length > 0 ? separate : founderIds(swarm);
  const founders = voters.map((voter) => `${voter}@${hostOf(voter, options)}:${peerPort}`);
  const isBroker = !separate.includes(id);
  const votes = voters.includes(id) || (swarm.newcomer === 'voter' && id === foundersCount + 1);
  const brokerRoles = votes ? 'metadata,broker' : 'broker';
  return new Map([
    ['node.id', String(id)],
    ['roles', isBroker ? brokerRoles : 'metadata'],
    ['broker.rack', swarm.racks ? `rack-${id % swarm.racks}` : ''],
    ['broker.host.id', String(swarm.hostIds?.[id] ?? -1)],
    // The runs move replicas themselves, and compare the replicas at their end.
    ['balancer.mode', 'off'],
    ['cluster.id', 'simulated-cluster'],
    ['metadata.nodes', founders.join()],
    ['host', hostOf(id, options)],
    ...commonSettingsOf(swarm),
    ['broker.session.timeout.ms', String(swarm.sessionTimeoutMs)],
    ['broker.heartbeat.interval.ms', '500'],
    ['replica.lag.time.max.ms', String(swarm.replicaLagMs)],
    // The fault `wall-jump` moves the true time, also for the clients.
    ['clock.jump.wait.ms', '0'],
    ['disk.hang.timeout.ms', String(swarm.faults.includes('hung-disk') ? diskHangTimeoutMs : 0)],
    ...Object.entries(swarm.settings ?? {}),
    ...(isBroker ? Object.entries(swarm.brokerSettings ?? {}) : []),
  ]);
}
