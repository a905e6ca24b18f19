/** Makes a partition wait while a deserializer loads something for its next record, such as a schema. */
import type { Timer } from '@ottla/base';
import { type ClientPlatform, type ClientSettings, detach, errorOfLoad, retryPauseMs } from '@ottla/client-core';
import type { PartitionState } from '../fetching/partition-state.ts';

export class DeserializerLoads {
  readonly #platform: ClientPlatform;
  readonly #settings: ClientSettings;
  readonly #changed: () => void;
  readonly #pauses = new Set<Timer>();
  #isClosed = false;

  /** `changed`: a partition can be tried again. */
  constructor(platform: ClientPlatform, settings: ClientSettings, changed: () => void) {
    this.#platform = platform;
    this.#settings = settings;
    this.#changed = changed;
  }

  /** No record is taken from the partition until the load has ended, and after a failure until a pause is over. */
  wait(state: PartitionState, offset: number, loading: Promise<void>): void {
    state.loading = loading;
    const resume = (): void => {
      if (state.loading === loading) state.loading = undefined;
      this.#changed();
    };
    detach(
      this.#platform.timers,
      loading.then(
        () => {
          if (state.loading !== loading) return;
          state.loadFault = undefined;
          state.loadedCount = state.loadedOffset === offset ? state.loadedCount + 1 : 1;
          state.loadedOffset = offset;
          resume();
        },
        (thrown: unknown) => {
          if (state.loading === loading && !this.#isClosed) this.#failed(state, thrown, resume);
        },
      ),
    );
  }

  close(): void {
    this.#isClosed = true;
    for (const pause of this.#pauses) pause.cancel();
  }

  #failed(state: PartitionState, thrown: unknown, resume: () => void): void {
    const { clock, timers, logger } = this.#platform;
    const { topic, partition, loadFault } = state;
    const error = errorOfLoad(thrown, topic);
    const attempts = (loadFault?.attempts ?? 0) + 1;
    const sinceMs = loadFault?.sinceMs ?? clock.monotonicMs();
    state.loadFault = { sinceMs, reason: error.message, nodeIds: [], attempts };
    if (!error.retriable) {
      state.problem ??= error;
      this.#changed();
    } else if (attempts === 1) logger.warn('consumer.deserializer.waiting', { topic, partition, error: error.message });
    const pause = timers.after(retryPauseMs({ settings: this.#settings, platform: this.#platform }, attempts), () => {
      this.#pauses.delete(pause);
      resume();
    });
    this.#pauses.add(pause);
  }
}
