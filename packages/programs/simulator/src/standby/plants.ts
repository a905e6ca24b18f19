/** The faults of a link as a second site, planted into the points that a primary sends. */
import type { MetadataImage } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';

export type PointPlant = (point: TakeSitePointResponse, image: MetadataImage, nowMs: number) => TakeSitePointResponse;

export const standbyPlants: Readonly<Record<string, () => PointPlant>> = {
  // Results are copied at once, and their offsets every 10 s. A forced promotion then counts inputs twice.
  'late-offsets': () => {
    let synced: { readonly cut: SiteCut; readonly atMs: number } | undefined;
    return (point, image, nowMs) =>
      withGroups(point, image, (cut) => {
        if (synced === undefined || nowMs - synced.atMs > 10_000 || point.closedVersion !== undefined)
          synced = { cut, atMs: nowMs };
        return { ...cut, endOffset: synced.cut.endOffset, lastEpoch: synced.cut.lastEpoch };
      });
  },
  // The states of queues stay behind, with the groups that store them. Finished jobs then run again, also after a planned switch.
  'no-queue-states': () => (point, image) =>
    withGroups(point, image, (cut) => ({ ...cut, startOffset: 0, endOffset: 0 })),
};

function withGroups(
  point: TakeSitePointResponse,
  { topicIds }: MetadataImage,
  change: (cut: SiteCut) => SiteCut,
): TakeSitePointResponse {
  return {
    ...point,
    cuts: point.cuts.map((cut) => (cut.topicId === topicIds.get('__consumer_offsets') ? change(cut) : cut)),
  };
}
