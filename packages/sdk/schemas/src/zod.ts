/** What JSON Schema cannot express about a schema of Zod, and the words of a refusal for its users. */
import { platformOf } from '@ottla/client-core';
import { RegistryError } from './types.ts';

interface Internals {
  readonly _zod?: {
    readonly def?: {
      readonly type?: string;
      readonly pattern?: RegExp;
      readonly checks?: readonly Internals[];
      readonly innerType?: Internals;
    };
  };
}

interface Patterned {
  pattern?: string;
  allOf?: readonly Patterned[];
  $comment?: string;
}

/** What Zod passes to its option `override`, for each part of a schema. */
interface Part {
  readonly zodSchema: Internals;
  readonly jsonSchema: Patterned & { default?: unknown; type?: unknown };
}

/** The options with which Zod exports a schema. A date is described as the text that JSON has for it, or as any value. */
export function exportOptionsOf(flaggedPatterns: 'kept' | 'omitted', dates: 'text' | 'any'): Record<string, unknown> {
  const date = dates === 'text' ? { type: 'string', format: 'date-time' } : {};
  return {
    unrepresentable: ({ zodSchema }: Pick<Part, 'zodSchema'>) =>
      zodSchema._zod?.def?.type === 'date' ? { ...date } : 'throw',
    override: (part: Part) => {
      // Zod before 4.5 does not call that function, and leaves the schema of a date empty.
      if (part.zodSchema._zod?.def?.type === 'date' && part.jsonSchema.type === undefined)
        Object.assign(part.jsonSchema, date);
      // With `default(() => new Date())`, each start of the program would register another version.
      if (innermostOf(part.zodSchema)?.type === 'date') delete part.jsonSchema.default;
      if (flaggedPatterns === 'omitted') omitFlaggedPatterns(part, dates === 'text');
    },
  };
}

/** Looks through wrappers such as `default` and `nullable`. */
function innermostOf({ _zod }: Internals): { readonly type?: string } | undefined {
  return _zod?.def?.innerType === undefined ? _zod?.def : innermostOf(_zod.def.innerType);
}

/** An issue of Zod. That of a union has the issues of each alternative in `errors`, with paths from the union on. */
interface ZodIssue {
  readonly path?: readonly unknown[] | undefined;
  readonly expected?: unknown;
  readonly errors?: readonly (readonly ZodIssue[])[];
}

const dateTimePattern = /^([+-]\d\d)?\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** JSON has a date as text, which `z.date()` refuses. Replaces that text in `holder[name]`, and returns whether there was any. */
export function reviveDates(holder: object, name: PropertyKey, issues: readonly ZodIssue[]): boolean {
  let hasRevived = false;
  for (const { path = [], expected, errors = [] } of issues) {
    let parent = holder as Record<PropertyKey, unknown>;
    let key = name;
    for (const step of path) {
      parent = Object(parent[key]) as typeof parent;
      key = step as PropertyKey;
    }
    const text = parent[key];
    if (expected === 'date' && typeof text === 'string' && dateTimePattern.test(text)) {
      parent[key] = new Date(text);
      hasRevived = true;
    } else if (errors.some((alternative) => reviveDates(parent, key, alternative))) hasRevived = true;
  }
  return hasRevived;
}

/**
 * Zod writes `/^[a-z]+$/i` without its flag, and that pattern would refuse valid values. JSON
 * Schema has no flags, so such a pattern is left to Zod, like a refinement.
 */
function omitFlaggedPatterns({ zodSchema, jsonSchema }: Part, warns: boolean): void {
  const patterns = [zodSchema, ...(zodSchema._zod?.def?.checks ?? [])].flatMap((one) => one._zod?.def?.pattern ?? []);
  for (const pattern of patterns.filter(({ flags }) => /[imsv]/.test(flags)))
    for (const part of [jsonSchema, ...(jsonSchema.allOf ?? [])].filter((one) => one.pattern === pattern.source)) {
      delete part.pattern;
      part.$comment = `Only Zod checks the pattern ${String(pattern)}.`;
      if (warns)
        platformOf({}).logger.warn('serde.pattern.omitted', {
          pattern: String(pattern),
          hint: 'JSON Schema has no flags, so Zod checks this pattern and the broker does not; write it without flags, such as [a-zA-Z], for both',
        });
    }
}

/** The subject has refused the schema without its flagged patterns, and accepted the one with them. */
export function warnOfKeptPatterns(subject: string, refusal: RegistryError): void {
  platformOf({}).logger.warn('serde.pattern.kept', {
    subject,
    refusal: refusal.message,
    hint: 'the subject refuses to lose a pattern, so values must match it also without its flags',
  });
}

/** The registry's advice is to close the object, which a later version cannot do, or to use a config of its REST API. */
export function explainOpenObject(thrown: unknown, subject: string, vendor: string | undefined): never {
  if (!(thrown instanceof RegistryError) || thrown.status !== 409) throw thrown;
  const object = vendor === 'zod' ? 'z.object()' : 'An object';
  throw new RegistryError(
    `the subject ${subject} refuses the change: ${thrown.message.replace(/\.?$/, '.')} ${object} allows unknown keys, so earlier records could have any value under a new name. ` +
      `If you only add or remove optional fields, run "ottla schema compatibility ${subject} --policy lenient" once.`,
    thrown.status,
    thrown.errorCode,
  );
}
