/** Two minified bundles of the built package share their objects, as a page and a route of Next.js do. */

import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as admin from '@ottla/admin';
import type * as keys from '@ottla/keys';
import { startCluster } from '@ottla/node';
import type * as producer from '@ottla/producer';
import type * as queue from '@ottla/queue';
import type * as schemas from '@ottla/schemas';
import type * as streams from '@ottla/streams';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type * as browser from '../../keys/src/browser.ts';
import type * as client from '../src/index.ts';
import { cluster, failureOf, kept, online, settle, useCluster, wrongPort } from './contract-rig.ts';

interface Copy {
  readonly admin: typeof admin;
  readonly browser: typeof browser;
  readonly client: typeof client;
  readonly keys: typeof keys;
  readonly producer: typeof producer;
  readonly queue: typeof queue;
  readonly schemas: typeof schemas;
  readonly streams: typeof streams;
}

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const entries = [
  'admin',
  'browser',
  'client',
  'consumer',
  'coordination',
  'keys',
  'producer',
  'queue',
  'schemas',
  'streams',
];
const directory = mkdtempSync(join(tmpdir(), 'ottla-copies-'));
let page: Copy;
let route: Copy;

async function bundle(name: string): Promise<Copy> {
  const outfile = join(directory, `${name}.cjs`);
  const contents = entries.map((entry) => `export * as ${entry} from 'ottla/${entry}';`).join('\n');
  await build({
    stdin: { contents, resolveDir: root },
    outfile,
    bundle: true,
    minify: true,
    platform: 'node',
    logLevel: 'error',
  });
  return createRequire(import.meta.url)(outfile) as Copy;
}

useCluster();
beforeAll(async () => {
  page = await bundle('page');
  route = await bundle('route');
});
afterAll(() => rmSync(directory, { recursive: true }));

const connectPage = async () => kept(await settle(page.client.connect({ ...online(), env: {} })));

type ErrorClass = new (...values: unknown[]) => Error;

function errorClassesOf(copy: Copy): Map<string, ErrorClass> {
  const exported = Object.values(copy).flatMap((entry: object) => Object.entries(entry));
  return new Map(exported.filter(([name]) => /^[A-Z]\w+Error$/.test(name)));
}

test('each error has its name, and instanceof gives the same results in both copies', () => {
  const [ours, theirs] = [errorClassesOf(page), errorClassesOf(route)];
  expect(ours.size).toBeGreaterThan(25);
  const details = { topic: 't', join: () => '' };
  const stalled = { withoutSource: [], withoutTarget: [] };

  for (const [name, type] of ours) {
    const error = new type(
      name === 'RetryLaterError' ? '1h' : name === 'MovesStalledError' ? stalled : 'text',
      details,
      details,
    );

    expect([name, error.name, theirs.get(name) === type]).toEqual([name, name, false]);
    const classesIn = (types: typeof ours) => [...types.keys()].filter((other) => error instanceof types.get(other)!);
    const inherited = [...ours.keys()].filter((other) =>
      Object.prototype.isPrototypeOf.call(ours.get(other)!.prototype, error),
    );
    expect(classesIn(theirs)).toEqual(classesIn(ours));
    if (name !== 'FollowKeyError') expect(classesIn(ours)).toEqual(inherited);
  }
});

test('a subclass of the application keeps its name, and matches only its own errors', () => {
  class Late extends route.client.TimedOutError {}

  expect(new Late('late')).toBeInstanceOf(page.client.TimedOutError);
  expect(new Late('late').name).toBe('Late');
  for (const other of [new page.client.TimedOutError('late'), new route.client.TimedOutError('late'), null, 'late'])
    expect(other instanceof Late).toBe(false);
  expect(Object.assign(new Error('foreign'), { name: 'TimedOutError' })).not.toBeInstanceOf(page.client.TimedOutError);
});

test('a RetryLaterError of the other copy uses no attempt, and a RejectJobError ends the job', async () => {
  class Busy extends route.queue.RetryLaterError {}
  class Hopeless extends route.queue.RejectJobError {
    override readonly name = 'Hopeless';
  }
  const jobs = await (await connectPage()).queue<string>('jobs', { partitions: 1, attempts: 2, backoff: { delay: 0 } });
  const ids = await settle(jobs.addMany([{ data: 'busy' }, { data: 'hopeless' }], { ids: true }));
  const runs: string[] = [];

  jobs.work(({ data }) => {
    runs.push(data);
    throw data === 'busy' ? new Busy('1h') : new Hopeless('never');
  });
  await cluster.clock.advance(10_000);

  expect(runs).toEqual(['busy', 'hopeless']);
  expect(await settle(jobs.getJob(ids[0]!))).toMatchObject({ state: 'delayed' });
});

test('the parts of one copy use the client and the transactions of the other', async () => {
  const shared = await connectPage();
  const jobs = new route.queue.Queue('receipts', { client: shared, partitions: 1 });
  const ledger = new route.keys.KeyedTopic('orders', { client: shared, serde: page.client.serdes.string });

  await settle(
    shared.transaction(async (transaction) => {
      await ledger.append('ada', [{ value: 'paid' }], { expected: null, transaction });
      await jobs.add('ada', { transaction });
    }),
  );

  expect(await settle(new Promise((resolve) => jobs.work(({ data }) => resolve(data))))).toBe('ada');
  const conflict = await settle(failureOf(ledger.append('ada', [{ value: 'again' }], { expected: null })));
  expect(conflict).toBeInstanceOf(page.keys.ConflictError);
  await settle(shared.close());
  expect(await settle(failureOf(jobs.add('late')))).toBeInstanceOf(page.client.ClosedError);
});

test('a topology of one copy runs in the other', async () => {
  const topology = new page.streams.Topology();
  topology.stream('trimmed').groupByKey().count('counts');
  const shared = await connectPage();
  const application = new route.streams.Streams(topology, { client: shared, applicationId: 'app' });
  await settle(application.start());
  const writer = new route.producer.Producer({ client: shared });

  await settle(writer.send({ topic: 'trimmed', key: 'a', value: '1' }));
  await settle(application.waitFor(await settle(writer.send({ topic: 'trimmed', key: 'a', value: '2' }))));

  expect(application.view('counts').get('a')).toBe(2);
});

test('a serializer of one copy gets the registry of a topic of the other', async () => {
  const address = await wrongPort((socket) => socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n'));
  await using registry = new route.schemas.SchemaRegistry(`http://${address}`);
  const { value } = route.schemas.defineTopic('orders', { value: page.schemas.avro('"string"'), registry });

  const error = await failureOf(value.loadToSerialize!('orders', 'value')!);

  expect(error).toBeInstanceOf(page.schemas.RegistryError);
  expect(error).toMatchObject({ status: 403 });
});

test('the admin of one copy pairs its site with that of the other', async () => {
  await using empty = await startCluster({ brokers: 1 });
  await using first = await startCluster({ brokers: 1 });
  await using primary = new page.admin.Admin({ bootstrapServers: first.grpcBootstrap });
  await using standby = new route.admin.Admin({ bootstrapServers: empty.grpcBootstrap });

  const status = await standby.standby.pair(primary.standby, {
    primary: { servers: first.grpcBootstrap },
    standby: { servers: empty.grpcBootstrap },
  });

  expect(status.phase).toBe('primary');
});
