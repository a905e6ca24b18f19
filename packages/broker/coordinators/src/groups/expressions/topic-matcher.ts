/**
 * Finds the topics whose whole names match a regular expression. The expression becomes an automaton, so the time grows
 * with the length of the names only, and no expression can block the process. JavaScript's own expressions have no such
 * bound.
 */
import { expressionCharsMax, expressionSizeMax, expressionWorkMax } from '../../limits.ts';
import { type Expression, ExpressionError, parseExpression } from './parse-expression.ts';

/** One state of the automaton: it goes on with a character, without one, or at one end of the name only. */
type State =
  | { readonly kind: 'set'; readonly codes: ReadonlySet<number>; readonly next: number }
  | { readonly kind: 'fork'; readonly next: readonly number[] }
  | { readonly kind: 'begin' | 'end'; readonly next: number }
  | { readonly kind: 'match' };

/** All states that a part of a name leads to. */
interface Front {
  readonly states: readonly number[];
  readonly isMatch: boolean;
  /** The next front for each character that was seen. */
  readonly next: (Front | undefined)[];
}

/** The names that match. Throws an `ExpressionError` if the expression is invalid or needs too much work. */
export function matchingTopics(text: string, names: Iterable<string>): readonly string[] {
  if (text.length > expressionCharsMax) throw new ExpressionError(`it has more than ${expressionCharsMax} characters`);
  const matcher = new Matcher(statesOf(parseExpression(text)));
  return [...names].filter((name) => matcher.matches(name)).sort();
}

class Matcher {
  readonly #states: readonly State[];
  readonly #fronts = new Map<string, Front>();
  readonly #first: Front;
  #work = 0;

  constructor(states: readonly State[]) {
    this.#states = states;
    this.#first = this.#front([states.length - 1], true);
  }

  matches(name: string): boolean {
    let front = this.#first;
    for (let index = 0; index < name.length; index += 1) {
      const code = name.charCodeAt(index);
      front = front.next[code] ?? this.#step(front, code);
      if (front.states.length === 0) return false;
    }
    return front.isMatch;
  }

  #step(front: Front, code: number): Front {
    const reached = front.states.flatMap((at) => {
      const state = this.#states[at];
      return state?.kind === 'set' && state.codes.has(code) ? [state.next] : [];
    });
    this.#count(front.states.length);
    const next = this.#front(reached, false);
    front.next[code] = next;
    return next;
  }

  #front(from: readonly number[], isBegin: boolean): Front {
    const states = this.#closure(from, { isBegin, isEnd: false });
    const key = states.join();
    const known = this.#fronts.get(key);
    if (known !== undefined) return known;
    const atEnd = this.#closure(states, { isBegin, isEnd: true });
    const front: Front = { states, isMatch: atEnd.some((at) => this.#states[at]?.kind === 'match'), next: [] };
    // An empty name does not exist, so the first front needs no entry of its own.
    if (!isBegin) this.#fronts.set(key, front);
    return front;
  }

  /** All states that are reached without another character. */
  #closure(from: readonly number[], edges: { readonly isBegin: boolean; readonly isEnd: boolean }): readonly number[] {
    const reached = new Set(from);
    for (const at of reached) {
      const state = this.#states[at];
      if (state?.kind === 'fork') for (const next of state.next) reached.add(next);
      else if (state?.kind === 'begin' && edges.isBegin) reached.add(state.next);
      else if (state?.kind === 'end' && edges.isEnd) reached.add(state.next);
    }
    this.#count(reached.size);
    return [...reached].sort((one, other) => one - other);
  }

  #count(work: number): void {
    this.#work += work;
    if (this.#work > expressionWorkMax) throw new ExpressionError('it needs too much time');
  }
}

/** The states of the automaton. The last one is the first to visit. */
function statesOf(expression: Expression): readonly State[] {
  const states: State[] = [{ kind: 'match' }];
  const add = (state: State): number => {
    if (states.length === expressionSizeMax) throw new ExpressionError('it is too large');
    return states.push(state) - 1;
  };
  /** Adds the states of a part in front of `next`. Returns the first of them. */
  const build = (part: Expression, next: number): number => {
    switch (part.kind) {
      case 'set':
        return add({ kind: 'set', codes: part.codes, next });
      case 'begin':
      case 'end':
        return add({ kind: part.kind, next });
      case 'choice':
        return add({ kind: 'fork', next: part.parts.map((one) => build(one, next)) });
      case 'sequence':
        return part.parts.reduceRight((after, one) => build(one, after), next);
      case 'repeat':
        return repeat(part, next);
    }
  };
  const repeat = ({ part, min, max }: Expression & { kind: 'repeat' }, next: number): number => {
    let first = next;
    if (max === Infinity) {
      const ways = [next];
      first = add({ kind: 'fork', next: ways });
      ways.push(build(part, first));
    } else {
      for (let count = min; count < max; count += 1) first = add({ kind: 'fork', next: [next, build(part, first)] });
    }
    for (let count = 0; count < min; count += 1) first = build(part, first);
    return first;
  };
  add({ kind: 'fork', next: [build(expression, 0)] });
  return states;
}
