import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { type JsonLoss, readJson, stringifyWithBigints, writeJson, writeJsonReporting } from '../src/index.ts';

class Money {
  readonly currency = 'EUR';
  readonly #cents = 5;
  get cents(): number {
    return this.#cents;
  }
}

class Tags extends Set<string> {
  readonly owner = 'ada';
}

class Hidden {
  get secret(): number {
    return 1;
  }
}

class Person {
  readonly first = 'Ada';
  get greeting(): string {
    return this.#greet();
  }
  get [Symbol.toStringTag](): string {
    return 'Person';
  }
  #greet(): string {
    return `Hi ${this.first}`;
  }
}

const moneySource = 'class Money { currency = "EUR"; #cents = 5; get cents() { return this.#cents; } }; new Money()';
const greeterSource = 'class Greeter { name = "Ada"; #greet() {} greet() { this.#greet(); } }; new Greeter()';
const byTypeScript = (source: string): unknown =>
  runInNewContext(ts.transpile(source, { target: ts.ScriptTarget.ES2021 }));

test.each<[string, unknown]>([
  ['NaN', Number.NaN],
  ['-Infinity', -Infinity],
  ['an invalid Date', new Date(Number.NaN)],
  ['a symbol', Symbol('a')],
  ['an instance of Set', new Set([1])],
  ['an instance of Map', runInNewContext('new Map([[1, 2]])')],
  ['an instance of Tags', new Tags(['a'])],
  ['an instance of Uint8Array', new Uint8Array(1)],
  ['an instance of ArrayBuffer', new ArrayBuffer(1)],
  ['an instance of RangeError', Object.assign(new RangeError('lost'), { code: 1 })],
  ['an instance of RegExp', /a/],
  ['an instance of Promise', Promise.resolve()],
  ['an instance of Map Iterator', new Map([[1, 2]]).values()],
  ['an instance of Generator', (function* () {})()],
  ['an instance of URLSearchParams', new URLSearchParams('a=1')],
  ['an instance of _?Response', new Response('body')],
  ['an instance of Money with private fields', new Money()],
  ['an instance of Money with private fields', byTypeScript(moneySource)],
  [
    'an object with the inherited field currency',
    Object.assign(Object.create({ currency: 'EUR' }) as object, { n: 1 }),
  ],
  ['an instance of Hidden with getters', new Hidden()],
  ['an instance of Set', { toJSON: () => new Set([1]) }],
])('%s is refused with its path', (what, part) => {
  expect(() => writeJson({ first: { n: 1 }, 'a b': [{}, { part }] })).toThrow(
    new RegExp(`^value\\["a b"\\]\\[1\\]\\.part is ${what}`),
  );
  expect(() => writeJson(part, 'key')).toThrow(new RegExp(`^key is ${what}`));
});

test('undefined, a hole and a function are refused in an array, and a cycle anywhere', () => {
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;

  expect(() => writeJson([1, undefined])).toThrow('value[1] is undefined');
  expect(() => writeJson(Object.assign([], { 1: 1 }))).toThrow('value[0] is undefined');
  expect(() => writeJson([() => 1])).toThrow('value[0] is a function');
  expect(() => writeJson(cycle)).toThrow(/circular/);
});

test('dates, toJSON, public fields, missing fields and deep values are written as by JSON.stringify', () => {
  const shared = { n: 1 };
  const values = [
    {
      at: new Date(0),
      absent: undefined,
      method: () => 1,
      url: new URL('https://example.com'),
      bytes: Buffer.from('a'),
    },
    new Person(),
    byTypeScript(greeterSource),
    Object.assign(Object.create({ currency: 'EUR', format: () => '' }) as object, { currency: 'USD' }),
    Object.assign(new Money(), { toJSON: () => '5 EUR' }),
    Object.assign(Object.create(null) as object, { constructor: 'a name', toJSON: 1 }),
    runInNewContext('({ list: [{}], at: new Date(0) })'),
    [shared, shared],
    JSON.parse(`${'['.repeat(500)}${']'.repeat(500)}`),
    undefined,
  ];

  for (const value of values) expect(writeJson(value)).toBe(JSON.stringify(value));
});

test('each loss is reported, and is written as null', () => {
  const losses: JsonLoss[] = [];

  const text = writeJsonReporting({ a: { b: [new Set()] }, id: 7n, c: Number.NaN }, (loss) => losses.push(loss));

  expect(text).toBe('{"a":{"b":[null]},"id":7,"c":null}');
  expect(losses.map(({ path }) => path)).toEqual([['a', 'b', 0], ['c']]);
});

test('large integers and large numbers keep their kind, and no string is taken for one', () => {
  const value = { id: 9007199254740993n, number: 1e20, texts: ['digits#1', '"digits#2', '9007199254740993'] };

  expect(writeJson(value)).toMatch(/^\{"id":9007199254740993,"number":1e\+20,/);
  expect(readJson(writeJson(value) as string)).toEqual(value);
  expect(stringifyWithBigints([1e20, -(2n ** 63n)])).toBe('[100000000000000000000,-9223372036854775808]');
});

test('any value comes back, wherever its digits lie in the text', async () => {
  const large = fc.bigInt({ min: 2n ** 53n, max: 2n ** 70n });
  const leaf = fc.oneof(
    large,
    large.map((one) => -one),
    large.map(String),
    fc.bigInt({ min: 2n ** 53n, max: 2n ** 53n + 9n }),
    fc.maxSafeInteger(),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((one) => one + 0),
    fc.string(),
  );

  await fc.assert(
    fc.property(fc.oneof(leaf, fc.array(leaf, { maxLength: 4 }), fc.record({ a: leaf, bb: leaf })), (value) => {
      expect(readJson(writeJson(value) as string)).toEqual(value);
    }),
    { numRuns: 3_000 },
  );
});
