/**
 * Which bytes of one segment file are durable, and where: in the file, or only in the journal. It has no I/O;
 * `SegmentHandle` reports each write and sync.
 *
 * INV-JOURNAL-1: everything before the position of an entry is synced, or in an earlier entry.
 */
import { assert } from '@ottla/base';

/** What a sync of the file covers. */
export interface SyncScope {
  readonly changes: number;
  readonly entries: number;
}

export class SegmentDurability {
  /** Writes and truncations that bypassed the journal: how many there were, and how many of them are synced. */
  #changes = 0;
  #syncedChanges = 0;
  /** The same for the groups that the journal has taken. */
  #entries = 0;
  #syncedEntries = 0;

  /** Until these are synced, the journal must not take a group of this file. */
  get hasUnsyncedChanges(): boolean {
    return this.#changes > this.#syncedChanges;
  }

  /** Whether only the journal has some bytes durably. */
  get needsJournal(): boolean {
    return this.#entries > this.#syncedEntries;
  }

  noteChange(): void {
    this.#changes += 1;
  }

  noteEntry(): void {
    assert(!this.hasUnsyncedChanges, 'the bytes before an entry are synced, or in an earlier entry');
    this.#entries += 1;
  }

  /** Call it before the sync. Entries count only if none of their bytes still wait in memory. */
  beginSync(hasHeldBytes: boolean): SyncScope {
    return { changes: this.#changes, entries: hasHeldBytes ? 0 : this.#entries };
  }

  endSync({ changes, entries }: SyncScope): void {
    assert(changes >= this.#syncedChanges, 'the syncs of one file do not overlap');
    this.#syncedChanges = changes;
    this.#syncedEntries = Math.max(this.#syncedEntries, entries);
  }

  /** The file was deleted, so its entries are not needed any more. */
  discard(): void {
    this.#syncedEntries = this.#entries;
  }
}
