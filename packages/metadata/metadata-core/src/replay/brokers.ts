/** Applies the records of `records/brokers.ts` to the metadata image. */
import type { BrokerEpoch, BrokerId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';
import { noBroker } from '../state/broker.ts';
import { isSoleInSync, leadership, type PartitionState } from '../state/partition.ts';

export function replayRegistered(image: MetadataImage, { broker }: RecordOf<'brokerRegistered'>): MetadataImage {
  const nextBrokerEpoch = Math.max(image.nextBrokerEpoch, broker.epoch + 1) as BrokerEpoch;
  return { ...image, brokers: image.brokers.set(broker.id, broker), nextBrokerEpoch };
}

/** Removes the registration. A registration with a later epoch stays. */
export function replayUnregistered(image: MetadataImage, record: RecordOf<'brokerUnregistered'>): MetadataImage {
  if (image.brokers.get(record.brokerId)?.epoch !== record.brokerEpoch) return image;
  return { ...image, brokers: image.brokers.delete(record.brokerId) };
}

export function replayEpochsReserved(image: MetadataImage, record: RecordOf<'brokerEpochsReserved'>): MetadataImage {
  const nextBrokerEpoch = Math.max(image.nextBrokerEpoch, record.nextBrokerEpoch) as BrokerEpoch;
  return { ...image, nextBrokerEpoch };
}

/** Starts a new leader epoch for all partitions that this broker leads. */
export function replayRenewed(image: MetadataImage, { brokerId }: RecordOf<'leadershipsRenewed'>): MetadataImage {
  return withLeaders(image, ({ leader }) => (leader === brokerId ? brokerId : undefined));
}

export function replaySuspended(image: MetadataImage, { brokerId }: RecordOf<'leadershipsSuspended'>): MetadataImage {
  return withLeaders(image, (state) => (state.leader === brokerId && isSoleInSync(state) ? noBroker : undefined));
}

export function replayResumed(image: MetadataImage, { brokerId }: RecordOf<'leadershipsResumed'>): MetadataImage {
  return withLeaders(image, (state) => {
    const isItsOwn = state.leader === noBroker && isSoleInSync(state) && state.isr[0] === brokerId;
    return isItsOwn ? brokerId : undefined;
  });
}

/**
 * Sets the leader of each partition to the result of `leaderOf`, with a new leader epoch. Undefined leaves the
 * partition unchanged.
 */
function withLeaders(image: MetadataImage, leaderOf: (state: PartitionState) => BrokerId | undefined): MetadataImage {
  let topics = image.topics;
  for (const topic of image.topics.values()) {
    if (!topic.partitions.some((state) => leaderOf(state) !== undefined)) continue;
    const partitions = topic.partitions.map((state) => ledBy(state, leaderOf(state)));
    topics = topics.set(topic.id, { ...topic, partitions });
  }
  return { ...image, topics };
}

function ledBy(state: PartitionState, leader: BrokerId | undefined): PartitionState {
  if (leader === undefined) return state;
  return { ...state, ...leadership(leader, state.leaderEpoch + 1), partitionEpoch: state.partitionEpoch + 1 };
}
