/**
 * Proves that backup points can be restored: it downloads their objects in the background, the oldest point first, and checks them. Objects
 * that are missing or damaged become suspects, which the caller reads again.
 *
 * Points share most of their objects, and one cycle reads each object once. If point 10 has the segments A and B, and point 11 has A, B and
 * C, the proof of 11 reads only C. After `backup.verify.interval.ms`, a new cycle reads everything again.
 */
import { type KeptPoint, levelProblem } from '@ottla/metadata-core';
import { ArchiveCheck } from '../archive/check.ts';
import { type PointPartition, readPoint, readPointContent, readPointRecords, unlessLost } from '../bucket/catalog.ts';
import { nonceOf, partitionFolder, type Stamp, stampOf } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';
import { provedChunkBytesMin } from '../limits.ts';
import { pointsFolder, Suspects } from './suspects.ts';

/** Why no node reads the points; undefined if one does. */
export function whyNoProofs(context: StorageContext): string | undefined {
  if (context.config().verifyBytesPerSecond === 0) return 'backup.verify.bytes.per.second is 0';
  return levelProblem(context.metadata.image(), 'backupProofs')?.message;
}

export class ProofCycle {
  /** Wall time. Each object of a point that this cycle has proved was read after it. */
  readonly beganAtMs: number;
  readonly #beganMonotonicMs: number;
  readonly #context: StorageContext;
  /** False when this node must stop reading. */
  readonly #isWanted: () => boolean;
  /** By the folder of a partition: the last manifest (list of segments) whose objects were all read. Each is whole, or a suspect. */
  readonly #checked = new Map<string, Stamp>();
  /** The caller empties it. It outlasts a failed `read`, because the next attempt skips the partitions that were finished. */
  readonly suspects: Suspects = new Suspects();

  /** The last point of a cycle that this one continues, until its manifests are in `#checked`. */
  #continued: KeptPoint | undefined;

  constructor(context: StorageContext, isWanted: () => boolean, continued?: KeptPoint) {
    this.#context = context;
    this.#isWanted = isWanted;
    this.#continued = continued;
    this.beganAtMs = continued?.readSinceMs ?? context.clock.wallMs();
    this.#beganMonotonicMs = context.clock.monotonicMs() - Math.abs(context.clock.wallMs() - this.beganAtMs);
  }

  get isOver(): boolean {
    return this.#context.clock.monotonicMs() - this.#beganMonotonicMs >= this.#context.config().verifyIntervalMs;
  }

  /** Ends early if the point expires meanwhile. */
  async read({ id, snapshot }: KeptPoint): Promise<void> {
    const { bucket, metadata } = this.#context;
    await this.#skipProved();
    const records = await unlessLost(readPoint(bucket, id).then((point) => readPointRecords(bucket, point)));
    const content = records && (await unlessLost(readPointContent(bucket, snapshot)));
    if (content === undefined) this.suspects.add(pointsFolder, [id]);
    await this.#pace(records?.length ?? 0);
    for (const part of content?.partitions ?? []) {
      if (!metadata.image().bucket.points.some((point) => point.id === id)) return;
      if (part.manifest !== '') await this.#readPartition(part);
    }
  }

  async #skipProved(): Promise<void> {
    const content =
      this.#continued && (await unlessLost(readPointContent(this.#context.bucket, this.#continued.snapshot)));
    for (const { topicId, partition, manifest } of content?.partitions ?? [])
      if (manifest !== '') this.#checked.set(partitionFolder(topicId, partition), stampOf(manifest));
    this.#continued = undefined;
  }

  /**
   * The name of each object has the version of the manifest for which it was uploaded. So after version 7, only objects above 7 are new.
   * That holds within an era, which lasts from one take-over of the bucket to the next.
   */
  async #readPartition(part: PointPartition): Promise<void> {
    const { topicId, partition, manifest } = part;
    const folder = partitionFolder(topicId, partition);
    // A gap depends on the offsets of the point, so an earlier proof of the same objects proves nothing about it.
    const gap = await new ArchiveCheck({ bucket: this.#context.bucket, folder }, {}).gap(manifest, part);
    if (gap !== undefined) this.suspects.add(folder, [nonceOf(gap.key)]);
    const stamp = stampOf(manifest);
    const checked = this.#checked.get(folder);
    const follows = checked?.era === stamp.era && checked.version <= stamp.version;
    const reads = (name: string): boolean => {
      const { era, version } = stampOf(name);
      return !follows || (era === checked.era && version > checked.version);
    };
    if (!reads(manifest)) return;
    const check = new ArchiveCheck(
      { bucket: this.#context.bucket, folder },
      { reads, downloaded: (bytes) => this.#pace(bytes) },
    );
    // The next point may need the segments after the end of this one.
    const losses = await check.losses(manifest, { startOffset: 0, endOffset: Infinity });
    this.suspects.add(
      folder,
      losses.map(({ key }) => nonceOf(key)),
    );
    if (losses.every((loss) => loss.part !== 'list')) this.#checked.set(folder, stamp);
  }

  /** Waits as long as these bytes take at the configured rate. It waits a second at a time, so that a new rate applies soon. */
  async #pace(bytes: number): Promise<void> {
    for (let left = Math.max(bytes, provedChunkBytesMin); left > 0;) {
      const { verifyBytesPerSecond } = this.#context.config();
      if (!this.#isWanted()) throw new Error('this node no longer proves the points');
      await this.#context.bucket.pause(1000 * Math.min(1, left / verifyBytesPerSecond));
      left -= verifyBytesPerSecond;
    }
  }
}
