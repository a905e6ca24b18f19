/**
 * Takes one backup point.
 *
 * 1. `chooseMoment` finds the ends of all partitions, and the metadata that fits them.
 * 2. The leaders upload their partitions up to these ends.
 * 3. The point is committed, which fails if a sweep has begun since step 1. Then it is listed in the bucket.
 */
import { type BrokerId, backgroundStep, backoffMs, chanceOf, expiryMs, randomHex, type TopicId } from '@ottla/base';
import {
  archiveOf,
  ConfigSource,
  deletionPointsMax,
  effectiveBrokerConfig,
  effectiveConfigOf,
  encodeRecords,
  hasCapability,
  isActive,
  joinEncodedRecords,
  type KeptPoint,
  type MetadataImage,
  type MetadataRecord,
  snapshotRecords,
  storageConfigs,
  topicConfigSynonyms,
  whyNoBackupPoints,
} from '@ottla/metadata-core';
import { chooseMoment } from '@ottla/partitions';
import { type PartitionCut, PointPurpose, peerBackupService, type SiteCut } from '@ottla/rpc';
import { type Point, type PointContent, type PointPartition, rangesOfPoint } from '../bucket/catalog.ts';
import { comparedPoints, precedesDeletion, type Ranges, withoutExcessMarks } from '../bucket/deletions.ts';
import { numbered } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';
import { beginsPart, keptPoints } from '../core/points.ts';
import { pinMsMax } from '../limits.ts';
import { changeBucket, type Ownership } from './ownership.ts';

export interface PointAttempt {
  readonly context: StorageContext;
  readonly ownership: Ownership;
  /** False when this broker no longer takes the points. */
  readonly isWanted: () => boolean;
  /** Whether the claim on the bucket must be renewed. */
  readonly isClaimDue: () => boolean;
  /** Gets the obstacle for which the point waits, or undefined. */
  readonly waitsFor: (problem: string | undefined) => void;
}

interface Moment {
  readonly image: MetadataImage;
  readonly position: number;
  readonly takenAtMs: number;
  readonly cuts: readonly PartitionCut[];
}

/** Resolves when the point is complete. Throws with the reason if it must be tried again. */
export async function takePoint(attempt: PointAttempt): Promise<Point> {
  const { context, ownership } = attempt;
  const { bucket, clock } = context;
  await ownership.confirm();
  const name = randomHex(context.randomness);
  const { image, position, takenAtMs, cuts } = await chooseBackupMoment(context, name);
  let before = image.bucket;
  const id = before.version + 1;
  // The uploads may take hours. An own claim begins no sweep, so the point can be committed after it.
  const renewClaim = async (): Promise<void> => {
    if (!attempt.isClaimDue()) return;
    const { bucket: after } = await ownership.claim(({ points }) => points);
    if (after.version !== before.version + 1) throw new Error('another node has claimed the bucket meanwhile');
    before = after;
  };
  const snapshot = `${numbered(id)}-${name}`;
  const content: PointContent = {
    partitions: await collect(attempt, name, cuts, renewClaim),
    defaults: retentionDefaults(context, image),
    security: context.security,
  };
  const records = await encoded(context, image);
  await bucket.put(`snapshots/${snapshot}.metadata`, [records]);
  await bucket.put(`snapshots/${snapshot}.partitions`, [bucket.encode(content)]);
  const earlier = await withDeletionMarked(context, before.points, image, content.partitions);
  await ownership.confirm();
  const kept = { id, takenAtMs, snapshot, isComplete: false };
  const begun = {
    ...before,
    version: before.version + 1,
    points: [...keptPoints(earlier, expiryMs(clock), context.config()), kept],
  };
  await changeBucket(context, before, begun);
  const { clusterId } = image.cluster;
  const { backupIntervalMs: intervalMs, backupRetentionMs } = context.config();
  const previous = begun.points.findLast(({ isComplete }) => isComplete);
  const lasts = beginsPart(kept, previous, backupRetentionMs);
  const point = {
    ...{ id, takenAtMs, clusterId, position, snapshot, intervalMs },
    ...{ metadataCrc: context.crc32c(records), metadataBytes: records.length },
    keptUntilMs: lasts ? takenAtMs + backupRetentionMs : 0,
  };
  await bucket.put(`points/${numbered(id)}`, [bucket.encode(point)]);
  await changeBucket(context, begun, {
    ...begun,
    version: begun.version + 1,
    points: begun.points.with(-1, { ...kept, isComplete: true }),
  });
  return point;
}

/** Marks the newest complete point if it may have a topic or records that the next one lacks. */
async function withDeletionMarked(
  context: StorageContext,
  points: readonly KeptPoint[],
  image: MetadataImage,
  next: Ranges,
): Promise<readonly KeptPoint[]> {
  const { bucket } = context;
  const complete = points.filter(({ isComplete }) => isComplete);
  const last = complete.pop();
  if (last === undefined || !hasCapability(image, 'topicRestores')) return points;
  const ranges = await rangesOfPoint(bucket, last);
  if (ranges !== undefined) {
    // Usually nothing was deleted, and the earlier points need not be read.
    if (!precedesDeletion([], ranges, next)) return points;
    const { backupRetentionMs } = context.config();
    const lasting = complete
      .filter(
        (point, index) => point.precedesDeletion === true || beginsPart(point, complete[index - 1], backupRetentionMs),
      )
      .slice(-comparedPoints);
    const earlier = await Promise.all(lasting.map(async (point) => (await rangesOfPoint(bucket, point)) ?? []));
    if (!precedesDeletion(earlier, ranges, next)) return points;
  }
  const marked = points.map((point) => (point === last ? { ...point, precedesDeletion: true } : point));
  // A mark that has expired must not displace another one.
  const current = marked.map((point) =>
    expiryMs(context.clock) - point.takenAtMs < context.config().backupRetentionMs
      ? point
      : { ...point, precedesDeletion: undefined },
  );
  const limited = await withoutExcessMarks(current, next, (point) => rangesOfPoint(bucket, point));
  for (const { id } of current.filter((point) => !limited.includes(point)))
    context.logger.warn('backup.point.displaced', {
      id,
      reason: `only ${deletionPointsMax} points are kept for deletions, so the topics or records that were deleted after this one may no longer be restorable`,
    });
  return limited;
}

