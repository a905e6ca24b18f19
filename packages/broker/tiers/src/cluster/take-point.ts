/**
 * Takes one backup point.
 *
 * 1. All brokers stop acknowledging, and report the durable ends of their partitions. The metadata is read, and they continue. No client has
 *    learned of a record after these ends meanwhile, so nothing in the point is an effect of something outside of it.
 * 2. The leaders upload their partitions up to these ends.
 * 3. The point is committed, which fails if a sweep has begun since step 1. Then it is listed in the bucket.
 */
import { type BrokerId, backgroundStep, backoffMs, chanceOf, expiryMs, randomHex, type TopicId } from '@ottla/base';
import {
  archiveKey,
  archiveOf,
  ConfigSource,
  effectiveBrokerConfig,
  effectiveConfigOf,
  encodeRecords,
  hasCapability,
  isActive,
  isRestoring,
  joinEncodedRecords,
  type KeptPoint,
  type MetadataImage,
  type MetadataRecord,
  replayAll,
  snapshotRecords,
  storageConfigs,
  topicConfigSynonyms,
  whyNoBackupPoints,
} from '@ottla/metadata-core';
import { type PartitionCut, peerBackupService } from '@ottla/rpc';
import { type Point, type PointContent, type PointPartition, topicsOfPoint } from '../bucket/catalog.ts';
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
  const { image, position, takenAtMs, cuts } = await chooseMoment(context, name);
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
  const earlier = await withDeletionMarked(context, before.points, image);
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

/** Marks the newest complete point if it may have a topic that the image of the next one lacks. */
async function withDeletionMarked(
  { bucket }: StorageContext,
  points: readonly KeptPoint[],
  image: MetadataImage,
): Promise<readonly KeptPoint[]> {
  const last = points.findLast(({ isComplete }) => isComplete);
  if (last === undefined || !hasCapability(image, 'topicRestores')) return points;
  const topics = await topicsOfPoint(bucket, last);
  if (topics !== undefined && [...topics].every((id) => image.topics.has(id as TopicId))) return points;
  return points.map((point) => (point === last ? { ...point, precedesDeletion: true } : point));
}

async function chooseMoment(context: StorageContext, attempt: string): Promise<Moment> {
  const { metadata, peers, clock } = context;
  const leaders = leadersOf(metadata.image());
  const ask = async <Response>(call: (id: BrokerId) => Promise<Response | undefined>): Promise<Response[]> =>
    Promise.all(
      leaders.map(
        async (id) =>
          (await call(id)) ?? Promise.reject(new Error(`node ${id} does not answer, or has no remote.storage.url`)),
      ),
    );
  // A broker that does not answer would make the others hold until their timeout.
  const states = await ask((id) => peers.call(id, peerBackupService.describeOwnStorage, { withPartitions: false }));
  const unable = states.findIndex(({ problem }) => problem !== '');
  if (unable >= 0) throw new Error(`node ${leaders[unable]}: ${states[unable]?.problem}`);
  const release = (): Promise<{ readonly wasHeld: boolean }[]> =>
    ask((id) => peers.call(id, peerBackupService.releasePartitions, { attempt }));
  const held = async (): Promise<Moment> => {
    const takenAtMs = clock.wallMs();
    const reports = await ask((id) => peers.call(id, peerBackupService.holdPartitions, { attempt }));
    if (!(await metadata.caughtUp())) throw new Error('the metadata has no leader');
    const obstacle = whyNoBackupPoints(metadata.image().standby);
    if (obstacle !== undefined) throw new Error(obstacle);
    return {
      image: withoutUnfinishedRestores(metadata.image()),
      position: metadata.position(),
      takenAtMs,
      cuts: reports.flatMap(({ cuts }) => cuts),
    };
  };
  const moment = await held().catch(async (error: unknown) => {
    await release().catch(() => undefined);
    throw error;
  });
  if (!(await release()).every(({ wasHeld }) => wasHeld)) throw new Error('the nodes have answered too slowly');
  return { ...moment, cuts: currentCuts(moment) };
}

/** The metadata for a new point. A half-filled topic is left out, because a cluster from that point could not finish it. */
function withoutUnfinishedRestores(image: MetadataImage): MetadataImage {
  const unfinished = [...image.topics.values()].filter(isRestoring);
  const deletions = unfinished.map(({ id }): MetadataRecord => ({ kind: 'topicDeleted', topicId: id }));
  // For a take-over, it counts as created after the point.
  return { ...replayAll(image, deletions), deletedTopics: image.deletedTopics };
}

function leadersOf(image: MetadataImage): BrokerId[] {
  const leaders = new Set<BrokerId>();
  for (const { name, partitions } of image.topics.values())
    for (const [index, { leader }] of partitions.entries())
      if (leader < 0) throw new Error(`partition ${index} of ${name} has no leader`);
      else leaders.add(leader);
  return [...leaders];
}

/** One cut for each partition, from the broker that led it when all were held. */
function currentCuts({ image, cuts }: Moment): PartitionCut[] {
  const reported = new Map(
    cuts.map((cut) => [`${archiveKey(cut.topicId as TopicId, cut.partition)}/${cut.leaderEpoch}`, cut]),
  );
  return [...image.topics.values()].flatMap(({ id, name, partitions }) =>
    partitions.map(({ leaderEpoch }, index) => {
      const cut = reported.get(`${archiveKey(id, index)}/${leaderEpoch}`);
      if (cut === undefined) throw new Error(`the leader of partition ${index} of ${name} is not ready`);
      return { ...cut, archiveVersion: archiveOf(image, id, index).version };
    }),
  );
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
