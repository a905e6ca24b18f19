/** Which numbers of a JSON Schema are bigints beyond 2^53. Generated types and decoded values both follow this. */
import { keywordOf, type NumberNode } from './types.ts';

const isLarge = (bound: number): boolean => Math.abs(bound) > Number.MAX_SAFE_INTEGER;

/** Whether the type of the values is `number | bigint`. Otherwise it is `number`. */
export function holdsBigints(node: NumberNode): boolean {
  const { bounds, isInteger } = node;
  const format = keywordOf(node, 'format');
  if (format === 'int64' || [...bounds.values()].some(isLarge)) return true;
  const hasLeast = bounds.has('minimum') || bounds.has('exclusiveMinimum');
  const hasMost = bounds.has('maximum') || bounds.has('exclusiveMaximum');
  return isInteger && format !== 'int32' && !(hasLeast && hasMost);
}
