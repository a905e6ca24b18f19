/** `ottla/queue` beside BullMQ on Redis: jobs of 200 bytes and empty handlers, with client and server on one machine. */
import { Queue, type QueueOptions } from '@ottla/queue';
import { hasProgram } from '../../test-e2e/support/processes.ts';
import { bullmqVersion, loadBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { withNode } from '../lib/nodes.ts';
import { sleep } from '../lib/pace.ts';
import { syncedRedis, withRedis } from '../lib/redis.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';

const data = { text: 'x'.repeat(200 - '{"text":""}'.length) };
const jobsPerBulk = 1_000;
const concurrency = 100;
const adders = 50;
const fairKeyCount = 10_000;
/** The speed of a shared machine changes within seconds. With short turns, such a change affects all servers of a round alike. */
const turns = 5;
/** After each timed job, so that its acceptance is stored and the worker is idle again. */
const idleMs = 3;

/** A new, empty queue of either system. */
interface Contender {
  add(): Promise<unknown>;
  addBulk(count: number): Promise<unknown>;
  /** Resolves when the server has confirmed the acceptance of so many jobs. */
  process(count: number): Promise<void>;
  /** A further client of the same queue. */
  connect(): Pick<Contender, 'add' | 'close'>;
  /** Starts a worker. */
  work(handler: () => void): { close(): Promise<void> };
  close(): Promise<unknown>;
}

interface BullMq {
  readonly Queue: new (
    name: string,
    options: object,
  ) => {
    add(name: string, data: object): Promise<unknown>;
    addBulk(jobs: object[]): Promise<unknown>;
    obliterate(): Promise<void>;
    close(): Promise<void>;
  };
  readonly Worker: new (
    name: string,
    handler: () => Promise<void>,
    options: object,
  ) => { on(event: 'completed', listener: () => void): void; close(): Promise<void> };
}

/** Each figure with its targets, as ratios to BullMQ on the two servers. */
const figures = {
  'bulk adds': { unit: 'jobs/s', toUsual: '>= 3', toSynced: '>= 5' },
  'single adds': { unit: 'jobs/s' },
  '50 concurrent adders': { unit: 'jobs/s', toSynced: '>= 1.5' },
  '50 adders with a connection each': { unit: 'jobs/s', toSynced: '>= 1.5' },
  'processed jobs': { unit: 'jobs/s', toUsual: '>= 3', toSynced: '>= 5' },
  'time from add to handler': { unit: 'ms', toSynced: '<= 1.2' },
} as const;

const servers = ['Ottla', 'Redis', 'synced Redis'] as const;

type Server = (typeof servers)[number];
type Figure = keyof typeof figures;
type Figures = Record<Figure, number>;
type Runs = Record<Server, Figures[]>;

export const queuesScenario: Scenario = {
  name: 'queues',
  about: 'jobs per second and their wait beside BullMQ on Redis, with its defaults and with a sync for each write',
  peer: `BullMQ ${bullmqVersion}`,
  run: async (context) => {
    const cases = Object.entries({ bullmq: besideBullMq, fair: fairKeys });
    // The published set compares with BullMQ, whose free version has no turns of keys.
    const chosen = cases.filter(([label]) => label.includes(context.options.only || 'bullmq'));
    if (chosen.length === 0) throw new Error(`--only must match one of ${cases.map(([label]) => label).join(', ')}`);
    const measures: Measure[] = [];
    const skipped: string[] = [];
    for (const [label, run] of chosen) {
      if (label === 'bullmq' && !hasProgram('redis-server')) skipped.push('there is no redis-server on the path');
      else measures.push(...(await run(context)));
    }
    return { ...nothing, measures, skipped };
  },
};

async function besideBullMq({ options, progress }: BenchContext): Promise<Measure[]> {
  const bullmq: BullMq = await loadBullMq();
  const jobs = options.quick ? 1_000 : 30_000;
  const runs: Runs = { Ottla: [], Redis: [], 'synced Redis': [] };
  const lateMs: number[] = [];
  const singleAttemptRates: number[] = [];
  await withNode(({ process: { ports } }) =>
    withRedis([], (usual) =>
      withRedis(syncedRedis, async (synced) => {
        // The first round warms everything up.
        for (let round = 0; round <= options.pairs; round += 1) {
          progress(`round ${round} of ${options.pairs}`);
          const queues = {
            Ottla: ottlaQueue(`127.0.0.1:${ports.grpc}`, `jobs-${round}`),
            Redis: bullQueue(bullmq, usual),
            'synced Redis': bullQueue(bullmq, synced),
          };
          const measured = await measure(queues, jobs);
          if (round > 0) for (const server of servers) runs[server].push(measured[server]);
        }
        for (let round = 0; round < options.pairs; round += 1)
          lateMs.push(await latenessMs(`127.0.0.1:${ports.grpc}`, `delayed-${round}`, options.quick ? 100 : 500));
        for (let round = 0; round < options.pairs; round += 1)
          singleAttemptRates.push(await singleAttemptRate(`127.0.0.1:${ports.grpc}`, `once-${round}`, jobs));
      }),
    ),
  );
  const measures = (Object.keys(figures) as Figure[]).flatMap((figure) => measuresOf(figure, runs));
  measures.push({
    name: 'delayed jobs on an idle node, p99 of lateness',
    unit: 'ms',
    value: spreadOf(lateMs),
    wanted: '<= 100',
  });
  measures.push({
    name: 'processed jobs with attempts: 1, Ottla',
    unit: 'jobs/s',
    value: spreadOf(singleAttemptRates),
  });
  return measures;
}

/** If each key has added its jobs at once, the turns of the keys are scattered over the log, and a delivery reads more of it. */
async function fairKeys({ options, progress }: BenchContext): Promise<Measure[]> {
  const jobsPerKey = options.quick ? 2 : 10;
  const keyOf = {
    'added in turns': (index: number) => index % fairKeyCount,
    'added key by key': (index: number) => Math.floor(index / jobsPerKey),
  };
  const loads = Object.entries(keyOf).flatMap(([order, key]) =>
    [false, true].map((fair) => ({ order, key, fair, rates: [] as number[] })),
  );
  await withNode(async ({ process: { ports } }) => {
    const bootstrapServers = `127.0.0.1:${ports.grpc}`;
    // The first round warms everything up.
    for (let round = 0; round <= options.pairs; round += 1) {
      progress(`fair, round ${round} of ${options.pairs}`);
      for (const [position, { key, fair, rates }] of loads.entries()) {
        await using queue = new Queue(`keys-${round}-${position}`, { bootstrapServers, fair, orderByKey: false });
        const jobs = Array.from({ length: fairKeyCount * jobsPerKey }, (_, index) => ({
          data,
          key: `key-${key(index)}`,
        }));
        for (let from = 0; from < jobs.length; from += jobsPerBulk)
          await queue.addMany(jobs.slice(from, from + jobsPerBulk));
        const beganMs = performance.now();
        await processJobs(queue, jobs.length);
        if (round > 0) rates.push((1_000 * jobs.length) / (performance.now() - beganMs));
      }
    }
  });
  return loads.map(({ order, fair, rates }) => ({
    name: `processed jobs of 10,000 keys, ${order}, ${fair ? 'with' : 'without'} fair`,
    unit: 'jobs/s',
    value: spreadOf(rates),
  }));
}

function measuresOf(figure: Figure, runs: Runs): Measure[] {
  const { unit, toUsual, toSynced }: { unit: string; toUsual?: string; toSynced?: string } = figures[figure];
  const of = (name: Server): number[] => runs[name].map((run) => run[figure]);
  const ratio = (name: string, peer: Server, wanted: string | undefined): Measure => ({
    name: `${figure}, Ottla to ${name}`,
    unit: '×',
    value: ratiosOf(of('Ottla'), of(peer)),
    ...(wanted === undefined ? {} : { wanted }),
  });
  return [
    ...servers.map((name) => ({
      name: `${figure}, ${name}`,
      unit,
      value: spreadOf(of(name)),
    })),
    ratio('BullMQ', 'Redis', toUsual),
    ratio('synced BullMQ', 'synced Redis', toSynced),
  ];
}

/** Each adder awaits its jobs one by one. The concurrent ones share a client, as the requests of a web server do. */
async function measure(queues: Record<Server, Contender>, jobs: number): Promise<Record<Server, Figures>> {
  const singles = jobs / 10;
  const concurrent = jobs / 2;
  const all = 1 + adders + jobs + singles + 2 * concurrent;
  const clients = byServer((server) => Array.from({ length: adders }, () => queues[server].connect()));
  const addTogether = (through: readonly Pick<Contender, 'add'>[], count: number): Promise<unknown> =>
    Promise.all(through.map((client) => repeat(count / adders, () => client.add())));
  for (const server of servers) for (const client of [queues[server], ...clients[server]]) await client.add();

  const bulk = await ratesInTurns(jobs, turns, (server, count) => addInBulks(queues[server], count));
  const single = await ratesInTurns(singles, turns, (server, count) => repeat(count, () => queues[server].add()));
  const shared = await ratesInTurns(concurrent, turns, (server, count) =>
    addTogether(Array<Contender>(adders).fill(queues[server]), count),
  );
  const connected = await ratesInTurns(concurrent, turns, (server, count) => addTogether(clients[server], count));
  // A worker fetches ahead, so it cannot stop after a part of the jobs.
  const processed = await ratesInTurns(all, 1, (server, count) => queues[server].process(count));
  const waitsMs = byServer((): number[] => []);
  for (let turn = 0; turn < turns; turn += 1)
    for (const server of servers) waitsMs[server].push(await waitMs(queues[server], jobs / 100 / turns));

  for (const server of servers) for (const client of [...clients[server], queues[server]]) await client.close();
  return byServer((server) => ({
    'bulk adds': bulk[server],
    'single adds': single[server],
    '50 concurrent adders': shared[server],
    '50 adders with a connection each': connected[server],
    'processed jobs': processed[server],
    'time from add to handler': spreadOf(waitsMs[server]).median,
  }));
}

function byServer<Value>(make: (server: Server) => Value): Record<Server, Value> {
  return { Ottla: make('Ottla'), Redis: make('Redis'), 'synced Redis': make('synced Redis') };
}

/** Jobs per second of each server, which does an equal share of `count` in each turn. */
async function ratesInTurns(
  count: number,
  turnCount: number,
  work: (server: Server, count: number) => Promise<unknown>,
): Promise<Record<Server, number>> {
  const spentMs = byServer(() => 0);
  for (let turn = 0; turn < turnCount; turn += 1)
    for (const server of servers) {
      const beganMs = performance.now();
      await work(server, count / turnCount);
      spentMs[server] += performance.now() - beganMs;
    }
  return byServer((server) => (1_000 * count) / spentMs[server]);
}

async function addInBulks(queue: Contender, count: number): Promise<void> {
  for (let left = count; left > 0; left -= jobsPerBulk) await queue.addBulk(Math.min(left, jobsPerBulk));
}

async function repeat(times: number, work: () => Promise<unknown>): Promise<void> {
  for (let time = 0; time < times; time += 1) await work();
}

/** The median time from the call of `add` until the handler of an idle worker begins. */
async function waitMs(queue: Contender, jobs: number): Promise<number> {
  const waitsMs: number[] = [];
  let began: (atMs: number) => void = () => undefined;
  const worker = queue.work(() => began(performance.now()));
  await repeat(jobs, async () => {
    const beginning = new Promise<number>((resolve) => {
      began = resolve;
    });
    const addedMs = performance.now();
    await queue.add();
    waitsMs.push((await beginning) - addedMs);
    await sleep(idleMs);
  });
  await worker.close();
  return spreadOf(waitsMs).median;
}

/** The jobs are due 5 ms apart, after all are added. */
async function latenessMs(bootstrapServers: string, name: string, jobs: number): Promise<number> {
  await using queue = new Queue<number>(name, { bootstrapServers });
  const lateMs: number[] = [];
  queue.work(({ data: dueMs }) => lateMs.push(Date.now() - dueMs), { concurrency });
  await queue.add(0);
  await until('the worker runs', () => lateMs.splice(0).length > 0);
  const times = Array.from({ length: jobs }, (_, index) => Date.now() + 500 + 5 * index);
  await queue.addMany(times.map((at) => ({ data: at, at })));
  await until('all delayed jobs have come', () => lateMs.length >= jobs);
  if (Math.min(...lateMs) < 0) throw new Error('a delayed job came early');
  return lateMs.sort((one, other) => one - other)[Math.ceil(0.99 * jobs) - 1] as number;
}

/** The start of each job is stored before its handler runs. */
async function singleAttemptRate(bootstrapServers: string, name: string, jobs: number): Promise<number> {
  const queue = ottlaQueue(bootstrapServers, name, { attempts: 1 });
  await addInBulks(queue, jobs);
  const beganMs = performance.now();
  await queue.process(jobs);
  const spentMs = performance.now() - beganMs;
  await queue.close();
  return (1_000 * jobs) / spentMs;
}

function ottlaQueue(bootstrapServers: string, name: string, options: QueueOptions = {}): Contender {
  const queue = new Queue(name, { ...options, bootstrapServers });
  return {
    add: () => queue.add(data),
    addBulk: (count) => queue.addMany(Array.from({ length: count }, () => ({ data }))),
    process: (count) => processJobs(queue, count),
    connect: () => ottlaQueue(bootstrapServers, name),
    work: (handler) => queue.work(handler, { concurrency }),
    close: () => queue.close(),
  };
}

function processJobs(queue: Queue, count: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let left = count;
    const worker = queue.work(() => void (--left === 0 && worker.close().then(resolve)), {
      concurrency,
      onError: reject,
    });
  });
}

function bullQueue({ Queue: BullQueue, Worker }: BullMq, port: number): Contender {
  const connection = { host: '127.0.0.1', port };
  const queue = new BullQueue('jobs', { connection });
  return {
    add: () => queue.add('job', data),
    addBulk: (count) => queue.addBulk(Array.from({ length: count }, () => ({ name: 'job', data }))),
    process: (count) =>
      new Promise((resolve) => {
        let left = count;
        const worker = new Worker('jobs', () => Promise.resolve(), { connection, concurrency });
        worker.on('completed', () => void (--left === 0 && worker.close().then(resolve)));
      }),
    connect: () => {
      const client = new BullQueue('jobs', { connection });
      return { add: () => client.add('job', data), close: () => client.close() };
    },
    work: (handler) => new Worker('jobs', () => Promise.resolve().then(handler), { connection, concurrency }),
    close: () => queue.obliterate().then(() => queue.close()),
  };
}
