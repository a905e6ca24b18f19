/** `ottla standby` between real clusters, with the commands of the guide. */
import { once } from 'node:events';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { createConnection, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin, type StandbyStatus } from '@ottla/admin';
import { type Logger, silentLogger } from '@ottla/base';
import { type ConnectOptions, runConnectors } from '@ottla/connect-worker';
import { Coordination } from '@ottla/coordination';
import { type StartClusterOptions, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { SchemaRegistry } from '@ottla/schemas';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ottla } from './typed.ts';

const timeout = 180_000;
const avro = (type: string) => ({ type: 'AVRO', schema: `"${type}"` }) as const;

async function site(options: StartClusterOptions = {}) {
  const cluster = await startCluster({ brokers: 1, ...options });
  onTestFinished(() => cluster.stop());
  const run = (line: string) => ottla(...line.split(' '), '--bootstrap-server', cluster.grpcBootstrap);
  const ok = async (line: string): Promise<string> => {
    const { code, out, err } = await run(line);
    expect(code, `${line}\n${out}${err}`).toBe(0);
    return out;
  };
  const nextPoint = async (flags = ''): Promise<void> => {
    const nowMs = Date.now();
    const takenAtMs = async () =>
      (JSON.parse(await ok(`standby status --json${flags}`)) as { pointTakenAtMs: number }).pointTakenAtMs;
    await vi.waitFor(async () => expect(await takenAtMs()).toBeGreaterThan(nowMs), { timeout: 60_000, interval: 200 });
  };
  const registry = () => new SchemaRegistry(`http://127.0.0.1:${cluster.nodes[0]?.ports.http}`);
  return {
    cluster,
    address: cluster.grpcBootstrap,
    run,
    ok,
    nextPoint,
    registry,
    refusal: async (line: string) => (await run(line)).err,
  };
}

test('one node follows three, forgets a drill, and takes over with records, keys and schemas', {
  timeout,
}, async () => {
  const [east, west] = await Promise.all([site({ brokers: 3 }), site()]);
  const send = async (bootstrapServers: string): Promise<number> => {
    const producer = new Producer({ bootstrapServers });
    return (await producer.send({ topic: 'orders', value: 'x' }).finally(() => producer.close())).offset;
  };
  await east.ok('topic create orders --partitions 1');
  await east.ok('key put /mode real');
  await east.registry().register('real', avro('int'));
  await send(east.address);
  await east.ok('consume orders --group g --from-beginning --exit-at-end');

  expect(await east.refusal(`standby pair --primary ${west.address}`)).toContain('has 1 topic, 1 key, 1 schema');
  expect(await west.ok('standby status')).toContain('is not paired');
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  expect((await west.run('doctor --all')).out).toContain('paired with');
  expect(await west.refusal('standby promote')).toContain('The primary responds');
  expect(await east.refusal('standby switch')).toContain('is the primary');

  expect(await east.refusal(`standby pair --primary ${west.address}`)).toContain('paired the other way');
  for (const line of ['group list', 'group describe g', 'queue list', 'consume orders --from-beginning --exit-at-end'])
    expect(await west.refusal(line), line).toContain('is the standby of');

  await west.ok('standby drill start');
  expect((await west.run('standby status --fail-on warning')).code).toBe(1);
  await west.ok('key put /mode drill');
  await west.registry().register('drill', avro('long'));
  expect(await send(west.address)).toBe(1);
  expect(await east.ok('standby status')).toContain('all later writes to the primary are unprotected');
  await west.ok('standby drill end');
  await west.nextPoint();
  await west.ok('standby switch');

  expect(await send(west.address)).toBe(1);
  expect(await west.ok('key get /mode')).toContain('real');
  expect(await west.registry().subjects()).toEqual(['real']);
  expect(await east.refusal('key put /mode late')).toContain('is the standby of');
  const reason = `is the standby of cluster ${west.cluster.clusterId}`;
  for (const line of ['record history orders a', 'record last orders a', 'transaction list --blocking'])
    expect(await east.refusal(line), line).toContain(reason);
  await expect(east.registry().register('late', avro('long'))).rejects.toThrow(reason);
  const urls = [east, west].map(({ cluster }) => `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`);
  await new SchemaRegistry({ url: urls }).register('late', avro('long'));
  await new SchemaRegistry({ url: urls }).delete('real');
  expect(await west.registry().subjects()).toEqual(['late']);
  await east.nextPoint();
});

