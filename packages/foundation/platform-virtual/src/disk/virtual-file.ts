/** An open file of a virtual disk. */
import { type FileHandle, type FilePages, FileSystemError } from '@ottla/base';
import type { DiskAccess } from './disk-access.ts';
import { injected } from './disk-errors.ts';
import type { FileState } from './file-state.ts';
import { joined } from './growable-bytes.ts';
import type { InodeId } from './journal.ts';

interface Opened {
  readonly path: string;
  readonly inode: InodeId;
  readonly writable: boolean;
}

/**
 * An open file belongs to an inode, whatever its current name is. After a failed sync it refuses writes and syncs, like
 * the real one.
 */
export class VirtualFile implements FileHandle {
  readonly path: string;
  readonly pages: FilePages = {
    version: () => (this.isUsable ? this.disk.view(this.path).versionOf(this.inode) : undefined),
    cachedBytes: (position, length) => {
      const end = this.isUsable ? Math.min(this.state().size, this.disk.coldFiles.get(this.inode) ?? Infinity) : 0;
      return Math.max(0, Math.min(length, end - position));
    },
    read: (target, position) => (this.isUsable ? this.state().read(target, position) : 0),
  };
  private readonly disk: DiskAccess;
  private readonly inode: InodeId;
  private readonly writable: boolean;
  private closed = false;
  private untrusted: FileSystemError | undefined;

  constructor(disk: DiskAccess, opened: Opened) {
    this.disk = disk;
    this.path = opened.path;
    this.inode = opened.inode;
    this.writable = opened.writable;
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    this.check('read');
    const effect = await this.disk.begin('read', this.path, target.length);
    this.disk.coldFiles.delete(this.inode);
    return effect?.kind === 'stale' ? this.state().readDurable(target, position) : this.state().read(target, position);
  }

  /**
   * The bytes are copied at the call, and are in the page cache when it ends. A sync that began in between does not
   * cover them.
   */
  async write(chunks: readonly Uint8Array[], position: number): Promise<void> {
    this.check('write', true);
    const bytes = joined(chunks);
    const effect = await this.disk.begin('write', this.path, bytes.length);
    if (effect?.kind === 'lost') return;
    if (effect?.kind === 'misdirected') {
      this.put(bytes, effect.position);
      return;
    }
    if (effect?.kind === 'error') {
      this.put(bytes.subarray(0, effect.writtenBytes ?? 0), position);
      throw injected(effect, 'write', this.path);
    }
    const fitting = this.fitting(bytes, position);
    this.put(bytes.subarray(0, fitting), position);
    if (fitting < bytes.length) {
      throw new FileSystemError('noSpace', this.path, `cannot write to ${this.path}: the disk is full`);
    }
  }

  async sync(): Promise<void> {
    this.check('sync', true, true);
    const asOf = this.disk.boundary;
    const effect = await this.disk.begin('sync', this.path);
    if (effect?.kind === 'error') {
      this.disk.step({ kind: 'failSync', inode: this.inode, asOf }, this.path);
      this.untrusted = injected(effect, 'sync', this.path);
      throw this.untrusted;
    }
    this.disk.step({ kind: 'sync', inode: this.inode, asOf }, this.path);
  }

  async truncate(size: number): Promise<void> {
    this.check('truncate', true);
    await this.disk.begin('truncate', this.path);
    this.disk.step({ kind: 'truncate', inode: this.inode, size }, this.path);
  }

  async size(): Promise<number> {
    this.check('read the size of');
    return this.state().size;
  }

  async close(): Promise<void> {
    this.closed = true;
  }

  private get isUsable(): boolean {
    return !this.closed && !this.disk.isDead;
  }

  private state(): FileState {
    return this.disk.view(this.path).file(this.inode);
  }

  private put(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    this.disk.step({ kind: 'write', inode: this.inode, position, bytes }, this.path);
  }

  /** The number of bytes for which the disk has space. */
  private fitting(bytes: Uint8Array, position: number): number {
    if (this.disk.capacityBytes === Number.POSITIVE_INFINITY) return bytes.length;
    const free = this.disk.capacityBytes - this.disk.view(this.path).usedBytes();
    return Math.max(0, Math.min(bytes.length, this.state().size + free - position));
  }

  private check(action: string, changes = false, syncs = false): void {
    if (this.closed) throw new FileSystemError('closed', this.path, `cannot ${action} ${this.path}: it was closed`);
    if (this.untrusted !== undefined && changes) throw this.untrusted;
    if (changes && !syncs && !this.writable) {
      throw new FileSystemError(
        'accessDenied',
        this.path,
        `cannot ${action} ${this.path}: it was opened for reading only`,
      );
    }
  }
}
