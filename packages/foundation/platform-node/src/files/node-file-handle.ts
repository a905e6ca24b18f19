/**
 * An open file with a raw file descriptor. `close` waits for running calls. The number of a closed descriptor is reused
 * immediately, so a late write would go to another file.
 */
import { type FileHandle, FileSystemError, fileSystemError } from '@ottla/base';
import { linuxCalls } from './linux-calls.ts';
import { NodeFilePages } from './node-file-pages.ts';
import type { SystemCalls } from './system-calls.ts';
import { readFully, writeFully } from './transfer.ts';

/**
 * States: open → closing (no new calls, running ones end) → closed. After a failed sync, every later write and sync
 * fails with the same error.
 */
export class NodeFileHandle implements FileHandle {
  readonly path: string;
  private readonly calls: SystemCalls;
  private readonly descriptor: number;
  /** Whether the system has synced each write when it returns. */
  private readonly syncsWrites: boolean;
  private underWay = 0;
  private openPages: NodeFilePages | undefined;
  private closing: Promise<void> | undefined;
  private idle: (() => void) | undefined;
  private untrusted: FileSystemError | undefined;

  constructor(calls: SystemCalls, path: string, descriptor: number, syncsWrites = false) {
    this.syncsWrites = syncsWrites;
    this.calls = calls;
    this.path = path;
    this.descriptor = descriptor;
  }

  get pages(): NodeFilePages | undefined {
    const calls = linuxCalls();
    if (typeof calls !== 'string' && this.closing === undefined)
      this.openPages ??= new NodeFilePages(calls, this.descriptor);
    return this.openPages;
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.run('read', () => readFully(this.calls, this.descriptor, target, position));
  }

  write(chunks: readonly Uint8Array[], position: number): Promise<void> {
    if (this.untrusted !== undefined) return Promise.reject(this.untrusted);
    const writing = this.run('write to', () => writeFully(this.calls, this.descriptor, chunks, position));
    return this.openPages?.changing(writing) ?? writing;
  }

  /**
   * If the kernel cannot write a page, it drops it and reports the error once. A second sync would succeed although the
   * data is lost.
   */
  async sync(): Promise<void> {
    if (this.untrusted !== undefined) throw this.untrusted;
    if (this.syncsWrites && this.closing === undefined) return;
    try {
      await this.run('sync', () => this.calls.syncData(this.descriptor));
    } catch (thrown) {
      const failure = fileSystemError('sync', this.path, thrown);
      if (failure.code !== 'closed') this.untrusted = failure;
      throw failure;
    }
  }

  truncate(size: number): Promise<void> {
    const truncating = this.run('truncate', () => this.calls.truncate(this.descriptor, size));
    return this.openPages?.changing(truncating) ?? truncating;
  }

  size(): Promise<number> {
    return this.run('read the size of', () => this.calls.size(this.descriptor));
  }

  close(): Promise<void> {
    this.openPages?.close();
    this.closing ??= this.closeWhenIdle();
    return this.closing;
  }

  private async closeWhenIdle(): Promise<void> {
    if (this.underWay > 0) {
      await new Promise<void>((resolve) => {
        this.idle = resolve;
      });
    }
    try {
      await this.calls.close(this.descriptor);
    } catch (thrown) {
      throw fileSystemError('close', this.path, thrown);
    }
  }

  private async run<T>(action: string, operation: () => Promise<T>): Promise<T> {
    if (this.closing !== undefined) {
      throw new FileSystemError('closed', this.path, `cannot ${action} ${this.path}: it was closed`);
    }
    this.underWay += 1;
    try {
      return await operation();
    } catch (thrown) {
      throw fileSystemError(action, this.path, thrown);
    } finally {
      this.underWay -= 1;
      if (this.underWay === 0) this.idle?.();
    }
  }
}
