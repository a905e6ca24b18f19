/**
 * Searches for an order of calls in which every response is right, and no call comes before one that had ended when it
 * began. This is the algorithm of Wing and Gong with the cache of Lowe ("Testing for linearizability", 2016): the
 * search skips a set of completed calls that has already led to the same state. A call that matches and changes nothing
 * is completed at once, without loss of other solutions. A call without a response may be completed at any time after
 * its start, or never.
 *
 * The calls that are probably next are tried first (`hint`), so a valid history needs almost no search. The order of
 * the attempts does not change the result.
 *
 * A guess is a write whose response and value no client has seen. If one delete among 23 such writes has happened, each wrong guess
 * is followed by all subsets of the other 22. So `search` first allows only a few guesses between two responses.
 */
import { guessesPerGapMax } from '../../limits.ts';
import type { KeyCall } from './key-call.ts';
import type { KeyModel, ModelState } from './key-model.ts';

export type SearchResult =
  | { readonly kind: 'linearizable' }
  /** `stuck`: the number of a call that could not be completed at the point where the search got furthest. */
  | { readonly kind: 'illegal'; readonly stuck: number }
  | { readonly kind: 'undecided' };

export interface SearchOptions {
  /** All calls of the history. The search uses only those in `numbers`. */
  readonly calls: readonly KeyCall[];
  /** In the order of their starts. */
  readonly numbers: readonly number[];
  readonly model: KeyModel;
  /** Calls with a lower value are tried first. Infinite for a guess. */
  readonly hint: (number: number) => number;
  /** States that may be stored. Above: undecided. */
  readonly statesMax: number;
}

interface Frame {
  readonly state: ModelState;
  /** The calls that were completed between the previous frame and this one. */
  readonly done: readonly number[];
  /** The guesses since the last call with a response. */
  readonly guesses: number;
  readonly candidates: readonly number[];
  next: number;
}

/** An order is valid whichever round finds it. Only the last round tries every order, so only it can show that there is none. */
export function search(options: SearchOptions): SearchResult {
  for (const guessesMax of guessesPerGapMax)
    if (new Round(options, guessesMax).run().kind === 'linearizable') return { kind: 'linearizable' };
  return new Round(options, Number.POSITIVE_INFINITY).run();
}

class Round {
  readonly #options: SearchOptions;
  readonly #guessesMax: number;
  readonly #withResponse: readonly number[];
  readonly #withoutResponse: readonly number[];
  readonly #completedCalls = new Set<number>();
  readonly #visitedStates = new Set<string>();
  readonly #frames: Frame[] = [];
  /** An index into `#withResponse`. All calls before it are completed, which means that they have their position in the order. */
  #firstOpen = 0;
  #furthest = -1;
  #stuck = -1;

  constructor(options: SearchOptions, guessesMax: number) {
    const { calls, numbers } = options;
    this.#options = options;
    this.#guessesMax = guessesMax;
    this.#withResponse = numbers.filter((number) => calls[number]?.returned !== undefined);
    this.#withoutResponse = numbers.filter((number) => calls[number]?.returned === undefined);
  }

