/** Notices that a child process hangs, as in an endless loop or after SIGSTOP. */
import type { Timer, Timers } from '@ottla/base';
import { httpProbeIntervalMs, httpSilenceMsMax } from './limits.ts';

interface Watched {
  /** Makes the process send a message. */
  readonly probe: () => void;
  readonly onHung: () => void;
}

/** It counts probes and reads no clock, so a pause of the whole machine does not count as silence of the process. */
export class ProcessWatchdog {
  readonly #timers: Timers;
  readonly #watched: Watched;
  #missedPings = 0;
  #timer: Timer;

  constructor(timers: Timers, watched: Watched) {
    this.#timers = timers;
    this.#watched = watched;
    this.#timer = this.#arm();
  }

  heard(): void {
    this.#missedPings = 0;
  }

  stop(): void {
    this.#timer.cancel();
  }

  #arm(): Timer {
    return this.#timers.after(httpProbeIntervalMs, () => {
      if (this.#missedPings * httpProbeIntervalMs >= httpSilenceMsMax) {
        this.#watched.onHung();
        return;
      }
      this.#missedPings += 1;
      this.#watched.probe();
      this.#timer = this.#arm();
    });
  }
}
