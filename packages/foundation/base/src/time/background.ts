/**
 * Long work on the event loop, such as compaction or a loop over all logs. All such work of a node shares one short slice of each
 * turn, so a request waits no longer for ten jobs than for one. Jobs that find the slice used up continue in the order of their arrival.
 */
import { backgroundShare, backgroundSliceMs, backgroundStepsPerTurnMax } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { Timers } from '../ports/timers.ts';

export interface BackgroundPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

/** The timers stand for the event loop of a node, so its parts share a slice without any wiring. */
const backgrounds = new WeakMap<Timers, Background>();

/**
 * Await this before each step of long work. A step should take well under a millisecond.
 *
 * @example
 * for (const log of logs) {
 *   await backgroundStep(platform);
 *   inspect(log);
 * }
 */
export function backgroundStep(ports: BackgroundPorts): Promise<void> | undefined {
  let background = backgrounds.get(ports.timers);
  if (background === undefined) {
    background = new Background(ports);
    backgrounds.set(ports.timers, background);
  }
  return background.step();
}

interface Slice {
  readonly endMs: number;
  steps: number;
}

class Background {
  readonly #clock: BackgroundPorts['clock'];
  readonly #timers: Timers;
  readonly #waiting: (() => void)[] = [];
  /** The slice of the current turn of the event loop. Jobs wait only while there is one. */
  #slice: Slice | undefined;

  constructor({ clock, timers }: BackgroundPorts) {
    this.#clock = clock;
    this.#timers = timers;
  }

  step(): Promise<void> | undefined {
    if (this.#takeStep(this.#slice ?? this.#beginSlice(backgroundSliceMs))) return undefined;
    return new Promise((resolve) => void this.#waiting.push(resolve));
  }

  /** The first step is always granted, so that each turn makes progress. */
  #takeStep(slice: Slice): boolean {
    slice.steps += 1;
    return slice.steps === 1 || (slice.steps <= backgroundStepsPerTurnMax && this.#clock.monotonicMs() < slice.endMs);
  }

  #beginSlice(lengthMs: number): Slice {
    const slice = { endMs: this.#clock.monotonicMs() + lengthMs, steps: 0 };
    this.#slice = slice;
    this.#timers.soon(() => {
      this.#slice = undefined;
      if (this.#waiting.length === 0) return;
      const foregroundMs = this.#clock.monotonicMs() - slice.endMs;
      this.#resume(this.#beginSlice(Math.max(backgroundSliceMs, foregroundMs * backgroundShare)));
    });
    return slice;
  }

  /** Resumes the waiting jobs one at a time, because the duration of a step is known only after its promise callbacks have run. */
  #resume(slice: Slice): void {
    if (this.#slice !== slice || this.#waiting.length === 0 || !this.#takeStep(slice)) return;
    this.#waiting.shift()?.();
    void Promise.resolve().then(() => this.#timers.next(() => this.#resume(slice)));
  }
}
