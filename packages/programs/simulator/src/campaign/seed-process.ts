import { type ChildProcess, spawn } from 'node:child_process';
import type { Violation } from '../checkers/violation.ts';
import { campaignOutputCharsMax } from '../limits.ts';

/** A process of Node that runs seeds. Its crash or hang fails only the current seed. */
export class SeedProcess {
  static readonly running: Set<SeedProcess> = new Set();
  readonly #child: ChildProcess;
  #output = '';
  #settle: (violations: readonly Violation[]) => void = () => undefined;

  /** `exitCheck` names the check that has failed if the exit code is not 0. `crash` is for a worker, which must not exit at all. */
  constructor(flags: readonly string[], exitCheck: string, variables: Record<string, string> = {}) {
    const env = { ...process.env, NO_COLOR: '1', ...variables };
    // In a process group of its own, it gets no Ctrl-C, and can be killed with its children.
    this.#child = spawn(process.execPath, flags, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    SeedProcess.running.add(this);
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.on('data', (text) => (this.#output = `${this.#output}${text}`.slice(-campaignOutputCharsMax)));
    this.#child.on('message', (violations: Violation[]) => this.#settle(violations));
    this.#child.on('error', ({ message }) => this.#settle([{ invariant: 'crash', message }]));
    this.#child.on('close', (code, signal) => {
      SeedProcess.running.delete(this);
      const message = `exited with ${code ?? signal}\n${this.#output}`.trim();
      this.#settle(code === 0 && exitCheck !== 'crash' ? [] : [{ invariant: exitCheck, message }]);
    });
  }

  /** Waits for the violations with which the process responds to `request`, or for its exit. */
  result(limitMs: number, request?: object): Promise<readonly Violation[]> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        resolve([{ invariant: 'hang', message: `no result after ${limitMs / 1000} s` }]);
        this.kill();
      }, limitMs);
      this.#settle = (violations) => {
        clearTimeout(timer);
        resolve(violations);
      };
      if (request !== undefined) this.#child.send(request);
    });
  }

  kill(): void {
    const { pid, exitCode, signalCode } = this.#child;
    SeedProcess.running.delete(this);
    if (pid !== undefined && (exitCode ?? signalCode) === null)
      process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL');
  }
}
