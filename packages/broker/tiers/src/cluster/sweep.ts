/**
 * The garbage collection of the bucket, and the only code that deletes its objects. It marks and sweeps. The roots are the manifests that
 * the metadata points to, and those of the kept backup points. A manifest lists the segments of one partition, directly or through pages.
 *
 * For example, retention drops segment A of a partition, and its leader commits a manifest without it. A stays while a kept point has an
 * older manifest, and goes in the first sweep after that point has expired.
 *
 * A sweep works on the metadata as it was at its start. `core/garbage.ts` decides about each object, and spares those that an upload in
 * flight may still commit. Whatever a sweep cannot read or does not know stays. It also collects suspects: objects that are listed but
 * missing or too short, and lists that are damaged.
 */
import { forEachParallel } from '@ottla/base';
import type { KeptPoint, MetadataImage } from '@ottla/metadata-core';
import { type Manifest, objectBytesOf, type SegmentEntry } from '../archive/manifest.ts';
import type { Bucket } from '../bucket/bucket.ts';
import { hasObjection, readPoint, readPointContent, unlessLost } from '../bucket/catalog.ts';
import { nonceOf, parseKeptMark, parsePartitionKey, partitionFolder } from '../bucket/layout.ts';
import { catalogGarbage, isDeletedTopic, judgeObject } from '../core/garbage.ts';
import { deletionsMax, uncheckedDeletionsMax } from '../limits.ts';
import type { TierRules } from '../rules.ts';
import { pointsFolder, Suspects } from './suspects.ts';

interface SweepResult {
  deleted: number;
  /** Whether the former owner of the bucket has objected to its take-over, and may still need the objects. Only old claims go then. */
  isContested: boolean;
  /** Objects of partitions that the metadata does not have, and those that a take-over has left out. */
  unknown: number;
  readonly suspects: Suspects;
}

/** The objects that the manifests and pages of one partition list. */
interface Listed {
  readonly folder: string;
  /** The least size of each object, by the random part of its name (nonce). It becomes 0 when the object is seen with that size. */
  readonly bytes: Map<number, number>;
  /** False if a list is lost, which may have any object of the partition. */
  areWhole: boolean;
}

export function sweep(bucket: Bucket, image: MetadataImage, rules: TierRules): Promise<SweepResult> {
  return new Sweep(bucket, image, rules).run();
}

class Sweep {
  readonly #bucket: Bucket;
  readonly #image: MetadataImage;
  readonly #rules: TierRules;
  readonly #result: SweepResult = { deleted: 0, isContested: false, unknown: 0, suspects: new Suspects() };
  /** The manifests that must stay, by folder. */
  readonly #roots = new Map<string, Set<string>>();
  /** False if the list of a point's partitions is lost. That point may need any object. */
  #knowsAllRoots = true;
  /** By folder: the era of the last take-over that has left records out. Its mark in the bucket protects the objects of earlier eras. */
  readonly #keptEras = new Map<string, number>();
  #garbage: string[] = [];
  #deletedAtLastCheck = 0;

  constructor(bucket: Bucket, image: MetadataImage, rules: TierRules) {
    this.#bucket = bucket;
    this.#image = image;
    this.#rules = rules;
  }

