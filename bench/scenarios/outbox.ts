/**
 * Jobs in a transaction of PostgreSQL, beside pg-boss on the same server, both with their defaults. Each transaction inserts one order and
 * adds one job. Ottla's rate includes the time until its relay has published the last row.
 */
import { connect } from '@ottla/client';
import pg from 'pg';
import { installed } from '../../test-e2e/support/programs/npm-packages.ts';
import { findPostgres, Postgres } from '../../test-e2e/support/programs/postgres.ts';
import { sleep, until } from '../../test-e2e/support/wait.ts';
import { withNode } from '../lib/nodes.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

interface Order {
  readonly id: number;
}

/** One of the two systems, with a pool of its own. */
interface Candidate {
  readonly pool: pg.Pool;
  add(queue: Queue, db: pg.PoolClient, order: Order): Promise<unknown>;
  /** Resolves when workers can get all committed jobs. */
  flush(): Promise<void>;
  /** The jobs in the queue `rate`. */
  count(): Promise<number>;
  /** Starts a worker on the queue `delay`. */
  work(handle: (order: Order) => void): Promise<unknown>;
  close(): Promise<void>;
}

type Queue = 'rate' | 'delay';

const pgBossVersion = '12.40.0';
const writerCounts = [1, 16];
/** pg-boss takes one job at each poll, every 2 s. So a job is added only when the last one has run, at a different point of that interval. */
const pollMs = 2_000;
let lastOrderId = 0;

export const outboxScenario: Scenario = {
  name: 'outbox',
  about: 'jobs in a transaction of PostgreSQL: committed adds, and the time from commit to handler, beside pg-boss',
  peer: `pg-boss ${pgBossVersion}`,
  run: async (context) => {
    const programs = findPostgres();
    if ('missing' in programs) return { ...nothing, skipped: [programs.missing] };
    const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
    if (major < 22 || (major === 22 && minor < 12)) return { ...nothing, skipped: ['pg-boss needs Node 22.12'] };
    const { PgBoss } = (await installed('bench-pg-boss', { 'pg-boss': pgBossVersion })).load('pg-boss');
    const postgres = await Postgres.started(programs.found);
    await using _ = { [Symbol.asyncDispose]: () => postgres.close() };
    await postgres.query('create table orders (id int primary key)');
    const url = `postgresql://postgres@127.0.0.1:${postgres.port}/postgres`;
    const measures = await withNode(async (node) => {
      const { grpc } = node.process.ports;
      const ours = await ottla(url, grpc, true);
      const remote = await ottla(url, grpc, false);
      const theirs = await pgBoss(url, new PgBoss(url));
      try {
        return [
          ...(await compareRates(ours, theirs, context)),
          ...(await compareDelays({ ours, remote, theirs }, context)),
        ];
      } finally {
        await Promise.all([ours.close(), remote.close(), theirs.close()]);
      }
    });
    return { ...nothing, measures };
  },
};

async function compareRates(
  ours: Candidate,
  theirs: Candidate,
  { options, progress }: BenchContext,
): Promise<Measure[]> {
  const [rounds, durationMs] = options.quick ? [1, 300] : [3, 3_000];
  const committed = new Map([ours, theirs].map((candidate) => [candidate, 0]));
  const rateOf = async (candidate: Candidate, writers: number): Promise<number> => {
    const [startMs, firstId] = [performance.now(), lastOrderId];
    const write = async (): Promise<void> => {
      while (performance.now() - startMs < durationMs) await commitOrder(candidate, 'rate');
    };
    await Promise.all(Array.from({ length: writers }, write));
    await candidate.flush();
    committed.set(candidate, (committed.get(candidate) ?? 0) + lastOrderId - firstId);
    return ((lastOrderId - firstId) * 1_000) / (performance.now() - startMs);
  };
  const measures: Measure[] = [];
  for (const writers of writerCounts) {
    const name = `committed adds, ${writers} at once`;
    progress(name);
    const [ourRates, theirRates]: [number[], number[]] = [[], []];
    for (let round = 0; round <= rounds; round++) {
      ourRates.push(await rateOf(ours, writers));
      theirRates.push(await rateOf(theirs, writers));
    }
    // The first round warms up.
    for (const rates of [ourRates, theirRates]) rates.shift();
    measures.push(
      { name: `${name}: Ottla`, unit: 'jobs/s', value: spreadOf(ourRates) },
      { name: `${name}: pg-boss`, unit: 'jobs/s', value: spreadOf(theirRates) },
      { name: `${name}: ratio`, unit: 'times', value: ratiosOf(ourRates, theirRates), wanted: '>= 1' },
    );
  }
  for (const [candidate, commits] of committed) {
    const jobs = await candidate.count();
    if (jobs !== commits) throw new Error(`${commits} commits have added ${jobs} jobs`);
  }
  return measures;
}

