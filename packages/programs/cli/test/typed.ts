/** Commands as a user runs them: in this process, which is fast, or in a separate one. */
import { type ChildProcess, spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { runProgram } from '../src/program.ts';

/** The exit code and the output of a command. */
export interface Ended {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs a command in this process. One at a time, because there is one standard output. */
export async function ottla(...args: readonly string[]): Promise<Ended> {
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  const { stdout, stderr } = process;
  const writes = [stdout.write, stderr.write] as const;
  const into =
    (pieces: Buffer[]): typeof stdout.write =>
    (piece: string | Uint8Array, ...rest: readonly unknown[]) => {
      const done = rest.at(-1);
      if (typeof done === 'function') done();
      return pieces.push(Buffer.from(piece as string)) > 0;
    };
  stdout.write = into(out);
  stderr.write = into(err);
  try {
    const code = await runProgram(['node', 'ottla', ...args]);
    return { code, out: Buffer.concat(out).toString('utf8'), err: Buffer.concat(err).toString('utf8') };
  } finally {
    [stdout.write, stderr.write] = writes;
    process.exitCode = undefined;
  }
}

/** The same on a terminal, on which the user types `typed`. */
export async function ottlaOnTerminal(typed: string, ...args: readonly string[]): Promise<Ended> {
  const stdin = Object.getOwnPropertyDescriptor(process, 'stdin');
  const { isTTY } = process.stderr;
  const terminal = Object.assign(Readable.from([Buffer.from(typed)]), { isTTY: true });
  Object.defineProperty(process, 'stdin', { configurable: true, value: terminal });
  process.stderr.isTTY = true;
  try {
    return await ottla(...args);
  } finally {
    Object.defineProperty(process, 'stdin', stdin ?? {});
    process.stderr.isTTY = isTTY;
  }
}

/** The built command. */
export const main: string = fileURLToPath(new URL('../bin/ottla.js', import.meta.url));

/** Starts a command in a separate process. */
export function spawnOttla(...args: readonly string[]): ChildProcess & { readonly ended: Promise<Ended> } {
  const child = spawn(process.execPath, [main, ...args]);
  let out = '';
  let err = '';
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString('utf8')));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString('utf8')));
  const ended = new Promise<Ended>((resolve) => {
    child.on('close', (code) => resolve({ code: code ?? -1, out, err }));
  });
  return Object.assign(child, { ended });
}
