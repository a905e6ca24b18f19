/** Commands with several names: a failure of one does not affect the others. */
import { reportError } from '../output/report-error.ts';
import type { ClientFlags } from './client-options.ts';

/** Runs the task for each name. After a failure it reports the reason and continues with the next name. */
export async function forEachName(
  names: readonly string[],
  flags: ClientFlags,
  task: (name: string) => Promise<void>,
): Promise<void> {
  for (const name of names) {
    try {
      await task(name);
    } catch (error) {
      reportFailure(error, flags);
    }
  }
}

/** Reports an error on standard error; the command then ends with exit code 1. */
export function reportFailure(error: unknown, { json, bootstrapServer }: ClientFlags): void {
  reportError(error, json === true, bootstrapServer);
  process.exitCode = 1;
}
