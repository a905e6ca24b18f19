/**
 * The cluster as it will be when all running and planned moves have ended. Each goal reads it and adds its moves, so a later goal
 * never corrects what is already being corrected.
 *
 * The use of a volume is computed, not taken from the report: the other files of the report, plus the replicas that its brokers
 * have in this layout. So it does not matter whether a report was made before, during or after a move.
 */

import type { BrokerId } from '@ottla/base';
import type { BalancerSettings } from '../configs/balancer-settings.ts';
import type { MetadataImage } from '../image.ts';
import { replicaWeightBytesMax, replicaWeightVolumeShare } from '../limits.ts';
import { replicaBrokers } from '../partitions/replica-brokers.ts';
import { isActive } from '../state/broker.ts';
import { hostOf } from '../state/broker-hosts.ts';
import type { PartitionState } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import type { BalancedBroker } from './balancer-access.ts';
import type { KnownDisk, Observed } from './observations.ts';
import { measuredVolumes, unknownVolume, type Volume } from './volumes.ts';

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
export interface BrokerLoad extends Pick<BalancedBroker, 'state' | 'rack' | 'awayMs'> {
  readonly id: BrokerId;
  readonly hostId: BrokerId;
  /** Its position in the numbers of a `Spread`. */
  readonly slot: number;
  /** Whether the operator has cordoned or unregistered it. */
  readonly isLeaving: boolean;
  readonly disk: KnownDisk | undefined;
  /** Whether its volume cannot be measured, or a copy to it was stuck. */
  readonly isSuspect: boolean;
  readonly volume: Volume;
  /** The partitions that it has after the running moves. Planned moves do not change the list. */
  readonly partitions: Placed[];
  /** The replicas that it has now, also those that it is getting or losing. */
  presentCount: number;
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
  brokers: readonly BrokerLoad[];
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
  readonly receivers: readonly BrokerLoad[];
  readonly #brokers = new Map<BrokerId, BrokerLoad>();
  readonly #uncordoned: ReadonlySet<BrokerId>;
  readonly #volumes: ReadonlyMap<BrokerId, Volume>;
  readonly #emptyWeight: number;

  constructor(input: BalancerInput) {
    this.input = input;
    this.#volumes = measuredVolumes(input.image, input.observed.disks);
    this.#uncordoned = new Set(replicaBrokers(input.image).map(({ id }) => id));
    for (const id of input.image.brokers.keys()) this.broker(id);
    this.receivers = this.brokers.filter(({ state }) => state === 'active');
    const smallestBytes = Math.min(...this.receivers.map(({ volume }) => volume.capacityBytes));
    this.#emptyWeight = Math.ceil(Math.min(replicaWeightBytesMax, smallestBytes * replicaWeightVolumeShare));
  }

  /** In the order of their ids. */
  get brokers(): readonly BrokerLoad[] {
    return [...this.#brokers.values()].sort((one, other) => one.id - other.id);
  }

  broker(id: BrokerId): BrokerLoad {
    let broker = this.#brokers.get(id);
    if (broker === undefined) {
      const volume = this.#volumes.get(id) ?? unknownVolume();
      broker = newBrokerLoad(
        { id, slot: this.#brokers.size, isLeaving: !this.#uncordoned.has(id), volume },
        this.input,
      );
      this.#brokers.set(id, broker);
    }
    return broker;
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
  move(placed: Placed, from: BrokerLoad, to: BrokerLoad): void {
    this.#count(placed, -1);
    placed.brokers = placed.brokers.map((broker) => (broker === from ? to : broker));
    placed.isFree = false;
    this.#count(placed, 1);
    from.volume.usedBytes -= bytesOn(from, placed);
    to.volume.usedBytes += placed.bytes;
    to.volume.peakBytes += placed.bytes;
  }

  /** The partition gets further replicas. `brokers` is its whole new list. */
  grow(placed: Placed, brokers: readonly BrokerLoad[]): void {
    for (const { volume } of brokers.filter((broker) => !placed.brokers.includes(broker))) {
      volume.usedBytes += placed.bytes;
      volume.peakBytes += placed.bytes;
    }
    this.#count(placed, -1);
    placed.brokers = brokers;
    placed.isFree = false;
    this.#count(placed, 1);
  }

  #add(spread: Spread, index: number, state: PartitionState): void {
    const { replicas, reassignment } = state;
    const present = replicas.map((id) => this.broker(id));
    let bytes = 0;
    for (const broker of present) bytes = Math.max(bytes, reportedBytes(broker, { spread, index }) ?? 0);
    const brokers =
      reassignment === undefined ? present : present.filter(({ id }) => !reassignment.removing.includes(id));
    const usualBytes = Math.max(bytes, this.input.observed.peakBytesOf(spread.topic.id, index));
    const placed: Placed = { spread, index, state, brokers, bytes, usualBytes, isFree: reassignment === undefined };
    for (const broker of present) {
      broker.presentCount += 1;
      broker.volume.peakBytes += bytes;
    }
    for (const broker of brokers) {
      broker.partitions.push(placed);
      broker.volume.usedBytes += bytesOn(broker, placed);
    }
    this.#count(placed, 1);
    spread.partitions.push(placed);
    if (reassignment !== undefined) this.moving.push(placed);
  }

  #count(placed: Placed, by: 1 | -1): void {
    const { counts, leaders } = placed.spread;
    for (const broker of placed.brokers) {
      broker.count += by;
      broker.load += by * this.weightOf(placed);
      counts[broker.slot] = (counts[broker.slot] ?? 0) + by;
    }
    const [first] = placed.brokers;
    if (first === undefined) return;
    first.leaders += by;
    leaders[first.slot] = (leaders[first.slot] ?? 0) + by;
  }
}

function newBrokerLoad(
  { id, slot, isLeaving, volume }: Pick<BrokerLoad, 'id' | 'slot' | 'isLeaving' | 'volume'>,
  { image, settings, observed }: BalancerInput,
): BrokerLoad {
  const registration = image.brokers.get(id);
  const rack = registration?.rack;
  const awayMs = isActive(registration) ? undefined : observed.awayMsOf(id);
  const disk = awayMs === undefined ? observed.disks.get(id) : undefined;
  const hasVolume = disk !== undefined && disk.freeBytes >= 0;
  const inService = isLeaving ? 'cordoned' : 'active';
  const outOfService = (awayMs ?? 0) >= settings.awayMs ? 'lost' : 'away';
  return {
    id,
    hostId: hostOf(image, id),
    slot,
    state: awayMs === undefined ? inService : outOfService,
    rack,
    awayMs,
    isLeaving,
    isSuspect: (disk !== undefined && !hasVolume) || observed.wasStuck(id),
    disk,
    volume,
    partitions: [],
    presentCount: 0,
    count: 0,
    leaders: 0,
    load: 0,
  };
}

export function reportedBytes(
  { disk }: BrokerLoad,
  { spread, index }: Pick<Placed, 'spread' | 'index'>,
): number | undefined {
  return disk?.sizes.get(spread.topic.id)?.[index];
}

/** The bytes that a replica takes on its broker, or will take when it is copied. */
export function bytesOn(broker: BrokerLoad, placed: Placed): number {
  const isNew = placed.state.reassignment?.adding.includes(broker.id) === true;
  return isNew ? placed.bytes : (reportedBytes(broker, placed) ?? 0);
}

export function countIn({ counts }: Spread, broker: BrokerLoad): number {
  return counts[broker.slot] ?? 0;
}

export function leadersIn({ leaders }: Spread, broker: BrokerLoad): number {
  return leaders[broker.slot] ?? 0;
}
