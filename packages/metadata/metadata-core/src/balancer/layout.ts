/**
 * The cluster as it will be when all running and planned moves have ended. Each goal reads it and adds its moves, so a later goal
 * never corrects what is already being corrected.
 *
 * The use of a volume is computed, not taken from the report: the other files of the report, plus the replicas that the broker
 * has in this layout. So it does not matter whether a report was made before, during or after a move.
 */
import type { BrokerId } from '@ottla/base';
import type { BalancerSettings } from '../configs/balancer-settings.ts';
import type { MetadataImage } from '../image.ts';
import { replicaWeightBytesMax, replicaWeightVolumeShare } from '../limits.ts';
import { replicaBrokers } from '../partitions/replica-brokers.ts';
import { isActive } from '../state/broker.ts';
import type { PartitionState } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import type { BalancedBroker } from './balancer-access.ts';
import type { KnownDisk, Observed } from './observations.ts';

/** Everything on which a plan depends. */
export interface BalancerInput {
  readonly image: MetadataImage;
  readonly settings: BalancerSettings;
  readonly observed: Observed;
  readonly leaderId: BrokerId;
  /** The version of the program on the metadata leader. */
  readonly version: string;
}

/** A computation that can be interrupted. It yields the number of replicas that it has looked at since the last time. */
export type Steps<Result = void> = Generator<number, Result, void>;

/** A broker, or an id in replica lists that is not registered. */
export interface Host extends Pick<BalancedBroker, 'state' | 'rack' | 'awayMs'> {
  readonly id: BrokerId;
  /** Its position in the numbers of a `Spread`. */
  readonly slot: number;
  /** Whether the operator has cordoned or unregistered it. */
  readonly isLeaving: boolean;
  readonly disk: KnownDisk | undefined;
  /** Whether its volume cannot be measured, or a copy to it was stuck. */
  readonly isSuspect: boolean;
  /** In bytes of logs, so it is larger than the volume if that compresses them. Infinite if it is unknown. */
  readonly capacityBytes: number;
  /** The partitions that it has after the running moves. Planned moves do not change the list. */
  readonly partitions: Placed[];
  /** The replicas that it has now, also those that it is getting or losing. */
  presentCount: number;
  /** The use of the volume after the moves. */
  usedBytes: number;
  /** The same if all new replicas arrive before any old one is deleted. */
  peakBytes: number;
  count: number;
  leaders: number;
  /** The sum of the weights of its replicas. */
  load: number;
}

/** A topic, with its replicas and preferred leaders on each broker. Maps for many thousand topics would occupy the garbage collector. */
export interface Spread {
  readonly topic: TopicState;
  readonly partitions: Placed[];
  readonly counts: number[];
  readonly leaders: number[];
}

/** A partition. */
export interface Placed {
  readonly spread: Spread;
  readonly index: number;
  readonly state: PartitionState;
  /** Its replicas after the moves. */
  hosts: readonly Host[];
  /** The size of its largest replica. */
  readonly bytes: number;
  /** The same at its peak in the last hours, by which brokers are compared. */
  readonly usualBytes: number;
  /** Whether it has no running or planned move. */
  isFree: boolean;
}

export class Layout {
  readonly input: BalancerInput;
  readonly spreads: Spread[] = [];
  /** The partitions with a reassignment. */
  readonly moving: Placed[] = [];
  /** The brokers that may get replicas now, in the order of their ids. */
  readonly receivers: readonly Host[];
  readonly #hosts = new Map<BrokerId, Host>();
  readonly #uncordoned: ReadonlySet<BrokerId>;
  readonly #emptyWeight: number;

  constructor(input: BalancerInput) {
    this.input = input;
    this.#uncordoned = new Set(replicaBrokers(input.image).map(({ id }) => id));
    for (const id of input.image.brokers.keys()) this.host(id);
    this.receivers = this.hosts.filter(({ state }) => state === 'active');
    const smallestBytes = Math.min(...this.receivers.map(({ capacityBytes }) => capacityBytes));
    this.#emptyWeight = Math.ceil(Math.min(replicaWeightBytesMax, smallestBytes * replicaWeightVolumeShare));
  }

