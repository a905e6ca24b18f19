/** Child processes of the suites: functions that run a program and that search for one. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** The repository's root folder. */
export const root: string = fileURLToPath(new URL('../../', import.meta.url));

/** The end of a program. */
export interface Finished {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Options of `runToEnd`. */
export interface RunOptions {
  readonly input?: string | Buffer;
  readonly timeoutMs?: number;
  /** Its working directory. Default: the root of the repository. */
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly onLine?: (line: string) => void;
}

const defaultTimeoutMs = 600_000;

/** An interrupted run stops these programs. They get SIGTERM, so that a script can end what it has started. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill();
});

/** Runs a program and collects its output. Never throws for an exit code. Returns 127 if the program cannot start. */
export function runToEnd(command: readonly string[], options: RunOptions = {}): Promise<Finished> {
  const [program = '', ...parameters] = command;
  return new Promise((resolve) => {
    const child = spawn(program, parameters, {
      cwd: options.cwd ?? root,
      env: { ...process.env, ...options.env },
      timeout: options.timeoutMs ?? defaultTimeoutMs,
      killSignal: 'SIGKILL',
    });
    running.add(child);
    child.on('close', () => running.delete(child));
    const output: Buffer[] = [];
    const errors: Buffer[] = [];
    let line = '';
    child.stdout.on('data', (chunk: Buffer) => {
      output.push(chunk);
      if (options.onLine === undefined) return;
      const lines = (line + chunk.toString('utf8')).split('\n');
      line = lines.pop() ?? '';
      lines.forEach(options.onLine);
    });
    child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
    child.on('error', (error) => resolve({ code: 127, stdout: '', stderr: error.message }));
    child.on('close', (code, signal) => {
      const stderr = Buffer.concat(errors).toString('utf8') + (signal === null ? '' : `\nended by ${signal}`);
      resolve({ code: code ?? 128, stdout: Buffer.concat(output).toString('utf8'), stderr });
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(options.input);
  });
}

/** Whether the program is in the path. */
export const hasProgram = (name: string): boolean => spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;

/** The command line that runs a TypeScript file of the repository from its sources. */
export const typescript = (file: string, ...parameters: string[]): string[] => [
  `${root}node_modules/.bin/tsx`,
  '--conditions=@ottla/source',
  `${root}${file}`,
  ...parameters,
];
