/**
 * Applies the records of `records/standby.ts` to the metadata image, and recreates them for a snapshot. `state/standby.ts` has the terms.
 */
import type { TopicId } from '@ottla/base';
import { PersistentMap } from '../collections/persistent-map.ts';
import type { MetadataImage } from '../image.ts';
import type { StandbyRecord } from '../records/standby.ts';
import { archiveKey } from '../state/archive.ts';
import { completeReplicas, leadership, type PartitionState } from '../state/partition.ts';
import { type Site, type StandbyState, setAsideKey } from '../state/standby.ts';

export function replayStandby(image: MetadataImage, record: StandbyRecord): MetadataImage {
  const { standby } = image;
  if (record.kind === 'originSet')
    return { ...image, cluster: { ...image.cluster, originClusterId: record.clusterId } };
  if (record.kind === 'siteSet') return { ...image, standby: record.site && withSite(standby, record.site) };
  if (standby === undefined) return image;
  const changed = (part: Partial<StandbyState>): MetadataImage => ({ ...image, standby: { ...standby, ...part } });
  switch (record.kind) {
    case 'pointRangesSet': {
      const { topicId, ranges } = record;
      return changed({
        ranges: ranges.endOffsets.length === 0 ? standby.ranges.delete(topicId) : standby.ranges.set(topicId, ranges),
      });
    }
    case 'pointPageSaved':
      return changed({ saved: [...standby.saved.slice(0, record.index), record.page] });
    case 'recordsSetAside':
      return changed({ setAside: standby.setAside.set(setAsideKey(record.range), record.range) });
    case 'leaderEpochsRaised':
      return withPartitions(image, ({ leader, leaderEpoch }) =>
        leaderEpoch < record.leaderEpoch ? leadership(leader, record.leaderEpoch) : undefined,
      );
    case 'logsCutBack':
      return withPartitions(image, (state) => {
        const uncutReplicas = state.replicas.filter((id) => !completeReplicas(state).includes(id));
        return uncutReplicas.length > 0 ? { uncutReplicas } : undefined;
      });
    case 'partitionsRemoved':
      return withFirstPartitions(image, record.topicId, record.count);
  }
}

export function* standbyRecords({ standby, cluster }: MetadataImage): IterableIterator<StandbyRecord> {
  if (cluster.originClusterId !== undefined) yield { kind: 'originSet', clusterId: cluster.originClusterId };
  if (standby === undefined) return;
  const { ranges: allRanges, saved, setAside, ...site } = standby;
  yield { kind: 'siteSet', site };
  for (const [topicId, ranges] of [...allRanges].sort(byKey)) yield { kind: 'pointRangesSet', topicId, ranges };
  for (const [index, page] of saved.entries()) yield { kind: 'pointPageSaved', index, page };
  for (const [, range] of [...setAside].sort(byKey)) yield { kind: 'recordsSetAside', range };
}

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}

/** Replaces the `Site` fields. The saved metadata of a drill is dropped in the phase `following`, and the set-aside list in a new era. */
function withSite(before: StandbyState | undefined, site: Site): StandbyState {
  return {
    ...site,
    ranges: before?.ranges ?? PersistentMap.empty(),
    saved: before === undefined || site.phase === 'following' ? [] : before.saved,
    setAside: before?.era === site.era ? before.setAside : PersistentMap.empty(),
  };
}

function withPartitions(
  image: MetadataImage,
  changeOf: (state: PartitionState) => Partial<PartitionState> | undefined,
): MetadataImage {
  let { topics } = image;
  for (const topic of image.topics.values()) {
    const partitions = topic.partitions.map((state) => {
      const change = changeOf(state);
      return change === undefined ? state : { ...state, ...change, partitionEpoch: state.partitionEpoch + 1 };
    });
    topics = topics.set(topic.id, { ...topic, partitions });
  }
  return { ...image, topics };
}

function withFirstPartitions(image: MetadataImage, topicId: TopicId, count: number): MetadataImage {
  const topic = image.topics.get(topicId);
  if (topic === undefined) return image;
  const removed = topic.partitions.slice(count);
  return {
    ...image,
    topics: image.topics.set(topicId, { ...topic, partitions: topic.partitions.slice(0, count) }),
    archives: removed.reduce((left, _, index) => left.delete(archiveKey(topicId, count + index)), image.archives),
    partitionCount: image.partitionCount - removed.length,
    replicaCount: removed.reduce((left, { replicas }) => left - replicas.length, image.replicaCount),
  };
}
