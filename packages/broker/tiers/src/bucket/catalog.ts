/**
 * The formats of the objects that are about the whole cluster, and their reads and writes.
 *
 * - `claims/<number>`: the newest one shows which cluster owns the bucket. The owner writes one each minute.
 * - `objections/<number>`: a former owner was still running after another cluster had taken the bucket over.
 * - `points/<id>`: a backup point, which is a consistent state of the cluster that can be restored.
 * - `snapshots/<id>-<random>.metadata` and `.partitions`: the metadata of a point, and where the records of its partitions are.
 *
 * All numbers come from one counter in the metadata. A bucket may have claim 41, point 42 and claim 44, for example. A restore that takes
 * it over skips `takeOverDistance` numbers and writes claim 1044, which is called the era of the new owner.
 */
import { ObjectStoreError } from '@ottla/base';
import { type BucketState, hasCapability, type KeptPoint, type MetadataImage } from '@ottla/metadata-core';
import { takeOverDistance } from '../limits.ts';
import { type Bucket, isLost } from './bucket.ts';
import { comparedPoints, precedesDeletion, type Ranges, withoutExcessMarks } from './deletions.ts';
import { numbered, numberInKey } from './layout.ts';

/** `claims/<number>`. The one with the highest number names the owner of the prefix. */
export interface Claim {
  readonly number: number;
  readonly clusterId: string;
  /** A random id that changes with each take-over. A restored cluster has the same `clusterId`, but another owner id. */
  readonly owner: string;
  /** Tells apart two copies of a cluster that claim the same number. */
  readonly nonce: string;
  /** The time at which a running cluster has written it; 0 in the claim of a restore. */
  readonly writtenAtMs: number;
  /** The missing or damaged objects that the cluster has last found. Stored here, they outlast the process that found them. */
  readonly damage?: Damage | undefined;
  /** The points that are kept until they are released. */
  readonly names?: readonly { readonly id: number; readonly name: string }[] | undefined;
  /** Without it, a restore would silently take an earlier point if the newest one is missing. */
  readonly newestPointId?: number | undefined;
  /** The restore from which the cluster descends. It has given up the points after its own, and a later restore must not pick them. */
  readonly restored?: BucketState['restored'];
}

/** What a bucket records about its owner. */
export interface Claims {
  /** The number in the key of the newest claim; 0 if there is none. */
  readonly newestNumber: number;
  /** The newest claim that is not damaged. */
  readonly readable: Claim | undefined;
  /** It is read only if no claim is readable. */
  readonly newestPoint?: Point | undefined;
  /** Whether the bucket has neither claims, nor points, nor objects of partitions. */
  readonly isUnused: boolean;
}

/** By the folder of a partition, the random parts of the objects' names. Under `points/`, the ids of points. */
export type LostObjects = Readonly<Record<string, readonly number[]>>;

export interface Damage {
  /** The number of partitions that lack objects. */
  readonly partitions: number;
  readonly sentence: string;
  /** Whether new points lack records too. */
  readonly spoilsPoints: boolean;
  readonly objects?: LostObjects | undefined;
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
  /** Version 0.4.0 neither writes nor reads it. */
  readonly security?: PointSecurity | undefined;
}

/** How the node that has taken a point protected its records. */
export interface PointSecurity {
  /** Names such as `tls`, `login` and `acls`. */
  readonly protections: readonly string[];
  /** The settings behind them, without secrets. */
  readonly settings: readonly (readonly [name: string, value: string])[];
}

export interface PointPartition {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  /** It has at least these offsets. Empty if there are none. */
  readonly manifest: string;
}

export async function readClaims(bucket: Bucket): Promise<Claims> {
  let numbers = await numbersIn(bucket, 'claims/');
  if (numbers.length === 0) {
    const isEmpty = async (folder: string): Promise<boolean> => (await bucket.keys(folder).next()).done === true;
    if ((await isEmpty('points/')) && (await isEmpty('topics/')))
      return { newestNumber: 0, readable: undefined, isUnused: true };
    // Another node may have written the first claim, and then these objects, since the first listing.
    numbers = await numbersIn(bucket, 'claims/');
  }
  const found = { newestNumber: numbers.at(-1) ?? 0, isUnused: false };
  for (const number of numbers.reverse()) {
    const readable = await bucket.read<Claim>(`claims/${numbered(number)}`).catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError) || !isLost(error)) throw error;
      if (error.code === 'damaged') return undefined;
      // A sweep has deleted it since the listing, so there is a newer one, which may be another cluster's.
      throw new ObjectStoreError('unavailable', `the claims on ${bucket.url} have changed meanwhile; try again`, {
        cause: error,
      });
    });
    if (readable !== undefined) return { ...found, readable };
  }
  return { ...found, readable: undefined, newestPoint: (await listPoints(bucket, () => undefined)).at(-1) };
}