  run(): SearchResult {
    this.#enter(new Map(), [], 0);
    for (let frame = this.#frames.at(-1); frame !== undefined; frame = this.#frames.at(-1)) {
      if (this.#firstOpen >= this.#withResponse.length) return { kind: 'linearizable' };
      const number = frame.candidates[frame.next];
      frame.next += 1;
      if (number === undefined) this.#leave(frame);
      else this.#tryNext(frame, number);
      if (this.#visitedStates.size > this.#options.statesMax) return { kind: 'undecided' };
    }
    return { kind: 'illegal', stuck: this.#stuck };
  }

  #tryNext(frame: Frame, number: number): void {
    const guesses = frame.guesses + (Number.isFinite(this.#options.hint(number)) ? 0 : 1);
    if (guesses > this.#guessesMax) return;
    const after = this.#options.model.after(frame.state, number);
    // A call without a response that changes nothing now can also happen later or never.
    if (after === undefined || after === frame.state) return;
    this.#mark(number);
    this.#enter(after, [number], guesses);
  }

  /** Continues from a state, unless the search has done so before. */
  #enter(state: ModelState, done: number[], guesses: number): void {
    for (let idle = this.#nextNoOpCall(state); idle !== undefined; idle = this.#nextNoOpCall(state)) {
      this.#mark(idle);
      done.push(idle);
    }
    const key = this.#keyOf(state);
    if (this.#visitedStates.has(key)) {
      this.#unmark(done);
      return;
    }
    this.#visitedStates.add(key);
    this.#noteProgress();
    const hasResponse = done.some((number) => this.#options.calls[number]?.returned !== undefined);
    this.#frames.push({ state, done, guesses: hasResponse ? 0 : guesses, candidates: this.#candidates(), next: 0 });
  }

  #leave({ done }: Frame): void {
    this.#frames.pop();
    this.#unmark(done);
  }

  #mark(number: number): void {
    this.#completedCalls.add(number);
    while (
      this.#firstOpen < this.#withResponse.length &&
      this.#completedCalls.has(this.#withResponse[this.#firstOpen] ?? -1)
    )
      this.#firstOpen += 1;
  }

  #unmark(numbers: readonly number[]): void {
    for (const number of numbers) this.#completedCalls.delete(number);
    this.#firstOpen = this.#withResponse.findIndex((number) => !this.#completedCalls.has(number));
    if (this.#firstOpen < 0) this.#firstOpen = this.#withResponse.length;
  }

  /** A call with a response that can come next, matches, and changes nothing. */
  #nextNoOpCall(state: ModelState): number | undefined {
    return this.#nextWithResponse().find((number) => this.#options.model.after(state, number) === state);
  }

  #candidates(): readonly number[] {
    const { calls, hint } = this.#options;
    const next = this.#nextWithResponse();
    const endsAt = Math.min(...next.map((number) => calls[number]?.returned?.at ?? Number.POSITIVE_INFINITY));
    const open = this.#withoutResponse.filter(
      (number) => !this.#completedCalls.has(number) && (calls[number]?.calledAt ?? 0) <= endsAt,
    );
    // Of the guesses, the latest most likely explains a response.
    return [...next, ...open].sort((one, other) => hint(one) - hint(other) || other - one);
  }

  /** The calls with a response that began before the end of every uncompleted one. */
  #nextWithResponse(): number[] {
    const { calls } = this.#options;
    const next: number[] = [];
    let endsAt = Number.POSITIVE_INFINITY;
    for (let at = this.#firstOpen; at < this.#withResponse.length; at += 1) {
      const number = this.#withResponse[at] ?? -1;
      const call = calls[number];
      if (call === undefined || call.calledAt > endsAt) break;
      if (this.#completedCalls.has(number)) continue;
      next.push(number);
      endsAt = Math.min(endsAt, call.returned?.at ?? Number.POSITIVE_INFINITY);
    }
    return next.filter((number) => (calls[number]?.calledAt ?? 0) <= endsAt);
  }

  /** The completed calls and the resulting state, exactly and not as a hash. */
  #keyOf(state: ModelState): string {
    const beyond: number[] = [];
    for (const number of this.#completedCalls) {
      const isBefore = number < (this.#withResponse[this.#firstOpen] ?? Number.POSITIVE_INFINITY);
      if (!isBefore || this.#options.calls[number]?.returned === undefined) beyond.push(number);
    }
    beyond.sort((one, other) => one - other);
    const keys = [...state].map(([path, { writer, version, creator }]) => `${path} ${writer} ${version} ${creator}`);
    return `${this.#firstOpen}|${beyond.join(' ')}|${keys.sort().join('|')}`;
  }

  #noteProgress(): void {
    if (this.#firstOpen <= this.#furthest) return;
    this.#furthest = this.#firstOpen;
    this.#stuck = this.#withResponse[this.#firstOpen] ?? -1;
  }
}
