/**
 * Checks parsed JSON against a schema of draft 4 to 2020-12. The schema becomes a tree of closures, never source code. `$dynamicRef` and
 * `$recursiveRef` are resolved like `$ref`.
 */
import type { JsonSchema } from '../../json/types.ts';
import { CodecError, described, type Fields, inside, isFields, shortened } from '../codec.ts';
import { valueStepsMax } from '../limits.ts';
import {
  allOf,
  at,
  type Check,
  type Compiler,
  canonical,
  isNumeric,
  type Problem,
  problem,
  type Seen,
  Work,
} from './check.ts';
import { arrayChecks, numberChecks, objectChecks, stringChecks } from './keywords.ts';
import { References } from './references.ts';

/** Returns a function that throws a `CodecError` for an invalid value. `bytes` is the size of the value as text. */
export function validatorOf(
  schema: JsonSchema,
  patternOf: Compiler['patternOf'],
): (value: unknown, bytes: number) => void {
  const references = new References(schema);
  const refHasSiblings = schema.draft === '2019-09' || schema.draft === '2020-12';
  const checkCache = new Map<unknown, Check>();
  const compiler: Compiler = { checkOf, patternOf };
  const root = checkOf(references.root);
  return (value, bytes) => {
    const found = root(value, new Work(valueStepsMax(bytes)), undefined);
    if (found !== undefined) throw errorOf(found);
  };

  /** Compiles the keywords lazily, at the first value. Otherwise a recursive schema would recurse without end. */
  function checkOf(one: unknown): Check {
    let prepared: Check | undefined;
    return checkCache.getOrInsertComputed(one, () => (value, work, seen) => {
      prepared ??= isFields(one)
        ? prepare(one)
        : () => (one === false ? problem(() => 'the schema allows no value here') : undefined);
      work.spend(1);
      work.enter();
      const found = prepared(value, work, seen);
      work.depth--;
      return found;
    });
  }

  function prepare(one: Fields): Check {
    const targets = [one['$ref'], one['$dynamicRef'], one['$recursiveRef']]
      .filter((reference) => typeof reference === 'string')
      .map((reference) => checkOf(references.resolve(reference, one)));
    if (targets.length > 0 && !refHasSiblings) return allOf(targets);
    const check = allOf([
      ...valueChecks(one),
      ...typedChecks(one, compiler),
      ...targets,
      ...combinations(one, compiler),
    ]);
    return 'unevaluatedProperties' in one || 'unevaluatedItems' in one ? withUnevaluated(check, one, compiler) : check;
  }
}

function errorOf({ reason, path }: Problem): CodecError {
  const error = new CodecError(reason());
  for (const step of path) inside(step, error);
  return error;
}

function typeOf(value: unknown): string {
  if (isNumeric(value)) return typeof value === 'bigint' || Number.isInteger(value) ? 'integer' : 'number';
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
}

function valueChecks(schema: Fields): Check[] {
  const checks: Check[] = [];
  if (schema['type'] !== undefined) {
    const names = [schema['type']].flat().map(String);
    const types = new Set(names.includes('number') ? [...names, 'integer'] : names);
    checks.push((value) =>
      types.has(typeOf(value)) ? undefined : problem(() => `expected ${names.join(' or ')}, found ${described(value)}`),
    );
  }
  for (const values of [schema['enum'], 'const' in schema ? [schema['const']] : undefined]) {
    if (!Array.isArray(values)) continue;
    const texts = new Set(values.map((value) => canonical(value)));
    const refusal = (value: unknown) =>
      problem(() => `expected one of ${shortened([...texts].join(', '), 200)}, found ${described(value)}`);
    checks.push((value, work) => (texts.has(canonical(value, work)) ? undefined : refusal(value)));
  }
  return checks;
}

function typedChecks(schema: Fields, compiler: Compiler): Check[] {
  const when = <Value>(applies: (value: unknown) => value is Value, checks: Check<Value>[]): Check[] => {
    const check = allOf(checks);
    return checks.length === 0 ? [] : [(value, work, seen) => (applies(value) ? check(value, work, seen) : undefined)];
  };
  return [
    ...when(isNumeric, numberChecks(schema)),
    ...when((value) => typeof value === 'string', stringChecks(schema, compiler)),
    ...when((value): value is unknown[] => Array.isArray(value), arrayChecks(schema, compiler)),
    ...when(isFields, objectChecks(schema, compiler)),
  ];
}

/** Runs a check that may fail. Only if it passes are the properties and items that it has evaluated added to `seen`. */
function attempt(check: Check, value: unknown, work: Work, seen: Seen): Problem | undefined {
  const own: Seen = seen && new Set();
  const found = check(value, work, own);
  if (found !== undefined || own === undefined) return found;
  work.spend(own.size);
  for (const step of own) seen?.add(step);
  return undefined;
}

function combinations(schema: Fields, { checkOf }: Compiler): Check[] {
  const listOf = (keyword: string): Check[] | undefined =>
    Array.isArray(schema[keyword]) ? schema[keyword].map(checkOf) : undefined;
  const checks = listOf('allOf') ?? [];
  for (const keyword of ['anyOf', 'oneOf']) {
    const options = listOf(keyword);
    if (options !== undefined) checks.push(choice(keyword, options));
  }
  if ('not' in schema) {
    const check = checkOf(schema['not']);
    checks.push((value, work) =>
      check(value, work, undefined) ? undefined : problem(() => 'the value fits the schema in "not"'),
    );
  }
  if ('if' in schema) {
    const [test, then, otherwise] = [checkOf(schema['if']), checkOf(schema['then']), checkOf(schema['else'])];
    checks.push((value, work, seen) => (attempt(test, value, work, seen) ? otherwise : then)(value, work, seen));
  }
  return checks;
}

/** If no option fits, the problem of the one that came furthest is reported. */
function choice(keyword: string, options: readonly Check[]): Check {
  return (value, work, seen) => {
    let fitting = 0;
    let furthest: Problem | undefined;
    for (const option of options) {
      const found = attempt(option, value, work, seen);
      if (found === undefined) fitting++;
      else if (found.path.length >= (furthest?.path.length ?? 0)) furthest = found;
      if (fitting > 0 && keyword === 'anyOf' && seen === undefined) break;
    }
    if (fitting > 1 && keyword === 'oneOf') return problem(() => `the value fits ${fitting} options of "oneOf"`);
    if (fitting > 0) return undefined;
    return {
      reason: () => shortened(`${furthest?.reason() ?? ''} (no option of "${keyword}" fits)`, 400),
      path: furthest?.path ?? [],
    };
  };
}

function withUnevaluated(check: Check, schema: Fields, { checkOf }: Compiler): Check {
  return (value, work, outer) => {
    const seen = new Set<string | number>();
    const found = check(value, work, seen);
    if (found !== undefined || typeof value !== 'object' || value === null) return found;
    const rest = schema[Array.isArray(value) ? 'unevaluatedItems' : 'unevaluatedProperties'];
    for (const [step, member] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
      work.spend(1);
      const left = seen.has(step) ? undefined : checkOf(rest)(member, work, undefined);
      if (left !== undefined) return at(step, left);
      if (rest !== undefined || seen.has(step)) outer?.add(step);
    }
    return undefined;
  };
}
