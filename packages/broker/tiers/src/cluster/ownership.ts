/**
 * Reads and writes the claims by which a cluster owns its bucket, and remembers the result for this node.
 *
 * A claim is an object `claims/<number>`. Each one is committed to the metadata before it is written, and a new one follows every minute and
 * before each sweep, which deletes unused objects. So only the owner knows the newest claim. For example, a clone is started from
 * yesterday's disk snapshots. It finds claims above the last one in its metadata, and neither uploads nor deletes anything.
 *
 * A take-over makes another cluster the owner, such as a restored one. It has the same cluster id, but a new random owner id. The time from
 * one take-over to the next is an *era*. If the former owner still runs, it finds the claim of its successor and writes an objection. The
 * take-over may have been a mistake, so the successor then deletes no data.
 *
 * Claims also carry the damage that was found in the bucket, so that the leaders and the next broker that writes claims learn of it.
 */
import { messageOf, ObjectStoreError, randomHex, succeeded } from '@ottla/base';
import { type BucketState, hasCapability, levelProblem, type MetadataImage } from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import {
  type Claim,
  type Claims,
  type Damage,
  hasObjection,
  pointsInClaim,
  readClaims,
  stateAfterTakeOver,
  withDeletionsMarked,
  writeClaim,
  writeObjection,
} from '../bucket/catalog.ts';
import { probeBucket } from '../bucket/probe.ts';
import type { StorageContext } from '../context.ts';
import { inheritedPoints } from '../core/given-up.ts';
import { judgeOwner, whyReplaced } from '../core/owner.ts';
import { claimsAtStartMsMax } from '../limits.ts';

export class Ownership {
  /** The result of the last check. */
  status: 'unknown' | 'owner' | 'unclaimed' | 'foreign' = 'unknown';
  readonly #context: StorageContext;
  /** The owner id in the metadata when the status was last `owner`. */
  #verifiedOwner = '';
  /** The reason for a status other than `owner`. */
  #problem: string | undefined = 'the bucket has not been checked yet';
  /** Why the last request of a check has failed. */
  #failure: string | undefined;
  #probeProblem: string | undefined;
  /** The newest claim of this cluster that this node has seen. */
  #ownClaim: Claim | undefined;
  /** The claims at the last successful read. With them, a replaced cluster keeps rejecting writes during an outage of the bucket. */
  #lastRead: Claims | undefined;
  /** The successor for which this process has written an objection. */
  #objectedOwner: string | undefined;
  /** Set while the damage differs from that in the last claim. `damage: undefined` means that it was repaired. */
  #unreported: { readonly damage: Damage | undefined } | undefined;

  constructor(context: StorageContext) {
    this.#context = context;
  }

  /** Undefined for the owner. A failed check does not end the ownership, because an outage of the bucket shows no other owner. */
  get whyNotOwner(): string | undefined {
    if (this.status !== 'owner') return this.#failure ?? this.#problem;
    return this.#verifiedOwner === this.#context.metadata.image().bucket.owner
      ? undefined
      : 'the owner of the bucket is changing';
  }

  /**
   * Why clients must not write: another cluster has taken the bucket over. It uses the current metadata, so if this cluster takes the bucket
   * back, every node accepts writes again without another read.
   */
  get whyReplaced(): string | undefined {
    const { bucket, metadata } = this.#context;
    const { cluster, bucket: state } = metadata.image();
    return (
      this.#lastRead && whyReplaced({ url: bucket.url, clusterId: cluster.clusterId, state, claims: this.#lastRead })
    );
  }

  get problem(): string | undefined {
    return this.#probeProblem ?? this.#failure ?? this.whyNotOwner;
  }