  /** In the order of their ids. */
  get hosts(): readonly Host[] {
    return [...this.#hosts.values()].sort((one, other) => one.id - other.id);
  }

  host(id: BrokerId): Host {
    let host = this.#hosts.get(id);
    if (host === undefined) {
      host = newHost(id, this.#hosts.size, !this.#uncordoned.has(id), this.input);
      this.#hosts.set(id, host);
    }
    return host;
  }

  *addTopics(): Steps {
    for (const topic of this.input.image.topics.values()) {
      const spread: Spread = { topic, partitions: [], counts: [], leaders: [] };
      this.spreads.push(spread);
      for (const [index, state] of topic.partitions.entries()) {
        this.#add(spread, index, state);
        yield state.replicas.length;
      }
    }
  }

  /** An empty replica has a weight too, so that brokers with little data get equally many. */
  weightOf({ usualBytes }: Placed): number {
    return usualBytes + this.#emptyWeight;
  }

  /** `to` takes the position of `from`. */
  move(placed: Placed, from: Host, to: Host): void {
    this.#count(placed, -1);
    placed.hosts = placed.hosts.map((host) => (host === from ? to : host));
    placed.isFree = false;
    this.#count(placed, 1);
    from.usedBytes -= bytesOn(from, placed);
    to.usedBytes += placed.bytes;
    to.peakBytes += placed.bytes;
  }

  #add(spread: Spread, index: number, state: PartitionState): void {
    const { replicas, reassignment } = state;
    const present = replicas.map((id) => this.host(id));
    let bytes = 0;
    for (const host of present) bytes = Math.max(bytes, reportedBytes(host, { spread, index }) ?? 0);
    const hosts =
      reassignment === undefined ? present : present.filter(({ id }) => !reassignment.removing.includes(id));
    const usualBytes = Math.max(bytes, this.input.observed.peakBytesOf(spread.topic.id, index));
    const placed: Placed = { spread, index, state, hosts, bytes, usualBytes, isFree: reassignment === undefined };
    for (const host of present) {
      host.presentCount += 1;
      host.peakBytes += bytes;
    }
    for (const host of hosts) {
      host.partitions.push(placed);
      host.usedBytes += bytesOn(host, placed);
    }
    this.#count(placed, 1);
    spread.partitions.push(placed);
    if (reassignment !== undefined) this.moving.push(placed);
  }

  #count(placed: Placed, by: 1 | -1): void {
    const { counts, leaders } = placed.spread;
    for (const host of placed.hosts) {
      host.count += by;
      host.load += by * this.weightOf(placed);
      counts[host.slot] = (counts[host.slot] ?? 0) + by;
    }
    const [first] = placed.hosts;
    if (first === undefined) return;
    first.leaders += by;
    leaders[first.slot] = (leaders[first.slot] ?? 0) + by;
  }
}

function newHost(id: BrokerId, slot: number, isLeaving: boolean, { image, settings, observed }: BalancerInput): Host {
  const broker = image.brokers.get(id);
  const rack = broker?.rack;
  const awayMs = isActive(broker) ? undefined : observed.awayMsOf(id);
  const disk = awayMs === undefined ? observed.disks.get(id) : undefined;
  const hasVolume = disk !== undefined && disk.freeBytes >= 0;
  const otherBytes = hasVolume ? Math.max(0, disk.usedBytes - disk.logBytes) : 0;
  const inService = isLeaving ? 'cordoned' : 'active';
  const outOfService = (awayMs ?? 0) >= settings.awayMs ? 'lost' : 'away';
  return {
    id,
    slot,
    state: awayMs === undefined ? inService : outOfService,
    rack,
    awayMs,
    isLeaving,
    isSuspect: (disk !== undefined && !hasVolume) || observed.wasStuck(id),
    disk,
    capacityBytes: hasVolume ? capacityOf(disk) : Number.POSITIVE_INFINITY,
    partitions: [],
    presentCount: 0,
    usedBytes: otherBytes,
    peakBytes: otherBytes,
    count: 0,
    leaders: 0,
    load: 0,
  };
}

function capacityOf({ usedBytes, freeBytes, logBytes }: KnownDisk): number {
  const compression = logBytes > usedBytes ? logBytes / usedBytes : 1;
  return Math.max(1, usedBytes + freeBytes) * compression;
}

export function reportedBytes({ disk }: Host, { spread, index }: Pick<Placed, 'spread' | 'index'>): number | undefined {
  return disk?.sizes.get(spread.topic.id)?.[index];
}

/** The bytes that a replica takes on its broker, or will take when it is copied. */
export function bytesOn(host: Host, placed: Placed): number {
  const isNew = placed.state.reassignment?.adding.includes(host.id) === true;
  return isNew ? placed.bytes : (reportedBytes(host, placed) ?? 0);
}

export function countIn({ counts }: Spread, host: Host): number {
  return counts[host.slot] ?? 0;
}

export function leadersIn({ leaders }: Spread, host: Host): number {
  return leaders[host.slot] ?? 0;
}
