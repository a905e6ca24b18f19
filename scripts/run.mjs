/**
 * Runs commands for the other scripts: prints one line at the start of a step, its duration, and its output if it
 * fails.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Runs a command without a shell: a program, or a program with its first arguments. Returns its exit code. With `quiet` the output is
 * printed only after a failure.
 */
export function run(command, args, { quiet = false, env = {} } = {}) {
  const [program, ...first] = [command].flat();
  return new Promise((resolve) => {
    const child = spawn(program, [...first, ...args], {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: quiet ? ['ignore', 'pipe', 'pipe'] : 'inherit',
    });
    let output = '';
    child.stdout?.on('data', (chunk) => (output += chunk));
    child.stderr?.on('data', (chunk) => (output += chunk));
    child.on('error', (error) => {
      console.error(`${program} could not be started: ${error.message}`);
      resolve(127);
    });
    child.on('close', (code, signal) => {
      if (code !== 0 && quiet) process.stdout.write(output);
      resolve(code ?? (signal === null ? 1 : 128));
    });
  });
}

/**
 * Runs named steps one after another and prints a line for each. An element `{ sideBySide: [steps, steps] }` has several sequences for
 * machines with more than one processor. Returns whether all succeeded. `keepGoing` continues after a failure.
 */
export async function runSteps(steps, { keepGoing = false } = {}) {
  const count = { passed: 0, failed: 0 };
  await runSequence(steps, keepGoing, count);
  console.log(`${count.passed} passed, ${count.failed} failed`);
  return count.failed === 0;
}

async function runSequence(steps, keepGoing, count) {
  for (const step of steps) {
    if (count.failed > 0 && !keepGoing) return;
    if ('sideBySide' in step)
      await Promise.all(step.sideBySide.map((sequence) => runSequence(sequence, keepGoing, count)));
    else await runStep(step, count);
  }
}

async function runStep({ name, command, args, env, quiet = true }, count) {
  const started = performance.now();
  const code = await run(command, args, { quiet, env });
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  console.log(`${code === 0 ? 'ok  ' : 'FAIL'} ${name} (${seconds} s)`);
  if (code === 0) count.passed += 1;
  else count.failed += 1;
}

/**
 * The command of a tool in node_modules. Node runs its script, because the files in `node_modules/.bin` need a shell on Windows.
 * `packageName` is needed if it differs from the name of the tool.
 */
export function tool(name, packageName = name) {
  const folder = join(root, 'node_modules', packageName);
  const { bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return [process.execPath, join(folder, typeof bin === 'string' ? bin : bin[name])];
}

/** The step that runs a project of vitest.config.ts after a build. */
export function builtTests(name, project, workers) {
  return {
    name,
    command: tool('vitest'),
    args: ['run', `--project=${project}`, `--maxWorkers=${workers}`],
    env: { OTTLA_TEST_BUILT: '1', OTTLA_TEST_BUNDLED: '1' },
  };
}

/** The command of npm, which is a batch file on Windows: the npm that started this script, or the one that came with Node. */
export function npm() {
  const scripts = [process.env.npm_execpath, join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js')];
  const script = scripts.find((path) => path?.endsWith('npm-cli.js') && existsSync(path));
  return script === undefined ? 'npm' : [process.execPath, script];
}

/** The script of the compiler. The import rules and the search for unused code need the older one, `typescript`, which is a library for them. */
export const compilerScript = join(root, 'node_modules/typescript-native/bin/tsc');

export const compiler = [process.execPath, compilerScript];
