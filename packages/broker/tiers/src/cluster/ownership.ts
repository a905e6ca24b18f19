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

/**
 * Whether this cluster owns the prefix. Each claim is committed to the metadata before it is written to the bucket, and a new one is
 * written every minute and before each sweep. So the newest claim in the bucket is unknown to any other cluster, and also to a copy of this one from
 * before that.
 */
export class Ownership {
  /** The result of the last check. */
  verdict: 'unknown' | 'owner' | 'unclaimed' | 'foreign' = 'unknown';
  readonly #context: StorageContext;
  #verifiedOwner = '';
  #problem: string | undefined = 'the bucket has not been checked yet';
  /** Why the last request of a check has failed. */
  #failure: string | undefined;
  #probeProblem: string | undefined;
  /** The newest own claim that was seen. */
  #claim: Claim | undefined;
  /** The last ones that were read. They outlast an outage of the bucket. */
  #claims: Claims | undefined;
  /** The successor for which this process has written an objection. */
  #objectedOwner: string | undefined;
  /** A finding that no claim has yet. */
  #swept: { readonly damage: Damage | undefined } | undefined;

  constructor(context: StorageContext) {
    this.#context = context;
  }

  /** A bucket that does not answer stays owned. */
  get whyNotOwner(): string | undefined {
    if (this.verdict !== 'owner') return this.#failure ?? this.#problem;
    return this.#verifiedOwner === this.#context.metadata.image().bucket.owner
      ? undefined
      : 'the owner of the bucket is changing';
  }

  /** Judged with the current metadata, so that a take-over by this cluster ends the refusal on every node without another read. */
  get whyReplaced(): string | undefined {
    const { bucket, metadata } = this.#context;
    const { cluster, bucket: state } = metadata.image();
    return this.#claims && whyReplaced({ url: bucket.url, clusterId: cluster.clusterId, state, claims: this.#claims });
  }

  get problem(): string | undefined {
    return this.#probeProblem ?? this.#failure ?? this.whyNotOwner;
  }

  /** The last finding of the sweeps and proofs of the cluster. */
  get damage(): Damage | undefined {
    return (this.#swept ?? this.#claim)?.damage;
  }

  /** Whether a claim must store it. */
  get hasNewDamage(): boolean {
    return this.#swept !== undefined;
  }

  noteDamage(damage: Damage | undefined): void {
    this.#swept = JSON.stringify(damage) === JSON.stringify(this.#claim?.damage) ? undefined : { damage };
  }

  /** Writes, reads and deletes an object. Resolves with what is wrong. */
  async probe(): Promise<string | undefined> {
    const { bucket, randomness, crc32c } = this.#context;
    this.#probeProblem = await probeBucket(bucket, randomHex(randomness), crc32c).then(() => undefined, messageOf);
    return this.#probeProblem;
  }

  /** Lets a starting node learn of a successor before it takes a write. Never rejects, and gives up on a bucket that does not respond. */
  lookForSuccessor(): Promise<void> {
    const { bucket, timers } = this.#context;
    return new Promise((resolve) => {
      const timer = timers.after(claimsAtStartMsMax, resolve);
      void readClaims(bucket)
        .then((claims) => (this.#claims ??= claims))
        // The first check follows at once, and reports the failure.
        .catch(() => undefined)
        .finally(() => {
          timer.cancel();
          resolve();
        });
    });
  }

  /** Never rejects. Resolves with whether the verdict is new. */
  async check(): Promise<boolean> {
    const { bucket, metadata } = this.#context;
    if (this.#probeProblem !== undefined) await this.probe();
    try {
      const claims = await readClaims(bucket);
      this.#claims = claims;
      this.#failure = undefined;
      if (!(await metadata.caughtUp())) return false;
      this.#judge(claims, metadata.image());
      await this.#objectIfReplaced(claims, metadata.image());
      return true;
    } catch (error) {
      this.#failure = messageOf(error);
      return false;
    }
  }

  /** Throws unless the cluster owns the bucket now. */
  async confirm(): Promise<void> {
    const isNew = await this.check();
    const problem = isNew ? this.whyNotOwner : (this.#failure ?? 'the metadata has no leader');
    if (problem !== undefined) throw new Error(problem);
  }

  /** The next claim of an owner, or the first one. Resolves with the metadata at that moment. */
  async claim(points: (state: BucketState) => BucketState['points']): Promise<MetadataImage> {
    const { metadata, randomness } = this.#context;
    if (!(await this.check()) || this.verdict === 'foreign')
      throw new Error(this.problem ?? 'the metadata has no leader');
    const before = metadata.image().bucket;
    const version = before.version + 1;
    const owner = before.owner === '' ? randomHex(randomness) : before.owner;
    return this.#write(before, { ...before, version, owner, claim: version, points: points(before) });
  }

  /** Resolves with false if the cluster is the uncontested owner already, and can continue all its archives. */
  async takeOver(): Promise<boolean> {
    const { bucket, metadata, randomness } = this.#context;
    if (!(await this.check())) throw new Error(this.#failure ?? 'the metadata has no leader');
    const isSoleOwner = this.verdict !== 'foreign' && !(await hasObjection(bucket, metadata.image().bucket));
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
    const inherited = inheritedPoints(after.points, before);
    const points = hasCapability(image, 'topicRestores') ? await withDeletionsMarked(bucket, inherited) : inherited;
    await this.#write(before, { ...after, points, restored: before.restored });
    return true;
  }

  /** `image` must be newer than `claims`. Otherwise, a take-over by another node of this cluster would look like a successor. */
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
      // The next check tries again. As a failure of this one, it would hide the take-over from the doctor.
      if (!bucket.isClosed) problems.warn('objection', 'remote.objection.failed', { reason: messageOf(error) });
    }
  }

  async #write(before: BucketState, after: BucketState): Promise<MetadataImage> {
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
    if (this.#swept?.damage === claim.damage) this.#swept = undefined;
    this.#judge({ newestNumber: claim.number, readable: claim, isUnused: false }, image);
    return image;
  }

  #judge(claims: Claims, image: MetadataImage): void {
    const {
      bucket: { url },
      problems,
    } = this.#context;
    const { owner } = image.bucket;
    const { readable, newestNumber } = claims;
    const verdict = judgeOwner({
      url,
      claims,
      clusterId: image.cluster.clusterId,
      state: image.bucket,
      hasArchives: [...image.archives.values()].some(({ manifest }) => manifest !== ''),
      wasOwner: this.#claim?.owner === owner,
    });
    this.verdict = verdict.kind;
    if (verdict.kind === 'foreign') this.#problem = verdict.problem;
    else if (verdict.kind === 'unclaimed')
      this.#problem =
        levelProblem(image, 'remoteStorage')?.message ??
        `${url} is not claimed yet; if this lasts, check that all nodes reach the same storage under this URL`;
    else {
      this.#verifiedOwner = owner;
      if (readable !== undefined && readable.number >= (this.#claim?.number ?? 0)) this.#claim = readable;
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

/** Throws unless the state is still `before`. */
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