/** For a take-over that is not forced. Throws if the claim is lost, because the old cluster may have written it a moment ago. */
export async function newestClaim(bucket: Bucket): Promise<Claim | undefined> {
  const claims = await readClaims(bucket);
  const loss = claimLoss(bucket, claims);
  if (loss === undefined) return claims.readable;
  throw new ObjectStoreError(
    'refused',
    `${loss.reason}. Nothing was changed. Stop all of its nodes and add --force, or leave --take-over out to get a copy`,
  );
}

/** Undefined if the newest claim is whole, or the bucket is unused. */
export function claimLoss(
  { url }: Bucket,
  { readable, newestNumber, isUnused }: Claims,
): { readonly key: string; readonly reason: string } | undefined {
  if (isUnused || readable?.number === newestNumber) return undefined;
  const key = `claims/${newestNumber === 0 ? '' : numbered(newestNumber)}`;
  const state = newestNumber === 0 ? 'has lost its objects' : 'is damaged';
  return { key, reason: `${url}/${key} ${state}, so a take-over cannot tell whether the old cluster still runs` };
}

/** Names are written at any feature level: a cluster that was restored from before its upgrade has inherited them. */
export function pointsInClaim(
  { points, restored }: BucketState,
  image: MetadataImage,
): Pick<Claim, 'names' | 'newestPointId' | 'restored'> {
  const names = points.flatMap(({ id, name }) => (name === undefined ? [] : { id, name }));
  return {
    restored,
    names: names.length === 0 ? undefined : names,
    newestPointId: hasCapability(image, 'backupProofs')
      ? points.findLast(({ isComplete }) => isComplete)?.id
      : undefined,
  };
}

/** Resolves when this claim is the newest. Throws if another cluster was faster. */
export async function writeClaim(bucket: Bucket, claim: Claim): Promise<void> {
  await bucket.put(`claims/${numbered(claim.number)}`, [bucket.encode(claim)], 'create').catch((error: unknown) => {
    // It may be this claim, if a response was lost.
    if (!(error instanceof ObjectStoreError) || error.code !== 'alreadyExists') throw error;
  });
  const { readable, newestNumber } = await readClaims(bucket);
  if (newestNumber !== claim.number || readable?.nonce !== claim.nonce)
    throw new ObjectStoreError('refused', `another claim on ${bucket.url} was written at the same time`);
}

/** A replaced cluster reports that it has run after this claim of its successor, so the take-over may have been a mistake. */
export async function writeObjection(bucket: Bucket, { number }: Claim): Promise<void> {
  await bucket.put(`objections/${numbered(number)}`, [bucket.encode({ number })]);
}

/**
 * Whether a former owner has run since the last take-over. Only the next take-over ends an objection: an operator who notices the mistake
 * may well stop the former owner first, and its records must outlast that.
 */
export async function hasObjection(bucket: Bucket, { era }: BucketState): Promise<boolean> {
  return (await numbersIn(bucket, 'objections/')).some((number) => number >= era);
}

/** The oldest first. A point that is damaged or being deleted is left out. */
export async function listPoints(
  bucket: Bucket,
  unreadable: (id: number, error: ObjectStoreError) => void,
): Promise<Point[]> {
  const points: Point[] = [];
  for (const id of await numbersIn(bucket, 'points/')) {
    try {
      points.push(await readPoint(bucket, id));
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || (error.code !== 'notFound' && error.code !== 'damaged')) throw error;
      if (error.code === 'damaged') unreadable(id, error);
    }
  }
  return points;
}

export function readPoint(bucket: Bucket, id: number): Promise<Point> {
  return bucket.read(`points/${numbered(id)}`);
}

/** The encoded records of the metadata. */
export function readPointRecords(bucket: Bucket, { snapshot, metadataCrc, metadataBytes }: Point): Promise<Uint8Array> {
  return bucket.get(`snapshots/${snapshot}.metadata`, metadataCrc, { position: 0, length: metadataBytes });
}

