/**
 * The complete state of a virtual disk as a value. It changes only by steps, can be copied, and can compute the state
 * after a power loss.
 *
 * A step is one change, such as a write or a sync, and a boundary is the number of steps so far. A unit is a sector, a file size or a
 * change of a name, which a power loss keeps or loses as a whole.
 */
import { assert, type FileVersion } from '@ottla/base';
import type { CrashChoice } from './crash-choice.ts';
import { FileState } from './file-state.ts';
import type { DiskStep, EntryLocation, InodeId } from './journal.ts';
import { NameTable } from './name-table.ts';

/** The directory `/`, which always exists. */
export const rootInode: InodeId = 0;

/** Files, directories and names, in their volatile and their durable state. */
export class DiskState {
  private files = new Map<InodeId, FileState>();
  private directories = new Set<InodeId>([rootInode]);
  private names = new NameTable();
  private nextInode = rootInode + 1;
  /** The number of each inode's last change, counted over the whole life of the disk. */
  private lastChanges = new Map<InodeId, number>();
  /** The same without changes of its name. */
  private lastWrites = new Map<InodeId, number>();
  private changes = 0;
  private steps = 0;

  /** The number of steps so far, which is the current boundary. */
  get boundary(): number {
    return this.steps;
  }

  /** The number of the next file or directory. */
  get freeInode(): InodeId {
    return this.nextInode;
  }

  /** Differs between files, and changes with each change of a file. */
  identityOf(inode: InodeId): string {
    return `${inode}.${this.lastChanges.get(inode) ?? 0}`;
  }

  versionOf(inode: InodeId): FileVersion {
    const [written, changed] = [this.lastWrites.get(inode) ?? 0, this.lastChanges.get(inode) ?? 0];
    return { file: inode, written, changed, size: this.file(inode).size };
  }

  apply(step: DiskStep): void {
    const sequence = this.steps;
    this.steps += 1;
    this.noteChange(step);
    switch (step.kind) {
      case 'createFile':
      case 'makeDirectory':
        this.create(step, sequence);
        return;
      case 'write':
        this.file(step.inode).write(step.bytes, step.position, sequence);
        return;
      case 'truncate':
        this.file(step.inode).truncate(step.size, sequence);
        return;
      case 'sync':
        this.file(step.inode).sync(step.asOf);
        return;
      case 'failSync':
        this.file(step.inode).failSync(step.asOf);
        return;
      case 'syncDirectory':
        this.names.sync(step.directory, step.asOf);
        return;
      case 'remove':
        this.names.change({ kind: 'unlink', sequence, from: step.location });
        return;
      case 'rename':
        this.names.change({ kind: 'rename', sequence, from: step.from, to: step.to, inode: step.inode });
        return;
      case 'flipBit':
        this.file(step.inode).flipBit(step.position, step.bit);
        return;
    }
  }

  find(location: EntryLocation): InodeId | undefined {
    return this.names.find(location);
  }

  namesIn(directory: InodeId): ReadonlyMap<string, InodeId> {
    return this.names.namesIn(directory);
  }

  isDirectory(inode: InodeId): boolean {
    return this.directories.has(inode);
  }

  file(inode: InodeId): FileState {
    const file = this.files.get(inode);
    assert(file !== undefined, 'a step of a disk is about a file that exists');
    return file;
  }

  /** The size of all files that have a name. */
  usedBytes(): number {
    let bytes = 0;
    for (const inode of this.reachable()) bytes += this.files.get(inode)?.size ?? 0;
    return bytes;
  }

  /** All units whose fate a power loss would decide at this moment, in files that can still have a name. */
  pending(): PendingUnits {
    const names = this.names.pending.length;
    const sectors: PendingUnits['sectors'][number][] = [];
    const sizes: PendingUnits['sizes'][number][] = [];
    for (const inode of this.names.inodes()) {
      const file = this.files.get(inode);
      if (file === undefined) continue;
      for (const [sector, versions] of file.pendingSectors()) sectors.push({ inode, sector, versions });
      if (file.pendingSizes > 0) sizes.push({ inode, versions: file.pendingSizes });
    }
    return { names, sectors, sizes };
  }

  /** The disk after a power loss. All of it is durable. */
  crash(choice: CrashChoice): DiskState {
    const after = this.copyWithoutFiles(this.names.crash((index) => choice.name(index)));
    for (const inode of after.reachable()) {
      const file = this.files.get(inode);
      if (file !== undefined) after.files.set(inode, file.crash(inode, choice));
    }
    return after;
  }

  clone(): DiskState {
    const copy = this.copyWithoutFiles(this.names.clone());
    copy.files = new Map([...this.files].map(([inode, file]) => [inode, file.clone()]));
    copy.steps = this.steps;
    return copy;
  }

  private copyWithoutFiles(names: NameTable): DiskState {
    const copy = new DiskState();
    copy.names = names;
    copy.directories = new Set(this.directories);
    copy.nextInode = this.nextInode;
    copy.lastChanges = new Map(this.lastChanges);
    copy.lastWrites = new Map(this.lastWrites);
    copy.changes = this.changes;
    return copy;
  }

  private noteChange(step: DiskStep): void {
    if (step.kind !== 'createFile' && step.kind !== 'write' && step.kind !== 'truncate' && step.kind !== 'rename')
      return;
    this.changes += 1;
    this.lastChanges.set(step.inode, this.changes);
    if (step.kind !== 'rename') this.lastWrites.set(step.inode, this.changes);
  }

  private create(
    step: Extract<DiskStep, { readonly location: EntryLocation; readonly inode: InodeId }>,
    sequence: number,
  ): void {
    if (step.kind === 'createFile') this.files.set(step.inode, new FileState());
    else this.directories.add(step.inode);
    this.nextInode = Math.max(this.nextInode, step.inode + 1);
    this.names.change({ kind: 'link', sequence, to: step.location, inode: step.inode });
  }

  private reachable(): Set<InodeId> {
    const found = new Set<InodeId>([rootInode]);
    for (const directory of found) for (const inode of this.names.namesIn(directory).values()) found.add(inode);
    return found;
  }
}

/** The units of a disk that are not durable. */
export interface PendingUnits {
  /** The number of pending changes of names. */
  readonly names: number;
  readonly sectors: readonly { readonly inode: InodeId; readonly sector: number; readonly versions: number }[];
  readonly sizes: readonly { readonly inode: InodeId; readonly versions: number }[];
}