async function chooseBackupMoment(context: StorageContext, attempt: string): Promise<Moment> {
  // The point has all that was acknowledged before this time.
  const takenAtMs = context.clock.wallMs();
  const { image, position, cuts } = await chooseMoment(context, PointPurpose.backup, attempt);
  const obstacle = whyNoBackupPoints(image.standby);
  if (obstacle !== undefined) throw new Error(obstacle);
  const withVersion = (cut: SiteCut): PartitionCut => ({
    ...cut,
    archiveVersion: archiveOf(image, cut.topicId as TopicId, cut.partition).version,
  });
  return { image, position, takenAtMs, cuts: cuts.map(withVersion) };
}

async function collect(
  { context, isWanted, waitsFor }: PointAttempt,
  attempt: string,
  cuts: readonly PartitionCut[],
  renewClaim: () => Promise<void>,
): Promise<PointPartition[]> {
  let unhinderedMs = context.clock.monotonicMs();
  const manifests = new Map<PartitionCut, string>();
  for (let rounds = 1; ; rounds += 1) {
    const image = context.metadata.image();
    const byLeader = new Map<BrokerId, PartitionCut[]>();
    for (const cut of cuts) {
      if (cut.startOffset >= cut.endOffset || manifests.has(cut)) continue;
      const leader = image.topics.get(cut.topicId as TopicId)?.partitions[cut.partition]?.leader;
      if (leader === undefined) throw new Error('a topic was deleted before its upload');
      if (byLeader.get(leader)?.push(cut) === undefined) byLeader.set(leader, [cut]);
    }
    let obstacle: string | undefined;
    const asked = [...byLeader].map(async ([leader, own]) => {
      const isThere = isActive(image.brokers.get(leader));
      const response = isThere
        ? await context.peers.call(leader, peerBackupService.collectPartitions, { attempt, cuts: own })
        : undefined;
      return own.map((cut, index) => ({
        cut,
        manifest: '',
        isLost: false,
        problem: 'its leader does not answer',
        ...response?.partitions[index],
      }));
    });
    const results = (await Promise.all(asked)).flat();
    for (const { cut, manifest, isLost, problem } of results) {
      if (manifest !== '') manifests.set(cut, manifest);
      else if (problem !== '')
        obstacle = `partition ${cut.partition} of ${image.topics.get(cut.topicId as TopicId)?.name}: ${problem}`;
      if (isLost) throw new Error(obstacle);
    }
    if (results.every(({ manifest }) => manifest !== '')) break;
    waitsFor(obstacle);
    if (obstacle === undefined) unhinderedMs = context.clock.monotonicMs();
    else if (context.clock.monotonicMs() - unhinderedMs > 2 * pinMsMax) throw new Error(obstacle);
    await renewClaim();
    await context.bucket.pause(backoffMs({ firstMs: 25, maxMs: 1000 }, rounds, chanceOf(context.randomness)));
    if (!isWanted()) throw new Error('this node no longer takes backup points');
  }
  return cuts.map((cut) => {
    const { topicId, partition, endOffset } = cut;
    return {
      topicId,
      partition,
      startOffset: Math.min(cut.startOffset, endOffset),
      endOffset,
      manifest: manifests.get(cut) ?? '',
    };
  });
}

/** A restored node that is started without these settings would delete records that the cluster was meant to keep. */
function retentionDefaults({ defaults }: StorageContext, image: MetadataImage): PointContent['defaults'] {
  const ofTopics = [...effectiveConfigOf(image, new Map(), defaults)].flatMap(([name, config]) => {
    const synonym = topicConfigSynonyms.get(name)?.[0]?.name;
    const deletes = name.includes('retention.') || name === 'cleanup.policy';
    return deletes && synonym !== undefined ? [[synonym, config] as const] : [];
  });
  const ofPoints = [...effectiveBrokerConfig(image, defaults)].filter(
    ([name]) => name === storageConfigs.backupRetentionMs.name,
  );
  return [...ofTopics, ...ofPoints]
    .filter(([, { source }]) => source === ConfigSource.staticBroker || source === ConfigSource.dynamicBroker)
    .map(([name, { text }]) => [name, text]);
}

/** Other work gets its turns meanwhile. */
async function encoded({ clock, timers }: StorageContext, image: MetadataImage): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  const records: MetadataRecord[] = [];
  for (const record of snapshotRecords(image)) {
    if (records.push(record) < 1000) continue;
    parts.push(encodeRecords(records.splice(0)));
    await backgroundStep({ clock, timers });
  }
  return joinEncodedRecords([...parts, encodeRecords(records)]);
}
