import { OttlaError } from '@ottla/base';
import { sentenceLengthMax } from './limits.ts';

/** `SCHEMA_INVALID`: the text is not a schema. `SCHEMA_TOO_COMPLEX`: it is beyond a limit of `limits.ts`. */
export type SchemaErrorCode = 'SCHEMA_INVALID' | 'SCHEMA_TOO_COMPLEX';

/** A refused schema. The message names the position: a line and column, or a path. */
export class SchemaError extends OttlaError<SchemaErrorCode> {
  static override readonly ottlaName: string = 'SchemaError';
  /** The name of the referenced schema that has the fault. Undefined if the schema itself has it. */
  reference: string | undefined;
}

/** Throws `SCHEMA_INVALID`. */
export function refuse(position: string, problem: string): never {
  throw new SchemaError('SCHEMA_INVALID', `${abridged(position)}: ${abridged(problem)}`);
}

/** The line and column of an offset, counted from 1. */
export function positionIn(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

/** Parses a referenced schema, and adds its name to a refusal. */
export function inReference<T>(name: string, parse: () => T): T {
  try {
    return parse();
  } catch (thrown) {
    if (!(thrown instanceof SchemaError) || thrown.reference !== undefined) throw thrown;
    const error = new SchemaError(thrown.code, `reference '${name}', ${thrown.message}`);
    error.reference = name;
    throw error;
  }
}

/** The start of a user's text, for a message. */
export const excerpt = (text: string): string => (text.length > 80 ? `${text.slice(0, 80)}…` : text);

/** A path or sentence without its middle, if it is too long for a message. */
export function abridged(text: string): string {
  return text.length > sentenceLengthMax
    ? `${text.slice(0, sentenceLengthMax / 2)}…${text.slice(-sentenceLengthMax / 2)}`
    : text;
}
