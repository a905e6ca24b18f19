/** The faults of a link as a second site, planted into the points that a primary sends. */
import type { MetadataImage } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';

export type PointPlant = (point: TakeSitePointResponse, image: MetadataImage, nowMs: number) => TakeSitePointResponse;

/** With five partitions, the hashes of the two groups lead to different ones, so each plant harms only one application. */
export const plantSettings: Readonly<Record<string, string>> = { 'offsets.topic.num.partitions': '5' };
const groupPartitions = { jobs: 0, copier: 4 };

export const standbyPlants: Readonly<Record<string, () => PointPlant>> = {
  // Results are copied at once, and their offsets every 10 s. A forced promotion then counts inputs twice.
  'late-offsets': () => {
    let synced: { readonly cut: SiteCut; readonly atMs: number } | undefined;
    return (point, image, nowMs) =>
      withGroup(point, image, groupPartitions.copier, (cut) => {
        if (synced === undefined || nowMs - synced.atMs > 10_000 || point.closedVersion !== undefined)
          synced = { cut, atMs: nowMs };
        return { ...cut, endOffset: synced.cut.endOffset, lastEpoch: synced.cut.lastEpoch };
      });
  },
  // The states of queues stay behind. Finished jobs then run again, also after a planned switch.
  'no-queue-states': () => (point, image) =>
    withGroup(point, image, groupPartitions.jobs, (cut) => ({ ...cut, startOffset: 0, endOffset: 0 })),
};

function withGroup(
  point: TakeSitePointResponse,
  { topicIds }: MetadataImage,
  partition: number,
  change: (cut: SiteCut) => SiteCut,
): TakeSitePointResponse {
  return {
    ...point,
    cuts: point.cuts.map((cut) =>
      cut.topicId === topicIds.get('__consumer_offsets') && cut.partition === partition ? change(cut) : cut,
    ),
  };
}
