/** A scenario: a measurement with a name. */
import type { BenchOptions } from '../lib/options.ts';
import type { ScenarioResult } from '../report/result.ts';

/** The input of a scenario. */
export interface BenchContext {
  readonly options: BenchOptions;
  /** Prints the progress in one line. */
  readonly progress: (line: string) => void;
}

/** Measures and returns the result. Throws if an operation failed or a count was wrong. */
export interface Scenario {
  readonly name: string;
  /** Its name after `--vs kafka`. */
  readonly part?: string;
  readonly about: string;
  /** The compared server with its version, which the pages name. */
  readonly peer?: string;
  readonly run: (context: BenchContext) => Promise<ScenarioResult>;
}
