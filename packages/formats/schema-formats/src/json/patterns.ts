/** Users' regular expressions. Only RE2 runs them, because its time is linear in the text. */
import { RE2JS } from 're2js';
import { attempt } from '../attempt.ts';
import type { Budget } from '../budget.ts';
import { patternLengthMax } from '../limits.ts';

export class Patterns {
  readonly #compiled = new Map<string, RE2JS | undefined>();
  readonly #budget: Budget;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Accepts the syntax of JavaScript and of RE2, which is close to Java's. */
  isValid(pattern: string): boolean {
    return (attempt(() => new RegExp(pattern)) ?? this.#compile(pattern)) !== undefined;
  }

  /** A pattern that RE2 cannot run, such as a lookahead, counts as matching. */
  matches(pattern: string, name: string): boolean {
    const compiled = this.#compile(pattern);
    this.#budget.spend(1 + Math.floor(((compiled?.programSize() ?? 0) * name.length) / 64));
    return compiled?.matcher(name).find() ?? true;
  }

  #compile(pattern: string): RE2JS | undefined {
    if (this.#compiled.has(pattern) || pattern.length > patternLengthMax) return this.#compiled.get(pattern);
    // The callers decide what a pattern without a program means.
    const compiled = attempt(() => RE2JS.compile(RE2JS.translateRegExp(pattern)));
    this.#budget.spend(10 * pattern.length + 4 * (compiled?.programSize() ?? 0));
    this.#compiled.set(pattern, compiled);
    return compiled;
  }
}
