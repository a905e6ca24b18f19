/** An abort signal that follows other signals and can remove its listeners from them. */
import { abortController } from '../calls/many-listeners.ts';

export class Stop {
  readonly #own = abortController();
  readonly #sources: readonly AbortSignal[];
  readonly #follow = (event: Event): void => this.abort((event.target as AbortSignal).reason);

  constructor(sources: readonly (AbortSignal | undefined)[]) {
    this.#sources = sources.filter((source) => source !== undefined);
    for (const source of this.#sources) {
      if (source.aborted) this.abort(source.reason);
      // oxlint-disable-next-line ottla/contained-callbacks -- `abort` does not throw the errors of its listeners
      else source.addEventListener('abort', this.#follow, { once: true });
    }
  }

  get signal(): AbortSignal {
    return this.#own.signal;
  }

  abort(reason: unknown): void {
    this.#own.abort(reason);
  }

  /** Removes the listeners. */
  release(): void {
    for (const source of this.#sources) source.removeEventListener('abort', this.#follow);
  }
}
