/** An application with a worker for each of its queues, and its servers: Ottla, or BullMQ on a Redis that syncs each write. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@ottla/client';
import { loadBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { syncedRedis, withRedis } from '../lib/redis.ts';
import { ottlaCluster, whileRunning } from '../versus/three-nodes.ts';

export interface Application {
  /** The processes of its servers. */
  readonly pids: readonly number[];
  /** Adds a job to the next queue. Returns the milliseconds until its handler began. */
  runJob(): Promise<number>;
  /** Asks for the counts of all queues at once. Returns the milliseconds until the last response. */
  countAll(): Promise<number>;
}

interface JobQueue {
  add(): Promise<unknown>;
  counts(): Promise<unknown>;
}

export const data = { text: 'x'.repeat(200 - '{"text":""}'.length) };

export async function withOttla<Result>(
  { nodes, queues }: { readonly nodes: number; readonly queues: number },
  use: (application: Application) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('application');
  try {
    const cluster = await ottlaCluster(folder, { nodes });
    return await whileRunning([cluster], async () => {
      const { grpc } = JSON.parse(readFileSync(join(folder, '1', 'ports.json'), 'utf8')) as { grpc: number };
      await using client = await connect({ bootstrapServers: `127.0.0.1:${grpc}` });
      const application = await applicationOf(cluster.pids, queues, async (name, handler) => {
        const queue = await client.queue(name);
        queue.work(handler);
        return { add: () => queue.add(data), counts: () => queue.counts() };
      });
      return await use(application);
    });
  } finally {
    removeFolder(folder);
  }
}

export async function withBullMq<Result>(
  queues: number,
  use: (application: Application) => Promise<Result>,
): Promise<Result> {
  const { Queue, Worker } = await loadBullMq();
  return withRedis(['--save', '', ...syncedRedis], async (port, pid) => {
    const connection = { host: '127.0.0.1', port };
    const opened: { close(): Promise<void> }[] = [];
    try {
      const application = await applicationOf([pid], queues, (name, handler) => {
        const queue = new Queue(name, { connection });
        opened.push(queue, new Worker(name, handler, { connection }));
        return Promise.resolve({ add: () => queue.add('job', data), counts: () => queue.getJobCounts() });
      });
      return await use(application);
    } finally {
      await Promise.all(opened.map((each) => each.close()));
    }
  });
}

export async function applicationOf(
  pids: readonly number[],
  count: number,
  open: (name: string, handler: () => Promise<void>) => Promise<JobQueue>,
): Promise<Application> {
  let began: (atMs: number) => void = () => undefined;
  const handler = (): Promise<void> => {
    began(performance.now());
    return Promise.resolve();
  };
  const runJobOf = async (queue: JobQueue | undefined): Promise<number> => {
    const beginning = new Promise<number>((resolve) => {
      began = resolve;
    });
    const addedMs = performance.now();
    const [beganMs] = await Promise.all([beginning, queue?.add()]);
    return beganMs - addedMs;
  };
  const queues: JobQueue[] = [];
  while (queues.length < count) {
    queues.push(await open(`queue-${queues.length}`, handler));
    await runJobOf(queues.at(-1));
  }
  let jobs = 0;
  return {
    pids,
    runJob: () => runJobOf(queues[jobs++ % count]),
    countAll: async () => {
      const askedMs = performance.now();
      await Promise.all(queues.map((queue) => queue.counts()));
      return performance.now() - askedMs;
    },
  };
}
