/** Recognizes the fake timers of test frameworks, which fire only when the test advances them. */

/**
 * Whether `setTimeout` or one of its relatives may be a fake. Those of Vitest, Jest and Sinon have the field `clock`, Jest's legacy
 * ones are mock functions, and those of `node:test` are bound. A spy appears the same, so only a timer that does not fire is proof.
 */
export function mayBeFakeTimer(timer: (...values: never[]) => unknown): boolean {
  return 'clock' in timer || '_isMockFunction' in timer || timer.name.startsWith('bound ');
}

/** The text of the error when real timers are needed. */
export const fakeTimersProblem: string =
  "fake timers, such as those of vi.useFakeTimers(), have stopped the timers that Ottla and its connections need. Use startCluster({ clock: 'virtual' }) with clock.settle, which works with fake timers, or fake only the date: useFakeTimers({ toFake: ['Date'] })";
