/**
 * The filter expressions of JSONPath, such as `$.order[?(@.total >= 100 && @.state in ['paid', 'sent'])]`. It has fields, but no
 * wildcards, indexes or functions. No part of it is run as code.
 */
import { ConnectConfigError, DataError, getField } from '@ottla/connect';
import { isStruct } from '../data.ts';
import { compiled } from './routing.ts';

/** Undefined if the result depends on a field that is missing or null. */
export type Condition = (value: unknown) => boolean | undefined;

type Operand = (value: unknown) => unknown;

const step = String.raw`\.[\p{L}\d_-]+|\[(?:'[^']*'|"[^"]*")\]`;
const form = new RegExp(String.raw`^\$((?:${step})*)\.?\[\?\((.*)\)\]$`, 'su');
const tokens = new RegExp(
  String.raw`@(?:${step})*|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|/(?:[^/\\]|\\.)*/i?|-?\d[\d.eE+-]*|[=!<>]=|=~|&&|\|\||\w+|\S`,
  'gu',
);
const words = new Map<string, unknown>([
  ['true', true],
  ['false', false],
  ['null', null],
]);
/** Each gets the sign of the difference, or NaN for values that have no order. */
const comparisons = new Map<string, (sign: number) => boolean>([
  ['==', (sign) => sign === 0],
  ['!=', (sign) => sign !== 0],
  ['<', (sign) => sign < 0],
  ['<=', (sign) => sign <= 0],
  ['>', (sign) => sign > 0],
  ['>=', (sign) => sign >= 0],
]);

/** If the path before the filter has a list, one of its items must pass. */
export async function conditionOf(text: string): Promise<Condition> {
  const [, path, expression] = form.exec(text.trim()) ?? [];
  if (path === undefined || expression === undefined) throw refusal(text);
  const [select, test] = [pathOf(path), await new Parser(expression).whole()];
  return (value) => {
    const selected = select(value);
    if (selected === null) return undefined;
    return Array.isArray(selected) ? selected.some((item) => test(item) === true) : test(selected);
  };
}

class Parser {
  /** The remaining tokens, in reverse order. */
  readonly #tokens: string[];

  constructor(expression: string) {
    this.#tokens = (expression.match(tokens) ?? []).reverse();
  }

  async whole(): Promise<Condition> {
    const condition = await this.#parseJoined('||');
    if (this.#tokens.length > 0) throw refusal(this.#tokens.pop());
    return condition;
  }

  async #parseJoined(sign: '||' | '&&'): Promise<Condition> {
    const parts: Condition[] = [];
    do parts.push(await (sign === '||' ? this.#parseJoined('&&') : this.#parseTerm()));
    while (this.#accept(sign));
    const decisive = sign === '||';
    return (value) => {
      const results = parts.map((part) => part(value));
      return results.includes(decisive) ? decisive : results.includes(undefined) ? undefined : !decisive;
    };
  }

  async #parseTerm(): Promise<Condition> {
    if (this.#accept('!')) {
      const inner = await this.#parseTerm();
      return (value) => {
        const result = inner(value);
        return result === undefined ? undefined : !result;
      };
    }
    if (!this.#accept('(')) return this.#parseComparison(this.#operand());
    const inner = await this.#parseJoined('||');
    this.#expect(')');
    return inner;
  }

  async #parseComparison(left: Operand): Promise<Condition> {
    const operator = this.#tokens.at(-1) ?? ')';
    if ([')', '&&', '||'].includes(operator)) return (value) => left(value) !== null;
    this.#tokens.pop();
    const given =
      (test: (own: unknown, value: unknown) => boolean | undefined): Condition =>
      (value) => {
        const own = left(value);
        return own === null ? undefined : test(own, value);
      };
    if (operator === '=~') {
      const token = this.#tokens.pop();
      const [, source, flag] = /^\/(.*)\/(i?)$/s.exec(token ?? '') ?? [];
      if (source === undefined) throw refusal(token);
      const pattern = await compiled('filter.condition', flag === '' ? source : `(?i)${source}`);
      return given((own) => isScalar(own) && pattern.matches(String(own)));
    }
    if (operator === 'in' || operator === 'nin') {
      const items = this.#list();
      return given((own, value) => items.some((item) => signOf(own, item(value)) === 0) === (operator === 'in'));
    }
    const holds = comparisons.get(operator);
    if (holds === undefined) throw refusal(operator);
    if (this.#accept('null')) return (value) => holds(left(value) === null ? 0 : Number.NaN);
    const right = this.#operand();
    return given((own, value) => {
      const other = right(value);
      if (other === null) return undefined;
      const sign = signOf(own, other);
      if (Number.isNaN(sign) && /[<>]/.test(operator) && !Number.isNaN(own) && !Number.isNaN(other))
        throw new DataError(
          `filter.condition has ${operator} between values that have no order, such as a text and a number`,
        );
      return holds(sign);
    });
  }

  #list(): Operand[] {
    const items: Operand[] = [];
    this.#expect('[');
    do items.push(this.#operand());
    while (this.#accept(','));
    this.#expect(']');
    return items;
  }

  #operand(): Operand {
    const token = this.#tokens.pop() ?? '';
    if (token.startsWith('@')) return pathOf(token);
    const isText = /^(['"]).*\1$/s.test(token);
    const literal = isText
      ? token.slice(1, -1).replace(/\\(.)/gs, '$1')
      : words.has(token)
        ? words.get(token)
        : numberOf(token);
    if (literal === undefined) throw refusal(token || undefined);
    return () => literal;
  }

  #accept(token: string): boolean {
    return this.#tokens.at(-1) === token && this.#tokens.pop() !== undefined;
  }

  #expect(token: string): void {
    if (!this.#accept(token)) throw refusal(this.#tokens.pop());
  }
}

/** A missing field is null. */
function pathOf(path: string): Operand {
  const names = (path.match(new RegExp(step, 'gu')) ?? []).map((one) =>
    one[0] === '.' ? one.slice(1) : one.slice(2, -2),
  );
  return (value) =>
    names.reduce<unknown>(
      (outer, name) =>
        outer instanceof Map ? (outer.get(name) ?? null) : isStruct(outer) ? getField(outer, name) : null,
      value,
    );
}

/** Compares two values: -1, 0, 1, or NaN if they have no order. Compared with a number, the text of a decimal counts as a number. */
function signOf(one: unknown, other: unknown): number {
  if (!isScalar(one) || (other !== null && !isScalar(other)))
    throw new DataError('filter.condition compares a struct, a list or bytes; name a field with a single value');
  const areTexts = typeof one === 'string' && typeof other === 'string';
  const [left, right] = areTexts ? [one, other] : [numberOf(one), numberOf(other)];
  if (left === undefined || right === undefined) return Number.NaN;
  return left < right ? -1 : left > right ? 1 : left <= right ? 0 : Number.NaN;
}

function isScalar(value: unknown): value is string | number | bigint | boolean {
  return typeof value !== 'object';
}

export function numberOf(value: unknown): number | bigint | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  // The booleans of MySQL are numbers.
  if (typeof value === 'boolean') return Number(value);
  if (typeof value !== 'string' || !/^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(value)) return undefined;
  return /^-?\d+$/.test(value) ? BigInt(value) : Number(value);
}

function refusal(token: string | undefined): Error {
  return new ConnectConfigError(
    `filter.condition is not understood at ${token ?? 'its end'}. Write it like $[?(@.total < 42 && @.state == 'paid')]. It may have ==, !=, <, <=, >, >=, =~, in, nin, !, && and ||.`,
  );
}
