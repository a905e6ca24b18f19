/** The seven levels of compatibility, for all formats. */
import { incompatibilitiesMax } from './limits.ts';
import type { ParsedSchema } from './parse-schema.ts';
import type { CompatibilityPolicy, Incompatibility, Reading, SchemaBase } from './schema.ts';
import { abridged } from './schema-error.ts';

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;
export type CompatibilityLevel = (typeof compatibilityLevels)[number];

/** An incompatibility with one earlier schema. */
export interface CompatibilityProblem extends Incompatibility {
  /** The index of the earlier schema. */
  readonly earlier: number;
  /** `backward`: the new schema cannot read old data. `forward`: the old schema cannot read new data. */
  readonly direction: 'backward' | 'forward';
  /** Path, reason, remedy and rule in one line. */
  readonly message: string;
}

/**
 * Checks a schema against earlier ones, which are given oldest first. Returns the problems with the newest one that has
 * any. Throws `SCHEMA_TOO_COMPLEX` if a comparison exceeds its budget.
 */
export function checkCompatibility(
  schema: ParsedSchema,
  earlier: readonly ParsedSchema[],
  level: CompatibilityLevel,
  policy: CompatibilityPolicy = 'STRICT',
): CompatibilityProblem[] {
  if (level === 'NONE') return [];
  const oldest = level.endsWith('TRANSITIVE') ? 0 : earlier.length - 1;
  for (const [index, old] of [...earlier.entries()].slice(oldest).reverse()) {
    const backward = level.startsWith('FORWARD') ? [] : problemsOf(schema, old, { policy, reader: 'new' });
    const forward = level.startsWith('BACKWARD') ? [] : problemsOf(old, schema, { policy, reader: 'old' });
    const problems = [
      ...backward.map((found) => described(found, index, 'backward')),
      ...forward.map((found) => described(found, index, 'forward')),
    ];
    if (problems.length > 0) return problems;
  }
  return [];
}

function problemsOf(reader: ParsedSchema, writer: ParsedSchema, reading: Reading): Incompatibility[] {
  if (reader.type === writer.type)
    return (reader as SchemaBase<ParsedSchema>).problemsReading(writer, reading).slice(0, incompatibilitiesMax);
  const [next, old] = reading.reader === 'new' ? [reader, writer] : [writer, reader];
  return [
    {
      rule: 'SCHEMA_TYPE_CHANGED',
      path: 'schema',
      reason: `The format changed from ${old.type} to ${next.type}.`,
      remedy: 'Use another subject for the new format.',
    },
  ];
}

function described(found: Incompatibility, earlier: number, direction: 'backward' | 'forward'): CompatibilityProblem {
  const [rule, path, reason, remedy] = [
    found.rule,
    abridged(found.path),
    abridged(found.reason),
    abridged(found.remedy),
  ];
  return { rule, path, reason, remedy, earlier, direction, message: `${path}: ${reason} ${remedy} (${rule})` };
}
