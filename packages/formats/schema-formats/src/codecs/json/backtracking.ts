/**
 * Matches a JavaScript pattern by backtracking, and counts its steps. The engine's own matcher cannot be stopped, and may
 * take exponential time. The pattern becomes a graph of steps. Each returns the next one, or undefined if it fails; then
 * the match goes back to the latest choice. So a long text needs no deep call stack.
 */
import { fail } from '../codec.ts';
import { backtrackingEntriesMax } from '../limits.ts';
import type { Work } from './check.ts';
import { type PatternNode, type PatternTree, parsePattern, type Repetition } from './pattern-tree.ts';

type Step = (match: Match) => Step | undefined;

const accept: Step = () => undefined;

/** Throws if the pattern is invalid. */
export function boundedPattern(source: string): (text: string, work: Work) => boolean {
  const tree = parsePattern(source);
  const first = new Linker(tree).link(tree.root, accept, false);
  return (text, work) => {
    const match = new Match(text, work);
    for (let start = 0; start <= text.length; start += tree.isUnicode && isPairAt(text, start) ? 2 : 1)
      if (match.run(first, start)) return true;
    return false;
  };
}

const isPairAt = (text: string, at: number): boolean => (text.codePointAt(at) ?? 0) > 0xffff;

/** The state of one match. Registers hold the bounds of captures and the counts of repetitions; -1 means none. */
class Match {
  readonly text: string;
  readonly work: Work;
  at = 0;
  readonly #registers = new Map<number, number>();
  /** The backtracking stack. It holds pairs: a step to try with its position, or a register with the value to restore. */
  readonly #trail: (Step | number)[] = [];

  constructor(text: string, work: Work) {
    this.text = text;
    this.work = work;
  }

  get(register: number): number {
    return this.#registers.get(register) ?? -1;
  }

  set(register: number, value: number): void {
    this.#trail.push(register, this.get(register));
    this.#registers.set(register, value);
  }

  /** Goes on with `first`, and with `second` if that fails. */
  choose(first: Step, second: Step): Step {
    this.#trail.push(second, this.at);
    return first;
  }

  /** After a success, the registers stay and the remaining choices are dropped, as lookaround demands. */
  run(first: Step, at: number): boolean {
    const trail = this.#trail;
    const bottom = trail.length;
    this.at = at;
    for (let step: Step | undefined = first; step !== accept; step = step(this) ?? this.#goBack(bottom)) {
      if (step === undefined) return false;
      this.work.spend(0.25);
      if (trail.length > backtrackingEntriesMax) fail('the text is too long for its pattern');
    }
    const entries = trail.splice(bottom);
    this.work.spend(entries.length / 16);
    for (let index = 0; index < entries.length; index += 2)
      if (typeof entries[index] === 'number') trail.push(entries[index] as number, entries[index + 1] as number);
    return true;
  }

  #goBack(bottom: number): Step | undefined {
    while (this.#trail.length > bottom) {
      const value = this.#trail.pop() as number;
      const target = this.#trail.pop() as Step | number;
      if (typeof target === 'number') this.#registers.set(target, value);
      else {
        this.at = value;
        return target;
      }
    }
    return undefined;
  }
}

/** Capture n has the registers 2n and 2n + 1. In a lookbehind, the steps read the text backwards. */
class Linker {
  readonly #tree: PatternTree;
  readonly #regExpCache = new Map<string, RegExp>();
  #registers: number;

  constructor(tree: PatternTree) {
    this.#tree = tree;
    this.#registers = 2 * tree.names.length;
  }

  link(node: PatternNode, next: Step, isBackward: boolean): Step {
    switch (node.kind) {
      case 'anchor':
      case 'character':
        return this.#characterOrAnchor(node.source, next, isBackward && node.kind === 'character');
      case 'backreference':
        return this.#backreference(node.group, next, isBackward);
      case 'choice':
        return node.options
          .map((terms) =>
            (isBackward ? terms : terms.toReversed()).reduce((rest, term) => this.link(term, rest, isBackward), next),
          )
          .reduceRight((later, option) => (match) => match.choose(option, later));
      case 'capture':
        return this.#capture(node, next, isBackward);
      case 'lookaround': {
        const body = this.link(node.body, accept, node.isBehind);
        return (match) => {
          const { at } = match;
          const isFound = match.run(body, at);
          match.at = at;
          return isFound === node.isNegated ? undefined : next;
        };
      }
      case 'repetition':
        return this.#repetition(node, next, isBackward);
    }
  }

  #characterOrAnchor(source: string, next: Step, isBackward: boolean): Step {
    const { isUnicode } = this.#tree;
    const single = this.#regExpCache.getOrInsertComputed(source, () => new RegExp(source, isUnicode ? 'uy' : 'y'));
    return (match) => {
      const { text, at } = match;
      const start = isBackward ? at - (isUnicode && isPairAt(text, at - 2) ? 2 : 1) : at;
      single.lastIndex = start;
      if (start < 0 || !single.test(text)) return undefined;
      match.at = isBackward ? start : single.lastIndex;
      return next;
    };
  }

  #backreference(named: number | string, next: Step, isBackward: boolean): Step {
    const group = typeof named === 'number' ? named : this.#tree.names.indexOf(named);
    return (match) => {
      const captured = match.get(2 * group) < 0 ? '' : match.text.slice(match.get(2 * group), match.get(2 * group + 1));
      const start = isBackward ? match.at - captured.length : match.at;
      match.work.spend(captured.length >> 4);
      if (start < 0 || !match.text.startsWith(captured, start)) return undefined;
      match.at = isBackward ? start : start + captured.length;
      return next;
    };
  }

  #capture({ group, body }: Extract<PatternNode, { kind: 'capture' }>, next: Step, isBackward: boolean): Step {
    const opened = this.#registers++;
    const close: Step = (match) => {
      match.set(2 * group, Math.min(match.get(opened), match.at));
      match.set(2 * group + 1, Math.max(match.get(opened), match.at));
      return next;
    };
    const inner = this.link(body, close, isBackward);
    return (match) => {
      match.set(opened, match.at);
      return inner;
    };
  }

  #repetition({ least, most, isLazy, body, groups }: Repetition, next: Step, isBackward: boolean): Step {
    const [rounds, began] = [this.#registers++, this.#registers++];
    const decide: Step = (match) => {
      if (match.get(rounds) < least) return begin;
      if (match.get(rounds) >= most) return next;
      return isLazy ? match.choose(next, begin) : match.choose(begin, next);
    };
    const end: Step = (match) => {
      // An optional round that matches nothing fails, or it would repeat for ever.
      if (match.get(rounds) >= least && match.get(began) === match.at) return undefined;
      if (match.get(rounds) < least || most !== Infinity) match.set(rounds, match.get(rounds) + 1);
      return decide;
    };
    const inner = this.link(body, end, isBackward);
    const begin: Step = (match) => {
      if (body.kind !== 'character') match.set(began, match.at);
      match.work.spend((groups[1] - groups[0]) / 4);
      for (let group = groups[0]; group < groups[1]; group++) match.set(2 * group, -1);
      return inner;
    };
    return (match) => {
      match.set(rounds, 0);
      return decide;
    };
  }
}
