import { schemaLengthMax, walkDepthMax, walkStepsMax } from './limits.ts';
import { SchemaError } from './schema-error.ts';

/** Limits the work of one walk through a schema. It counts steps instead of time, so that each machine accepts the same schemas. */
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

/** Rejects a schema whose printed form is too long to be parsed again. That form can be longer than the original text. */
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
    this.#values.getOrInsertComputed(first, () => new Map()).set(second, value);
  }
}
