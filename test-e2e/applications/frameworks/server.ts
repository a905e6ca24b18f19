/** The server of a project, which can be killed and started again, and what its handlers have printed. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/wait.ts';
import type { Project } from './project.ts';

/** A line of `tasks.ts`. */
export interface TaskEvent {
  readonly kind: 'loaded' | 'job' | 'record' | 'held job' | 'held record';
  readonly name: string | null;
  readonly version: number;
  readonly load: string;
  readonly atMs: number;
}

/** A busy server may close an idle connection just as it is used again. */
const headers = { connection: 'close', 'content-type': 'application/octet-stream' };

export class Server {
  readonly project: Project;
  readonly mode: 'development' | 'production';
  /** Both are of all starts. */
  readonly events: TaskEvent[] = [];
  readonly lines: string[] = [];
  #port = 0;
  #child: ChildProcess | undefined;
  #closed: Promise<unknown[]> = Promise.resolve([]);
  readonly #killAll = (): void => {
    try {
      if (this.#child?.pid !== undefined) process.kill(-this.#child.pid, 'SIGKILL');
    } catch {
      // All processes of the group have ended.
    }
  };

  constructor(project: Project, mode: Server['mode']) {
    this.project = project;
    this.mode = mode;
    process.once('exit', this.#killAll);
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  /** The server gets a process group of its own, because a development server has several processes. */
  async start(): Promise<void> {
    const { framework, path, env, dataDir } = this.project;
    this.#port = await freePort();
    const address = { HOST: '127.0.0.1', HOSTNAME: '127.0.0.1', PORT: String(this.#port) };
    const isBuilt = this.mode === 'production';
    const child = spawn(process.execPath, framework.commands[isBuilt ? 'serve' : 'develop'](this.#port), {
      cwd: path,
      env: { ...env, ...address, ...(isBuilt && { DATA_DIR: dataDir }) },
      detached: true,
    });
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        this.lines.push(line);
        const event = /EVENT (\{.*\})/.exec(line)?.[1];
        if (event !== undefined) this.events.push(JSON.parse(event) as TaskEvent);
      });
    this.#child = child;
    this.#closed = once(child, 'close');
  }

  async kill(): Promise<void> {
    this.#killAll();
    await this.#closed;
    this.#child = undefined;
  }

  /** Resolves with the exit code and the signal. */
  async terminate(): Promise<unknown[]> {
    const child = this.#child ?? assert.fail('the server does not run');
    child.kill('SIGTERM');
    await until('the server exits', () => (child.exitCode ?? child.signalCode) !== null);
    return await this.#closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    process.off('exit', this.#killAll);
  }

  /** Fails at once if the server has exited. */
  until<Value>(
    sentence: string,
    read: () => Promise<Value | false | undefined> | Value | false | undefined,
  ): Promise<Value> {
    return until(sentence, () => {
      assert.equal(this.#child?.exitCode ?? this.#child?.signalCode, null, `the server exited before: ${sentence}`);
      return read();
    });
  }

  /** The first event with these fields, at or after a time. */
  event(wanted: Partial<TaskEvent>, fromMs = 0): Promise<TaskEvent> {
    const matches = (event: TaskEvent): boolean =>
      event.atMs >= fromMs && Object.entries(wanted).every(([name, value]) => event[name as keyof TaskEvent] === value);
    return this.until(`the event ${JSON.stringify(wanted)}`, () => this.events.find(matches));
  }

  /** Whether a visitor gets the page. */
  async showsPage(): Promise<boolean> {
    const page = await fetch(this.url, { headers })
      .then((response) => response.text())
      .catch(() => '');
    return page.includes('Shop');
  }

  /** See `probe.ts`. */
  async probe(command: string): Promise<string> {
    const response = await fetch(`${this.url}/probe`, { method: 'PUT', body: command, headers });
    const text = await response.text();
    assert.equal(response.status, 200, text);
    return text;
  }
}
