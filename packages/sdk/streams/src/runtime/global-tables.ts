/** Keeps the global tables of an instance current. */
import type { TopicPartition } from '@ottla/consumer';
import type { StoreSpec } from '../graph/graph.ts';
import { globalChange } from '../task/global-rows.ts';
import { clearIfStale, type Followed, Follower } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';
import { decodingLoader } from './schemas.ts';
import { type Layout, partitionsOf } from './topics.ts';

export class GlobalTables {
  readonly #parts: InstanceParts;
  readonly #follower: Follower;
  #lifeIds: Layout['lifeIds'] = new Map();
  #isReloading = false;

  constructor(parts: InstanceParts, failed: (error: unknown) => void) {
    this.#parts = parts;
    const codecs = parts.plan.globals.flatMap(({ key, global }) => (global === undefined ? [] : [{ key, ...global }]));
    this.#follower = new Follower({
      ...parts,
      client: parts.settings.reader,
      load: decodingLoader(parts, codecs),
      failed,
    });
  }

  /** Whether a table is incomplete, because its topic was replaced. */
  get isReloading(): boolean {
    return this.#isReloading;
  }

  /** No task may run meanwhile, because the table of a topic in another life is emptied first. */
  async load({ topics, lifeIds }: Layout): Promise<void> {
    this.#lifeIds = lifeIds;
    this.#isReloading = this.#follower.removeOtherLives(lifeIds);
    await this.#follow(topics);
    this.#isReloading = false;
  }

  /** Follows all partitions that are not followed yet. Resolves when the tables have all records that were written before. */
  async #follow(topics: Layout['topics']): Promise<void> {
    const { plan, setup, admin, platform } = this.#parts;
    const sourcesOf = (spec: StoreSpec): Followed[] =>
      partitionsOf([spec.name], { topics }).map((topicPartition) => ({
        ...topicPartition,
        lifeId: this.#lifeIds.get(spec.name) ?? '',
        storePartition: setup.storePartitionOf(spec, 0),
        hasMarkers: false,
        changeOf: (record) => globalChange(spec, record, setup),
      }));
    const partitions = plan.globals.flatMap(sourcesOf).filter((source) => this.#find(source) === undefined);
    if (partitions.length === 0) return;
    const ends = await persistently(this.#parts, () => admin.listOffsets(partitions, 'latest'));
    const followed = new Set(this.#follower.partitions.map(({ topic }) => topic));
    for (const [index, source] of partitions.entries())
      if (!followed.has(source.topic)) clearIfStale(source, ends[index]?.offset ?? 0, platform.clock.wallMs());
    for (const source of partitions) this.#follower.add(source);
    await Promise.all(partitions.map((source, index) => this.#follower.reached(source, ends[index]?.offset ?? 0)));
  }

  /** Resolves when the table of this topic, if there is one, has the records below the offset. */
  async reached(source: TopicPartition, offset: number): Promise<void> {
    if (!this.#parts.plan.globals.some(({ name }) => name === source.topic)) return;
    if (this.#find(source) === undefined) await this.refresh();
    const followed = this.#find(source);
    if (followed !== undefined) await this.#follower.reached(followed, offset);
  }

  /** Finds partitions that were added. */
  async refresh(): Promise<void> {
    const listed = await persistently(this.#parts, () => this.#parts.admin.listTopics());
    await this.#follow(new Map(listed.map((topic) => [topic.name, topic])));
  }

  close(): Promise<void> {
    return this.#follower.close();
  }

  #find({ topic, partition }: TopicPartition): Followed | undefined {
    return this.#follower.partitions.find((source) => source.topic === topic && source.partition === partition);
  }
}
