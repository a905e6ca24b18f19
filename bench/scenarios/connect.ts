/** The PostgreSQL source beside Debezium on Kafka Connect, with the same node and config, and the sink beside `COPY`. */
import { once } from 'node:events';
import { Producer } from '@ottla/producer';
import pg from 'pg';
import { findDebezium } from '../../test-e2e/lib/kafka-distribution.ts';
import { debeziumConfig, type Engine, type Place, startDebezium, startOurs } from '../../test-e2e/sql/debezium.ts';
import { type Server, withServer } from '../../test-e2e/sql/servers.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { cpuSecondsOf, peakBytesOf } from '../lib/process-stat.ts';
import { spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { Scenario } from './scenario.ts';

interface Setup {
  readonly server: Server;
  readonly node: BenchNode;
  readonly place: Place;
}

interface Run {
  readonly snapshot: number;
  readonly changes: number;
  readonly peakMiB: number;
  readonly cpuSeconds: number;
}

const columns =
  'id bigint primary key, customer int, amount numeric(12,2), paid boolean, note text, created timestamptz';
const values =
  "n, n % 1000, n % 10000 / 100.0, n % 2 = 0, md5(n::text), timestamptz '2026-01-01' + n * interval '1.5 s'";

export const connectScenario: Scenario = {
  name: 'connect',
  about: 'the PostgreSQL source beside Debezium, and the sink beside COPY',
  run: async ({ options, progress }) => {
    const jars = await findDebezium(progress);
    if ('missing' in jars) return { ...nothing, skipped: [jars.missing] };
    const rows = options.quick ? 20_000 : Number(process.env['OTTLA_BENCH_CONNECT_ROWS'] ?? 400_000);
    const folder = makeFolder('connect');
    const measure = async (server: Server, node: BenchNode): Promise<Measure[]> => {
      const setup = { server, node, place: { node: node.process, folder } };
      const ours = (name: string): Engine => startOurs(debeziumConfig(server, name, name, setup.place), setup.place);
      // The heap is that of Kafka's start script.
      const java = ['java', '-Xms256M', '-Xmx2G', '-cp', jars.found];
      const theirs = (name: string): Engine =>
        startDebezium(java, [debeziumConfig(server, name, name, setup.place)], setup.place);
      progress('Ottla');
      const [small, large] = [
        await runSource(setup, 'small', rows / 10, ours),
        await runSource(setup, 'ottla', rows, ours),
      ];
      progress('Debezium');
      const debezium = await runSource(setup, 'debezium', rows, theirs);
      progress('COPY and the sink');
      const [copy, sink] = [await runCopy(setup, rows), await runSink(setup, rows)];
      return [
        ...beside('snapshot', 'rows/s', [large.snapshot, debezium.snapshot], '>= 1.5'),
        ...beside('changes', 'rows/s', [large.changes, debezium.changes], '>= 1.5'),
        ...beside('peak memory', 'MiB', [large.peakMiB, debezium.peakMiB], '<= 0.3'),
        ...beside('processor time', 's', [large.cpuSeconds, debezium.cpuSeconds]),
        measureOf('peak memory: against a tenth of the rows', 'times', large.peakMiB / small.peakMiB, '<= 1.2'),
        measureOf('inserts: sink', 'rows/s', sink),
        measureOf('inserts: COPY', 'rows/s', copy),
        measureOf('inserts: ratio', 'times', sink / copy, '>= 0.5'),
      ];
    };
    try {
      const measures = await withServer('postgres', (server) => withNode((node) => measure(server, node)));
      return { ...nothing, measures, skipped: measures.length === 0 ? ['PostgreSQL is not installed'] : [] };
    } finally {
      removeFolder(folder);
    }
  },
};

function measureOf(name: string, unit: string, value: number, wanted?: string): Measure {
  return { name, unit, value: spreadOf([value]), ...(wanted !== undefined && { wanted }) };
}

function beside(name: string, unit: string, [ours, theirs]: readonly [number, number], wanted?: string): Measure[] {
  return [
    measureOf(`${name}: Ottla`, unit, ours),
    measureOf(`${name}: Debezium`, unit, theirs),
    measureOf(`${name}: ratio`, 'times', ours / theirs, wanted),
  ];
}

/** The engine is suspended while the changes are written, so that it reads a backlog. */
async function runSource(
  { server, node }: Setup,
  name: string,
  rows: number,
  start: (name: string) => Engine,
): Promise<Run> {
  const topic = `${name}.${name}.orders`;
  const insert = (first: number, last: number): string =>
    `insert into ${name}.orders select ${values} from ${server.numbers(first, last)}`;
  await server.run(`create schema ${name}; create table ${name}.orders (${columns}); ${insert(1, rows)}`);
  await node.admin.createTopics([{ name: topic, partitions: 1 }]);
  return withEngine(start(name), async (engine) => {
    // The few markers of our transactions count as records.
    const count = (): Promise<number> => node.recordsIn(topic, 1);
    const snapshot = await rateOf(engine, count, 0, rows);
    await engine.until(
      'the engine follows the log',
      async () =>
        (
          await server.run(
            `select 1 from pg_stat_replication join pg_replication_slots on active_pid = pid where slot_name = '${name}'`,
          )
        ).length > 0,
    );
    engine.child.kill('SIGSTOP');
    const firsts = Array.from({ length: rows / 2_000 }, (_, index) => rows + index * 1_000 + 1);
    const update = (first: number): string =>
      `update ${name}.orders set amount = amount + 1 where id between ${first} and ${first + 999}`;
    await server.run(
      firsts.map((first) => `begin; ${insert(first, first + 999)}; ${update(first - rows)}; commit`).join(';'),
    );
    const before = await count();
    engine.child.kill('SIGCONT');
    const changes = await rateOf(engine, count, before, 2 * rows);
    const pid = engine.child.pid ?? 0;
    return { snapshot, changes, peakMiB: peakBytesOf(pid) / 2 ** 20, cpuSeconds: cpuSecondsOf(pid) };
  });
}

/** The server reads a file of its own, so no client takes part. */
async function runCopy({ server }: Setup, rows: number): Promise<number> {
  const [{ file } = {}] = await server.run("select current_setting('data_directory') || '/rows.txt' as file");
  const path = server.literal(String(file));
  await server.run(
    `create table copied (${columns}); copy (select ${values} from ${server.numbers(1, rows)}) to ${path}; checkpoint`,
  );
  const startMs = performance.now();
  await server.run(`copy copied from ${path}`);
  return (rows * 1_000) / (performance.now() - startMs);
}

/** The same rows as plain JSON. */
async function runSink({ server, node, place }: Setup, rows: number): Promise<number> {
  await node.admin.createTopics([{ name: 'written', partitions: 1 }]);
  await using producer = new Producer({ bootstrapServers: `127.0.0.1:${node.process.ports.grpc}` });
  for (let first = 1; first <= rows; first += 10_000) {
    const some = await server.run(
      `select to_json(copied)::text as json from copied where id between ${first} and ${first + 9_999} order by id`,
    );
    await producer.sendMany(some.map(({ json }) => ({ topic: 'written', value: String(json) })));
  }
  await server.run(`create table written (${columns}); checkpoint`);
  const config = { name: 'sink', 'connector.class': 'sql-sink', topics: 'written', ...server.url('public') };
  // One connection, because a new one for each question would take processor time from the sink.
  const client = new pg.Client({ host: '127.0.0.1', port: server.process.port, user: 'postgres' });
  await client.connect();
  const count = (): Promise<number> =>
    client.query('select next_offset from ottla_connect_offsets').then(
      ({ rows: [row] }) => Number(row?.next_offset ?? 0),
      () => 0,
    );
  const rate = await withEngine(startOurs(config, place), (engine) => rateOf(engine, count, 0, rows)).finally(() =>
    client.end(),
  );
  if ((await server.run('select * from copied except select * from written')).length > 0)
    throw new Error('the sink has lost rows');
  return rate;
}

/** From the first progress on, so that the start of an engine does not count. */
async function rateOf(engine: Engine, count: () => Promise<number>, before: number, end: number): Promise<number> {
  let first = before;
  await engine.until('the first rows', async () => (first = await count()) > before);
  const startMs = performance.now();
  await engine.until('the last row', async () => (await count()) >= end);
  return (Math.max(1, end - first) * 1_000) / (performance.now() - startMs);
}

async function withEngine<Result>(engine: Engine, use: (engine: Engine) => Promise<Result>): Promise<Result> {
  try {
    return await use(engine);
  } finally {
    if (engine.child.kill('SIGKILL')) await once(engine.child, 'close');
  }
}
