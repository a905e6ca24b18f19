import type { BrokerOptions } from './broker-options.ts';

/**
 * Logs whose topics are not in the metadata are kept, because missing metadata is no reason to delete data. They are
 * logged.
 */
export function reportOrphans({ logManager, metadata, platform }: BrokerOptions): void {
  const { topics } = metadata.image();
  for (const { topicId, partition, sizeBytes } of logManager.logs.values()) {
    if (topics.get(topicId)?.partitions[partition] !== undefined) continue;
    platform.logger.warn('log.orphaned', {
      topicId,
      partition,
      sizeBytes,
      hint: 'the partition is not in the metadata, and its records are kept; after a restore of the metadata, its topic is newer than the copy. Otherwise, if the topic was not deleted, metadata was lost: stop this node, keep its data directory unchanged, and restore the metadata from a backup',
    });
  }
}
