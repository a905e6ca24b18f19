/**
 * Finds the warnings and errors that real nodes should not have logged in a planned procedure. A busy machine causes true warnings, which
 * are left out. The suite `quiet-logs` runs on virtual time, and accepts none.
 */

/** Something has timed out. Leaders then change and connections close, so the warnings around such a line are its effects. */
const timeout =
  /"(broker\.(silent|session\.lost|stop\.late|withdrawn)|disk\.hung|partition\.handed_over|peer\.port_unreachable)"|no heartbeat|no response|deadline|timed out|in time|within \d/i;
const effectsMs = 30_000;
/** These only say that a condition has lasted. A fault that warns at once has no `forMs` in its first line. */
const lasting = /"(forMs|transaction\.markers\.delayed|replica\.stalled)"/;

/** `output` has the JSON lines of all nodes. `expected` matches the lines that the case itself provokes. */
export function unexpectedWarnings(output: string, sinceMs = 0, expected?: RegExp): string[] {
  const warnings = Array.from(
    output.matchAll(/^\{"level":"(?:warn|error)","time":"([^"]+)".*\}$/gm),
    ([line, time]) => ({
      line,
      atMs: Date.parse(time!),
    }),
  );
  const timeouts = warnings.filter(({ line, atMs }) => atMs >= sinceMs && timeout.test(line));
  return warnings
    .filter(({ line, atMs }) => atMs >= sinceMs && !lasting.test(line) && expected?.test(line) !== true)
    .filter(
      ({ line, atMs }) =>
        (line.startsWith('{"level":"error"') && !timeout.test(line)) ||
        timeouts.every((other) => Math.abs(atMs - other.atMs) > effectsMs),
    )
    .map(({ line }) => line);
}
