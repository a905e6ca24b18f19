/**
 * Takes one backup point: a consistent state of the whole cluster in the bucket, from which it can be restored.
 *
 * 1. `chooseMoment` reads the metadata, and the range of offsets (the cut) that each partition has at the same moment.
 * 2. The leaders upload their partitions up to the ends of their cuts. Each responds with a manifest, the object that lists its segments.
 * 3. The snapshot is uploaded: the metadata, and the list of these manifests.
 * 4. The point is committed to the metadata as incomplete. From now on, its objects are safe from sweeps, the garbage collection of the bucket.
 * 5. The object `points/<id>` is written, by which a restore finds the point. A second commit marks the point as complete.
 *
 * Until step 4, a sweep would not know that the point needs its objects. Suppose a leader responds with manifest A in step 2, and then replaces
 * it by B: a sweep that starts now deletes A. Each sweep starts with a commit that raises the version of the bucket's state in the metadata.
 * So step 4 expects the version of step 1, and the point is taken again if that has changed.
 */
import { type BrokerId, backgroundStep, backoffMs, chanceOf, expiryMs, randomHex, type TopicId } from '@ottla/base';
import {
  archiveOf,
  type BucketState,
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
import { isFirstOfPeriod, keptPoints } from '../core/points.ts';
import { pinMsMax } from '../limits.ts';
import { changeBucket, type Ownership } from './ownership.ts';

export interface PointAttempt {
  readonly context: StorageContext;
  readonly ownership: Ownership;
  /** False when this broker no longer takes the points. */
  readonly isWanted: () => boolean;
  /** Whether the cluster must write its next claim, the object by which it shows each minute that it owns the bucket. */
  readonly isClaimDue: () => boolean;
  /** Gets the reason why the uploads do not advance, or undefined if they do. */
  readonly reportObstacle: (problem: string | undefined) => void;
}

interface Moment {
  readonly image: MetadataImage;
  /** Of `image` in the metadata log. */
  readonly position: number;
  readonly takenAtMs: number;
  readonly cuts: readonly PartitionCut[];
}

/** Resolves when the point is complete. Throws with the reason if it must be tried again. */
export async function takePoint(attempt: PointAttempt): Promise<Point> {
  const { context, ownership } = attempt;
  const { bucket, clock } = context;
  await ownership.confirm();
  const attemptId = randomHex(context.randomness);
  const { image, position, takenAtMs, cuts } = await chooseBackupMoment(context, attemptId);
  let expected = image.bucket;
  const id = expected.version + 1;

  const partitions = await awaitUploads(attempt, attemptId, cuts, async () => {
    if (attempt.isClaimDue()) expected = await renewClaim(ownership, expected);
  });

  const snapshot = `${numbered(id)}-${attemptId}`;
  const content: PointContent = { partitions, defaults: retentionDefaults(context, image), security: context.security };
  const records = await encodeMetadata(context, image);
  await bucket.put(`snapshots/${snapshot}.metadata`, [records]);
  await bucket.put(`snapshots/${snapshot}.partitions`, [bucket.encode(content)]);

  const earlier = await withDeletionMarked(context, expected.points, image, partitions);
  await ownership.confirm();
  const incomplete: KeptPoint = { id, takenAtMs, snapshot, isComplete: false };
  const committed: BucketState = {
    ...expected,
    version: expected.version + 1,
    points: [...keptPoints(earlier, expiryMs(clock), context.config()), incomplete],
  };
  await changeBucket(context, expected, committed);

  const { backupIntervalMs, backupRetentionMs } = context.config();
  const previous = committed.points.findLast(({ isComplete }) => isComplete);
  const point: Point = {
    id,
    takenAtMs,
    clusterId: image.cluster.clusterId,
    position,
    snapshot,
    intervalMs: backupIntervalMs,
    metadataCrc: context.crc32c(records),
    metadataBytes: records.length,
    keptUntilMs: isFirstOfPeriod(incomplete, previous, backupRetentionMs) ? takenAtMs + backupRetentionMs : 0,
  };
  await bucket.put(`points/${numbered(id)}`, [bucket.encode(point)]);
  await changeBucket(context, committed, {
    ...committed,
    version: committed.version + 1,
    points: committed.points.with(-1, { ...incomplete, isComplete: true }),
  });
  return point;
}

/**
 * The uploads may take hours, and the cluster must go on claiming its bucket meanwhile. A claim raises the version too, but this one
 * starts no sweep, so step 4 may expect the state after it. A version that has risen by more than one may hide the start of a sweep.
 */
async function renewClaim(ownership: Ownership, expected: BucketState): Promise<BucketState> {
  const { bucket: renewed } = await ownership.claim(({ points }) => points);
  if (renewed.version !== expected.version + 1) throw new Error('another node has claimed the bucket meanwhile');
  return renewed;
}

/**
 * Sets `precedesDeletion` on the newest complete point if it may have a topic or records that the new one (`next`) lacks. Most points
 * expire when two newer ones exist. A marked one stays for `backup.retention.ms`, so that a topic deleted by mistake can be restored.
 */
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
    const longLived = complete
      .filter(
        (point, index) =>
          point.precedesDeletion === true || isFirstOfPeriod(point, complete[index - 1], backupRetentionMs),
      )
      .slice(-comparedPoints);
    const earlier = await Promise.all(longLived.map(async (point) => (await rangesOfPoint(bucket, point)) ?? []));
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

async function chooseBackupMoment(context: StorageContext, attemptId: string): Promise<Moment> {
  // The point has all that was acknowledged before this time.
  const takenAtMs = context.clock.wallMs();
  const { image, position, cuts } = await chooseMoment(context, PointPurpose.backup, attemptId);
  const obstacle = whyNoBackupPoints(image.standby);
  if (obstacle !== undefined) throw new Error(obstacle);
  const withVersion = (cut: SiteCut): PartitionCut => ({
    ...cut,
    archiveVersion: archiveOf(image, cut.topicId as TopicId, cut.partition).version,
  });
  return { image, position, takenAtMs, cuts: cuts.map(withVersion) };
}

/**
 * Step 2. Asks the leaders until each partition with records has a manifest. Throws if records of the point were removed before their
 * upload, or if obstacles, such as a leader that does not respond, have lasted too long.
 */
async function awaitUploads(
  { context, isWanted, reportObstacle }: PointAttempt,
  attemptId: string,
  cuts: readonly PartitionCut[],
  renewClaimIfDue: () => Promise<void>,
): Promise<PointPartition[]> {
  let lastProgressMs = context.clock.monotonicMs();
  const manifests = new Map<PartitionCut, string>();
  for (let rounds = 1; ; rounds += 1) {
    const image = context.metadata.image();
    const byLeader = new Map<BrokerId, PartitionCut[]>();
    for (const cut of cuts) {
      if (cut.startOffset >= cut.endOffset || manifests.has(cut)) continue;
      const leader = image.topics.get(cut.topicId as TopicId)?.partitions[cut.partition]?.leader;
      if (leader === undefined) throw new Error('a topic was deleted before its upload');
      byLeader.getOrInsert(leader, []).push(cut);
    }
    let obstacle: string | undefined;
    const asked = [...byLeader].map(async ([leader, led]) => {
      const response = isActive(image.brokers.get(leader))
        ? await context.peers.call(leader, peerBackupService.collectPartitions, { attempt: attemptId, cuts: led })
        : undefined;
      return led.map((cut, index) => ({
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
    reportObstacle(obstacle);
    if (obstacle === undefined) lastProgressMs = context.clock.monotonicMs();
    else if (context.clock.monotonicMs() - lastProgressMs > 2 * pinMsMax) throw new Error(obstacle);
    await renewClaimIfDue();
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

/** The defaults for retention that an operator has set. A restored node without them would delete records that were meant to stay. */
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

/** Yields to the event loop after each 1,000 records, so that a large image does not delay requests. */
async function encodeMetadata({ clock, timers }: StorageContext, image: MetadataImage): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  const records: MetadataRecord[] = [];
  for (const record of snapshotRecords(image)) {
    if (records.push(record) < 1000) continue;
    parts.push(encodeRecords(records.splice(0)));
    await backgroundStep({ clock, timers });
  }
  return joinEncodedRecords([...parts, encodeRecords(records)]);
}
