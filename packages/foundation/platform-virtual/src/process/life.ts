/**
 * Controls one simulated process. After its end, its promises never settle and its timers do not fire. So the code of a killed process has
 * no effect and needs no checks of its own.
 */
import { isError, type Timers } from '@ottla/base';

/** One process, from its start to its end. */
export class Life {
  #ended = false;
  #isPaused = false;
  /** The events of a paused process, in their order. */
  #held: (() => void)[] = [];
  /** Closes each of the things that the process has open. */
  readonly #owned = new Set<() => Promise<void>>();

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether events wait, because the process is paused or has just continued. */
  get isHolding(): boolean {
    return this.#isPaused || this.#held.length > 0;
  }

  end(): void {
    this.#ended = true;
    this.#held = [];
  }

  /** Registers a file, listener or the like that the process opens. Returns a function that closes it once; otherwise `release` does. */
  owns<Opened>(opening: Promise<Opened>, close: (opened: Opened) => Promise<void>): () => Promise<void> {
    let closing: Promise<void> | undefined;
    const closeOnce = (): Promise<void> => {
      closing ??= opening.then(close).finally(() => this.#owned.delete(closeOnce));
      return closing;
    };
    this.#owned.add(closeOnce);
    opening.catch(() => this.#owned.delete(closeOnce));
    return closeOnce;
  }

  /** After the end: closes what the process has left open, as an operating system does. */
  async release(): Promise<void> {
    await Promise.allSettled([...this.#owned].map((close) => close()));
  }

  /** Stops the process like SIGSTOP: its events wait. */
  pause(): void {
    this.#isPaused = true;
  }

  /** Continues like SIGCONT. Each waiting event gets a turn of its own. */
  resume(timers: Pick<Timers, 'after'>): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#handleNext(timers);
  }

  /** Handles an event of the process: now, or after a pause, or never after the end. */
  run(event: () => void): void {
    if (this.#ended) return;
    if (this.isHolding) this.#held.push(event);
    else event();
  }

  /** Settles like `work`, unless the process has ended. */
  guard<Value>(work: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      work.then(
        (value) => {
          this.run(() => {
            resolve(value);
          });
        },
        (reason: unknown) => {
          this.run(() => {
            reject(isError(reason) ? reason : new Error(String(reason)));
          });
        },
      );
    });
  }

  /** Wraps a function so that it does nothing after the end. */
  call<Arguments extends readonly unknown[]>(work: (...args: Arguments) => void): (...args: Arguments) => void {
    return (...args) => {
      this.run(() => {
        work(...args);
      });
    };
  }

  timers(timers: Timers): Timers {
    return {
      after: (delayMs, fire) => {
        // A timer that became due during a pause can still be cancelled by an event that waits before it, as in Node.
        let isCancelled = false;
        const fireUnlessCancelled = (): void => {
          if (!isCancelled) fire();
        };
        const timer = timers.after(delayMs, this.call(fireUnlessCancelled));
        return {
          cancel: () => {
            isCancelled = true;
            timer.cancel();
          },
        };
      },
      soon: (task) => {
        timers.soon(this.call(task));
      },
      next: (task) => {
        timers.next(this.call(task));
      },
    };
  }

  #handleNext(timers: Pick<Timers, 'after'>): void {
    timers.after(0, () => {
      if (this.#isPaused) return;
      // The event stays in the queue meanwhile, so that new ones line up behind it.
      this.#held[0]?.();
      this.#held.shift();
      if (this.#held.length > 0) this.#handleNext(timers);
    });
  }
}
