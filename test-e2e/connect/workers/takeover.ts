/** Two worker processes share a source and a sink, while one is frozen beyond its session, the config changes, and one is killed. */
import { deepStrictEqual, match, strictEqual } from 'node:assert';
import { join } from 'node:path';
import { type ConnectWorker, startConnectWorker } from '../../support/connect-worker.ts';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { sleep, until } from '../../support/wait.ts';
import { type Environment, linesOf, pluginFile, readAll, sequenceLengths, text, waitMs } from './common.ts';

const source = {
  ...text,
  'connector.class': 'numbers',
  topic: 'sequences',
  sequences: '4',
  pause: '50ms',
  'topic.creation.default.partitions': '4',
};

export async function workersTakeOver(environment: Environment): Promise<void> {
  const flags = ['--plugin', pluginFile, '--allow-dir', environment.folder, '--session-timeout', '3s'];
  const start = (): Promise<ConnectWorker> => startConnectWorker({ grpc: environment.grpc, flags });
  const [one, other] = await Promise.all([start(), start()]);
  const file = join(environment.folder, 'sequences.txt');
  try {
    await one.put('sequences', { ...source, 'tasks.max': '4' });
    await other.put('copy', { ...text, 'connector.class': 'append', topics: 'sequences', file, 'tasks.max': '2' });
    await progressOn(one, [one, other]);

    process.kill(other.pid, 'SIGSTOP');
    await progressOn(one, [one]);
    await one.put('sequences', { ...source, 'tasks.max': '3' });
    await progressOn(one, [one]);
    process.kill(other.pid, 'SIGCONT');
    await progressOn(one, [one, other]);
    await one.kill();
    await progressOn(other, [other]);

    await until(
      'the command shows the source running',
      async () => /sequences +source +2 +RUNNING/.test(await ottla(other, 'status')),
      waitMs,
    );
    await ottla(other, 'stop', 'sequences');
    let lengths: number[] = [];
    await until(
      'the topic, the positions and the file are equal',
      async () => {
        await sleep(200);
        lengths = sequenceLengths(await readAll(environment, 'sequences'));
        const isEqual = String(lengths) === String(await positions(other));
        return isEqual && new Set(linesOf(file)).size === lengths.reduce((sum, length) => sum + length);
      },
      waitMs,
    );
    deepStrictEqual(lengths.length, 4);
    match(
      await (await fetch(`${other.url}/metrics`)).text(),
      /ottla_connect_records_total\{connector="sequences"\} [1-9]/,
    );
    strictEqual(await other.stop(), 0, other.output());
  } catch (error) {
    console.error(`${one.output().slice(-3_000)}\n---\n${other.output().slice(-3_000)}`);
    throw error;
  } finally {
    await Promise.all([one.kill(), other.kill()]);
  }
}

/** Waits until all tasks run on exactly these workers, and each sequence has advanced. */
async function progressOn(asked: ConnectWorker, workers: readonly ConnectWorker[]): Promise<void> {
  const wanted = workers.map(({ url }) => `RUNNING ${new URL(url).host}`).sort();
  await until(
    `the tasks are ${wanted.join(', ')}`,
    async () => {
      await sleep(100);
      const { body } = await asked.rest('GET', '/connectors?expand=status');
      const tasks: { state: string; worker_id: string }[] = [...body.sequences.status.tasks, ...body.copy.status.tasks];
      return String([...new Set(tasks.map((task) => `${task.state} ${task.worker_id}`))].sort()) === String(wanted);
    },
    waitMs,
  );
  const before = await positions(asked);
  await until(
    'each sequence advances',
    async () => (await positions(asked)).every((next, sequence) => next > (before[sequence] ?? 0)),
    waitMs,
  );
}

async function positions(worker: ConnectWorker): Promise<number[]> {
  const { status, body } = await worker.rest('GET', '/connectors/sequences/offsets');
  strictEqual(status, 200, JSON.stringify(body));
  const next = [0, 0, 0, 0];
  for (const { partition, offset } of body.offsets) next[partition.sequence] = offset.next;
  return next;
}

async function ottla({ url }: ConnectWorker, ...parameters: string[]): Promise<string> {
  const { code, stdout, stderr } = await runToEnd([process.execPath, program, 'connect', ...parameters, '--url', url]);
  strictEqual(code, 0, stderr);
  return stdout;
}
