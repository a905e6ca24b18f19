/**
 * Refuses a wait for a signal that an earlier wait would take from it. A `waitFor` that has lost a `Promise.race` stays open, so the job
 * would otherwise never continue. Waits that begin together, as in `Promise.all`, take one signal each.
 */
import { InvalidOptionError } from '@ottla/client-core';
import type { Call } from './calls.ts';

export class OpenWaits {
  /** `outcomes` is the number of outcomes that the handler had got when the wait began. */
  readonly #byName = new Map<string, { readonly signals: readonly string[]; readonly outcomes: number }>();
  #outcomes = 0;

  /** Throws an `InvalidOptionError`. */
  begin(call: Call): void {
    if (call.kind !== 'waitFor') return;
    const { signals = [] } = call;
    for (const [name, open] of this.#byName) {
      const shared = open.outcomes < this.#outcomes ? signals.find((one) => open.signals.includes(one)) : undefined;
      if (shared !== undefined)
        throw new InvalidOptionError(
          `the earlier call ${name} still waits for the signal ${shared}, and would take it; to limit a wait, pass its option timeout instead of using Promise.race`,
        );
    }
    this.#byName.set(call.name, { signals, outcomes: this.#outcomes });
  }

  /** The handler gets the outcome of this call. */
  end({ name }: Call): void {
    this.#byName.delete(name);
    this.#outcomes += 1;
  }
}
