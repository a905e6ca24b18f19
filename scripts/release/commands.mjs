/** Runs the programs of a release, one at a time. */
import { spawnSync } from 'node:child_process';
import { root } from '../run.mjs';

/** Returns `status`, `stdout` and `stderr`. Throws only if the program cannot be started. */
export function attempt(command, { cwd = root, env, input } = {}) {
  const [program, ...parameters] = command.flat();
  const result = spawnSync(program, parameters, {
    cwd,
    env: { ...process.env, ...env },
    input,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (result.error?.code === 'ENOENT') throw new Error(`A release needs ${program}. Install it, or add it to PATH.`);
  if (result.error !== undefined) throw result.error;
  return result;
}

/** The command must succeed. Returns its output. */
export function must(command, options) {
  const { status, signal, stdout, stderr } = attempt(command, options);
  if (status !== 0) throw new Error(`${command.flat().join(' ')} ended with ${status ?? signal}:\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Prints a failure without a stack. */
export function runScript(main) {
  // Ctrl-C also reaches the running program. Its failure ends the script through the `finally` blocks, which remove the containers.
  process.on('SIGINT', () => (process.exitCode = 130));
  try {
    main();
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
}
