/** Parses a regular expression into a tree, for a matcher that counts its steps. `RegExp` still checks the syntax and single characters. */
import { attempt } from '../../attempt.ts';
import { patternPropertiesMax } from '../limits.ts';

export type PatternNode =
  /** Matches one character, or a position such as `^`. */
  | { readonly kind: 'character' | 'anchor'; readonly source: string }
  | { readonly kind: 'backreference'; readonly group: number | string }
  | { readonly kind: 'choice'; readonly options: readonly (readonly PatternNode[])[] }
  | { readonly kind: 'capture'; readonly group: number; readonly body: PatternNode }
  | { readonly kind: 'lookaround'; readonly isBehind: boolean; readonly isNegated: boolean; readonly body: PatternNode }
  | Repetition;

export interface Repetition {
  readonly kind: 'repetition';
  readonly least: number;
  readonly most: number;
  readonly isLazy: boolean;
  readonly body: PatternNode;
  /** The captures in the body, which each round clears. `end` is exclusive. */
  readonly groups: readonly [start: number, end: number];
}

export interface PatternTree {
  readonly root: PatternNode;
  readonly isUnicode: boolean;
  /** The name of each capture by its number, from 1 on. */
  readonly names: readonly (string | undefined)[];
}

const classes = String.raw`\[(?:\\[^]|[^\]\\])*\]`;
const shortEscapes = String.raw`\\(?:u[\da-fA-F]{4}|x[\da-fA-F]{2}|c[A-Za-z]`;
const unicodeCharacter = new RegExp(
  String.raw`${classes}|\\[pPu]\{[^}]*\}|\\u[dD][89abAB]..\\u[dD][c-fC-F]..|${shortEscapes}|[^])|[^]`,
  'uy',
);
/** Without the flag u there are octal escapes, and `\c` without a letter is a backslash and a c. */
const legacyCharacter = new RegExp(String.raw`${classes}|${shortEscapes}|[0-3][0-7]{0,2}|[4-7][0-7]?|[^c])|[^]`, 'y');

/** Reads the pattern with the flag u if it is valid with it. Throws if it is invalid, or has flags inside. */
export function parsePattern(source: string): PatternTree {
  if (source.split(/\\p\{/i).length > patternPropertiesMax) throw new RangeError('too many Unicode properties');
  // Escapes such as `\_` are valid only without the flag.
  const isUnicode = attempt(() => new RegExp(source, 'u')) !== undefined;
  if (!isUnicode) RegExp(source);
  const bare = source.replace(new RegExp(String.raw`\\[^]|${classes}`, 'g'), '.');
  const groupCount = bare.match(/\((?!\?)|\(\?<(?![=!])/g)?.length ?? 0;
  const hasNames = /\(\?<(?![=!])/.test(bare);
  const names: (string | undefined)[] = [undefined];
  let at = 0;
  return { root: choice(), isUnicode, names };

  function take(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = at;
    const found = token.exec(source) ?? undefined;
    at += found?.[0].length ?? 0;
    return found;
  }

  function choice(): PatternNode {
    const options: PatternNode[][] = [[]];
    while (at < source.length && take(/\)/y) === undefined) {
      if (take(/\|/y) === undefined) options.at(-1)?.push(term());
      else options.push([]);
    }
    return { kind: 'choice', options };
  }

  function term(): PatternNode {
    const firstGroup = names.length;
    const body = group() ?? backreference() ?? single();
    const quantifier = take(/(?:([*+?])|\{(\d+)(?:,(\d*))?\})(\?)?/y);
    if (quantifier === undefined) return body;
    const [, sign, from = sign === '+' ? '1' : '0', to = sign === undefined ? from : sign === '?' ? '1' : '', lazy] =
      quantifier;
    const [least, most] = [Number(from), to === '' ? Infinity : Number(to)];
    return { kind: 'repetition', least, most, isLazy: lazy !== undefined, body, groups: [firstGroup, names.length] };
  }

  function group(): PatternNode | undefined {
    const opening = take(/\((?:\?(?:(:)|(<?)([=!])|<([^>]+)>)|(?!\?))/y);
    if (opening === undefined) return undefined;
    const [, plain, behind, sign, name] = opening;
    if (plain !== undefined) return choice();
    if (sign !== undefined)
      return { kind: 'lookaround', isBehind: behind === '<', isNegated: sign === '!', body: choice() };
    return { kind: 'capture', group: names.push(name) - 1, body: choice() };
  }

  function backreference(): PatternNode | undefined {
    const start = at;
    const [, digits, name] = take(/\\(?:([1-9]\d*)|k<([^>]+)>)/y) ?? [];
    if (name !== undefined && hasNames) return { kind: 'backreference', group: name };
    if (digits !== undefined && Number(digits) <= groupCount) return { kind: 'backreference', group: Number(digits) };
    at = start;
    return undefined;
  }

  function single(): PatternNode {
    const anchor = take(/[$^]|\\[bB]/y)?.[0];
    if (anchor !== undefined) return { kind: 'anchor', source: anchor };
    const character = take(isUnicode ? unicodeCharacter : legacyCharacter)?.[0] ?? '(';
    if (character === '(') throw new SyntaxError('flags inside a pattern are not supported');
    return { kind: 'character', source: character === '\\' ? '\\\\' : character };
  }
}
