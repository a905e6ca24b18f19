/**
 * The names of a virtual disk, in their volatile and their durable state. Each change of a name (create, remove,
 * rename) is one unit. A power loss keeps or loses it as a whole, independently of the others, until one of its
 * directories is synced.
 */
import type { EntryLocation, InodeId } from './journal.ts';

/** A change of a name that may not be durable. */
export type NameChange =
  | { readonly sequence: number; readonly kind: 'link'; readonly to: EntryLocation; readonly inode: InodeId }
  | { readonly sequence: number; readonly kind: 'unlink'; readonly from: EntryLocation }
  | {
      readonly sequence: number;
      readonly kind: 'rename';
      readonly from: EntryLocation;
      readonly to: EntryLocation;
      readonly inode: InodeId;
    };

type Names = Map<InodeId, Map<string, InodeId>>;

/** The volatile and the durable names. */
export class NameTable {
  private readonly seen: Names;
  private readonly durable: Names;
  private changes: NameChange[] = [];

  constructor(durable: Names = new Map(), seen: Names = copyOf(durable)) {
    this.durable = durable;
    this.seen = seen;
  }

  find(location: EntryLocation): InodeId | undefined {
    return this.seen.get(location.directory)?.get(location.name);
  }

  namesIn(directory: InodeId): ReadonlyMap<string, InodeId> {
    return this.seen.get(directory) ?? new Map<string, InodeId>();
  }

  change(change: NameChange): void {
    apply(this.seen, change);
    this.changes.push(change);
  }

  /**
   * Makes the changes durable that were made in this directory before `asOf`, and the changes on which they depend.
   */
  sync(directory: InodeId, asOf: number): void {
    const wanted = new Set<NameChange>();
    const locations = new Set<string>();
    for (const change of this.changes.toReversed()) {
      const touched = locationsOf(change);
      const inDirectory = touched.some((location) => location.directory === directory);
      if (change.sequence >= asOf) continue;
      if (!inDirectory && !touched.some((location) => locations.has(keyOf(location)))) continue;
      wanted.add(change);
      for (const location of touched) locations.add(keyOf(location));
    }
    for (const change of this.changes) if (wanted.has(change)) apply(this.durable, change);
    this.changes = this.changes.filter((change) => !wanted.has(change));
  }

  get pending(): readonly NameChange[] {
    return this.changes;
  }

  /** All inodes that have a name or may have one after a power loss. */
  inodes(): Set<InodeId> {
    const found = new Set<InodeId>();
    for (const names of [this.seen, this.durable]) {
      for (const entries of names.values()) for (const inode of entries.values()) found.add(inode);
    }
    for (const change of this.changes) if (change.kind !== 'unlink') found.add(change.inode);
    return found;
  }

  /** The names after a power loss that kept the changes for which `keeps` returns true. */
  crash(keeps: (change: number) => boolean): NameTable {
    const names = copyOf(this.durable);
    for (const [index, change] of this.changes.entries()) if (keeps(index)) apply(names, change);
    return new NameTable(names);
  }

  clone(): NameTable {
    const copy = new NameTable(copyOf(this.durable), copyOf(this.seen));
    copy.changes = [...this.changes];
    return copy;
  }
}

function apply(names: Names, change: NameChange): void {
  if (change.kind === 'unlink') {
    names.get(change.from.directory)?.delete(change.from.name);
    return;
  }
  if (change.kind === 'rename') forget(names, change);
  names.getOrInsertComputed(change.to.directory, () => new Map()).set(change.to.name, change.inode);
}

/**
 * A file has only one name. If the power loss removed an earlier rename, the file is not where this rename expects it.
 */
function forget(names: Names, change: Extract<NameChange, { readonly kind: 'rename' }>): void {
  const from = names.get(change.from.directory);
  if (from?.get(change.from.name) === change.inode) {
    from.delete(change.from.name);
    return;
  }
  for (const entries of names.values()) {
    for (const [name, inode] of entries) if (inode === change.inode) entries.delete(name);
  }
}

function locationsOf(change: NameChange): readonly EntryLocation[] {
  if (change.kind === 'link') return [change.to];
  return change.kind === 'unlink' ? [change.from] : [change.from, change.to];
}

function keyOf(location: EntryLocation): string {
  return `${location.directory}/${location.name}`;
}

function copyOf(names: Names): Names {
  return new Map([...names].map(([directory, entries]) => [directory, new Map(entries)]));
}
