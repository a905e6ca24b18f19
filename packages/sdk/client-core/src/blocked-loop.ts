/** The share of a lock or session by which a timer must be late to count as the cause of its loss. */
const lateShareMin = 0.25;

/**
 * The end of the message about a lost lock or session, if a timer was so late that the event loop must have been blocked. Otherwise
 * empty. `option` is the name under which the application sets `timeoutMs`.
 */
export function blockedLoopAdvice(lateMs: number, timeoutMs: number, option: string): string {
  if (lateMs < lateShareMin * timeoutMs) return '';
  return `. The event loop of this process was blocked for at least ${Math.floor(lateMs)} ms, or the process was paused. Move CPU-heavy and synchronous work to a worker thread, or raise ${option}, which is ${timeoutMs} ms`;
}