  /** The missing or damaged objects that the cluster has last found. */
  get damage(): Damage | undefined {
    return (this.#unreported ?? this.#ownClaim)?.damage;
  }

  /** Whether the damage has changed since the last claim. */
  get hasNewDamage(): boolean {
    return this.#unreported !== undefined;
  }

  noteDamage(damage: Damage | undefined): void {
    this.#unreported = JSON.stringify(damage) === JSON.stringify(this.#ownClaim?.damage) ? undefined : { damage };
  }

  /** Writes, reads and deletes an object. Resolves with what is wrong. */
  async probe(): Promise<string | undefined> {
    const { bucket, randomness, crc32c } = this.#context;
    this.#probeProblem = await probeBucket(bucket, randomHex(randomness), crc32c).then(() => undefined, messageOf);
    return this.#probeProblem;
  }

  /** Lets a starting node learn of a successor before it takes a write. Never rejects, and gives up on a bucket that does not respond. */
  checkForSuccessor(): Promise<void> {
    const { bucket, timers } = this.#context;
    return new Promise((resolve) => {
      const timer = timers.after(claimsAtStartMsMax, resolve);
      void readClaims(bucket)
        .then((claims) => (this.#lastRead ??= claims))
        // The first check follows at once, and reports the failure.
        .catch(() => undefined)
        .finally(() => {
          timer.cancel();
          resolve();
        });
    });
  }

  /** Reads the claims and updates `status`. Never rejects; resolves with false if the bucket or the metadata was unavailable. */
  async check(): Promise<boolean> {
    const { bucket, metadata } = this.#context;
    if (this.#probeProblem !== undefined) await this.probe();
    try {
      const claims = await readClaims(bucket);
      this.#lastRead = claims;
      this.#failure = undefined;
      if (!(await metadata.caughtUp())) return false;
      this.#updateStatus(claims, metadata.image());
      await this.#objectIfReplaced(claims, metadata.image());
      return true;
    } catch (error) {
      this.#failure = messageOf(error);
      return false;
    }
  }

  /** Throws unless the cluster owns the bucket now. */
  async confirm(): Promise<void> {
    const isChecked = await this.check();
    const problem = isChecked ? this.whyNotOwner : (this.#failure ?? 'the metadata has no leader');
    if (problem !== undefined) throw new Error(problem);
  }

  /**
   * Writes the next claim of an owner, or the first one in an empty bucket. The same commit replaces the kept backup points by the result of
   * `points`. Resolves with the metadata after that commit.
   */
  async claim(points: (state: BucketState) => BucketState['points']): Promise<MetadataImage> {
    const { metadata, randomness } = this.#context;
    if (!(await this.check()) || this.status === 'foreign')
      throw new Error(this.problem ?? 'the metadata has no leader');
    const before = metadata.image().bucket;
    const version = before.version + 1;
    const owner = before.owner === '' ? randomHex(randomness) : before.owner;
    return this.#commitAndWriteClaim(before, { ...before, version, owner, claim: version, points: points(before) });
  }

  /** Resolves with false if there is nothing to do: the cluster is the owner, nobody has objected, and its uploads can continue. */
  async takeOver(): Promise<boolean> {
    const { bucket, metadata, randomness } = this.#context;
    if (!(await this.check())) throw new Error(this.#failure ?? 'the metadata has no leader');
    const isSoleOwner = this.status !== 'foreign' && !(await hasObjection(bucket, metadata.image().bucket));
    if (isSoleOwner && !(await hasBrokenArchive(this.#context))) return false;
    const image = metadata.image();
    const { readable, newestPoint, isUnused } = await readClaims(bucket);
    const writer = readable ?? newestPoint;
    if (writer !== undefined && writer.clusterId !== image.cluster.clusterId) throw new Error(this.#problem);
    if (isUnused && [...image.archives.values()].some(({ isTiered, manifest }) => isTiered && manifest !== ''))
      throw new Error(
        `${bucket.url} is empty, but tiered topics have records in a bucket; copy the objects there, or switch tiering off for these topics`,
      );
    const before = image.bucket;
    const after = await stateAfterTakeOver(bucket, randomHex(randomness), before.version);
    // The new owner keeps the recovery points in the bucket, except for those that its own restore has given up.
    const inherited = inheritedPoints(after.points, before);
    const points = hasCapability(image, 'topicRestores') ? await withDeletionsMarked(bucket, inherited) : inherited;
    await this.#commitAndWriteClaim(before, { ...after, points, restored: before.restored });
    return true;
  }

  /** `image` must be newer than `claims`. Otherwise, a take-over by another node of this cluster would resemble a successor. */
  async #objectIfReplaced(claims: Claims, image: MetadataImage): Promise<void> {
    const { bucket, problems } = this.#context;
    const { readable, newestNumber } = claims;
    if (readable?.number !== newestNumber || readable.owner === this.#objectedOwner) return;
    const facts = { url: bucket.url, clusterId: image.cluster.clusterId, state: image.bucket, claims };
    if (whyReplaced(facts) === undefined || !hasCapability(image, 'bucketObjections')) return;
    try {
      await writeObjection(bucket, readable);
      this.#objectedOwner = readable.owner;
    } catch (error) {
      // The next check tries again. If this check failed, `ottla doctor` would report that failure instead of the take-over.
      if (!bucket.isClosed) problems.warn('objection', 'remote.objection.failed', { reason: messageOf(error) });
    }
  }

  async #commitAndWriteClaim(before: BucketState, after: BucketState): Promise<MetadataImage> {
    const { bucket, metadata, randomness, clock } = this.#context;
    await changeBucket(this.#context, before, after);
    const image = metadata.image();
    const claim = {
      number: after.claim,
      clusterId: image.cluster.clusterId,
      owner: after.owner,
      nonce: randomHex(randomness),
      writtenAtMs: clock.wallMs(),
      damage: this.damage,
      ...pointsInClaim(after, image),
    };
    await writeClaim(bucket, claim);
    if (this.#unreported?.damage === claim.damage) this.#unreported = undefined;
    this.#updateStatus({ newestNumber: claim.number, readable: claim, isUnused: false }, image);
    return image;
  }

  #updateStatus(claims: Claims, image: MetadataImage): void {
    const {
      bucket: { url },
      problems,
    } = this.#context;
    const { owner } = image.bucket;
    const { readable, newestNumber } = claims;
    const status = judgeOwner({
      url,
      claims,
      clusterId: image.cluster.clusterId,
      state: image.bucket,
      hasArchives: [...image.archives.values()].some(({ manifest }) => manifest !== ''),
      wasOwner: this.#ownClaim?.owner === owner,
    });
    this.status = status.kind;
    if (status.kind === 'foreign') this.#problem = status.problem;
    else if (status.kind === 'unclaimed')
      this.#problem =
        levelProblem(image, 'remoteStorage')?.message ??
        `${url} is not claimed yet; if this lasts, check that all nodes reach the same storage under this URL`;
    else {
      this.#verifiedOwner = owner;
      if (readable !== undefined && readable.number >= (this.#ownClaim?.number ?? 0)) this.#ownClaim = readable;
      if (readable?.number !== newestNumber)
        problems.warn('claim', 'remote.claim.lost', { url, hint: 'the next claim of this cluster replaces it' });
    }
  }
}

/** Whether the manifest or the last segment of a tiered partition is lost. In a new era, its leader continues with what is left. */
async function hasBrokenArchive({ bucket, metadata }: StorageContext): Promise<boolean> {
  for (const [key, { isTiered, manifest, endOffset }] of metadata.image().archives) {
    if (!isTiered || manifest === '') continue;
    const archive = await Archive.salvage({ bucket, folder: `topics/${key}/` }, manifest);
    if (archive?.manifest.endOffset !== endOffset) return true;
  }
  return false;
}

/** Commits the bucket's state to the metadata, as a compare-and-set: it throws unless the version is still that of `before`. */
export async function changeBucket(
  { metadata }: StorageContext,
  before: BucketState,
  bucket: BucketState,
): Promise<void> {
  const result = await metadata.submit({ kind: 'changeBucket', expectedVersion: before.version, bucket });
  const outcome = result.kind === 'committed' ? result.reply.outcome : result.outcome;
  if (!succeeded(outcome))
    throw new ObjectStoreError('unavailable', `the metadata was not changed: ${outcome.message}`);
}
