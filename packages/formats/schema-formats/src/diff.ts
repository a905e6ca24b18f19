import type { ParsedSchema } from './parse-schema.ts';

/** A part of a schema that was added, removed or changed. `before` and `after` describe the part. */
export interface SchemaDifference {
  readonly change: 'added' | 'removed' | 'changed';
  readonly path: string;
  readonly before?: string;
  readonly after?: string;
}

/** The differences in structure, whether compatible or not. Layout does not count. */
export function diffSchemas(oldSchema: ParsedSchema, newSchema: ParsedSchema): SchemaDifference[] {
  if (oldSchema.type !== newSchema.type)
    return [{ change: 'changed', path: 'format', before: oldSchema.type, after: newSchema.type }];
  const [oldParts, newParts] = [oldSchema.outline(), newSchema.outline()];
  const differences: SchemaDifference[] = [];
  for (const [path, before] of oldParts) if (!newParts.has(path)) differences.push({ change: 'removed', path, before });
  for (const [path, after] of newParts) {
    const before = oldParts.get(path);
    if (before === undefined) differences.push({ change: 'added', path, after });
    else if (before !== after) differences.push({ change: 'changed', path, before, after });
  }
  return differences;
}
