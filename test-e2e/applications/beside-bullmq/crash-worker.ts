import { runToEnd } from '../../support/processes.ts';
import { waitMsMax } from './steps.ts';

/** The lock of a worker that is about to die. A shorter one could expire on a busy machine. */
export const lockMs = 3_000;

/** Runs a program that starts a worker with the handler `die`, and resolves when that handler has ended the process. */
export async function crashWorker(program: string): Promise<void> {
  const source = `const die = () => process.exit(7); ${program}`;
  const { code, stderr } = await runToEnd([process.execPath, '--eval', source], { timeoutMs: waitMsMax });
  if (code !== 7) throw new Error(`the worker has started no job: ${stderr}`);
}
