/** The compatibility rules for bounds, strings, numbers and enums. */

import { isMultipleOf, parseDecimal } from '@ottla/base';
import { type Json, JsonNumber, printJson } from '../json-text.ts';
import { excerpt } from '../schema-error.ts';
import { type Findings, ruleOf } from './findings.ts';
import { below, type NumberNode, type StringNode } from './types.ts';

export function compareBounds(
  found: Findings,
  reader: ReadonlyMap<string, number>,
  writer: ReadonlyMap<string, number>,
): void {
  for (const [keyword, read] of reader) {
    const written = writer.get(keyword);
    const isUpper = /max/i.test(keyword);
    if (written === undefined) found.stricter(`${ruleOf(keyword)}_ADDED`, keyword, read, written);
    else if (isUpper ? read < written : read > written)
      found.stricter(`${ruleOf(keyword)}_${isUpper ? 'DECREASED' : 'INCREASED'}`, keyword, read, written);
  }
}

export function compareStrings(found: Findings, { pattern }: StringNode, writer: StringNode): void {
  if (pattern === undefined || pattern === writer.pattern) return;
  const rule = writer.pattern === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED';
  found.stricter(rule, 'pattern', excerpt(pattern), writer.pattern === undefined ? undefined : excerpt(writer.pattern));
}

export function compareNumbers(found: Findings, reader: NumberNode, writer: NumberNode): void {
  if (reader.isInteger && !writer.isInteger) found.stricter('TYPE_NARROWED', 'type', 'integer', 'number');
  const [read, written] = [reader.multipleOf, writer.multipleOf];
  if (read === undefined || (written !== undefined && divides(read, written))) return;
  const change = written === undefined ? 'ADDED' : divides(written, read) ? 'EXPANDED' : 'CHANGED';
  found.stricter(`MULTIPLE_OF_${change}`, 'multipleOf', read, written);
}

function divides(divisor: number, multiple: number): boolean {
  const [factor, value] = [divisor, multiple].map((number) => parseDecimal(String(number), 'scientific'));
  return factor !== undefined && value !== undefined && isMultipleOf(value, factor);
}

export function compareValues(
  found: Findings,
  keyword: string,
  reader: readonly Json[],
  writer: readonly Json[],
): void {
  const keyOf = (value: Json): string => {
    const isRounded = value instanceof JsonNumber && /[.eE]/.test(value.text);
    const key = isRounded ? String(Number(value.text)) : printJson(value, 'sorted');
    found.walk.budget.spend(0.25 + (key.length >> 4));
    return key;
  };
  const [read, written] = [new Set(reader.map(keyOf)), new Set(writer.map(keyOf))];
  const missing = [...written].filter((key) => !read.has(key));
  if (missing.length === 0) return;
  found.report(
    read.isSubsetOf(written) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED',
    below(found.path, keyword),
    `${excerpt(missing.join(', '))} is allowed in ${found.writer} and not in ${found.reader}.`,
    found.ifReaderIsNew('Keep the values.', 'Leave the new values out, or use the level BACKWARD.'),
  );
}
