/** The one place that decides whether a measured time fails a test. */

/** For an idle machine. On any other one, a time says more about the machine than about our code. */
const judgesTimes = process.env['OTTLA_E2E_JUDGE_TIMES'] === '1';

/**
 * Reports a measured time that missed its target, and returns the problems. It is a problem only with `OTTLA_E2E_JUDGE_TIMES=1`; otherwise
 * it is printed. A wait that never ends is a problem on any machine, so waits keep a generous timeout.
 */
export function tooSlow(sentence: string): string[] {
  if (judgesTimes) return [sentence];
  console.log(`SLOW ${sentence}`);
  return [];
}

/** `tooSlow` for a time above its limit, and no problems for any other. */
export function ifSlower(what: string, ms: number, msMax: number): string[] {
  return ms > msMax ? tooSlow(`${what} took ${ms.toFixed(0)} ms, at most ${msMax} are allowed`) : [];
}
