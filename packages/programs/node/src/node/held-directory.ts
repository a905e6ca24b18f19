/**
 * Decides when a locked directory is checked. Only writes cause checks, so an idle node sleeps.
 *
 *   idle ── a write, which waits for a check ──▶ busy ── an interval with writes: a check that nothing waits for ──▶ busy
 *                                                busy ── an interval without writes ──▶ idle
 */
import { type DirectoryLock, FileSystemError, type Timer, type Timers } from '@ottla/base';
import { directoryCheckMs } from '../limits.ts';

export class HeldDirectory {
  readonly path: string;
  readonly #lock: DirectoryLock;
  readonly #timers: Timers;
  readonly #onLoss: (error: Error) => void;
  /** Set while the state is `busy`. */
  #interval: Timer | undefined;
  #hasUncheckedWrites = false;
  #checking: Promise<void> | undefined;
  /** The error that reports the loss of the directory. It is never reset. */
  #loss: FileSystemError | undefined;
  #isReleased = false;

  constructor(path: string, lock: DirectoryLock, timers: Timers, onLoss: (error: Error) => void) {
    this.path = path;
    this.#lock = lock;
    this.#timers = timers;
    this.#onLoss = onLoss;
  }

  /** Returns the check that a write must wait for; undefined if it need not wait. Rejects if the directory is lost. */
  admitWrite(): Promise<void> | undefined {
    if (this.#loss !== undefined) return Promise.reject(this.#loss);
    if (this.#interval === undefined) return this.check().then(() => this.#startInterval());
    this.#hasUncheckedWrites = true;
    return undefined;
  }

  /** Rejects if the directory is lost. */
  async check(): Promise<void> {
    await this.#refresh();
    if (this.#loss !== undefined) throw this.#loss;
  }

  /** Does nothing for a lost directory, which may belong to another node now. */
  markStopping(): void {
    if (this.#loss === undefined) this.#lock.markStopping?.();
  }

  release(): Promise<void> {
    this.#isReleased = true;
    this.#interval?.cancel();
    return this.#lock.release();
  }

  #startInterval(): void {
    if (this.#isReleased) return;
    this.#interval ??= this.#timers.after(directoryCheckMs, () => {
      this.#interval = undefined;
      if (!this.#hasUncheckedWrites) return;
      this.#hasUncheckedWrites = false;
      this.#startInterval();
      void this.#refresh();
    });
  }

  async #refresh(): Promise<void> {
    this.#checking ??= this.#lock.isLost?.().then((isLost) => {
      this.#checking = undefined;
      if (!isLost || this.#isReleased || this.#loss !== undefined) return;
      const message = `the directory ${this.path} was deleted, replaced or taken by another process while the node was running`;
      this.#loss = new FileSystemError('io', this.path, message);
      this.#onLoss(this.#loss);
    });
    await this.#checking;
  }
}