/** Undefined if an object is missing or damaged. */
export function unlessLost<Result>(reading: Promise<Result>): Promise<Result | undefined> {
  return reading.catch((error: unknown) => {
    if (!isLost(error)) throw error;
    return undefined;
  });
}

export function readPointContent(bucket: Bucket, snapshot: string): Promise<PointContent> {
  return bucket.read(`snapshots/${snapshot}.partitions`);
}

/** The state of a cluster that takes the bucket over. It lists all points in the bucket, also those that a restore has given up. */
export async function stateAfterTakeOver(bucket: Bucket, owner: string, versionBefore: number): Promise<BucketState> {
  const found = await listPoints(bucket, () => undefined);
  const { newestNumber, readable } = await readClaims(bucket);
  const names = new Map(readable?.names?.map(({ id, name }) => [id, name]));
  const points = found.map(({ id, takenAtMs, snapshot }) => ({
    id,
    takenAtMs,
    snapshot,
    isComplete: true,
    name: names.get(id),
  }));
  const version = Math.max(versionBefore, newestNumber, points.at(-1)?.id ?? 0) + takeOverDistance;
  return { version, owner, claim: version, era: version, points };
}

/**
 * Marks each point that precedes a deletion. A take-over cannot copy the marks from its metadata: a point is marked only
 * after the metadata of the next one was read, and metadata from a copy does not know the later points.
 */
export async function withDeletionsMarked(bucket: Bucket, points: readonly KeptPoint[]): Promise<KeptPoint[]> {
  const marked: KeptPoint[] = [];
  let earlier: Ranges[] = [];
  let ranges = points[0] && (await rangesOfPoint(bucket, points[0]));
  for (const [index, point] of points.entries()) {
    const later = points[index + 1];
    const next = later === undefined ? ranges : await rangesOfPoint(bucket, later);
    const isMarked = ranges === undefined || precedesDeletion(earlier, ranges, next ?? []);
    marked.push(isMarked ? { ...point, precedesDeletion: true } : point);
    if (isMarked) earlier = [...earlier, ranges ?? []].slice(-comparedPoints);
    ranges = next;
  }
  return withoutExcessMarks(marked, ranges ?? [], (point) => rangesOfPoint(bucket, point));
}

/**
 * Corrects `keptUntilMs` of the points that precede a deletion. The object of a point is written before the deletion, and the mark is only
 * in the metadata. So this repeats the comparison by which the cluster has set the mark.
 */
export async function withDeletionsKept<One extends Point>(bucket: Bucket, points: readonly One[]): Promise<One[]> {
  const periodic = points.findLast(({ keptUntilMs }) => keptUntilMs > 0);
  if (periodic === undefined) return [...points];
  const retentionMs = periodic.keptUntilMs - periodic.takenAtMs;
  // Unlike `rangesOfPoint`, this does not take a point that a sweep is deleting for one without topics.
  const read = async (point: Point | undefined): Promise<Ranges | undefined> =>
    point && (await readPointContent(bucket, point.snapshot).catch(() => undefined))?.partitions;
  const corrected: One[] = [];
  let earlier: Ranges[] = [];
  let ranges = await read(points[0]);
  for (const [index, point] of points.entries()) {
    const next = await read(points[index + 1]);
    const isMarked = ranges !== undefined && next !== undefined && precedesDeletion(earlier, ranges, next);
    const keptUntilMs = isMarked ? point.takenAtMs + retentionMs : point.keptUntilMs;
    corrected.push({ ...point, keptUntilMs });
    if (keptUntilMs > 0) earlier = [...earlier, ranges ?? []].slice(-comparedPoints);
    ranges = next;
  }
  return corrected;
}

/** The offset ranges of a point; empty if its object is lost. Undefined after another error, which must not stop new points. */
export function rangesOfPoint(bucket: Bucket, { snapshot }: KeptPoint): Promise<Ranges | undefined> {
  return readPointContent(bucket, snapshot).then(
    ({ partitions }) => partitions,
    (error: unknown) => (isLost(error) ? [] : undefined),
  );
}

async function numbersIn(bucket: Bucket, folder: string): Promise<number[]> {
  const numbers: (number | undefined)[] = [];
  for await (const key of bucket.keys(folder)) numbers.push(numberInKey(key));
  return numbers.filter((number) => number !== undefined);
}
