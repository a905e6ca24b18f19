export { ifSlower, tooSlow } from '../../packages/foundation/testing/test/support/measured-times.ts';

/** The result of a suite. */
export interface Verdict {
  /** The problems. */
  readonly problems: string[];
  /** Parts that could not run, each with the reason. */
  readonly notEvaluated: string[];
}

/** One line of a summary. */
export function summaryOf(name: string, { problems, notEvaluated }: Verdict, seconds: number): string {
  const line = `${problems.length === 0 ? 'ok  ' : 'FAIL'} ${name} (${seconds.toFixed(0)} s)`;
  return notEvaluated.length === 0 ? line : `${line}, ${notEvaluated.length} not judged`;
}
