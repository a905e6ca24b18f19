/** The calls of a handler that have not given it their outcome yet. It does no I/O. */
import { InvalidOptionError } from '@ottla/client-core';
import type { Call } from './calls.ts';

export class OpenCalls {
  readonly #names = new Set<string>();
  /** `outcomes` is the number of outcomes that the handler had got when the wait began. */
  readonly #waits = new Map<string, { readonly signals: readonly string[]; readonly outcomes: number }>();
  #outcomes = 0;

  /** The name of the oldest one. */
  get first(): string | undefined {
    const [name] = this.#names;
    return name;
  }

  /** In the order of the calls. */
  get names(): string[] {
    return [...this.#names];
  }

  get size(): number {
    return this.#names.size;
  }

  /** Throws an `InvalidOptionError`. */
  begin(call: Call): void {
    if (call.kind === 'waitFor') this.#beginWait(call.name, call.signals ?? []);
    this.#names.add(call.name);
  }

  /** The handler gets the outcome of this call. */
  end({ name }: Call): void {
    this.#names.delete(name);
    this.#waits.delete(name);
    this.#outcomes += 1;
  }

  /**
   * A `waitFor` that has lost a `Promise.race` stays open, and would take the signal of a later one, so the job would never continue.
   * Waits that begin together, as in `Promise.all`, take one signal each.
   */
  #beginWait(name: string, signals: readonly string[]): void {
    for (const [earlier, open] of this.#waits) {
      const shared = open.outcomes < this.#outcomes ? signals.find((one) => open.signals.includes(one)) : undefined;
      if (shared !== undefined)
        throw new InvalidOptionError(
          `the earlier call ${earlier} still waits for the signal ${shared}, and would take it; to limit a wait, pass its option timeout instead of using Promise.race`,
        );
    }
    this.#waits.set(name, { signals, outcomes: this.#outcomes });
  }
}
