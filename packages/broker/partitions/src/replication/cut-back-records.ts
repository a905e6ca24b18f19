import type { Offset } from '@ottla/base';
import type { MetadataAccess, SetAsideRange } from '@ottla/metadata-core';
import type { RemovedRecords } from '@ottla/replication';
import type { Partition } from '../partition/partition.ts';

/**
 * The part of a follower's removed records that no leader has set aside when a paired site cut its logs back. The nodes of a returning site
 * start one after the other, and a late one would otherwise store the same records again and report them as a loss.
 */
export async function beyondCutBack(
  metadata: Pick<MetadataAccess, 'image' | 'caughtUp'>,
  { mode, state, topicName, index, highWatermark, log }: Partition,
  removed: RemovedRecords,
): Promise<RemovedRecords | undefined> {
  // After an unclean election, the leader may have had other records at these offsets.
  if (mode.kind !== 'standby' || log.lastEpoch < (state.uncleanEpoch ?? -1)) return removed;
  await metadata.caughtUp();
  const isOwn = ({ topic, partition }: SetAsideRange): boolean => topic === topicName && partition === index;
  const [stored, ...further] = [...(metadata.image().standby?.setAside.values() ?? [])].filter(isOwn);
  if (stored === undefined || further.length > 0 || stored.endOffset <= removed.startOffset) return removed;
  if (stored.endOffset >= removed.endOffset) return undefined;
  return { ...removed, startOffset: stored.endOffset as Offset, isCommitted: stored.endOffset < highWatermark };
}
