/**
 * The only code that deletes objects; `core/garbage.ts` decides which. It works on the metadata as it was at a claim, and deletes what
 * neither a pointer nor a kept point reaches, and no upload in flight can still commit. Whatever it cannot read or does not know stays.
 * On its way it finds the objects that are missing or too short, and the lists that are damaged.
 */
import { forEachParallel } from '@ottla/base';
import type { KeptPoint, MetadataImage } from '@ottla/metadata-core';
import { type Manifest, objectBytesOf, type SegmentEntry } from '../archive/manifest.ts';
import type { Bucket } from '../bucket/bucket.ts';
import { hasObjection, readPoint, readPointContent, unlessLost } from '../bucket/catalog.ts';
import { nonceOf, parseKeptMark, parsePartitionKey, partitionFolder } from '../bucket/layout.ts';
import { catalogGarbage, fateOf, isDeletedTopic } from '../core/garbage.ts';
import { deletionsMax, uncheckedDeletionsMax } from '../limits.ts';
import type { TierRules } from '../rules.ts';
import { pointsFolder, Suspects } from './suspects.ts';

interface SweepResult {
  deleted: number;
  /** Whether a former owner may still need the objects. The sweep then deletes only claims. */
  isContested: boolean;
  /** Objects of partitions about which the metadata says nothing, and those that a take-over has left out. */
  unknown: number;
  readonly suspects: Suspects;
}

/** What the lists of one partition have. */
interface Listed {
  readonly folder: string;
  /** The least size of each object, by nonce. It becomes 0 when the object is seen with that size. */
  readonly bytes: Map<number, number>;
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
  /** The era of the highest `keptMarkKey`, by folder. */
  readonly #keptEras = new Map<string, number>();
  #garbage: string[] = [];
  #deletedAtLastLook = 0;

  constructor(bucket: Bucket, image: MetadataImage, rules: TierRules) {
    this.#bucket = bucket;
    this.#image = image;
    this.#rules = rules;
  }

  async run(): Promise<SweepResult> {
    await this.#lookForObjection();
    // A point disappears before its objects do.
    await this.#sweepCatalog('points/');
    const snapshotBytes = await this.#sweepCatalog('snapshots/');
    await this.#sweepCatalog('claims/');
    await this.#sweepCatalog('objections/');
    for (const point of this.#image.bucket.points) await this.#keepPoint(point, snapshotBytes);
    for (const [key, { manifest, era }] of this.#image.archives)
      if (era === this.#image.bucket.era) this.#keep(`topics/${key}/`, manifest);
    await this.#sweepPartitions();
    for (const [folder, manifests] of this.#roots) this.#result.suspects.add(folder, [...manifests].map(nonceOf));
    return this.#result;
  }

  /** Resolves with the sizes, by key. */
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
    if (manifest !== '') this.#roots.set(folder, (this.#roots.get(folder) ?? new Set<string>()).add(manifest));
  }

  async #sweepPartitions(): Promise<void> {
    let listed: Listed | undefined;
    for await (const { key, bytes } of this.#bucket.objects('topics/')) {
      const object = parsePartitionKey(key);
      if (object === undefined) {
        this.#noteMark(key);
        continue;
      }
      const folder = partitionFolder(object.topicId, object.partition);
      if (listed?.folder !== folder) {
        this.#noteUnseen(listed);
        listed = await this.#readLists(folder);
      }
      const nonce = nonceOf(object.name);
      if (bytes >= (listed.bytes.get(nonce) ?? Infinity)) listed.bytes.set(nonce, 0);
      const reach = {
        isListed: listed.bytes.has(nonce),
        areListsWhole: listed.areWhole,
        keptEra: this.#keptEras.get(folder) ?? 0,
      };
      const fate = fateOf(object, reach, this.#image, this.#rules);
      if (fate === 'unknown') this.#result.unknown += 1;
      else if (fate === 'goes') await this.#discard(key);
    }
    this.#noteUnseen(listed);
    await this.#deleteGarbage();
  }

  #noteMark(key: string): void {
    const mark = parseKeptMark(key);
    if (mark === undefined) return;
    if (isDeletedTopic(this.#image, mark.topicId)) this.#garbage.push(key);
    else this.#keptEras.set(mark.folder, mark.era);
  }

  #noteUnseen(listed: Listed | undefined): void {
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

  async #lookForObjection(): Promise<void> {
    this.#result.isContested ||= await hasObjection(this.#bucket, this.#image.bucket);
    this.#deletedAtLastLook = this.#result.deleted;
  }

  async #deleteGarbage(): Promise<void> {
    // The former owner may come back during a long sweep.
    if (this.#result.deleted - this.#deletedAtLastLook >= uncheckedDeletionsMax) await this.#lookForObjection();
    const keys = this.#garbage.filter((key) => !this.#result.isContested || key.startsWith('claims/'));
    this.#garbage = [];
    await forEachParallel(keys, deletionsMax, (key) => this.#bucket.delete(key));
    this.#result.deleted += keys.length;
  }
}
