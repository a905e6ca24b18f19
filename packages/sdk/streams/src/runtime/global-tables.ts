/** Keeps the global tables of an instance current. */
import type { TopicPartition } from '@ottla/consumer';
import { globalChange } from '../task/global-rows.ts';
import { clearIfStale, type Followed, Follower } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';
import { decodingLoader } from './schemas.ts';
import type { Layout } from './topics.ts';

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
    const places = plan.globals
      .flatMap((spec) => {
        const partitions = topics.get(spec.name)?.partitions ?? 0;
        const lifeId = this.#lifeIds.get(spec.name) ?? '';
        return Array.from(
          { length: partitions },
          (_, partition): Followed => ({
            ...{ topic: spec.name, partition, lifeId, shelf: setup.shelfOf(spec, 0), hasMarkers: false },
            changeOf: (record) => globalChange(spec, record, setup),
          }),
        );
      })
      .filter((place) => this.#find(place) === undefined);
    if (places.length === 0) return;
    const ends = await persistently(this.#parts, () => admin.listOffsets(places, 'latest'));
    const followed = new Set(this.#follower.places.map(({ topic }) => topic));
    for (const [index, place] of places.entries())
      if (!followed.has(place.topic)) clearIfStale(place, ends[index]?.offset ?? 0, platform.clock.wallMs());
    for (const place of places) this.#follower.add(place);
    await Promise.all(places.map((place, index) => this.#follower.reached(place, ends[index]?.offset ?? 0)));
  }

  /** Resolves when the table of this topic, if there is one, has the records below the offset. */
  async reached(place: TopicPartition, offset: number): Promise<void> {
    if (!this.#parts.plan.globals.some(({ name }) => name === place.topic)) return;
    if (this.#find(place) === undefined) await this.refresh();
    const followed = this.#find(place);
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
    return this.#follower.places.find((place) => place.topic === topic && place.partition === partition);
  }
}
