/** From PostgreSQL to a real OpenSearch, with connectors that run in an application. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { startNode } from '@ottla/node';
import { build } from 'esbuild';
import { expect, onTestFinished } from 'vitest';
import { startConnector } from '../../../packages/connect/connect-worker/src/public.ts';
import { createAuthority, issueCertificate } from '../../../packages/programs/node/src/security/certificates.ts';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { findOpenSearch, OpenSearch } from '../../support/programs/opensearch.ts';
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import type { Found } from '../../support/requirements.ts';
import { test as base, expectExit, expectWithin, shareIfFound } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';
import { Application, blocksOf, programFor, projectFolder } from './application.ts';

const patience = { timeout: 120_000, interval: 300 };
const [createTable = '', removeSource = ''] = blocksOf('sql');

const test = base.extend<{ server: Found<OpenSearch>; search: OpenSearch; postgres: Postgres }>({
  server: [shareIfFound(findOpenSearch, (installed) => OpenSearch.started(installed)), { scope: 'file' }],
  search: async ({ need, server }, use) => {
    await need(server).call('DELETE', '/products?ignore_unavailable=true');
    await use(need(server));
  },
  postgres: async ({ need }, use) => {
    const postgres = await Postgres.started(need(findPostgres()), ['wal_level=logical']);
    await postgres.query(createTable);
    await use(postgres);
    await postgres.close();
  },
});

async function expectIndexEqualsTable(search: OpenSearch, postgres: Postgres): Promise<void> {
  const rows = await postgres.query<{ id: number }>('select id, title, price::float8 from products');
  await expect
    .poll(() => search.documents('products'), patience)
    .toEqual(Object.fromEntries(rows.map((row) => [row.id, row])));
}

/** Inserts, updates and deletes rows, and changes keys, until the returned function is called. */
function keepChanging(postgres: Postgres): () => Promise<void> {
  const stop = new AbortController();
  const changing = (async () => {
    const session = await postgres.session();
    for (let step = 0; !stop.signal.aborted; step += 1) {
      const id = (step * 37) % 500;
      await session.query(`
        insert into products select n, 'new ${step}', n / 4.0 from generate_series(${id}, ${id + 9}) n on conflict do nothing;
        update products set title = 'changed ${step}', price = price + 1 where id % 50 = ${step % 50};
        delete from products where id in (${(step * 101) % 500}, ${1_000 + ((step * 7) % 500)}, ${1_000 + id});
        update products set id = id + 1000 where id = ${id}`);
      await sleep(50);
    }
    await session.close();
  })();
  return () => {
    stop.abort();
    return changing;
  };
}

/** Waits until the index gets further writes. */
async function untilProgress(search: OpenSearch): Promise<void> {
  type Stats = { _all: { primaries: { indexing: { index_total: number } } } };
  const count = async (): Promise<number> =>
    (await search.call<Stats>('GET', '/products/_stats/indexing'))._all.primaries.indexing.index_total;
  const before = await count();
  await until('the index gets writes', async () => (await count()) > before + 300);
}

test('the guide works as printed, and the index equals the table after kills and a restart of OpenSearch', async ({
  search,
  postgres,
  startNode: startProcess,
}) => {
  const node = await startProcess();
  const folder = projectFolder();
  writeFileSync(join(folder, 'app.mts'), programFor(postgres, search));
  const start = (): Application =>
    new Application(['--import', 'tsx', 'app.mts'], folder, { OTTLA_BOOTSTRAP_SERVER: node.bootstrap() });
  const url = blocksOf('console')[0]?.replace('curl localhost:9200', search.url) ?? '';

  const first = start();
  await expect.poll(async () => (await fetch(url)).text(), patience).toBe(blocksOf('text')[0]);
  const second = start();
  const stopChanging = keepChanging(postgres);
  await untilProgress(search);
  await first.end('SIGKILL');
  await untilProgress(search);
  await search.kill();
  await search.start();
  // A start while the server is away is rejected, like a wrong URL.
  const third = start();
  await untilProgress(search);
  await second.end('SIGKILL');
  await untilProgress(search);
  await stopChanging();

  await expectIndexEqualsTable(search, postgres);
  expect(await third.end('SIGTERM')).toBe(0);
  // The sink may start before the source has created its topic.
  expect(first.printed()).toMatch(/^(.*consumer\.topics\.missing.*\n)?$/);
  expect(second.printed() + third.printed()).not.toMatch(/fenced|connector\.failed/i);
  await postgres.query(removeSource);
  expect(await postgres.query('select slot_name from pg_replication_slots')).toEqual([]);
}, 400_000);

