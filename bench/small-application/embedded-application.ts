/** An application in a process of its own, with an embedded node or with BullMQ. Its first call opens the queues and warms them up. */
import { startNode } from '@ottla/node';
import { loadBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { sleep } from '../lib/pace.ts';
import { serve } from '../lib/serve.ts';
import { median } from '../lib/statistics.ts';
import { type Application, applicationOf, data } from './applications.ts';

export type Backend = { readonly dataDir: string } | { readonly redisPort: number };

export type ApplicationCall =
  | { readonly kind: 'open'; readonly backend: Backend; readonly queues: number; readonly warmJobs: number }
  /** Returns the adds a second. Each awaits the one before, and its queue has no worker. */
  | { readonly kind: 'adds'; readonly count: number }
  /** Returns the median in milliseconds. */
  | { readonly kind: 'runJob' | 'countAll'; readonly count: number; readonly pauseMs: number };

interface Opened {
  readonly application: Application;
  readonly backlog: { add(): Promise<unknown>; size(): Promise<number> };
}

let opened: Opened;
let added = 0;

serve(async (call: ApplicationCall): Promise<number> => {
  if (call.kind === 'open') {
    const { backend, queues, warmJobs } = call;
    opened = await ('dataDir' in backend ? openOttla(backend.dataDir, queues) : openBullMq(backend.redisPort, queues));
    for (let job = 0; job < warmJobs; job += 1) {
      await opened.application.runJob();
      if (job % 90 === 0) await opened.application.countAll();
    }
    return 0;
  }
  if (call.kind === 'adds') return addOneByOne(call.count);
  const timesMs: number[] = [];
  while (timesMs.length < call.count)
    timesMs.push(await sleep(call.pauseMs).then(() => opened.application[call.kind]()));
  return median(timesMs);
});

async function addOneByOne(count: number): Promise<number> {
  const beganMs = performance.now();
  for (let job = 0; job < count; job += 1) await opened.backlog.add();
  const seconds = (performance.now() - beganMs) / 1_000;
  added += count;
  const size = await opened.backlog.size();
  if (size !== added) throw new Error(`${added} jobs were added, but the queue has ${size}`);
  return count / seconds;
}

async function openOttla(dataDir: string, queues: number): Promise<Opened> {
  const client = await (await startNode({ dataDir })).connect();
  const application = await applicationOf([], queues, async (name, handler) => {
    const queue = await client.queue(name);
    queue.work(handler);
    return { add: () => queue.add(data), counts: () => queue.counts() };
  });
  const backlog = await client.queue('backlog');
  return { application, backlog: { add: () => backlog.add(data), size: async () => (await backlog.counts()).ready } };
}

async function openBullMq(port: number, queues: number): Promise<Opened> {
  const { Queue, Worker } = await loadBullMq();
  const connection = { host: '127.0.0.1', port };
  const workers: unknown[] = [];
  const application = await applicationOf([], queues, (name, handler) => {
    const queue = new Queue(name, { connection });
    workers.push(new Worker(name, handler, { connection }));
    return Promise.resolve({ add: () => queue.add('job', data), counts: () => queue.getJobCounts() });
  });
  const backlog = new Queue('backlog', { connection });
  return { application, backlog: { add: () => backlog.add('job', data), size: () => backlog.getWaitingCount() } };
}
