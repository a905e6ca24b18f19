/** Writes standard output, and handles its errors: a full volume, a closed terminal, a closed pipe. */
import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** The part of a process that is needed here. */
export interface StandardStreams {
  readonly stdout: { on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown };
  readonly stderr: { on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown };
  readonly exit: (code: number) => void;
}

let stopCommand: (() => void) | undefined;

/** A command that must end in order passes `stop`. It is called instead of an immediate exit when standard output fails. */
export function stopWithOutput(stop: (() => void) | undefined): void {
  stopCommand = stop;
}

/**
 * Handles errors of both streams. A node continues without them, because its log has the same information and counts
 * lost lines. A command fails if its result cannot be written, and `notify` gets the error. A closed pipe (`| head`) is
 * no failure.
 */
export function watchOutput(
  { stdout, stderr, exit }: StandardStreams,
  isNode: boolean,
  notify: (error: Error) => void,
): void {
  // Without standard error, the error cannot be reported.
  stderr.on('error', () => undefined);
  stdout.on('error', (error) => {
    if (isNode) return;
    if (error.code !== 'EPIPE')
      notify(new Error(`standard output cannot be written: ${error.message}`, { cause: error }));
    const code = error.code === 'EPIPE' ? 0 : 1;
    if (stopCommand === undefined) {
      exit(code);
      return;
    }
    process.exitCode = code;
    stopCommand();
  });
}

/**
 * Preserves the exit code of a process whose terminal was closed. When Node exits, it restores the modes of all
 * terminals that were open at its start, and aborts if that fails. It skips closed descriptors.
 */
export function surviveClosedTerminal(): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.once('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}

/** Waits until the output is written. False if standard output has failed. */
export function written(output: Uint8Array): Promise<boolean> {
  return new Promise((resolve) => {
    process.stdout.write(output, (error) => resolve(error === null || error === undefined));
  });
}

/** Waits until standard output accepts more data, so that a slow reader of a pipe does not fill the memory. */
export async function writeOut(output: string | Uint8Array): Promise<void> {
  if (process.stdout.write(output)) return;
  await new Promise<void>((resolve) => process.stdout.once('drain', resolve));
}
