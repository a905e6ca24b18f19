import { groupBytes, groupGrowthFactorMax, groupLoadFactorMax, sharePagesShare, unstoredGroupsMax } from '../limits.ts';
import { type Group, isUnstored, newGroup } from './group.ts';

/** The memory of the groups that all coordinators of a node have. They change `usedBytes`. */
export interface GroupMemory {
  readonly bytesMax: number;
  usedBytes: number;
  /** The part of it for the pages of share groups. */
  pageBytes?: number;
}

/** The groups of a coordinator by id. It estimates their memory. */
export class GroupTable {
  readonly #groups = new Map<string, Group>();
  /** The part of `#groups` that had no record when it was created, the oldest first. */
  readonly #unstored = new Set<Group>();
  readonly #memory: GroupMemory;

  constructor(memory: GroupMemory) {
    this.#memory = memory;
  }

  get size(): number {
    return this.#groups.size;
  }

  /** Whether the node has no memory for more groups, or for more text in committed offsets. */
  get isFull(): boolean {
    return this.#memory.usedBytes >= this.#memory.bytesMax;
  }

  /** Whether existing groups may get more members, partitions and offsets. */
  get mayGrow(): boolean {
    return this.#memory.usedBytes < this.#memory.bytesMax * groupGrowthFactorMax;
  }

  /** Whether share groups may store more pages. The rest of the memory remains for the other groups. */
  get mayStorePages(): boolean {
    return (this.#memory.pageBytes ?? 0) < this.#memory.bytesMax * sharePagesShare;
  }

  /** A log can contain more than the limits allow: it may come from a node with a larger heap, or with fewer groups. */
  get mayLoadMembers(): boolean {
    return this.#memory.usedBytes < this.#memory.bytesMax * groupLoadFactorMax;
  }

  get(id: string): Group | undefined {
    return this.#groups.get(id);
  }

  values(): MapIterator<Group> {
    return this.#groups.values();
  }

  set(id: string, group: Group): void {
    this.delete(id);
    this.#groups.set(id, group);
    this.measure(id);
  }

  /**
   * Adds a group without a record. If there are too many of these, the oldest one is dropped, because anybody can create
   * them. Its clients learn that they are unknown, and begin again.
   */
  createUnstored(id: string, nowWallMs: number): Group {
    const group = newGroup(id, nowWallMs);
    this.set(id, group);
    this.#unstored.add(group);
    for (const oldest of this.#unstored) {
      if (this.#unstored.size <= unstoredGroupsMax) break;
      this.#unstored.delete(oldest);
      if (isUnstored(oldest)) this.delete(oldest.id);
    }
    return group;
  }

  /** Updates the memory estimate of a group. Call it after its members or offsets may have changed. */
  measure(id: string): void {
    const group = this.#groups.get(id);
    if (group !== undefined) this.#count(group, bytesOf(group));
  }

  delete(id: string): void {
    const group = this.#groups.get(id);
    if (group === undefined) return;
    this.#groups.delete(id);
    this.#unstored.delete(group);
    this.#count(group, 0);
  }

  /** Drops all groups and gives their memory back, when the coordinator is closed. */
  clear(): void {
    for (const group of this.#groups.values()) this.#count(group, 0);
    this.#groups.clear();
    this.#unstored.clear();
  }

  #count(group: Group, bytes: number): void {
    this.#memory.usedBytes += bytes - group.countedBytes;
    group.countedBytes = bytes;
    const pageBytes = bytes > 0 && group.membership.type === 'share' ? group.membership.pageBytes : 0;
    if (pageBytes === group.countedPageBytes) return;
    this.#memory.pageBytes = (this.#memory.pageBytes ?? 0) + pageBytes - group.countedPageBytes;
    group.countedPageBytes = pageBytes;
  }
}

function bytesOf({ id, membership, offsets }: Group): number {
  return groupBytes + id.length + offsets.bytes + membership.bytes;
}