test('in a drill, a connector reaches its other system only with drill.enable', { timeout }, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  await east.ok('topic create orders --partitions 1');
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  await west.ok('standby drill start');
  const calls: string[] = [];
  const common = { doc: 'Notes its calls.', settings: {}, alterOffsets: async () => void calls.push('reset') };
  const start = () => {
    calls.push('start');
    return { poll: async () => ({ records: [], done: true }), put: async () => undefined };
  };
  const rebuild = async () => {
    calls.push('rebuild');
    return [];
  };
  const plugins: ConnectOptions['plugins'] = [
    { ...common, kind: 'source', name: 'reader', start },
    { ...common, kind: 'sink', name: 'writer', start, rebuild },
  ];
  /** Resolves with the reason of the first failure of the task, if it has one. */
  const run = async (
    bootstrapServers: string,
    config: Record<string, string>,
    resetOffsets = false,
  ): Promise<unknown> => {
    const failed = new AbortController();
    const logger: Logger = {
      ...silentLogger,
      warn: (event, fields) => {
        if (event === 'connect.task.failed') failed.abort(fields?.['reason']);
      },
    };
    await runConnectors([config], {
      client: { bootstrapServers },
      plugins,
      resetOffsets,
      logger,
      signal: failed.signal,
    });
    return failed.signal.reason;
  };
  const source = { name: 'shop', 'connector.class': 'reader' };
  const sink = { name: 'reports', 'connector.class': 'writer', topics: 'orders' };

  for (const config of [source, sink]) {
    expect(await run(west.address, config)).toContain('set drill.enable to true');
    await expect(run(west.address, config, true)).rejects.toThrow('set drill.enable to true');
  }
  await using admin = new Admin({ bootstrapServers: west.address });
  await using keys = new Coordination({ bootstrapServers: west.address });
  const lifeId = (await admin.describeTopics(['orders']))[0]?.life.id;
  const request = { id: '1', topic: 'orders', lifeId, offsets: [0], endOffsets: [0], state: 'requested', notes: [] };
  await keys.put('/connect/connect/rebuilds/reports/orders', JSON.stringify(request));
  expect(await run(west.address, sink)).toContain('set drill.enable to true');
  expect(calls).toEqual([]);

  await run(west.address, { ...source, 'drill.enable': 'true' }, true);
  await run(east.address, source);
  expect(calls).toEqual(['reset', 'start', 'start']);
});

test('a registry client with both sites uses only the primary, and one with only the standby uses that', {
  timeout,
}, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  const registryAt = (...sites: (typeof east)[]) =>
    new SchemaRegistry({ url: sites.map(({ cluster }) => `127.0.0.1:${cluster.nodes[0]?.ports.http}`), retries: 0 });
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  await west.ok('standby drill start');
  const { id } = await east.registry().register('uncopied', avro('int'));

  expect(await registryAt(west, east).schema(id)).toMatchObject(avro('int'));
  await registryAt(west, east).register('real', avro('long'));
  await registryAt(west, west).register('drill', avro('string'));

  expect(await east.registry().subjects()).toEqual(['real', 'uncopied']);
  expect(await west.registry().subjects()).toEqual(['drill']);
  expect(await registryAt(west, east).delete('real')).toEqual([1]);

  await east.cluster.kill(0);
  await expect(registryAt(east, west).register('late', avro('long'))).rejects.toThrow('is in a drill');
  await west.ok('standby drill end');

  await expect(registryAt(east, west).schema(id)).rejects.toMatchObject({ retriable: true, errorCode: 50004 });
  expect(await registryAt(west, west).subjects()).toEqual([]);
});

test('secured sites need a login at both, and then share the users of the primary', { timeout }, async () => {
  const [east, west, open] = await Promise.all([site({ security: true }), site({ security: true }), site()]);
  const [first, second] = [east.cluster.security!, west.cluster.security!];
  const primary = `--primary ${east.address} --primary-profile ${first.directory}`;
  const admin = new Admin({
    bootstrapServers: west.address,
    tls: second.clientOptions.tls,
    sasl: first.clientOptions.sasl,
  });
  onTestFinished(() => admin.close());
  await east.ok(`acl grant shop --topic orders --operation read --profile ${first.directory}`);

  expect(await open.refusal(`standby pair ${primary}`)).toContain('the standby ACLs=not enforced');
  await west.ok(`standby pair ${primary} --profile ${second.directory}`);
  await vi.waitFor(
    async () =>
      expect(await east.ok(`standby status --profile ${first.directory}`)).toContain('the newest complete point'),
    { timeout: 60_000, interval: 200 },
  );
  await admin.standby.switchOver();

  expect((await admin.describeCluster()).originClusterId).toBe(east.cluster.clusterId);
  expect(JSON.stringify(await admin.acls.list())).toContain('shop');
});

