/**
 * Reads the time. Use `monotonicMs` to measure durations, and `wallMs` only for timestamps in records and for people.
 */
export interface Clock {
  /** Milliseconds since the Unix epoch, an integer. May jump in either direction. */
  wallMs(): number;
  /**
   * Milliseconds since an arbitrary start, with fractions. Never decreases, and does not follow changes of the wall
   * clock.
   */
  monotonicMs(): number;
  /** See `expiryMs`. Only the clock of a node has it, because only a node compares its time with that of others. */
  expiryMs?(): number;
}

/**
 * The wall time by which stored things expire. It is -Infinity while the clock may be wrong, so that nothing has reached any age. A clock
 * that is 30 days ahead for one second would otherwise delete the records of 30 days.
 */
export function expiryMs(clock: Clock): number {
  return clock.expiryMs?.() ?? clock.wallMs();
}
