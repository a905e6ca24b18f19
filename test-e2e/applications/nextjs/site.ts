/** A running server of the example, and what its visitors do. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/wait.ts';
import type { Stage } from '../outbox/stage.ts';

/** In development, a request waits for the compiler. */
export const waitMsMax = 180_000;

export const noTelemetry = { NEXT_TELEMETRY_DISABLED: '1' };

/** A busy server may close an idle connection just as it is used again. */
const headers = { connection: 'close' };

interface SiteOptions {
  readonly cwd: string;
  /** For `node`. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export class Site {
  readonly printed: () => string;
  /** The exit code and the signal. */
  readonly exited: Promise<unknown[]>;
  readonly #server: ChildProcess;
  readonly #url: string;

  private constructor(server: ChildProcess, port: number) {
    this.#server = server;
    this.#url = `http://127.0.0.1:${port}`;
    this.printed = gatherOutput(server);
    this.exited = once(server, 'exit');
    endWithUs(server);
  }

  /** Runs `use` with a new server, and stops that afterwards. A failure includes the output of the server. */
  static async with(stage: Stage, { cwd, args, env }: SiteOptions, use: (site: Site) => Promise<void>): Promise<void> {
    const port = await freePort();
    const addresses = { HOSTNAME: '127.0.0.1', PORT: String(port), OTTLA_BOOTSTRAP_SERVER: stage.node.bootstrap() };
    const allEnv = { ...process.env, ...noTelemetry, ...stage.postgres.env, ...addresses, ...env };
    const site = new Site(spawn(process.execPath, args, { cwd, env: allEnv }), port);
    try {
      await site.until('the server listens', () => site.printed().includes('Ready in'));
      await use(site);
    } catch (cause) {
      throw new Error(`the server printed:\n${site.printed().slice(-5000)}`, { cause });
    } finally {
      // `next dev` passes this signal on to its child process, which SIGKILL would leave behind.
      site.terminate();
      await site.exited;
    }
  }

  terminate(): void {
    this.#server.kill('SIGTERM');
  }

  /** Fails at once if the server has exited. */
  until(sentence: string, condition: () => Promise<boolean> | boolean): Promise<unknown> {
    return until(
      sentence,
      () => {
        assert.equal(this.#server.exitCode ?? this.#server.signalCode, null, `the server exited before: ${sentence}`);
        return condition();
      },
      waitMsMax,
    );
  }

  async page(): Promise<string> {
    const response = await fetch(this.#url, { headers, signal: AbortSignal.timeout(waitMsMax) });
    assert.equal(response.status, 200);
    return response.text();
  }

  post(path: string, body: string | FormData): Promise<Response> {
    const signal = AbortSignal.timeout(waitMsMax);
    return fetch(this.#url + path, {
      method: 'POST',
      body,
      headers: { ...headers, origin: this.#url },
      redirect: 'manual',
      signal,
    });
  }

  /** Returns the HTTP status. */
  async order(item: string): Promise<number> {
    const form = new FormData();
    form.set('item', item);
    return (await this.post('/orders', form)).status;
  }

  /** Calls the server action, like a browser without JavaScript. */
  async pay(orderId: number): Promise<void> {
    const [action] = /\$ACTION_ID_\w+/.exec(await this.page()) ?? assert.fail('the page has no server action');
    const form = new FormData();
    form.set(action, '');
    form.set('id', String(orderId));
    const response = await this.post('/', form);
    assert.equal(response.status, 200, await response.text());
  }
}
