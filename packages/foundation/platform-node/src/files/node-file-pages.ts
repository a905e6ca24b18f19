/** The cached pages of an open file, as the port defines them, and their way to a socket. */
import fs from 'node:fs';
import type { FilePages, FileVersion } from '@ottla/base';
import type { LinuxCalls } from './linux-calls.ts';

export class NodeFilePages implements FilePages {
  readonly #calls: LinuxCalls;
  /** Undefined when the file is closed, because the next opened file gets the same number. */
  #descriptor: number | undefined;

  constructor(calls: LinuxCalls, descriptor: number) {
    this.#calls = calls;
    this.#descriptor = descriptor;
    calls.keepAccessTime(descriptor);
  }

  version(): FileVersion | undefined {
    return this.#descriptor === undefined ? undefined : this.#calls.version(this.#descriptor);
  }

  read(target: Uint8Array, position: number): number {
    const length = this.cachedBytes(position, target.length);
    if (this.#descriptor === undefined || length === 0) return 0;
    try {
      return fs.readSync(this.#descriptor, target, 0, length, position);
    } catch {
      // The caller then reads through the file, which reports the error.
      return 0;
    }
  }

  /** How many bytes from `position` on are in memory without a gap; at most `length`. */
  cachedBytes(position: number, length: number): number {
    return this.#descriptor === undefined ? 0 : this.#calls.cachedBytes(this.#descriptor, position, length);
  }

  /** Sends bytes that `cachedBytes` has just reported to a socket that does not block. Returns how many it took. */
  sendTo(socket: number, position: number, length: number): number {
    return this.#descriptor === undefined ? 0 : this.#calls.sendfile(socket, this.#descriptor, position, length);
  }

  close(): void {
    this.#descriptor = undefined;
  }
}