  async run(): Promise<SweepResult> {
    await this.#checkForObjection();
    // Points go first, so that a restore never finds a point whose objects are deleted.
    await this.#sweepCatalog('points/');
    const snapshotBytes = await this.#sweepCatalog('snapshots/');
    await this.#sweepCatalog('claims/');
    await this.#sweepCatalog('objections/');
    for (const point of this.#image.bucket.points) await this.#keepPoint(point, snapshotBytes);
    for (const [key, { manifest, era }] of this.#image.archives)
      if (era === this.#image.bucket.era) this.#keep(`topics/${key}/`, manifest);
    await this.#sweepPartitions();
    // The roots that are left belong to folders without any object.
    for (const [folder, manifests] of this.#roots) this.#result.suspects.add(folder, [...manifests].map(nonceOf));
    return this.#result;
  }

  /** Sweeps a folder that belongs to no partition. Resolves with the sizes of its objects, by key. */
  async #sweepCatalog(folder: string): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    for await (const { key, bytes } of this.#bucket.objects(folder)) sizes.set(key, bytes);
    this.#garbage = catalogGarbage([...sizes.keys()], this.#image.bucket);
    await this.#deleteGarbage();
    return sizes;
  }

  async #keepPoint({ id, snapshot, isComplete }: KeptPoint, sizes: ReadonlyMap<string, number>): Promise<void> {
    const content = await unlessLost(readPointContent(this.#bucket, snapshot));
    this.#knowsAllRoots &&= content !== undefined;
    for (const { topicId, partition, manifest } of content?.partitions ?? [])
      this.#keep(partitionFolder(topicId, partition), manifest);
    if (!isComplete) return;
    const point = content && (await unlessLost(readPoint(this.#bucket, id)));
    if (point === undefined || (sizes.get(`snapshots/${snapshot}.metadata`) ?? 0) < point.metadataBytes)
      this.#result.suspects.add(pointsFolder, [id]);
  }

  #keep(folder: string, manifest: string): void {
    if (manifest !== '') this.#roots.getOrInsertComputed(folder, () => new Set()).add(manifest);
  }

  /** Lists the objects of all partitions, and discards those that `judgeObject` finds to be garbage. */
  async #sweepPartitions(): Promise<void> {
    let listed: Listed | undefined;
    for await (const { key, bytes } of this.#bucket.objects('topics/')) {
      const object = parsePartitionKey(key);
      if (object === undefined) {
        this.#noteKeptMark(key);
        continue;
      }
      const folder = partitionFolder(object.topicId, object.partition);
      if (listed?.folder !== folder) {
        this.#suspectUnseen(listed);
        listed = await this.#readLists(folder);
      }
      const nonce = nonceOf(object.name);
      if (bytes >= (listed.bytes.get(nonce) ?? Infinity)) listed.bytes.set(nonce, 0);
      const reachability = {
        isListed: listed.bytes.has(nonce),
        areListsWhole: listed.areWhole,
        keptEra: this.#keptEras.get(folder) ?? 0,
      };
      const decision = judgeObject(object, reachability, this.#image, this.#rules);
      if (decision === 'unknown') this.#result.unknown += 1;
      else if (decision === 'delete') await this.#discard(key);
    }
    this.#suspectUnseen(listed);
    await this.#deleteGarbage();
  }

  #noteKeptMark(key: string): void {
    const mark = parseKeptMark(key);
    if (mark === undefined) return;
    if (isDeletedTopic(this.#image, mark.topicId)) this.#garbage.push(key);
    else this.#keptEras.set(mark.folder, mark.era);
  }

  #suspectUnseen(listed: Listed | undefined): void {
    if (listed === undefined) return;
    for (const [nonce, bytes] of listed.bytes) if (bytes > 0) this.#result.suspects.add(listed.folder, [nonce]);
  }

  /** The lists are not taken from the cache, which would hide their loss. */
  async #readLists(folder: string): Promise<Listed> {
    const listed: Listed = { folder, bytes: new Map(), areWhole: this.#knowsAllRoots };
    const read = async <Content>(path: string): Promise<Content | undefined> => {
      const content = await unlessLost(this.#bucket.read<Content>(folder + path));
      listed.bytes.set(nonceOf(path), content === undefined ? Infinity : 0);
      listed.areWhole &&= content !== undefined;
      return content;
    };
    const note = (segments: readonly SegmentEntry[] | undefined, firstOffset: number): void => {
      for (const one of segments ?? [])
        if (one.endOffset > firstOffset) listed.bytes.set(nonceOf(one.name), objectBytesOf(one));
    };
    /** The lowest first offset of the manifests with this page. */
    const pages = new Map<string, number>();
    for (const root of this.#roots.get(folder) ?? []) {
      const manifest = await read<Manifest>(`manifests/${root}`);
      if (manifest === undefined) continue;
      for (const { name } of manifest.pages)
        pages.set(name, Math.min(manifest.firstOffset, pages.get(name) ?? Infinity));
      note(manifest.segments, manifest.firstOffset);
    }
    for (const [name, firstOffset] of pages) note(await read<SegmentEntry[]>(`pages/${name}`), firstOffset);
    this.#roots.delete(folder);
    return listed;
  }

  /** Manifests go before their segments, because a take-over continues with the newest one that it finds. */
  async #discard(key: string): Promise<void> {
    const last = this.#garbage.at(-1) ?? key;
    if (this.#garbage.length >= 100 * deletionsMax || last.includes('/manifests/') !== key.includes('/manifests/'))
      await this.#deleteGarbage();
    this.#garbage.push(key);
  }

  async #checkForObjection(): Promise<void> {
    this.#result.isContested ||= await hasObjection(this.#bucket, this.#image.bucket);
    this.#deletedAtLastCheck = this.#result.deleted;
  }

  async #deleteGarbage(): Promise<void> {
    // The former owner may come back during a long sweep.
    if (this.#result.deleted - this.#deletedAtLastCheck >= uncheckedDeletionsMax) await this.#checkForObjection();
    const keys = this.#garbage.filter((key) => !this.#result.isContested || key.startsWith('claims/'));
    this.#garbage = [];
    await forEachParallel(keys, deletionsMax, (key) => this.#bucket.delete(key));
    this.#result.deleted += keys.length;
  }
}