test('a primary serves no standby but the one that it was last paired with', { timeout }, async () => {
  const [east, west, north] = await Promise.all([site(), site(), site()]);
  await west.ok(`standby pair --primary ${east.address}`);
  expect(await north.refusal(`standby pair --primary ${east.address}`)).toContain(
    'run "ottla standby unpair" there first',
  );

  await east.ok('standby unpair');
  await north.ok(`standby pair --primary ${east.address}`);

  expect(await west.ok('standby status')).toContain('is not paired with this cluster');
});

test('workers that stay at the former primary, or start there, report where the primary is', { timeout }, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  const work = (handler: () => void): Promise<unknown> =>
    new Promise((onError) => {
      const queue = new Queue<string>('jobs', { bootstrapServers: east.address });
      onTestFinished(() => queue.close(0));
      queue.work(handler, { onError });
    });
  await east.ok('topic create jobs --partitions 1');
  await west.ok(`standby pair --primary ${east.address}`);
  const handler = vi.fn();
  const running = work(handler);
  const producer = new Producer({ bootstrapServers: east.address });
  await producer.send({ topic: 'jobs', value: '"first"' }).finally(() => producer.close());
  await vi.waitFor(() => expect(handler).toHaveBeenCalled(), { timeout: 60_000 });
  await west.nextPoint();

  await west.ok('standby switch');

  expect(String(await running)).toContain(`is the standby of cluster ${west.cluster.clusterId}`);
  expect(String(await work(handler))).toContain(`is the standby of cluster ${west.cluster.clusterId}`);
});

test('the file of a returned site is dumped with its topic and partition', { timeout }, async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ottla-site-'));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
  const [east, west] = await Promise.all([site({ dataDir }), site()]);
  await east.ok('topic create shop-1.orders --partitions 3');
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  // The standby copies nothing during a drill, so only the east has this record.
  await west.ok('standby drill start');
  const producer = new Producer({ bootstrapServers: east.address });
  await producer.send({ topic: 'shop-1.orders', partition: 2, value: 'lost' }).finally(() => producer.close());
  await east.cluster.kill(0);
  await west.ok('standby drill end');
  expect(await west.ok('standby promote')).toContain('delete the state.dir');

  await east.cluster.restart(0);
  await east.nextPoint();

  const status = JSON.parse(await east.ok('standby status --json')) as StandbyStatus;
  const { out } = await ottla('record', 'dump', status.setAside[0]?.path ?? '', '--format', '%t %p %s');
  expect(out).toMatch(/^[0-9a-f]{32} 2 lost/);
  const path = status.setAside[0]?.path ?? '';
  await cp(path, path.replace('/era-1.', '/era-0.rewind-7.'));
  const table = await east.ok('standby status');
  await rm(path.replace('/era-1.', '/era-0.rewind-7.'));
  expect(table).toContain(path);
  expect(table).toMatch(/^1 record of shop-1\.orders-2, offsets 0-0 +1 .*era-1\./m);
  expect(table).toMatch(/^records of shop-1\.orders-2, offsets 0-0 +1 .*era-0\./m);
  expect(table).toMatch(/^metadata +1 .*\.jsonl$/m);
  expect((await east.run('standby status --fail-on warning')).code).toBe(1);
  expect((await east.run('doctor')).out).toContain('has set aside data');

  for (const { path } of status.setAsideFiles) await rm(path);

  await east.ok('standby status --fail-on warning');
  expect((await east.run('doctor')).out).not.toContain('has set aside data');
});

