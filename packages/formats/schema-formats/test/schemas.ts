/** Short ways to parse and compare in tests. */
import {
  type CompatibilityPolicy,
  checkCompatibility,
  type ParsedSchema,
  parseSchema,
  SchemaError,
  type SchemaType,
} from '../src/index.ts';

/** A text, or a value that is written as JSON. */
const textOf = (schema: unknown): string => (typeof schema === 'string' ? schema : JSON.stringify(schema));

export function parsed(
  type: SchemaType,
  schema: unknown,
  references: Record<string, unknown> = {},
): Promise<ParsedSchema> {
  const all = Object.entries(references).map(([name, reference]) => ({ name, text: textOf(reference) }));
  return parseSchema({ type, text: textOf(schema), references: all, strict: true });
}

/** The code and message of the refusal. */
export async function refusal(...parameters: Parameters<typeof parsed>): Promise<string> {
  try {
    await parsed(...parameters);
    return 'accepted';
  } catch (thrown) {
    if (thrown instanceof SchemaError) return `${thrown.code} ${thrown.message}`;
    throw thrown;
  }
}

/** The rules that a change breaks at the level BACKWARD, separated by spaces. */
export async function brokenRules(
  type: SchemaType,
  old: unknown,
  next: unknown,
  policy?: CompatibilityPolicy,
): Promise<string> {
  const problems = checkCompatibility(await parsed(type, next), [await parsed(type, old)], 'BACKWARD', policy);
  return problems.map(({ rule }) => rule).join(' ');
}

export const record = (name: string, ...fields: object[]): object => ({ type: 'record', name, fields });
