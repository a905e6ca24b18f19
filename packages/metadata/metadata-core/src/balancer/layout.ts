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

/** A computation that can be interrupted. It yields the number of replicas that it has examined since the last time. */
export type Steps<Result = void> = Generator<number, Result, void>;

/** A broker, or an id in replica lists that is not registered. */
export interface BrokerLoad extends Pick<BalancedBroker, 'state' | 'rack' | 'awayMs'> {
  readonly id: BrokerId;
  readonly hostId: BrokerId;
  /** Its position in the numbers of a `TopicPlacement`. */
  readonly slot: number;
  /** Whether the operator has cordoned or unregistered it. */
  readonly isLeaving: boolean;
  readonly disk: KnownDisk | undefined;
  /** Whether its volume cannot be measured, or a copy to it was stuck. */
  readonly isSuspect: boolean;
  readonly volume: Volume;
  /** The partitions that it has after the running moves. Planned moves do not change the list. */
  readonly partitions: PartitionPlacement[];
  /** The replicas that it has now, also those that it is getting or losing. */
  presentCount: number;
  count: number;
  leaders: number;
  /** The sum of the weights of its replicas. */
  load: number;
}

/** A topic, with its replicas and preferred leaders on each broker. Maps for many thousand topics would occupy the garbage collector. */
export interface TopicPlacement {
  readonly topic: TopicState;
  readonly partitions: PartitionPlacement[];
  readonly counts: number[];
  readonly leaders: number[];
}

/** A partition. */
export interface PartitionPlacement {
  readonly topicPlacement: TopicPlacement;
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
  readonly topicPlacements: TopicPlacement[] = [];
  /** The partitions with a reassignment. */
  readonly moving: PartitionPlacement[] = [];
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
      const topicPlacement: TopicPlacement = { topic, partitions: [], counts: [], leaders: [] };
      this.topicPlacements.push(topicPlacement);
      for (const [index, state] of topic.partitions.entries()) {
        this.#add(topicPlacement, index, state);
        yield state.replicas.length;
      }
    }
  }

  /** An empty replica has a weight too, so that brokers with little data get equally many. */
  weightOf({ usualBytes }: PartitionPlacement): number {
    return usualBytes + this.#emptyWeight;
  }

  /** `to` takes the position of `from`. */
  move(partition: PartitionPlacement, from: BrokerLoad, to: BrokerLoad): void {
    this.#addToCounts(partition, -1);
    partition.brokers = partition.brokers.map((broker) => (broker === from ? to : broker));
    partition.isFree = false;
    this.#addToCounts(partition, 1);
    from.volume.usedBytes -= bytesOn(from, partition);
    to.volume.usedBytes += partition.bytes;
    to.volume.peakBytes += partition.bytes;
  }

  /** The partition gets further replicas. `brokers` is its whole new list. */
  grow(partition: PartitionPlacement, brokers: readonly BrokerLoad[]): void {
    for (const { volume } of brokers.filter((broker) => !partition.brokers.includes(broker))) {
      volume.usedBytes += partition.bytes;
      volume.peakBytes += partition.bytes;
    }
    this.#addToCounts(partition, -1);
    partition.brokers = brokers;
    partition.isFree = false;
    this.#addToCounts(partition, 1);
  }

  #add(topicPlacement: TopicPlacement, index: number, state: PartitionState): void {
    const { replicas, reassignment } = state;
    const present = replicas.map((id) => this.broker(id));
    let bytes = 0;
    for (const broker of present) bytes = Math.max(bytes, reportedBytes(broker, { topicPlacement, index }) ?? 0);
    const brokers =
      reassignment === undefined ? present : present.filter(({ id }) => !reassignment.removing.includes(id));
    const usualBytes = Math.max(bytes, this.input.observed.peakBytesOf(topicPlacement.topic.id, index));
    const partition: PartitionPlacement = {
      topicPlacement,
      index,
      state,
      brokers,
      bytes,
      usualBytes,
      isFree: reassignment === undefined,
    };
    for (const broker of present) {
      broker.presentCount += 1;
      broker.volume.peakBytes += bytes;
    }
    for (const broker of brokers) {
      broker.partitions.push(partition);
      broker.volume.usedBytes += bytesOn(broker, partition);
    }
    this.#addToCounts(partition, 1);
    topicPlacement.partitions.push(partition);
    if (reassignment !== undefined) this.moving.push(partition);
  }

  #addToCounts(partition: PartitionPlacement, by: 1 | -1): void {
    const { counts, leaders } = partition.topicPlacement;
    for (const broker of partition.brokers) {
      broker.count += by;
      broker.load += by * this.weightOf(partition);
      counts[broker.slot] = (counts[broker.slot] ?? 0) + by;
    }
    const [first] = partition.brokers;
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
  { topicPlacement, index }: Pick<PartitionPlacement, 'topicPlacement' | 'index'>,
): number | undefined {
  return disk?.sizes.get(topicPlacement.topic.id)?.[index];
}

/** The bytes that a replica takes on its broker, or will take when it is copied. */
export function bytesOn(broker: BrokerLoad, partition: PartitionPlacement): number {
  const isNew = partition.state.reassignment?.adding.includes(broker.id) === true;
  return isNew ? partition.bytes : (reportedBytes(broker, partition) ?? 0);
}

export function countIn({ counts }: TopicPlacement, broker: BrokerLoad): number {
  return counts[broker.slot] ?? 0;
}

export function leadersIn({ leaders }: TopicPlacement, broker: BrokerLoad): number {
  return leaders[broker.slot] ?? 0;
}
