import { schemaLengthMax, walkDepthMax, walkStepsMax } from './limits.ts';
import { SchemaError } from './schema-error.ts';

/** Counts the work of one walk. Steps are counted instead of time, so that each machine gives the same verdict. */
export class Budget {
  #steps = 0;
  #depth = 0;

  spend(steps = 1): void {
    this.#steps += steps;
    if (this.#steps > walkStepsMax)
      throw new SchemaError(
        'SCHEMA_TOO_COMPLEX',
        `the schema needs more than ${walkStepsMax} steps to check; use fewer alternatives, or split it`,
      );
  }

  /** Runs one step of a recursive walk. */
  nested<T>(step: () => T): T {
    this.spend();
    if (this.#depth >= walkDepthMax)
      throw new SchemaError('SCHEMA_TOO_COMPLEX', `the types of the schema are nested more than ${walkDepthMax} deep`);
    this.#depth++;
    try {
      return step();
    } finally {
      this.#depth--;
    }
  }
}

/** Refuses a stored form that could not be parsed again. It can be longer than the text that it was made from. */
export function withinLength(text: string): string {
  if (text.length <= schemaLengthMax) return text;
  throw new SchemaError(
    'SCHEMA_TOO_COMPLEX',
    `the schema has ${text.length} characters in its stored form; at most ${schemaLengthMax} are allowed`,
  );
}

/** The results of pairs that were compared, which keep a walk from visiting a pair twice. */
export class PairMap<Key, Value> {
  readonly #values = new Map<Key, Map<Key, Value>>();

  get(first: Key, second: Key): Value | undefined {
    return this.#values.get(first)?.get(second);
  }

  set(first: Key, second: Key, value: Value): void {
    this.#values.set(first, (this.#values.get(first) ?? new Map<Key, Value>()).set(second, value));
  }
}
