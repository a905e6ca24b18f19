/** Progress and Ctrl-C for a request that goes on in the cluster without its command. */
import type { Admin } from '@ottla/admin';
import { printable } from '@ottla/base';
import { exitAtInterrupt, progressOutput } from '../output/print.ts';
import { type ClientFlags, withAdmin } from './client-options.ts';

/** Milliseconds between two lines of progress. */
export const progressMs = 3000;

export function interruptible<Result>(
  flags: ClientFlags,
  consequence: string,
  task: (admin: Admin) => Promise<Result>,
): Promise<Result> {
  const stopListening = exitAtInterrupt(() => consequence);
  return withAdmin(flags, task).finally(stopListening);
}

/** With `--json`, standard error has only the error. */
export function progressPrinter({ json }: ClientFlags, firstAfterMs: number): (line: string) => void {
  let dueMs = performance.now() + firstAfterMs;
  let shown = '';
  return (line) => {
    if (json === true || line === shown || performance.now() < dueMs) return;
    dueMs = performance.now() + progressMs;
    shown = line;
    progressOutput().write(`${printable(line)}\n`);
  };
}
