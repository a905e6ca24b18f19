/** Planted bugs of standby clusters: recovery points with the flaws of plain mirroring, and a standby that trusts every point. */
import type { MetadataImage } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';
import type { StandbyRules } from '@ottla/standby';

export interface StandbyPlant {
  readonly point?: PointPlant;
  readonly rules?: StandbyRules;
}

type PointPlant = (point: TakeSitePointResponse, image: MetadataImage, nowMs: number) => TakeSitePointResponse;

/** With five partitions, the hashes of the two groups lead to different ones, so each plant harms only one application. */
export const plantSettings: Readonly<Record<string, string>> = { 'offsets.topic.num.partitions': '5' };
const groupPartitions = { jobs: 0, copier: 4 };

export const standbyPlants: Readonly<Record<string, () => StandbyPlant>> = {
  // Results are copied at once, and their offsets every 10 s. A forced promotion then counts inputs twice.
  'late-offsets': () => {
    let synced: { readonly cut: SiteCut; readonly atMs: number } | undefined;
    const point: PointPlant = (taken, image, nowMs) =>
      withGroup(taken, image, groupPartitions.copier, (cut) => {
        if (synced === undefined || nowMs - synced.atMs > 10_000 || taken.closedVersion !== undefined)
          synced = { cut, atMs: nowMs };
        return { ...cut, endOffset: synced.cut.endOffset, lastEpoch: synced.cut.lastEpoch };
      });
    return { point };
  },
  // The states of queues stay behind. Finished jobs then run again, also after a planned switch.
  'no-queue-states': () => ({
    point: (taken, image) =>
      withGroup(taken, image, groupPartitions.jobs, (cut) => ({ ...cut, startOffset: 0, endOffset: 0 })),
  }),
  // The standby follows a reverted primary, and gives up the newer topic and records by itself.
  'follows-backwards': () => ({
    rules: { judgePoint: () => ({ kind: 'follow' }), judgeLoss: () => ({ kind: 'rewind' }) },
  }),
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
