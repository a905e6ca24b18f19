/**
 * The only code that deletes objects. It works on the metadata as it was at a claim, and deletes what neither a pointer nor a kept point
 * reaches, and no upload in flight can still commit. Whatever it cannot read or does not know stays.
 */
import { forEachParallel, type TopicId } from '@ottla/base';
import { archiveKey, type MetadataImage, wasDeleted } from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import type { PageEntry } from '../archive/manifest.ts';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import { readPointContent } from '../bucket/catalog.ts';
import {
  nonceOf,
  numberInKey,
  type PartitionObject,
  parseKeptMark,
  parsePartitionKey,
  partitionFolder,
} from '../bucket/layout.ts';
import { deletionsMax } from '../limits.ts';
import type { TierRules } from '../rules.ts';

export interface SweepResult {
  deleted: number;
  /** Objects of partitions about which the metadata says nothing, and those that a take-over has left out. */
  unknown: number;
  /** The folders of partitions that lack objects, or have damaged lists. */
  readonly incomplete: string[];
}

export function sweep(bucket: Bucket, image: MetadataImage, rules: TierRules): Promise<SweepResult> {
  return new Sweep(bucket, image, rules).run();
}

class Sweep {
  readonly #bucket: Bucket;
  readonly #image: MetadataImage;
  readonly #rules: TierRules;
  readonly #result: SweepResult = { deleted: 0, unknown: 0, incomplete: [] };
  /** The manifests that must stay, by folder. */
  readonly #roots = new Map<string, Set<string>>();
  /** The era of the highest `keptMarkKey`, by folder. */
  readonly #keptEras = new Map<string, number>();
  #garbage: string[] = [];

  constructor(bucket: Bucket, image: MetadataImage, rules: TierRules) {
    this.#bucket = bucket;
    this.#image = image;
    this.#rules = rules;
  }

  async run(): Promise<SweepResult> {
    const { claim, points } = this.#image.bucket;
    // A point disappears before its objects do. Points and claims from this claim on are newer than the image.
    await this.#sweepNumbered('points/', (id) => id < claim && !points.some((point) => point.id === id));
    await this.#sweepNumbered(
      'snapshots/',
      (id, key) => id < claim && !points.some(({ snapshot }) => key.includes(snapshot)),
    );
    await this.#sweepNumbered('claims/', (number) => number < claim);
    for (const [key, { manifest, era }] of this.#image.archives)
      if (era === this.#image.bucket.era) this.#keep(`topics/${key}/`, manifest);
    for (const { snapshot } of points)
      for (const { topicId, partition, manifest } of (await readPointContent(this.#bucket, snapshot)).partitions)
        this.#keep(partitionFolder(topicId, partition), manifest);
    await this.#sweepPartitions();
    for (const folder of this.#roots.keys()) this.#result.incomplete.push(folder);
    return this.#result;
  }

  #keep(folder: string, manifest: string): void {
    if (manifest !== '') this.#roots.set(folder, (this.#roots.get(folder) ?? new Set<string>()).add(manifest));
  }

  async #sweepNumbered(folder: string, isGarbage: (number: number, key: string) => boolean): Promise<void> {
    for await (const key of this.#bucket.keys(folder)) {
      const number = numberInKey(key);
      if (number !== undefined && isGarbage(number, key)) this.#garbage.push(key);
    }
    await this.#deleteGarbage();
  }

  async #sweepPartitions(): Promise<void> {
    let current: { readonly folder: string; readonly reached: Set<number> | undefined; seen: number } | undefined;
    const finish = (): void => {
      if (current?.reached !== undefined && current.seen < current.reached.size)
        this.#result.incomplete.push(current.folder);
    };
    for await (const key of this.#bucket.keys('topics/')) {
      const object = parsePartitionKey(key);
      if (object === undefined) {
        this.#noteMark(key);
        continue;
      }
      const folder = partitionFolder(object.topicId, object.partition);
      if (current?.folder !== folder) {
        finish();
        current = { folder, reached: await this.#reached(folder), seen: 0 };
      }
      if (current.reached === undefined) continue;
      if (current.reached.has(nonceOf(object.name))) current.seen += 1;
      else if (this.#isAbandoned(object)) {
        // Manifests go before their segments, because a take-over continues with the newest one that it finds.
        const last = this.#garbage.at(-1) ?? key;
        if (this.#garbage.length >= 100 * deletionsMax || last.includes('/manifests/') !== key.includes('/manifests/'))
          await this.#deleteGarbage();
        this.#garbage.push(key);
      }
    }
    finish();
    await this.#deleteGarbage();
  }

  #noteMark(key: string): void {
    const mark = parseKeptMark(key);
    if (mark === undefined) return;
    if (this.#isDeleted(mark.topicId)) this.#garbage.push(key);
    else this.#keptEras.set(mark.folder, mark.era);
  }

  #isDeleted(topicId: TopicId): boolean {
    return !this.#image.topics.has(topicId) && wasDeleted(this.#image.deletedTopics, topicId);
  }

  #isAbandoned(object: PartitionObject): boolean {
    const { topics, archives, bucket } = this.#image;
    const { topicId, partition } = object;
    if (this.#isDeleted(topicId)) return true;
    const isKept = object.era < (this.#keptEras.get(partitionFolder(topicId, partition)) ?? 0);
    const state = topics.get(topicId)?.partitions[partition];
    const pointer = archives.get(archiveKey(topicId, partition));
    if (!isKept && state !== undefined && pointer?.era === bucket.era)
      return this.#rules.isAbandoned(object, {
        era: bucket.era,
        leaderEpoch: state.leaderEpoch,
        version: pointer.version,
      });
    this.#result.unknown += 1;
    return false;
  }

  /** The nonces of all objects that must stay; undefined if a list is lost. */
  async #reached(folder: string): Promise<Set<number> | undefined> {
    const manifests = this.#roots.get(folder) ?? [];
    this.#roots.delete(folder);
    const reached = new Set<number>();
    const wholePages = new Set<string>();
    try {
      for (const manifest of manifests) {
        const archive = await Archive.open({ bucket: this.#bucket, folder }, { manifest, endOffset: 0 });
        const { pages, firstOffset } = archive.manifest;
        const isNew = ({ name }: PageEntry): boolean => !wholePages.has(name);
        for await (const { name } of archive.segments(0, isNew)) reached.add(nonceOf(name));
        for (const name of [manifest, ...pages.map((page) => page.name)]) reached.add(nonceOf(name));
        for (const { name, startOffset } of pages) if (startOffset >= firstOffset) wholePages.add(name);
      }
      return reached;
    } catch (error) {
      if (!isLost(error)) throw error;
      this.#result.incomplete.push(folder);
      return undefined;
    }
  }

  async #deleteGarbage(): Promise<void> {
    const keys = this.#garbage;
    this.#garbage = [];
    await forEachParallel(keys, deletionsMax, (key) => this.#bucket.delete(key));
    this.#result.deleted += keys.length;
  }
}
