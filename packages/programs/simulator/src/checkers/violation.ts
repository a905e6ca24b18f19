/** A violation of an invariant. */
export interface Violation {
  /** The name of the rule, for example `lost-write`. */
  readonly invariant: string;
  readonly message: string;
}

/** Reports a violation. */
export type Report = (invariant: string, message: string) => void;
