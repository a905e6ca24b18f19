/** `sql-sink` on a backlog, beside PostgreSQL's own `COPY`. */
import { Producer } from '@ottla/producer';
import pg from 'pg';
import { startOurs } from '../../test-e2e/connect/sql/debezium.ts';
import { spreadOf } from '../lib/statistics.ts';
import type { Measure } from '../report/result.ts';
import { columns, rateOf, type Setup, values, withEngine } from './setup.ts';

/** Three pairs, each with a new process of the sink. */
export async function measureSinkBacklog(setup: Setup, rows: number): Promise<Measure[]> {
  const pairs: { copy: number; sink: number }[] = [];
  for (let pair = 0; pair < 3; pair++) {
    await setup.server.run('drop table if exists copied, written, ottla_connect_offsets');
    const copy = await runCopy(setup, rows);
    if (pair === 0) await publishCopied(setup, rows);
    pairs.push({ copy, sink: await runSink(setup, `sink${pair}`, rows) });
  }
  return [
    { name: 'backlog of inserts, sink', unit: 'rows/s', value: spreadOf(pairs.map(({ sink }) => sink)) },
    { name: 'backlog of inserts, COPY', unit: 'rows/s', value: spreadOf(pairs.map(({ copy }) => copy)) },
    {
      name: 'backlog of inserts, ratio',
      unit: 'times',
      value: spreadOf(pairs.map(({ sink, copy }) => sink / copy)),
      wanted: '>= 0.5',
    },
  ];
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
async function publishCopied({ server, node }: Setup, rows: number): Promise<void> {
  await node.admin.createTopics([{ name: 'written', partitions: 1 }]);
  await using producer = new Producer({ bootstrapServers: `127.0.0.1:${node.process.ports.grpc}` });
  for (let first = 1; first <= rows; first += 10_000) {
    const some = await server.run(
      `select to_json(copied)::text as json from copied where id between ${first} and ${first + 9_999} order by id`,
    );
    await producer.sendMany(some.map(({ json }) => ({ topic: 'written', value: String(json) })));
  }
}

async function runSink({ server, environment }: Setup, name: string, rows: number): Promise<number> {
  await server.run(`create table written (${columns}); checkpoint`);
  const config = { name, 'connector.class': 'sql-sink', topics: 'written', ...server.url('public') };
  // One connection, because a new one for each question would take processor time from the sink.
  const client = new pg.Client({ host: '127.0.0.1', port: server.process.port, user: 'postgres' });
  await client.connect();
  const count = (): Promise<number> =>
    client.query('select next_offset from ottla_connect_offsets').then(
      ({ rows: [row] }) => Number(row?.next_offset ?? 0),
      () => 0,
    );
  const rate = await withEngine(startOurs(config, environment), (engine) => rateOf(engine, count, 0, rows)).finally(
    () => client.end(),
  );
  if ((await server.run('select * from copied except select * from written')).length > 0)
    throw new Error('the sink has lost rows');
  return rate;
}
