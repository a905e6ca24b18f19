/** The objects that are about the whole cluster: claims and backup points. */
import { ObjectStoreError } from '@ottla/base';
import type { BucketState } from '@ottla/metadata-core';
import { takeOverDistance } from '../limits.ts';
import type { Bucket } from './bucket.ts';
import { numbered, numberInKey } from './layout.ts';

/** `claims/<number>`. The one with the highest number names the owner of the prefix. */
export interface Claim {
  readonly number: number;
  readonly clusterId: string;
  readonly owner: string;
  /** Tells apart two copies of a cluster that claim the same number. */
  readonly nonce: string;
  /** The time at which a running cluster has written it; 0 in the claim of a restore. */
  readonly writtenAtMs: number;
  /** The finding of the last sweep, which so outlasts the process that has swept. */
  readonly damage?: Damage | undefined;
}

export interface Damage {
  /** The number of partitions that lack objects. */
  readonly partitions: number;
  readonly sentence: string;
  /** Whether new points lack records too. */
  readonly spoilsPoints: boolean;
}

/** `points/<id>`. It is written last, so each one is complete. */
export interface Point {
  readonly id: number;
  readonly takenAtMs: number;
  readonly clusterId: string;
  /** The position of the metadata. */
  readonly position: number;
  readonly snapshot: string;
  /** Of `snapshots/<snapshot>.metadata`, which has the records of the metadata. */
  readonly metadataCrc: number;
  readonly metadataBytes: number;
  /** `backup.interval.ms`. */
  readonly intervalMs: number;
  /** The end of its retention; 0 if it is kept only while it is one of the two newest. */
  readonly keptUntilMs: number;
}

/** `snapshots/<snapshot>.partitions`. */
export interface PointContent {
  readonly partitions: readonly PointPartition[];
  /** The defaults about retention that belonged to single nodes, and so are not in the restored metadata. */
  readonly defaults: readonly (readonly [name: string, value: string])[];
}

export interface PointPartition {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  /** It has at least these offsets. Empty if there are none. */
  readonly manifest: string;
}

export async function newestClaim(bucket: Bucket): Promise<Claim | undefined> {
  const number = (await numbersIn(bucket, 'claims/')).at(-1);
  return number === undefined ? undefined : bucket.read<Claim>(`claims/${numbered(number)}`);
}

/** Resolves when this claim is the newest. Throws if another cluster was faster. */
export async function writeClaim(bucket: Bucket, claim: Claim): Promise<void> {
  await bucket.put(`claims/${numbered(claim.number)}`, [bucket.encode(claim)], 'create').catch((error: unknown) => {
    // It may be this claim, if a response was lost.
    if (!(error instanceof ObjectStoreError) || error.code !== 'alreadyExists') throw error;
  });
  if ((await newestClaim(bucket))?.nonce !== claim.nonce)
    throw new ObjectStoreError('refused', `another claim on ${bucket.url} was written at the same time`);
}

/** The oldest first. A point that is damaged or being deleted is left out. */
export async function listPoints(
  bucket: Bucket,
  unreadable: (id: number, error: ObjectStoreError) => void,
): Promise<Point[]> {
  const points: Point[] = [];
  for (const id of await numbersIn(bucket, 'points/')) {
    try {
      points.push(await bucket.read<Point>(`points/${numbered(id)}`));
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || (error.code !== 'notFound' && error.code !== 'damaged')) throw error;
      if (error.code === 'damaged') unreadable(id, error);
    }
  }
  return points;
}

export function readPointContent(bucket: Bucket, snapshot: string): Promise<PointContent> {
  return bucket.read(`snapshots/${snapshot}.partitions`);
}

/** The state of a cluster that takes the bucket over. It keeps all points that are there. */
export async function stateAfterTakeOver(bucket: Bucket, owner: string, versionBefore: number): Promise<BucketState> {
  const found = await listPoints(bucket, () => undefined);
  const points = found.map(({ id, takenAtMs, snapshot }) => ({ id, takenAtMs, snapshot, isComplete: true }));
  const claimed = (await newestClaim(bucket))?.number ?? 0;
  const version = Math.max(versionBefore, claimed, points.at(-1)?.id ?? 0) + takeOverDistance;
  return { version, owner, claim: version, era: version, points };
}

async function numbersIn(bucket: Bucket, folder: string): Promise<number[]> {
  const numbers: (number | undefined)[] = [];
  for await (const key of bucket.keys(folder)) numbers.push(numberInKey(key));
  return numbers.filter((number) => number !== undefined);
}
