/** Repeats a step towards an aim, for example while replicas are copied. */
import { type AbortOptions, abortable, type ClientPlatform, wait } from '@ottla/client-core';
import { isTransient } from '../error-kinds.ts';
import { moveFailuresMsMax, movePollMs } from '../limits.ts';

export interface RepeatOptions extends AbortOptions {
  /** Gets the error of a step that will be repeated. */
  readonly failed?: (error: unknown) => void;
}

/**
 * Resolves when a step returns true. A step with a transient error is reported and repeated, even if it may have taken
 * effect: each step must compute what is left.
 */
export async function untilReached(
  { clock, timers }: Pick<ClientPlatform, 'clock' | 'timers'>,
  step: () => Promise<boolean>,
  { signal, failed }: RepeatOptions,
): Promise<void> {
  let failingSinceMs: number | undefined;
  for (;;) {
    signal?.throwIfAborted();
    try {
      if (await step()) return;
      failingSinceMs = undefined;
    } catch (error) {
      signal?.throwIfAborted();
      failingSinceMs ??= clock.monotonicMs();
      if (!isTransient(error) || clock.monotonicMs() - failingSinceMs >= moveFailuresMsMax) throw error;
      failed?.(error);
    }
    await abortable(signal, () => wait(timers, movePollMs, signal));
  }
}