/** Both systems wait at the same time, because the machine is idle meanwhile. `remote` wakes the relay of `ours` through the cluster. */
async function compareDelays(
  { ours, remote, theirs }: Readonly<Record<'ours' | 'remote' | 'theirs', Candidate>>,
  { options, progress }: BenchContext,
): Promise<Measure[]> {
  const name = 'from commit to handler';
  progress(name);
  const samples = options.quick ? 2 : 16;
  const ofOttla = async (): Promise<Record<string, number[]>> => ({
    'own relay': await delaysOf(ours, samples),
    'relay of another client': await delaysOf(remote, samples),
  });
  const [ourTimes, theirTimes] = await Promise.all([ofOttla(), delaysOf(theirs, samples)]);
  return [
    { name: `${name}: pg-boss`, unit: 'ms', value: spreadOf(theirTimes) },
    ...Object.entries(ourTimes).flatMap(([relay, times]) => [
      { name: `${name}, ${relay}: Ottla`, unit: 'ms', value: spreadOf(times) },
      {
        name: `${name}, ${relay}: ratio`,
        unit: 'times',
        value: spreadOf([median(times) / median(theirTimes)]),
        wanted: '<= 0.1',
      },
    ]),
  ];
}

async function delaysOf(candidate: Candidate, samples: number): Promise<number[]> {
  const handledMs = new Map<number, number>();
  await candidate.work(({ id }) => void handledMs.set(id, performance.now()));
  const times: number[] = [];
  for (let sample = -1; sample < samples; sample++) {
    if (sample >= 0) await sleep((pollMs * (sample + 0.5)) / samples);
    const id = await commitOrder(candidate, 'delay');
    const committedMs = performance.now();
    await until('the job has run', () => handledMs.has(id), 30_000);
    if (sample >= 0) times.push((handledMs.get(id) ?? 0) - committedMs);
  }
  return times;
}

async function commitOrder(candidate: Candidate, queue: Queue): Promise<number> {
  const id = ++lastOrderId;
  const db = await candidate.pool.connect();
  try {
    await db.query('begin');
    await db.query('insert into orders values ($1)', [id]);
    await candidate.add(queue, db, { id });
    await db.query('commit');
    return id;
  } finally {
    db.release();
  }
}

function poolOf(connectionString: string): pg.Pool {
  return new pg.Pool({ connectionString, max: Math.max(...writerCounts) + 2 });
}

async function ottla(url: string, port: number, relay: boolean): Promise<Candidate> {
  const pool = poolOf(url);
  const client = await connect({ bootstrapServers: `127.0.0.1:${port}`, env: {} });
  const outbox = await client.outbox({ pool, relay });
  const queues = {
    rate: await client.queue<Order>('rate'),
    delay: await client.queue<Order>(relay ? 'delay' : 'remote-delay'),
  };
  const count = async (): Promise<number> => {
    const consumer = await client.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
    consumer.assign(await consumer.partitionsFor('rate'));
    let jobs = 0;
    for (let polled = await consumer.poll('10s'); polled.length > 0; polled = await consumer.poll('1s'))
      jobs += polled.length;
    await consumer.close();
    return jobs;
  };
  return {
    pool,
    add: (queue, db, order) => queues[queue].add(order, { db }),
    flush: async () => {
      await outbox.flush();
    },
    count,
    work: (handle) => Promise.resolve(queues.delay.work(({ data }) => handle(data))),
    close: () => client.close().then(() => pool.end()),
  };
}

async function pgBoss(url: string, boss: ReturnType<NodeJS.Require>): Promise<Candidate> {
  const pool = poolOf(url);
  await boss.start();
  for (const queue of ['rate', 'delay']) await boss.createQueue(queue);
  return {
    pool,
    add: (queue, db, order) =>
      boss.send(queue, order, { db: { executeSql: (text: string, values: unknown[]) => db.query(text, values) } }),
    flush: () => Promise.resolve(),
    count: async () => Number((await pool.query("select count(*) from pgboss.job where name = 'rate'")).rows[0].count),
    work: (handle) =>
      boss.work('delay', (jobs: { data: Order }[]) => Promise.resolve(jobs.map(({ data }) => handle(data)))),
    close: () => boss.stop().then(() => pool.end()),
  };
}
