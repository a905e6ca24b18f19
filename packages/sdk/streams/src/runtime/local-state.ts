/** The store partitions of the stores of an instance: restored for its tasks, kept current as standbys, or dropped. */
import type { GroupDescription } from '@ottla/admin';
import { spreadPartitionNumbers } from '@ottla/base';
import { partitionKey } from '@ottla/consumer';
import { binaryOf } from '../encoding/ids.ts';
import type { StoreSpec } from '../graph/graph.ts';
import type { Stage } from '../graph/plan.ts';
import type { StorePartition } from '../state/storage.ts';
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
  readonly #claimed = new Map<string, StorePartition>();
  /** Since when a store partition is not needed, on the monotonic clock. */
  readonly #unusedSinceMs = new Map<StorePartition, number>();

  constructor(parts: InstanceParts, failed: (error: unknown) => void) {
    this.#parts = parts;
    this.#follower = new Follower({ ...parts, client: parts.settings.reader, failed });
  }

  /** The changelog partitions that are followed for no task of this instance. */
  get standbys(): Followed[] {
    return this.#follower.partitions.filter((changelog) => !this.#claimed.has(partitionKey(changelog)));
  }

  /** Whether `arrange` may have anything to do. */
  get needsArranging(): boolean {
    return this.#parts.settings.standbys > 0 || this.#unused([]).length > 0;
  }

  changelogOf(spec: StoreSpec, partition: number, layout: Layout): Followed {
    const { plan, setup, settings } = this.#parts;
    const topic = plan.changelogOf(spec);
    return {
      topic,
      partition,
      lifeId: layout.lifeIds.get(topic) ?? '',
      storePartition: setup.storePartitionOf(spec, partition),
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
    const changelogs = stage.stores.map((spec) => this.changelogOf(spec, partition, layout));
    this.#follower.removeOtherLives(layout.lifeIds);
    let ends: number[] | undefined;
    let isReleased = false;
    for (const changelog of changelogs) {
      this.#claimed.set(partitionKey(changelog), changelog.storePartition);
      this.#unusedSinceMs.delete(changelog.storePartition);
    }
    const work = async (): Promise<void> => {
      ends = await this.#follow(changelogs, () => !isReleased);
      await Promise.all(changelogs.map((changelog, index) => this.#follower.reached(changelog, ends?.[index] ?? 0)));
      if (!isReleased) for (const changelog of changelogs) this.#follower.remove(changelog);
    };
    return {
      done: work(),
      remaining: () =>
        ends?.reduce((sum, end, index) => sum + Math.max(0, end - offsetOf(changelogs[index] as Followed)), 0),
      release: () => {
        isReleased = true;
        for (const changelog of changelogs) {
          this.#claimed.delete(partitionKey(changelog));
          this.#follower.remove(changelog);
        }
      },
    };
  }

  /** Follows the partitions that the assignor would give to this member if their owners left. Removes the state of all others. */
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
        .flatMap((partition) => stores.map((spec) => this.changelogOf(spec, partition, layout))),
    );
    const kept = new Set([...wanted.map(partitionKey), ...this.#claimed.keys()]);
    for (const changelog of this.standbys) if (!kept.has(partitionKey(changelog))) this.#follower.remove(changelog);
    if (members.some(({ id }) => id === memberId)) this.#removeUnused(wanted);
    const followed = new Set(this.#follower.partitions.map(partitionKey));
    const isFree = (changelog: Followed): boolean => !this.#claimed.has(partitionKey(changelog));
    if (settings.standbys > 0)
      await this.#follow(
        wanted.filter((changelog) => isFree(changelog) && !followed.has(partitionKey(changelog))),
        isFree,
      );
  }

  close(): Promise<void> {
    return this.#follower.close();
  }

  /** State on disk stays for a while, because its task may come back, as in a rolling restart. */
  #removeUnused(wanted: readonly Followed[]): void {
    const { platform, storage, settings } = this.#parts;
    const nowMs = platform.clock.monotonicMs();
    const unused = this.#unused(wanted);
    for (const storePartition of this.#unusedSinceMs.keys())
      if (!unused.includes(storePartition)) this.#unusedSinceMs.delete(storePartition);
    for (const storePartition of unused) this.#unusedSinceMs.getOrInsert(storePartition, nowMs);
    const isDue = (one: StorePartition): boolean =>
      nowMs - (this.#unusedSinceMs.get(one) ?? nowMs) >= settings.stateCleanupDelayMs;
    if (storage.isDurable) unused.find(isDue)?.shrink();
    else for (const storePartition of unused) storePartition.clear();
  }

  #unused(wanted: readonly Followed[]): StorePartition[] {
    const { plan, setup, storage } = this.#parts;
    const globals = plan.globals.map((spec) => setup.storePartitionOf(spec, 0));
    const used = new Set([
      ...this.#claimed.values(),
      ...globals,
      ...wanted.map(({ storePartition }) => storePartition),
    ]);
    return [...storage.storePartitions()].filter(
      (storePartition) => !used.has(storePartition) && !storePartition.isEmpty,
    );
  }

  /** Returns the high watermarks. */
  async #follow(changelogs: readonly Followed[], isWanted: (changelog: Followed) => boolean): Promise<number[]> {
    if (changelogs.length === 0) return [];
    const { admin, platform } = this.#parts;
    const ends = (await persistently(this.#parts, () => admin.listOffsets(changelogs, 'latest'))).map(
      ({ offset }) => offset,
    );
    const followed = new Set(this.#follower.partitions.map(partitionKey));
    for (const [index, changelog] of changelogs.entries()) {
      if (!isWanted(changelog) || followed.has(partitionKey(changelog)) || this.#parts.isClosing()) continue;
      clearIfStale(changelog, ends[index] ?? 0, platform.clock.wallMs());
      this.#follower.add(changelog);
    }
    return ends;
  }
}
