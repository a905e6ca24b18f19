import { walkDepthMax, walkStepsMax } from './limits.ts';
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