test('with an embedded node, the index equals the table after a kill', async ({ search, postgres }) => {
  const folder = projectFolder();
  const embedded = programFor(postgres, search)
    .replace('{ connect }', '{ startNode }')
    .replace('await connect()', "await (await startNode({ dataDir: 'data' })).connect()");
  writeFileSync(join(folder, 'app.mts'), embedded);
  const start = (): Application => new Application(['--import', 'tsx', 'app.mts'], folder);

  const first = start();
  await expectIndexEqualsTable(search, postgres);
  const stopChanging = keepChanging(postgres);
  await untilProgress(search);
  await first.end('SIGKILL');
  start();
  await untilProgress(search);
  await stopChanging();

  await expectIndexEqualsTable(search, postgres);
}, 300_000);

test('a bundle finds the installed drivers, and names a missing one', async ({
  search,
  postgres,
  folder,
  startNode: startProcess,
}) => {
  const env = { OTTLA_BOOTSTRAP_SERVER: (await startProcess()).bootstrap() };
  const hangingUp = createTcpServer((socket) => socket.destroy()).unref();
  await once(hangingUp.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void hangingUp.close());
  const others = `for (const config of [
    { 'connector.class': 'sql-sink', topics: 'a', 'connection.url': 'mysql://a@127.0.0.1:${(hangingUp.address() as AddressInfo).port}/a' },
    { 'connector.class': 's3-sink', topics: 'a', 's3.bucket.name': 'abc', 'store.url': '${search.url}',
      'aws.access.key.id': 'unused', 'aws.secret.access.key': 'unused' },
  ]) await startConnector({ name: 'other', ...config }, { client }).catch((error) => console.log(error.message));`;
  const contents = programFor(postgres, search).replace("'ottla'", "'ottla/client'") + others;
  // An alias that leads nowhere stands for a package that is not installed.
  const alias = { mongodb: 'ottla-absent-driver', '@aws-sdk/client-s3': 'ottla-absent-driver' };
  const options = { stdin: { contents, resolveDir: projectFolder() }, bundle: true, platform: 'node', alias } as const;

  await build({ ...options, format: 'esm', outfile: join(folder, 'plain.mjs') });
  const { stderr } = await runToEnd([process.execPath, 'plain.mjs'], { cwd: folder, env: { ...env, PGPASSWORD: '-' } });
  const js = /--banner:js="(.*)"/.exec(stderr.slice(stderr.indexOf('ConnectConfigError: products')))?.[1] ?? stderr;
  await build({ ...options, format: 'esm', outfile: join(folder, 'app.mjs'), banner: { js } });
  await build({ ...options, format: 'esm', write: false, alias: {}, external: ['snappy'] });
  const application = new Application(['app.mjs'], folder, env);

  await expect.poll(application.printed, patience).toMatch(/(Connection lost|ECONNRESET)[^]*npm install .*client-s3/);
  await expectIndexEqualsTable(search, postgres);
});

test("a snapshot does not stall the application's event loop", async ({ postgres, startNode: startProcess }) => {
  const rows = 200_000;
  const node = await startProcess();
  const folder = projectFolder();
  await postgres.query(`insert into products select n, md5(n::text), n % 1000 from generate_series(2, ${rows}) n`);
  writeFileSync(
    join(folder, 'app.mjs'),
    `import { monitorEventLoopDelay } from 'node:perf_hooks';
    import { connect } from 'ottla/client';
    import { startConnector } from 'ottla/connectors';
    const client = await connect();
    const database = { hostname: '127.0.0.1', port: ${postgres.port}, user: 'postgres', dbname: 'postgres' };
    const config = { name: 'copy', 'connector.class': 'postgres-source', database, 'topic.prefix': 'shop' };
    const source = await startConnector({ ...config, 'snapshot.mode': 'initial_only' }, { client });
    const delays = monitorEventLoopDelay({ resolution: 1 });
    delays.enable();
    while (source.status().state === 'running') await new Promise((resolve) => setTimeout(resolve, 20));
    const megabytes = process.resourceUsage().maxRSS / 1024;
    console.log(JSON.stringify({ ...source.status(), p99Ms: delays.percentile(99) / 1e6, maxMs: delays.max / 1e6, megabytes }));
    await client.close();`,
  );

  const run = await runToEnd([process.execPath, 'app.mjs'], {
    cwd: folder,
    env: { OTTLA_BOOTSTRAP_SERVER: node.bootstrap() },
  });

  expectExit(run);
  console.log(run.stdout);
  const { state, p99Ms, maxMs } = JSON.parse(run.stdout) as { state: string; p99Ms: number; maxMs: number };
  expect(state).toBe('done');
  expectWithin('the usual stall', p99Ms, 30);
  expectWithin('the longest stall', maxMs, 200);
});

async function embeddedClient() {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const client = await node.connect();
  return { client, producer: await client.producer() };
}

const sinkOf = ({ url }: OpenSearch) => ({
  name: 'search',
  'connector.class': 'search-sink',
  topics: 'products',
  'connection.url': url,
  'errors.tolerance': 'all',
  'errors.deadletterqueue.topic.name': 'rejected',
});

