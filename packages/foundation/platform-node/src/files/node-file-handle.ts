/**
 * An open file with a raw file descriptor. `close` waits for running calls. The number of a closed descriptor is reused
 * immediately, so a late write would go to another file.
 */
import { getSystemErrorName } from 'node:util';
import { type FileHandle, type FileMode, FileSystemError, fileSystemError } from '@ottla/base';
import { type CallKind, fileScheduler } from './file-scheduler.ts';
import type { GatheredWrites } from './gathered-writes.ts';
import { linuxCalls } from './linux-calls.ts';
import { NodeFilePages } from './node-file-pages.ts';
import type { SystemCalls } from './system-calls.ts';
import { readFully, without, writeFully } from './transfer.ts';

/** Errors of a `WriteList` that reveal nothing about the file. Others count, because a file system may report them only once. */
const listErrors: ReadonlySet<string> = new Set(['EAGAIN', 'EINTR', 'EINVAL', 'ENOTSUP']);

/** How a file is written. */
export interface WriteWay {
  readonly mode: FileMode;
  /** Whether the system has synced each write when it returns. */
  readonly syncsWrites: boolean;
  /** Undefined if each write is handed over alone. */
  readonly gathered: GatheredWrites | undefined;
  /** Without them, the file has no `pages`. */
  readonly allowsNativeCalls: boolean;
}

/**
 * States: open → closing (no new calls, running ones end) → closed. After a failed sync, every later write and sync
 * fails with the same error.
 */
export class NodeFileHandle implements FileHandle {
  readonly path: string;
  private readonly calls: SystemCalls;
  private readonly descriptor: number;
  private readonly way: WriteWay;
  private underWay = 0;
  private openPages: NodeFilePages | undefined;
  private closing: Promise<void> | undefined;
  private idle: (() => void) | undefined;
  private untrusted: FileSystemError | undefined;

  constructor(calls: SystemCalls, path: string, descriptor: number, way: WriteWay) {
    this.way = way;
    this.calls = calls;
    this.path = path;
    this.descriptor = descriptor;
  }

  get pages(): NodeFilePages | undefined {
    if (!this.way.allowsNativeCalls) return undefined;
    const calls = linuxCalls();
    if (typeof calls !== 'string' && this.closing === undefined)
      this.openPages ??= new NodeFilePages(calls, this.descriptor);
    return this.openPages;
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.run('read', 'reads', () => readFully(this.calls, this.descriptor, target, position));
  }

  write(chunks: readonly Uint8Array[], position: number): Promise<void> {
    if (this.untrusted !== undefined) return Promise.reject(this.untrusted);
    if (this.way.mode === 'synced') fileScheduler.reserveThread();
    const writing =
      this.writeGathered(chunks, position) ??
      this.run('write to', 'foreground', () => writeFully(this.calls, this.descriptor, chunks, position));
    return this.openPages?.changing(writing) ?? writing;
  }

  /**
   * If the kernel cannot write a page, it drops it and reports the error once. A second sync would succeed although the
   * data is lost.
   */
  async sync(): Promise<void> {
    if (this.untrusted !== undefined) throw this.untrusted;
    if (this.way.syncsWrites && this.closing === undefined) return;
    try {
      await this.run('sync', this.way.mode === 'synced' ? 'foreground' : 'syncs', () =>
        this.calls.syncData(this.descriptor),
      );
    } catch (thrown) {
      const failure = fileSystemError('sync', this.path, thrown);
      if (failure.code !== 'closed') this.untrusted = failure;
      throw failure;
    }
  }

  truncate(size: number): Promise<void> {
    const truncating = this.run('truncate', 'names', () => this.calls.truncate(this.descriptor, size));
    return this.openPages?.changing(truncating) ?? truncating;
  }

  size(): Promise<number> {
    return this.run('read the size of', 'reads', () => this.calls.size(this.descriptor));
  }

  close(): Promise<void> {
    this.openPages?.close();
    this.closing ??= this.closeWhenIdle();
    return this.closing;
  }

  /** Undefined if the write must be handed over alone. */
  private writeGathered(chunks: readonly Uint8Array[], position: number): Promise<void> | undefined {
    const { descriptor } = this;
    const { gathered } = this.way;
    let bytes = 0;
    for (const chunk of chunks) bytes += chunk.length;
    if (gathered?.takes(chunks.length, bytes) !== true || this.closing !== undefined) return undefined;
    this.underWay += 1;
    return new Promise((resolve, reject) => {
      const done = (): void => {
        this.ended();
        resolve();
      };
      const failed = (thrown: unknown): void => {
        this.ended();
        reject(fileSystemError('write to', this.path, thrown));
      };
      const ended = (count: number): void => {
        const code = count < 0 ? getSystemErrorName(count) : undefined;
        const written = Math.max(0, count);
        if (count === bytes) done();
        else if (code !== undefined && !listErrors.has(code)) failed(Object.assign(new Error(code), { code }));
        else writeFully(this.calls, descriptor, without(chunks, written), position + written).then(done, failed);
      };
      gathered.add({ descriptor, chunks, position, bytes, ended });
    });
  }

  private ended(): void {
    this.underWay -= 1;
    if (this.underWay === 0) this.idle?.();
  }

  private async closeWhenIdle(): Promise<void> {
    if (this.underWay > 0) {
      await new Promise<void>((resolve) => {
        this.idle = resolve;
      });
    }
    try {
      await fileScheduler.run(this.way.mode === 'read' ? 'reads' : 'names', () => this.calls.close(this.descriptor));
    } catch (thrown) {
      throw fileSystemError('close', this.path, thrown);
    }
  }

  private async run<T>(action: string, kind: CallKind | 'foreground', operation: () => Promise<T>): Promise<T> {
    if (this.closing !== undefined) {
      throw new FileSystemError('closed', this.path, `cannot ${action} ${this.path}: it was closed`);
    }
    this.underWay += 1;
    try {
      return await (kind === 'foreground' ? operation() : fileScheduler.run(kind, operation));
    } catch (thrown) {
      throw fileSystemError(action, this.path, thrown);
    } finally {
      this.ended();
    }
  }
}
