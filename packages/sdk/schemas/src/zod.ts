/** What JSON Schema cannot say about a schema of Zod, and the words of a refusal for its users. */
import { platformOf } from '@ottla/client-core';
import { RegistryError } from './types.ts';

interface Internals {
  readonly _zod?: { readonly def?: { readonly pattern?: RegExp; readonly checks?: readonly Internals[] } };
}

interface Patterned {
  pattern?: string;
  allOf?: readonly Patterned[];
  $comment?: string;
}

/**
 * Zod's option `override`. Zod writes `/^[a-z]+$/i` without its flag, and that pattern would refuse valid values. JSON
 * Schema has no flags, so such a pattern is left to Zod, like a refinement.
 */
export function omitFlaggedPatterns({
  zodSchema,
  jsonSchema,
}: {
  readonly zodSchema: Internals;
  readonly jsonSchema: Patterned;
}): void {
  const patterns = [zodSchema, ...(zodSchema._zod?.def?.checks ?? [])].flatMap((one) => one._zod?.def?.pattern ?? []);
  for (const pattern of patterns.filter(({ flags }) => /[imsv]/.test(flags)))
    for (const part of [jsonSchema, ...(jsonSchema.allOf ?? [])].filter((one) => one.pattern === pattern.source)) {
      delete part.pattern;
      part.$comment = `Only Zod checks the pattern ${String(pattern)}.`;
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
  if (!(thrown instanceof RegistryError) || !thrown.message.includes('compatibilityPolicy to LENIENT')) throw thrown;
  const object = vendor === 'zod' ? 'z.object()' : 'An object';
  const paths = [...new Set(thrown.message.match(/#\/\S*(?=:)/g))].join(', ');
  throw new RegistryError(
    `the subject ${subject} refuses the change of ${paths}. ${object} allows unknown keys, so earlier records could have any value under a new name. ` +
      `To add and remove optional fields, run "ottla schema compatibility ${subject} --policy lenient" once. The registry said: ${thrown.message}`,
    thrown.status,
    thrown.errorCode,
  );
}
