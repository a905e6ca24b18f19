/** PM2 reloads the sample of the guide to embedding under steady requests, with long jobs, a schedule and a consumer. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { messageOf } from '@ottla/base';
import { expect } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { runToEnd } from '../../support/processes.ts';
import { installed } from '../../support/programs/npm-packages.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { type Traced, traced, writeApplication } from './application.ts';

const requestIntervalMs = 25;

class Deployment {
  /** The ids of the jobs whose requests have succeeded. */
  readonly added: string[] = [];
  readonly failures: string[] = [];
  slowestMs = 0;
  readonly #folder: string;
  readonly #program: string;
  readonly #port: number;
  readonly #requests = new Set<Promise<void>>();
  #timer: NodeJS.Timeout | undefined;

  static async start(folder: string, instances: number): Promise<Deployment> {
    const program = (await installed('e2e-pm2', { pm2: '7.1.5' })).load.resolve('pm2/bin/pm2');
    const deployment = new Deployment(folder, program, await freePort());
    writeApplication(folder, { port: deployment.#port, instances });
    try {
      await deployment.pm2('start', 'ecosystem.config.json');
      await deployment.untilReady(instances);
    } catch (error) {
      await deployment[Symbol.asyncDispose]();
      throw error;
    }
    deployment.#timer = setInterval(() => deployment.#send(), requestIntervalMs);
    return deployment;
  }

  private constructor(folder: string, program: string, port: number) {
    this.#folder = folder;
    this.#program = program;
    this.#port = port;
  }

  /** Ends the daemon of PM2 with its processes, while its folder still exists. */
  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await this.pm2('kill');
    console.log(this.complaints);
  }

  /** The process that has the lock. */
  get holder(): number | undefined {
    const path = join(this.#folder, 'ottla-data/lock/holder.json');
    try {
      return (JSON.parse(readFileSync(path, 'utf8')) as { pid: number }).pid;
    } catch {
      // Between two holders, the file is missing or empty.
      return undefined;
    }
  }

  /** What the processes have printed on standard error. */
  get complaints(): string {
    const logs = join(this.#folder, 'pm2/logs');
    const names = readdirSync(logs).filter((name) => name.includes('-error'));
    return names.map((name) => readFileSync(join(logs, name), 'utf8')).join('');
  }

  get isStopping(): boolean {
    return existsSync(join(this.#folder, 'ottla-data/lock/stopping.json'));
  }

  /** The variables keep PM2 from contacting its makers. */
  async pm2(...words: string[]): Promise<void> {
    const variables = [
      `PM2_HOME=${join(this.#folder, 'pm2')}`,
      'PM2_DISCRETE_MODE=true',
      'PM2_DISABLE_VERSION_CHECK=true',
    ];
    const command = ['env', ...variables, process.execPath, this.#program, ...words];
    const { code, stdout, stderr } = await runToEnd(command, { cwd: this.#folder, timeoutMs: 120_000 });
    expect(code, stdout + stderr).toBe(0);
  }

  /** Resolves with the id of the process that was the last to become ready. */
  async untilReady(count: number): Promise<number> {
    await until(`${count} processes have become ready`, () => traced(this.#folder, 'ready').length >= count, 60_000);
    return traced(this.#folder, 'ready').at(-1)!.pid;
  }

  /** Waits for the requests that are in flight. */
  async whenResponded(): Promise<void> {
    await Promise.all(this.#requests);
  }

  /** Ends the requests, and waits until each job has finished and its event was read. */
  async settle(): Promise<void> {
    clearInterval(this.#timer);
    await this.whenResponded();
    const isComplete = (): boolean => {
      const finished = new Set(traced(this.#folder, 'finished').map(({ id }) => id));
      const read = new Set(traced(this.#folder, 'read').map(({ id }) => id.split(':')[2]));
      return this.added.every((id) => finished.has(id) && read.has(id));
    };
    await until('no job or event is missing', isComplete, 120_000);
  }

  /** Each request has its own connection, as behind nginx. */
  #send(): void {
    const startMs = performance.now();
    const request = new Promise<string>((resolve, reject) => {
      get({ host: '127.0.0.1', port: this.#port, agent: false, signal: AbortSignal.timeout(15_000) }, (response) => {
        text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
      }).on('error', reject);
    })
      .catch(messageOf)
      .then((result) => {
        const [, id] = /^200 added job (\S+)/.exec(result) ?? [];
        if (id === undefined) this.failures.push(result);
        else this.added.push(id);
        this.slowestMs = Math.max(this.slowestMs, Math.round(performance.now() - startMs));
        this.#requests.delete(request);
      });
    this.#requests.add(request);
  }
}

/** The runs that a later one with the same id has repeated. */
function repeated(runs: readonly Traced[]): Traced[] {
  const lastIndexes = new Map(runs.map(({ id }, index) => [id, index]));
  return runs.filter(({ id }, index) => lastIndexes.get(id) !== index);
}

function report(folder: string, { added, failures, slowestMs }: Deployment): void {
  const [jobs, ticks, events] = (['started', 'tick', 'read'] as const).map((kind) => {
    const runs = traced(folder, kind);
    return `${runs.length} (${repeated(runs).length} repeated)`;
  });
  console.log(
    `requests: ${added.length + failures.length} (${failures.length} failed, the slowest ${slowestMs} ms), runs of jobs: ${jobs}, scheduled runs: ${ticks}, events: ${events}`,
  );
}

test.for([
  { instances: 1, reloads: 10 },
  { instances: 3, reloads: 3 },
])(
  '$reloads reloads of $instances instances fail no request, and lose and repeat nothing',
  { timeout: 240_000 },
  async ({ instances, reloads }, { folder }) => {
    await using deployment = await Deployment.start(folder, instances);

    for (let count = 1; count <= reloads; count += 1) {
      await deployment.pm2('reload', 'app');
      await deployment.untilReady(instances * (count + 1));
    }
    await deployment.settle();

    report(folder, deployment);
    expect(deployment.failures).toEqual([]);
    expect(new Set(traced(folder, 'started').map(({ id }) => id))).toEqual(new Set(deployment.added));
    for (const kind of ['started', 'tick', 'read'] as const) expect(repeated(traced(folder, kind)), kind).toEqual([]);
    expect(traced(folder, 'tick').length).toBeGreaterThan(reloads);
    expect(traced(folder, 'ready')).toHaveLength(instances * (reloads + 1));
    expect(deployment.complaints).toBe('');
  },
);

test('kills of either process during a hand-over lose no job, and repeat only what the killed one had', {
  timeout: 240_000,
}, async ({ folder }) => {
  await using deployment = await Deployment.start(folder, 1);
  const killed: number[] = [];
  const moments: Readonly<Record<string, (old: number, next: number) => readonly [isDue: boolean, victim: number]>> = {
    'the old process finishes its jobs': (old) => [deployment.isStopping, old],
    'the new process is a guest': (_old, next) => [deployment.isStopping, next],
    'the new process takes the node over': (old, next) => [deployment.holder !== old, next],
    'the old process closes its node': (old) => [
      !existsSync(join(folder, 'ottla-data/lock/address.json')) || deployment.holder !== old,
      old,
    ],
  };

  for (const [moment, check] of Object.entries(moments)) {
    const [old, count] = [deployment.holder!, traced(folder, 'ready').length];
    const failedBefore = deployment.failures.length;
    const reloading = deployment.pm2('reload', 'app');
    const next = await deployment.untilReady(count + 1);
    await expect.poll(() => check(old, next)[0], { interval: 1, timeout: 60_000, message: moment }).toBe(true);
    const [, victim] = check(old, next);
    killed.push(victim);
    process.kill(victim, 'SIGKILL');
    await reloading;
    const survivor = await deployment.untilReady(count + (victim === next ? 2 : 1));
    await until('the survivor has the node', () => deployment.holder === survivor, 60_000);
    const { length } = deployment.added;
    await until('requests succeed again', () => deployment.added.length > length + 40, 60_000);
    await deployment.whenResponded();
    const failures = deployment.failures.slice(failedBefore);
    console.log(`a kill while ${moment}: ${failures.length} failed requests`, new Set(failures));
    // The old process has closed its server. After a kill of the new one, nobody listens until PM2 has started another.
    if (victim === old) expect(failures, moment).toEqual([]);
  }
  await deployment.settle();

  report(folder, deployment);
  for (const kind of ['started', 'tick', 'read'] as const)
    expect(
      repeated(traced(folder, kind)).filter(({ pid }) => !killed.includes(pid)),
      kind,
    ).toEqual([]);
});