test('a standby stops for a reverted primary, and keeps the newer topic in a file after a rewind', {
  timeout,
}, async () => {
  const root = await mkdtemp(join(tmpdir(), 'ottla-site-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const dataDir = join(root, 'east');
  const snapshot = join(root, 'snapshot');
  const [east, west] = await Promise.all([site({ dataDir }), site({ dataDir: join(root, 'west') })]);
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  expect(await west.refusal('standby rewind')).toContain('has not stopped');
  await east.cluster.kill(0);
  await cp(dataDir, snapshot, { recursive: true });
  await east.cluster.restart(0);
  await east.ok('topic create newer --partitions 1');
  const producer = new Producer({ bootstrapServers: east.address });
  await producer.send({ topic: 'newer', value: 'only copy' }).finally(() => producer.close());
  await west.nextPoint();

  await east.cluster.kill(0);
  await rm(dataDir, { recursive: true });
  await cp(snapshot, dataDir, { recursive: true });
  await east.cluster.restart(0);

  const advice = /gone backwards.*"ottla standby promote --force".*"ottla standby rewind"/;
  for (const one of [west, east])
    await vi.waitFor(async () => expect(await one.ok('standby status')).toMatch(advice), {
      timeout: 60_000,
      interval: 200,
    });
  expect((await west.run('standby status --fail-on problem')).code).toBe(1);
  expect((await west.run('doctor')).out).toContain('gone backwards');
  expect(await west.refusal('standby switch')).toContain('gone backwards');
  const unforced = await west.refusal('standby promote');
  expect(unforced).toMatch(advice);
  expect(unforced).not.toContain('standby switch');

  const { setAside } = JSON.parse(await west.ok('standby rewind --json')) as StandbyStatus;

  expect((await ottla('record', 'dump', setAside[0]?.path ?? '')).out).toContain('only copy');
  await west.ok('standby status --fail-on problem');
  expect((await west.run('standby status --fail-on warning')).code).toBe(1);
});

test('a Kafka group continues after a switch at its offset, without waiting for its former member', {
  timeout,
}, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  const values: string[] = [];
  const sendAndRead = async ({ cluster }: typeof east, value: string): Promise<void> => {
    const kafka = new Kafka({ brokers: [cluster.kafkaBootstrap], logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    const times = { sessionTimeout: 2 * timeout, rebalanceTimeout: 2 * timeout, maxWaitTimeInMs: 100 };
    const consumer = kafka.consumer({
      groupId: 'shop',
      ...times,
      retry: { restartOnFailure: () => Promise.resolve(false) },
    });
    onTestFinished(() => consumer.disconnect().catch(() => undefined));
    await Promise.all([producer.connect(), consumer.connect()]);
    await producer.send({ topic: 'orders', messages: [{ value }] }).finally(() => producer.disconnect());
    const committed = new Promise((resolve) => consumer.on(consumer.events.COMMIT_OFFSETS, resolve));
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
    await committed;
  };
  await east.ok('topic create orders --partitions 1');
  await west.ok(`standby pair --primary ${east.address}`);
  await sendAndRead(east, 'before');
  await west.nextPoint();

  await west.ok('standby switch');
  await sendAndRead(west, 'after');

  expect(values).toEqual(['before', 'after']);
});

test('a former primary closes its Kafka port until it is the primary again, also if the port is taken for a while', {
  timeout,
}, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  const { kafka: port, http } = east.cluster.nodes[0]!.ports;
  const readiness = async () => (await fetch(`http://127.0.0.1:${http}/readyz`)).text();
  const connect = async (to = port): Promise<Socket> => {
    const socket = createConnection(to, '127.0.0.1').resume();
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    return socket.on('error', () => undefined);
  };
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  const running = await connect();
  await connect(west.cluster.nodes[0]!.ports.kafka);

  await west.ok('standby switch');
  await east.nextPoint();

  expect(running.closed).toBe(true);
  await expect(connect()).rejects.toThrow('ECONNREFUSED');
  expect(await east.ok('standby status')).toContain('its Kafka ports are closed');

  const otherProgram = createServer().listen(port, '127.0.0.1');
  onTestFinished(() => void otherProgram.close());
  await once(otherProgram, 'listening');
  await east.ok('standby switch');
  expect(await readiness()).toContain('a Kafka port cannot be opened again');
  otherProgram.close();

  await vi.waitFor(connect, { timeout: 60_000, interval: 200 });
  expect(await readiness()).not.toContain('Kafka port');
});

test('doctor expects the Kafka port of a former primary to be closed, also after its restart', {
  timeout,
}, async () => {
  const [east, west] = await Promise.all([site(), site()]);
  const port = east.cluster.nodes[0]!.ports.kafka;
  await west.ok(`standby pair --primary ${east.address}`);
  await west.nextPoint();
  await west.ok('standby switch');
  await east.cluster.kill(0);
  await east.cluster.restart(0);
  await east.nextPoint();

  const { out } = await east.run('doctor --all');

  await expect(once(createConnection(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED');
  expect(out).not.toContain('advertised.listeners');
  expect(out).toContain('closed until this site is the primary');
  expect((await west.run('doctor --all')).out).toContain(`:${west.cluster.nodes[0]!.ports.kafka}`);
});
