/** The shelves of the stores of an instance: restored for its tasks, kept current as standbys, or dropped. */
import type { GroupDescription } from '@ottla/admin';
import { spreadPartitionNumbers } from '@ottla/base';
import { partitionKey } from '@ottla/consumer';
import { binaryOf } from '../encoding/ids.ts';
import type { StoreSpec } from '../graph/graph.ts';
import type { Stage } from '../graph/plan.ts';
import { clearIfStale, type Followed, Follower, offsetOf } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';
import type { Layout } from './topics.ts';

/** The restore of one task. */
export interface Restore {
  readonly done: Promise<void>;
  /** The offsets that its changelogs still have to be read; undefined until their ends are known. */
  readonly remaining: () => number | undefined;
  /** The task has ended, or does not start. */
  readonly release: () => void;
}

export class LocalState {
  readonly #parts: InstanceParts;
  readonly #follower: Follower;
  /** The changelog partitions of restoring and running tasks. */
  readonly #claimed = new Set<string>();
  /** Shelves in memory that may have rows. */
  readonly #filled = new Map<string, Followed>();

  constructor(parts: InstanceParts, failed: (error: unknown) => void) {
    this.#parts = parts;
    this.#follower = new Follower({ ...parts, client: parts.settings.client, failed });
  }

  /** The changelog partitions that are followed for no task of this instance. */
  get standbys(): Followed[] {
    return this.#follower.places.filter((place) => !this.#claimed.has(partitionKey(place)));
  }

  /** Whether `arrange` may have anything to do. */
  get needsArranging(): boolean {
    return this.#parts.settings.standbys > 0 || [...this.#filled.keys()].some((key) => !this.#claimed.has(key));
  }

  placeOf(spec: StoreSpec, partition: number, layout: Layout): Followed {
    const { plan, setup, settings } = this.#parts;
    const topic = plan.changelogOf(spec);
    return {
      ...{ topic, partition, topicId: layout.topics.get(topic)?.topicId ?? '', shelf: setup.shelfOf(spec, partition) },
      hasMarkers: settings.guarantee === 'exactlyOnce',
      changeOf: ({ key, value }) =>
        key === null ? undefined : [binaryOf(key), value === null ? undefined : binaryOf(value)],
    };
  }

  /**
   * Call it after the committed offsets of the task are known. The previous owner can commit nothing then, but the markers of its last
   * transaction may be on their way. So the restore reads up to the high watermark, not only up to the last stable offset.
   */
  restore(stage: Stage, partition: number, layout: Layout): Restore {
    const places = stage.stores.map((spec) => this.placeOf(spec, partition, layout));
    let ends: number[] | undefined;
    let isReleased = false;
    for (const place of places) this.#claimed.add(partitionKey(place));
    const work = async (): Promise<void> => {
      ends = await this.#follow(places, () => !isReleased);
      await Promise.all(places.map((place, index) => this.#follower.reached(place, ends?.[index] ?? 0)));
      if (!isReleased) for (const place of places) this.#follower.remove(place);
    };
    return {
      done: work(),
      remaining: () =>
        ends?.reduce((sum, end, index) => sum + Math.max(0, end - offsetOf(places[index] as Followed)), 0),
      release: () => {
        isReleased = true;
        for (const place of places) {
          this.#claimed.delete(partitionKey(place));
          this.#follower.remove(place);
        }
      },
    };
  }

  /** Follows the partitions that the assignor would give to this member if their owners left. Frees the memory of all others. */
  async arrange(group: GroupDescription, memberId: string, layout: Layout): Promise<void> {
    const { plan, settings } = this.#parts;
    const members = group.members.map(({ memberId: id, partitions }) => ({
      id,
      numbers: [...new Set(partitions.map(({ partition }) => partition))],
    }));
    const count = Math.max(...layout.taskCounts);
    const isSuccessor = (partition: number): boolean => {
      let owner = members.find(({ numbers }) => numbers.includes(partition))?.id;
      for (let left = members, round = 0; round < settings.standbys && owner !== memberId; round += 1) {
        left = left.filter(({ id }) => id !== owner);
        owner = spreadPartitionNumbers(left, count)[partition];
      }
      return owner === memberId;
    };
    const numbers = Array.from({ length: count }, (_, partition) => partition).filter(isSuccessor);
    const wanted = plan.stages.flatMap(({ index, stores }) =>
      numbers
        .filter((partition) => partition < (layout.taskCounts[index] ?? 0))
        .flatMap((partition) => stores.map((spec) => this.placeOf(spec, partition, layout))),
    );
    const kept = new Set([...wanted.map(partitionKey), ...this.#claimed]);
    for (const place of this.standbys) if (!kept.has(partitionKey(place))) this.#follower.remove(place);
    for (const [key, { shelf }] of this.#filled) {
      if (kept.has(key)) continue;
      shelf.clear();
      this.#filled.delete(key);
    }
    const followed = new Set(this.#follower.places.map(partitionKey));
    const isFree = (place: Followed): boolean => !this.#claimed.has(partitionKey(place));
    if (settings.standbys > 0)
      await this.#follow(
        wanted.filter((place) => isFree(place) && !followed.has(partitionKey(place))),
        isFree,
      );
  }

  close(): Promise<void> {
    return this.#follower.close();
  }

  /** Returns the high watermarks. */
  async #follow(places: readonly Followed[], isWanted: (place: Followed) => boolean): Promise<number[]> {
    if (places.length === 0) return [];
    const { admin, platform, storage } = this.#parts;
    const ends = (await persistently(this.#parts, () => admin.listOffsets(places, 'latest'))).map(
      ({ offset }) => offset,
    );
    const followed = new Set(this.#follower.places.map(partitionKey));
    for (const [index, place] of places.entries()) {
      if (!isWanted(place) || followed.has(partitionKey(place)) || this.#parts.isClosing()) continue;
      clearIfStale(place, ends[index] ?? 0, platform.clock.wallMs());
      if (!storage.isDurable) this.#filled.set(partitionKey(place), place);
      this.#follower.add(place);
    }
    return ends;
  }
}
