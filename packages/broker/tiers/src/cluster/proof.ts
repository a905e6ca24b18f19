/**
 * Reads the backup points in the background, the oldest first. Points share most of their objects, and one cycle reads each object once.
 * So a new point costs only what was uploaded for it, until the next cycle begins.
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
  /** By folder: the last manifest of which each object was read, and is whole or was added to `suspects`. */
  readonly #checked = new Map<string, Stamp>();
  /** The caller takes them out. They outlast a failed reading, which is not repeated for the partitions that it has finished. */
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

  /** Within an era, a manifest has only objects that the one before it had, and objects with its own version. */
  async #readPartition({ topicId, partition, manifest }: PointPartition): Promise<void> {
    const folder = partitionFolder(topicId, partition);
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
    if (losses.every(({ part }) => part !== 'list')) this.#checked.set(folder, stamp);
  }

  /** In steps of at most a second, so that a new rate applies soon. */
  async #pace(bytes: number): Promise<void> {
    for (let left = Math.max(bytes, provedChunkBytesMin); left > 0; ) {
      const { verifyBytesPerSecond } = this.#context.config();
      if (!this.#isWanted()) throw new Error('this node no longer proves the points');
      await this.#context.bucket.pause(1000 * Math.min(1, left / verifyBytesPerSecond));
      left -= verifyBytesPerSecond;
    }
  }
}
