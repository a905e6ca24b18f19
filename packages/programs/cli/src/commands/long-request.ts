/** Progress and Ctrl-C for a request that goes on in the cluster without its command. */
import type { Admin } from '@ottla/admin';
import { printable } from '@ottla/base';
import { noticeInterruption, progressOutput } from '../output/print.ts';
import { type ClientFlags, withAdmin } from './client-options.ts';

/** Milliseconds between two lines of progress. */
export const progressMs = 3000;

export async function interruptible<Result>(
  flags: ClientFlags,
  consequence: string,
  task: (admin: Admin) => Promise<Result>,
): Promise<Result> {
  const interrupt = (): void => {
    noticeInterruption(consequence);
    process.exit(130);
  };
  // A wrapper such as `timeout` sends the signal twice. Without a listener, the second one would end the process before its message.
  process.on('SIGINT', interrupt);
  try {
    return await withAdmin(flags, task);
  } finally {
    process.off('SIGINT', interrupt);
  }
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
