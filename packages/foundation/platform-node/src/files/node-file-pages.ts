/** The cached pages of an open file, as the port defines them, and their way to a socket. */
import fs from 'node:fs';
import type { FilePages, FileVersion } from '@ottla/base';
import { type LinuxCalls, linuxCalls } from './linux-calls.ts';

/**
 * The file systems that use the page cache and keep the times of files on this machine, by their magic numbers. On XFS, even
 * a read of cached pages waits for a running write of the file. An overlay may lie on XFS.
 */
const fileSystems: ReadonlyMap<number, { readonly name: string; readonly readsWaitForWrites: boolean }> = new Map([
  [0xef53, { name: 'ext4', readsWaitForWrites: false }],
  [0x5846_5342, { name: 'XFS', readsWaitForWrites: true }],
  [0x9123_683e, { name: 'Btrfs', readsWaitForWrites: false }],
  [0x0102_1994, { name: 'tmpfs', readsWaitForWrites: false }],
  [0x794c_7630, { name: 'overlayfs', readsWaitForWrites: true }],
]);

/** The running writes and truncations of this process that reads would wait for, by the number of the file. */
const runningChanges = new Map<number, number>();

/** A mapping starts at a multiple of this and is twice as long. It takes addresses, but no memory. */
const mappedStepBytes = 16 * 1024 * 1024;

/** Implements `FileSystem.whyNoPages`. */
export async function whyNoPages(directory: string): Promise<string | undefined> {
  const calls = linuxCalls();
  if (typeof calls === 'string') return calls;
  const { type } = await fs.promises.statfs(directory).catch(() => ({ type: 0 }));
  if (fileSystems.has(type >>> 0)) return undefined;
  return `the file system of ${directory} is none of ${Array.from(fileSystems.values(), ({ name }) => name).join(', ')}`;
}

export class NodeFilePages implements FilePages {
  readonly #calls: LinuxCalls;
  /** The key in `runningChanges`, if reads wait for writes. */
  readonly #changeKey: number | undefined;
  /** Undefined when the file is closed, because the next opened file gets the same number. */
  #descriptor: number | undefined;
  /** The mapping through which the system reports the cached pages, or -1. It is kept, because mapping costs more than the query. */
  #mappedAddress = -1;
  #mappedStart = 0;

  constructor(calls: LinuxCalls, descriptor: number) {
    this.#calls = calls;
    this.#descriptor = descriptor;
    const waits = fileSystems.get(calls.fileSystemOf(descriptor))?.readsWaitForWrites ?? true;
    this.#changeKey = waits ? calls.version(descriptor)?.file : undefined;
    calls.keepAccessTime(descriptor);
  }

  version(): FileVersion | undefined {
    return this.#descriptor === undefined ? undefined : this.#calls.version(this.#descriptor);
  }

  cachedBytes(position: number, length: number): number {
    if (this.#descriptor === undefined || (this.#changeKey !== undefined && runningChanges.has(this.#changeKey)))
      return 0;
    const start = position - (position % mappedStepBytes);
    if (start !== this.#mappedStart || this.#mappedAddress === -1) {
      this.#unmap();
      this.#mappedStart = start;
      this.#mappedAddress = this.#calls.map(this.#descriptor, start, 2 * mappedStepBytes);
      if (this.#mappedAddress === -1) return 0;
    }
    return this.#calls.cachedBytes(this.#mappedAddress + position - start, Math.min(length, mappedStepBytes));
  }

  read(target: Uint8Array, position: number): number {
    try {
      return this.#descriptor === undefined ? 0 : fs.readSync(this.#descriptor, target, 0, target.length, position);
    } catch {
      // The caller then reads through the file, which reports the error.
      return 0;
    }
  }

  /** Like `LinuxCalls.sendfile`, for bytes that `cachedBytes` has just reported and a socket that does not block. */
  sendTo(socket: number, position: number, length: number): number {
    return this.#descriptor === undefined ? -1 : this.#calls.sendfile(socket, this.#descriptor, position, length);
  }

  /** A write or truncation of this file has begun. */
  changing(change: Promise<void>): Promise<void> {
    const file = this.#changeKey;
    if (file === undefined) return change;
    runningChanges.set(file, (runningChanges.get(file) ?? 0) + 1);
    return change.finally(() => {
      const left = (runningChanges.get(file) ?? 1) - 1;
      if (left === 0) runningChanges.delete(file);
      else runningChanges.set(file, left);
    });
  }

  close(): void {
    this.#descriptor = undefined;
    this.#unmap();
  }

  #unmap(): void {
    if (this.#mappedAddress !== -1) this.#calls.unmap(this.#mappedAddress, 2 * mappedStepBytes);
    this.#mappedAddress = -1;
  }
}
