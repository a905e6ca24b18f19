import type { BrokerEpoch, PartitionIndex } from '@ottla/base';
import { awaitsHandOver, type MetadataImage } from '../../src/index.ts';
import { run } from '../cluster-of-tests.ts';

/** The image after each leader for which an election or a move waits has handed over. */
export function handedOver(before: MetadataImage): MetadataImage {
  let image = before;
  for (const { id: topicId, partitions } of before.topics.values()) {
    for (const [index, state] of partitions.entries()) {
      if (!awaitsHandOver(state, state.isr)) continue;
      image = run(image, {
        kind: 'changePartition',
        topicId,
        partition: index as PartitionIndex,
        brokerId: state.leader,
        brokerEpoch: image.brokers.get(state.leader)!.epoch,
        leaderEpoch: state.leaderEpoch,
        partitionEpoch: state.partitionEpoch,
        isr: state.isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
        recovering: false,
        isHandedOver: true,
      }).image;
    }
  }
  return image;
}
