/** Millions of delayed jobs on a node with a heap of 256 MiB, before and after it is killed. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Queue } from '@ottla/queue';
import { startNodeProcess } from '../lib/node-process.ts';
import { sleep, waitUntil } from '../lib/processes.ts';
import { ifSlower } from '../lib/verdict.ts';

const jobsPerCall = 5_000;
const probes = 200;
const waitMsMax = 600_000;

export async function runDelays(count: number): Promise<string[]> {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-delays-'));
  const options = { dataDir, env: { NODE_OPTIONS: '--max-old-space-size=256' }, flags: ['--log-level', 'warn'] };
  let node = await startNodeProcess(options);
  const queue = new Queue<number>('jobs', { bootstrapServers: `127.0.0.1:${node.ports.grpc}` });
  const lateMs: number[] = [];
  const allAreKnown = (): Promise<void> =>
    waitUntil(`${count} jobs are delayed`, waitMsMax, async () => (await queue.describe().catch(() => undefined))?.delayed === count);
  /** The data of a job is its time. */
  const probe = async (what: string, delay: number): Promise<string[]> => {
    lateMs.length = 0;
    for (let added = 0; added < probes; added += 1) {
      const at = Date.now() + delay;
      await Promise.all([queue.add(at, { at }), sleep(10)]);
    }
    await waitUntil(`${what} have come`, waitMsMax, () => lateMs.length >= probes);
    const sorted = lateMs.toSorted((one, other) => one - other);
    const [firstMs = 0, mostMs = 0] = [sorted[0], sorted[Math.ceil(0.99 * probes) - 1]];
    console.log(`${what}: late by ${firstMs} ms at least, ${sorted[probes / 2]} ms in the median, and ${mostMs} ms for 99 %`);
    return [...(firstMs < 0 || sorted.length > probes ? [`${what} came early or twice`] : []), ...ifSlower(`99 % of ${what}`, mostMs, 100)];
  };
  try {
    queue.work(({ data }) => lateMs.push(Date.now() - data), { concurrency: 10, onError: () => undefined });
    for (let added = 0; added < count; added += jobsPerCall) {
      const length = Math.min(jobsPerCall, count - added);
      await queue.addMany(Array.from({ length }, (_, index) => ({ data: Number.MAX_SAFE_INTEGER, delay: 86_400_000 + ((index * 7_919) % 100_000) })));
    }
    await allAreKnown();
    console.log(`${count} delayed jobs; the node has ${Math.round(node.residentBytes() / 2 ** 20)} MiB resident`);
    const problems = [...(await probe('ready jobs', 0)), ...(await probe('jobs with a delay of 1 s', 1_000))];
    await node.kill();
    node = await startNodeProcess({ ...options, ports: node.ports });
    const startedMs = performance.now();
    problems.push(...(await probe('ready jobs while the node reads the others again', 0)));
    await allAreKnown();
    console.log(`all delayed jobs are known again after at most ${Math.round(performance.now() - startedMs)} ms`);
    return problems;
  } finally {
    await queue.close(0);
    await node.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}
