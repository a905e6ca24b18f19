/** The parts from which the validator of a JSON Schema is made. */
import { type Fields, fail } from '../codec.ts';
import { valueDepthMax } from '../limits.ts';

/** Why a value is invalid. The text is made only for the problem that is reported. */
export interface Problem {
  readonly reason: () => string;
  /** The keys and indexes that lead to the invalid value, the innermost first. */
  readonly path: (string | number)[];
}

/** The properties or indexes that a schema has evaluated. Undefined unless `unevaluatedProperties` or `unevaluatedItems` needs them. */
export type Seen = Set<string | number> | undefined;

export type Check<Value = unknown> = (value: Value, work: Work, seen: Seen) => Problem | undefined;

/** What keywords need from the validator. */
export interface Compiler {
  readonly checkOf: (schema: unknown) => Check;
  readonly patternOf: (source: string) => (text: string, work: Work) => boolean;
}

/** Bounds one validation. `anyOf` and `$ref` can make a small schema take exponential time. */
export class Work {
  depth = 0;
  #steps: number;

  constructor(steps: number) {
    this.#steps = steps;
  }

  spend(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0) fail('the schema needs too many steps to check this value');
  }

  /** Begins a nested check. The limit is tripled, because each level of the value may also pass through a `$ref` and a combination. */
  enter(): void {
    if (++this.depth > 3 * valueDepthMax)
      fail('the value is nested too deeply, or the schema refers to itself without end');
  }
}

export const problem = (reason: () => string): Problem => ({ reason, path: [] });

export function at(step: string | number, found: Problem | undefined): Problem | undefined {
  found?.path.push(step);
  return found;
}

export function allOf<Value>(checks: readonly Check<Value>[]): Check<Value> {
  const [only] = checks;
  if (checks.length === 1 && only !== undefined) return only;
  return (value, work, seen) => {
    for (const check of checks) {
      const found = check(value, work, seen);
      if (found !== undefined) return found;
    }
    return undefined;
  };
}

/** Equal JSON values have equal texts. */
export function canonical(value: unknown, work?: Work): string {
  work?.spend(typeof value === 'string' ? 1 + (value.length >> 6) : 1);
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  work?.enter();
  const members = Array.isArray(value)
    ? value.map((item) => canonical(item, work))
    : Object.keys(value)
        .sort()
        .map((key) => `${JSON.stringify(key)}:${canonical((value as Fields)[key], work)}`);
  if (work !== undefined) work.depth--;
  return Array.isArray(value) ? `[${members.join()}]` : `{${members.join()}}`;
}

export const isNumeric = (value: unknown): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint';

/** The checks of a pair of keywords such as `minItems` and `maxItems`. */
export function sizeChecks<Value>(
  schema: Fields,
  suffix: string,
  sizeOf: (value: Value, work: Work) => number,
): Check<Value>[] {
  const [least = 0, most = Infinity] = [schema[`min${suffix}`], schema[`max${suffix}`]].map((bound) =>
    isNumeric(bound) ? bound : undefined,
  );
  if (least === 0 && most === Infinity) return [];
  const unit = suffix === 'Length' ? 'characters' : suffix.toLowerCase();
  return [
    (value, work) => {
      const size = sizeOf(value, work);
      if (size >= least && size <= most) return undefined;
      return problem(() => `expected ${size < least ? `at least ${least}` : `at most ${most}`} ${unit}, found ${size}`);
    },
  ];
}
