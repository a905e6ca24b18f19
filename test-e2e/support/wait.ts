/** Waits in real time, because these are real processes. */

/** Only something that hangs takes that long, also on a busy machine. */
export const hangMs = 180_000;

let pollPauseMsMax = 0;

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Repeats `read` until it returns something other than `false` or `undefined`, and returns that. Throws an error with the sentence after
 * the time limit. To wait for a certain value, prefer `expect.poll`, which shows the last one.
 */
export async function until<Value>(
  sentence: string,
  read: () => Promise<Value | false | undefined> | Value | false | undefined,
  timeoutMs: number = hangMs,
): Promise<Value> {
  const beganMs = performance.now();
  for (;;) {
    const checkedMs = performance.now();
    const value = await read();
    if (value !== false && value !== undefined) return value;
    if (performance.now() > beganMs + timeoutMs) throw new Error(`waited ${timeoutMs} ms in vain: ${sentence}`);
    await pollPause(20, beganMs, checkedMs);
  }
}

/** Lets long waits ask less often. The bench does not call this, because it measures times with its waits. */
export function relaxPolls(): void {
  pollPauseMsMax = 250;
}

/**
 * The pause after a check that began at `checkedMs`. Fifty requests a second take a large part of a processor from the nodes that are
 * awaited. A check of a variable costs nothing, and stays frequent.
 */
export function pollPause(shortestMs: number, waitBeganMs: number, checkedMs: number): Promise<void> {
  const nowMs = performance.now();
  return sleep(Math.max(shortestMs, Math.min(pollPauseMsMax, (nowMs - waitBeganMs) / 10, (nowMs - checkedMs) * 50)));
}