test("a document that violates the mapping becomes a dead letter with the server's reason, and its neighbours arrive", async ({
  search,
}) => {
  const { client, producer } = await embeddedClient();
  await (await client.admin()).createTopics([{ name: 'rejected', partitions: 1 }]);
  await search.call('PUT', '/products', { mappings: { properties: { stock: { type: 'integer' } } } });
  await producer.sendMany(
    [1, 'many', 3].map((stock, index) => ({ topic: 'products', key: `${index}`, value: JSON.stringify({ stock }) })),
  );

  await startConnector(sinkOf(search), { client });

  await expect.poll(() => search.documents('products'), patience).toEqual({ 0: { stock: 1 }, 2: { stock: 3 } });
  const consumer = await client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: 'rejected', partition: 0 }]);
  const letter = await until('the dead letter arrives', async () => (await consumer.poll(500))[0]);
  expect(Buffer.from(letter.value ?? []).toString()).toBe('{"stock":"many"}');
  const reason = letter.headers.find(({ key }) => key === '__connect.errors.exception.message')?.value;
  expect(Buffer.from(reason ?? []).toString()).toMatch(
    /mapper_parsing_exception: failed to parse field \[stock\].*many/,
  );
});

test('S6: a replay into a data stream adds no duplicates', async ({ search }) => {
  const { client, producer } = await embeddedClient();
  await search.call('PUT', '/_index_template/logs', { index_patterns: ['logs-*'], data_stream: {} });
  const send = (step: number) =>
    producer.send({ topic: 'products', key: '1', value: JSON.stringify({ '@timestamp': '2026-01-01', step }) });
  const config = {
    ...sinkOf(search),
    'index.name.format': 'logs-${topic}',
    'key.ignore': true,
    'errors.tolerance': 'none',
    'errors.deadletterqueue.topic.name': undefined,
  };
  const steps = async () => Object.values(await search.documents('logs-products'));

  await send(1);
  const first = await startConnector(config, { client });
  await expect.poll(steps, patience).toMatchObject([{ step: 1 }]);
  await first.close();
  await send(2);
  const second = await startConnector(config, { client, resetOffsets: true });

  await expect.poll(steps, patience).toMatchObject([{ step: 1 }, { step: 2 }]);
  await second.close();
  expect(second.status().state).toBe('closed');
});

test('S7: a closed or missing index stops the sink, which later continues without a loss', async ({ search }) => {
  const { client, producer } = await embeddedClient();
  const allowCreation = (allowed: boolean) =>
    search.call('PUT', '/_cluster/settings', { transient: { 'action.auto_create_index': allowed } });
  const failure = async (): Promise<string> =>
    (await (await startConnector(sinkOf(search), { client })).failed).message;
  await producer.send({ topic: 'products', key: '1', value: '{}' });

  await allowCreation(false);
  const missing = await failure().finally(() => allowCreation(true));
  await search.call('PUT', '/products');
  await search.call('POST', '/products/_close');
  const closed = await failure();
  await search.call('POST', '/products/_open');
  await startConnector(sinkOf(search), { client });

  expect(missing).toContain('index_not_found_exception');
  expect(closed).toContain('index_closed_exception');
  await expect.poll(() => search.documents('products'), patience).toEqual({ 1: {} });
});

test('check tries TLS, the login and a few records, and writes nothing', async ({ search, folder }) => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  await (await (await node.connect()).producer()).send({ topic: 'products', key: '1', value: '{}' });
  // This build of OpenSearch has no security plug-in, so a proxy stands in for it.
  const validity = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
  const authority = await createAuthority(validity);
  const own = await issueCertificate(authority, { ...validity, commonName: 'search', hosts: ['127.0.0.1'] });
  const proxy = createServer({ cert: own.certificate, key: own.key }, (incoming, response) => {
    if (incoming.headers.authorization !== `Basic ${btoa('ada:the-password')}`)
      return void response.writeHead(401).end();
    const { method } = incoming;
    incoming.pipe(
      request(`${search.url}${incoming.url}`, { method }, (got) => got.pipe(response.writeHead(got.statusCode ?? 500))),
    );
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close().closeAllConnections());
  const url = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const login = { 'connection.username': 'ada', 'connection.password': '${env:PASSWORD}' };
  writeFileSync(join(folder, 'sink.json'), JSON.stringify({ ...sinkOf(search), 'connection.url': url, ...login }));
  writeFileSync(join(folder, 'ca.pem'), authority.certificate);
  const command = [
    process.execPath,
    program,
    'connect',
    'check',
    'sink.json',
    '--bootstrap-server',
    node.grpcBootstrap,
  ];
  const check = async (env: Record<string, string>) => (await runToEnd(command, { cwd: folder, env })).stdout;
  const trust = { NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') };

  expect(await check({ PASSWORD: 'the-password' })).toContain('Set NODE_EXTRA_CA_CERTS');
  expect(await check({ ...trust, PASSWORD: 'another' })).toContain('Check connection.username');
  expect(await check({ ...trust, PASSWORD: 'the-password' })).toMatch(
    /Connected to OpenSearch 3[^]*dry run with 1 record/,
  );
  expect(await search.documents('products')).toEqual({});
});
