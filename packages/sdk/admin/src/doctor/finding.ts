/** One result of `admin.diagnose` and `ottla doctor`. */
export interface Finding {
  /** `problem`: something does not work. `warning`: it works, but may fail soon or is slow. */
  readonly level: 'ok' | 'warning' | 'problem';
  readonly check: string;
  /** The node id; undefined for the whole cluster. */
  readonly node: number | undefined;
  readonly found: string;
  /** What to do; undefined if nothing needs to be done. */
  readonly remedy: string | undefined;
}

/** A finding without something to do. */
export function fine(check: string, node: number | undefined, found: string): Finding {
  return { level: 'ok', check, node, found, remedy: undefined };
}

/** A warning about the whole cluster. */
export function warning(check: string, found: string, remedy: string): Finding {
  return { level: 'warning', check, node: undefined, found, remedy };
}
