/** The syntax of a filter: conditions, `or` between alternatives, and brackets. Conditions side by side must all hold. */
import { HttpError } from '@ottla/http-guards';
import { filterConditionsMax } from '../limits.ts';

/** Without a field, the operand is searched anywhere. The operand still has its quotes. */
export interface Condition {
  readonly field: string | undefined;
  readonly operator: string;
  readonly operand: string;
}

/** At least one of the lists must hold as a whole. */
export type Alternatives = readonly (readonly (Condition | { readonly alternatives: Alternatives })[])[];

type Token = Condition | '(' | ')' | 'or';

const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
/** One character of an unquoted word. A comma ends the word, unless it is inside it, as in `1,5`. */
const bare = String.raw`(?:[^\s,]|,(?!\s|$|(?:key|value|header)\b|\(+(?:key|value|header)\b))`;
const field = String.raw`(?:key|value)(?:\.[^\s=!<>~]+)?|header\.[^\s=!<>~]+`;
const condition = String.raw`(${field})\s*(==?|!=|<=?|>=?|~)\s*(${quoted}|${bare}*)|${quoted}|\(|(?:[aA][nN][dD]|[oO][rR])(?=\()|${bare}+`;

/** Throws an `HttpError`. */
export function parseAlternatives(filter: string): Alternatives {
  const tokens = withJoins(tokensOf(filter));
  if (tokens.filter((token) => typeof token === 'object').length > filterConditionsMax)
    throw invalid(`a filter has at most ${filterConditionsMax} conditions; put a phrase in double quotes`);
  // A filter without brackets and alternatives may search for `:)`.
  if (tokens.some((token) => typeof token === 'string') && tokens.some(hasStrayBracket))
    throw invalid('the filter closes a bracket that it has not opened; to search for one, put it in double quotes');
  return tokens.length === 0 ? [[]] : alternativesOf(tokens.values(), false);
}

const invalid = (message: string): HttpError => new HttpError(400, message);

function tokensOf(filter: string): Token[] {
  const tokens: Token[] = [];
  const pattern = new RegExp(condition, 'g');
  for (let depth = 0, found = pattern.exec(filter); found !== null; found = pattern.exec(filter)) {
    const [whole, name, operator = '', word = whole] = found;
    const length = depth === 0 ? word.length : lengthInBrackets(word);
    const bracket = whole === '(' ? '(' : name === undefined && length === 0 ? ')' : undefined;
    pattern.lastIndex -= word.length - (bracket === undefined ? length : 1);
    if (bracket === ')' && filter[pattern.lastIndex] === ',') pattern.lastIndex += 1;
    if (bracket !== undefined) depth += bracket === '(' ? 1 : -1;
    else if (length === 0)
      throw invalid(`the filter ends after "${name ?? ''} ${operator}"; add a value, or "" for empty text`);
    tokens.push(bracket ?? { field: name, operator, operand: word.slice(0, length) });
  }
  return tokens;
}

/** The length of the word up to its first unmatched `)`. So `exit(1)` stays one word. */
function lengthInBrackets(word: string): number {
  if (/^".*"$/s.test(word)) return word.length;
  for (let [at, depth] = [0, 0]; at < word.length; at += 1) {
    depth += word[at] === '(' ? 1 : word[at] === ')' ? -1 : 0;
    if (depth < 0) return at;
  }
  return word.length;
}

const hasStrayBracket = (token: Token): boolean =>
  typeof token === 'object' && lengthInBrackets(token.operand) < token.operand.length;

/** Turns the word `or` into an operator, and drops `and`. Both stay search words at the start or end of the filter, beside a plain word. */
function withJoins(tokens: readonly Token[]): Token[] {
  const isWord = (token: Token | undefined): token is Condition =>
    typeof token === 'object' && token.field === undefined;
  return tokens.flatMap((token, index): Token[] => {
    const [before, after] = [tokens[index - 1], tokens[index + 1]];
    const isAtEdge =
      before === undefined ? after === undefined || isWord(after) : after === undefined && isWord(before);
    const join = isWord(token) && !isAtEdge ? token.operand.toLowerCase() : '';
    return join === 'and' ? [] : [join === 'or' ? join : token];
  });
}

function alternativesOf(tokens: Iterator<Token, undefined>, isInBrackets: boolean): Alternatives {
  const alternatives: Alternatives[number][number][][] = [[]];
  for (let token = tokens.next().value; token !== ')'; token = tokens.next().value) {
    if (token === undefined && isInBrackets)
      throw invalid('the filter opens a bracket that it does not close; to search for one, put it in double quotes');
    if (token === undefined) break;
    if (token === 'or') alternatives.push([]);
    else alternatives.at(-1)?.push(token === '(' ? { alternatives: alternativesOf(tokens, true) } : token);
  }
  if (alternatives.some(({ length }) => length === 0))
    throw invalid(
      'the filter lacks a condition beside "or", or in brackets; to search for these, put them in double quotes',
    );
  return alternatives;
}
