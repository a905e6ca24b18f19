/** Clients of the SDK with the addresses of both sites, on virtual time. None of them is restarted, and any error fails its test. */
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { serdes, TransactionFailedError } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { KeyedTopic } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { createSeededRandomness } from '@ottla/testing';
import { beforeAll, expect, test } from 'vitest';
import { drawClusterSwarm } from '../../src/cluster/swarm.ts';
import { RunControl } from '../../src/run-control.ts';
import { valuesOf } from '../../src/standby/checks.ts';
import { PairedSite, type SiteClient } from '../../src/standby/paired-site.ts';

const control = new RunControl({ seed: 1 });
const chance = createSeededRandomness(1);
const swarm = { ...drawClusterSwarm(chance), syncMs: [1, 2], wireMs: [1, 2], settings: {} } as const;
let primary = new PairedSite({ name: 'east', control, chance: chance.stream('east'), swarm });
let standby = new PairedSite({ name: 'west', control, chance: chance.stream('west'), swarm, beside: primary });
const timeout = 120_000;
const silentAddress = 'nowhere:9093';

const create = (name: string, configs = {}) => primary.admin.createTopics([{ name, partitions: 3, configs }]);
const sorted = (values: Iterable<string>): string[] => [...values].sort();

function clientOf(...addresses: readonly string[]): SiteClient {
  return { ...primary.client(), requestTimeoutMs: 30_000, bootstrapServers: addresses.join(',') };
}

const bothSites = (): SiteClient => clientOf(standby.cluster.bootstrapServers, primary.cluster.bootstrapServers);

function story(name: string, play: () => Promise<void>): void {
  test(name, () => control.within(300_000, name, play()), timeout);
}

async function until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isTrue())) await control.pause(50);
}

function nextPoint(): Promise<void> {
  const nowMs = control.time.clock.wallMs();
  return until(() => standby.hasPointAfter(nowMs));
}

async function switchSites(): Promise<void> {
  await nextPoint();
  await standby.admin.standby.switchOver();
  [primary, standby] = [standby, primary];
}

/** Repeats `step` during a switch and the way back, and for some steps on each new primary. Resolves with the ids that the steps got. */
async function acrossSwitches(step: (id: string) => Promise<unknown>): Promise<string[]> {
  const ids: string[] = [];
  let switches = 0;
  const switching = async (): Promise<void> => {
    for (; switches < 2; switches += 1) {
      await switchSites();
      const wanted = ids.length + 5;
      await until(() => ids.length >= wanted);
    }
  };
  const stepping = async (): Promise<void> => {
    while (switches < 2) {
      await step(String(ids.length));
      ids.push(String(ids.length));
      await control.pause(20);
    }
  };
  await Promise.all([switching(), stepping()]);
  return ids;
}

beforeAll(async () => {
  await control.within(60_000, 'start', Promise.all([primary.cluster.up(), standby.cluster.up()]));
  await control.within(60_000, 'pair', standby.follow(primary));
}, timeout);

story('an idempotent producer stores each record once, and a group reads them all', async () => {
  await create('orders');
  const producer = new Producer({ ...bothSites(), clusterChange: 'refuse' });
  const options = { groupId: 'shop', autoOffsetReset: 'earliest', valueDeserializer: serdes.string } as const;
  const consumer = new Consumer({ ...bothSites(), ...options });
  const read = new Set<string>();
  let count = Infinity;
  const reading = async (): Promise<void> => {
    consumer.subscribe(['orders']);
    while (read.size < count) for (const { value } of await consumer.poll(200)) read.add(value ?? '');
  };
  const writing = acrossSwitches((value) => producer.send({ topic: 'orders', key: value, value }));

  const [ids] = await Promise.all([writing, reading(), writing.then(({ length }) => (count = length))]);

  expect(sorted(await valuesOf(primary, 'orders'))).toEqual(sorted(ids));
  expect(sorted(read)).toEqual(sorted(ids));
  await Promise.all([producer.close(), consumer.close()]);
});

story('a transaction that is open during a switch commits on the new primary', async () => {
  await create('open');
  const producer = new Producer({ ...bothSites(), transactionalId: 'open' });

  await producer.transaction(async (transaction) => {
    await transaction.send({ topic: 'open', partition: 0, value: 'before' });
    await switchSites();
    await transaction.send({ topic: 'open', partition: 0, value: 'after' });
  });

  expect(await valuesOf(primary, 'open')).toEqual(['before', 'after']);
  await producer.close();
});

story('a transactional copier has each input once', async () => {
  await Promise.all([create('inputs'), create('results')]);
  const writer = new Producer(bothSites());
  const producer = new Producer({ ...bothSites(), transactionalId: 'copier' });
  const consumer = new Consumer({
    ...bothSites(),
    groupId: 'copier',
    autoOffsetReset: 'earliest',
    enableAutoCommit: false,
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  let copied = 0;
  let count = Infinity;
  const copying = async (): Promise<void> => {
    consumer.subscribe(['inputs']);
    while (copied < count) {
      const records = await consumer.poll(200);
      if (records.length === 0) continue;
      try {
        await producer.transaction(async (transaction) => {
          await transaction.sendMany(records.map(({ value }) => ({ topic: 'results', value })));
          await transaction.sendOffsets(consumer);
        });
        copied += records.length;
      } catch (error) {
        // The new primary rejects the offsets until the consumer has joined its group there, as in any rebalance.
        if (!(error instanceof TransactionFailedError)) throw error;
      }
    }
  };
  const writing = acrossSwitches((value) => writer.send({ topic: 'inputs', key: value, value }));

  const [ids] = await Promise.all([writing, copying(), writing.then(({ length }) => (count = length))]);

  expect(sorted(await valuesOf(primary, 'results'))).toEqual(sorted(ids));
  await Promise.all([writer.close(), producer.close(), consumer.close()]);
});

story('a queue runs each job', async () => {
  const queue = new Queue<string>('jobs', { ...bothSites(), lockDuration: '10s' });
  const handled = new Set<string>();
  const errors: string[] = [];
  queue.work(({ data }) => void handled.add(data), { onError: (error) => void errors.push(String(error)) });

  const ids = await acrossSwitches((id) => queue.add(id));
  await until(() => handled.size >= ids.length);

  expect(sorted(handled)).toEqual(sorted(ids));
  // As after the loss of a leader, the outcome of a job that was active may stay unconfirmed.
  expect(errors.filter((error) => !error.includes('may run again'))).toEqual([]);
  await queue.close();
});

story('a keyed topic has each conditional append once, and its follower gets them in order', async () => {
  await create('accounts', { 'key.index.enable': 'true' });
  const accounts = new KeyedTopic<string>('accounts', bothSites());
  const followed: unknown[] = [];
  const following = async (): Promise<void> => {
    for await (const { value } of accounts.follow('ada')) {
      if (value === 'last') return;
      followed.push(value);
    }
  };
  let expected: number | null = null;
  const append = async (value: string): Promise<void> => {
    expected = (await accounts.append('ada', [{ value }], { expected })).position;
  };
  const writing = acrossSwitches(append);

  const [ids] = await Promise.all([writing, following(), writing.then(() => append('last'))]);

  expect(followed).toEqual(ids);
  await accounts.close();
});

story('keys are written and watched across switches', async () => {
  const coordination = new Coordination(bothSites());
  const watched: string[] = [];
  const watching = async (): Promise<void> => {
    for await (const event of coordination.watch({ prefixes: ['/steps/'] })) {
      watched.push(...(event.kind === 'snapshot' ? event.keys : event.changes).map(({ path }) => path));
      if (watched.includes('/steps/last')) return;
    }
  };
  const writing = acrossSwitches((id) => coordination.put(`/steps/${id}`, ''));

  const [ids] = await Promise.all([writing, watching(), writing.then(() => coordination.put('/steps/last', ''))]);

  expect(sorted(new Set(watched))).toEqual(sorted([...ids, 'last'].map((id) => `/steps/${id}`)));
  await coordination.close();
});

story('a lock is lost long before its timeout, and the same client gets it again with a higher token', async () => {
  const coordination = new Coordination(bothSites());
  const session = await coordination.openSession({ timeoutMs: 600_000 });
  const first = await session.lock('report');

  await switchSites();
  await control.pause(5000);

  expect(first.signal.aborted).toBe(true);
  const second = await (await coordination.openSession()).lock('report', { waitMs: 0 });
  expect(second.token).toBeGreaterThan(first.token);
  await coordination.close();
});

story('an Admin with both sites acts on the primary, and one with a single site stays there', async () => {
  const [both, one] = [new Admin(bothSites()), new Admin(clientOf(primary.cluster.bootstrapServers))];
  await Promise.all([both.describeCluster(), one.describeCluster()]);

  await switchSites();
  await nextPoint();

  await both.createTopics([{ name: 'made', partitions: 1 }]);
  expect((await both.describeCluster()).clusterId).toBe(primary.name);
  expect(await one.standby.status()).toMatchObject({ clusterId: standby.name, phase: 'following' });
  await expect(one.deleteTopics(['made'])).rejects.toThrow(`is the standby of cluster ${primary.name}`);
  await Promise.all([both.close(), one.close()]);
});

story('a running producer that knows only the closed site is told where the primary is', async () => {
  await create('stays');
  const producer = new Producer(clientOf(primary.cluster.bootstrapServers));
  await producer.send({ topic: 'stays', value: 'before' });

  await switchSites();

  await expect(producer.send({ topic: 'stays', value: 'after' })).rejects.toMatchObject({
    message: expect.stringContaining(`(gRPC: ${primary.cluster.bootstrapServers}); use that one`),
    retriable: false,
  });
  await producer.close();
});

story('each call on the old primary names the new one, and succeeds if the client knows both sites', async () => {
  await create('told', { 'key.index.enable': 'true' });
  const first = { topic: 'told', partition: 0 };
  const clientsOf = (options: SiteClient) => ({
    keyed: new KeyedTopic<string>('told', options),
    queue: new Queue<string>('told-jobs', { ...options, keepResults: '1h' }),
    coordination: new Coordination(options),
    producer: new Producer({ ...options, transactionalId: 'told' }),
    consumer: new Consumer({ ...options, groupId: 'told' }),
    admin: new Admin(options),
  });
  type Clients = ReturnType<typeof clientsOf>;
  const before = clientsOf(bothSites());
  const jobId = await before.queue.add('waits', { delay: '1h' });
  await before.queue.pause();
  await before.producer.transaction((transaction) => transaction.send({ ...first, value: 'before' }));
  const complete = ({ incompleteBecause }: { incompleteBecause?: string | undefined }): void => {
    if (incompleteBecause !== undefined) throw new Error(incompleteBecause);
  };
  const calls: Record<string, (clients: Clients) => Promise<unknown>> = {
    append: ({ keyed }) => keyed.append('a', [{ value: 'one' }], { expected: null }),
    last: ({ keyed }) => keyed.last('a'),
    history: ({ keyed }) => keyed.history('a').next(),
    follow: ({ keyed }) => keyed.follow('a').next(),
    update: ({ keyed }) => keyed.update('a', () => []),
    add: ({ queue }) => queue.add('job'),
    addUnique: ({ queue }) => queue.addUnique('job', { customId: 'once' }),
    getJob: ({ queue }) => queue.getJob(jobId),
    listJobs: ({ queue }) => queue.listJobs('delayed'),
    promote: ({ queue }) => queue.promote(jobId),
    cancel: ({ queue }) => queue.cancel(jobId),
    drain: ({ queue }) => queue.drain(),
    listen: ({ queue }) => queue.listen(() => undefined),
    counts: ({ queue }) => queue.counts(),
    removeDead: ({ queue }) => queue.removeDead(),
    redrive: ({ queue }) => queue.redrive(),
    resume: ({ queue }) => queue.resume(),
    schedule: ({ queue }) => queue.schedule('hourly', { every: '1h' }, 'job'),
    unschedule: ({ queue }) => queue.unschedule('hourly'),
    put: ({ coordination }) => coordination.put('/told', ''),
    lock: async ({ coordination }) => (await coordination.openSession()).lock('told'),
    transaction: ({ producer }) => producer.transaction((open) => open.send({ ...first, value: 'after' })),
    committed: ({ consumer }) => consumer.committed([first]),
    poll: async ({ consumer }) => {
      consumer.subscribe(['told']);
      await consumer.poll(5000).finally(() => consumer.unsubscribe());
    },
    listOffsets: ({ admin }) => admin.listOffsets([first], 'latest'),
    deleteRecords: ({ admin }) => admin.deleteRecords(first, 0),
    createPartitions: ({ admin }) => admin.createPartitions('told-jobs', 50),
    setGroupOffsets: ({ admin }) => admin.setGroupOffsets('told', [{ ...first, offset: 0 }]),
    describeGroups: ({ admin }) => admin.describeGroups(['told']),
    deleteGroupOffsets: ({ admin }) => admin.deleteGroupOffsets('told', [first]),
    deleteGroups: ({ admin }) => admin.deleteGroups(['told-gone']),
    listTransactions: ({ admin }) => admin.transactions.list().then(complete),
    describeTransaction: ({ admin }) => admin.transactions.describe('told'),
    abortTransaction: ({ admin }) => admin.transactions.abort('told'),
    listBlocking: ({ admin }) => admin.transactions.listBlocking().then(complete),
  };
  await before.admin.setGroupOffsets('told-gone', [{ ...first, offset: 0 }]);
  const one = clientsOf({ ...clientOf(primary.cluster.bootstrapServers), requestTimeoutMs: 2000 });
  await switchSites();
  await nextPoint();
  const reason = `is the standby of cluster ${primary.name} (gRPC: ${primary.cluster.bootstrapServers})`;

  const refusals = Object.entries(calls).map(
    async ([name, call]) => `${name}: ${await call(one).then(String, String)}`,
  );

  expect((await Promise.all(refusals)).filter((refusal) => !refusal.includes(reason))).toEqual([]);
  for (const call of Object.values(calls)) await call(before);
  await Promise.all([...Object.values(before), ...Object.values(one)].map((client) => client.close()));
});

story('a client with both sites never writes to a drill, also while the primary is silent', async () => {
  await create('real');
  await nextPoint();
  await standby.admin.standby.startDrill();
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (event: string) => void warnings.push(event) };
  const halfSilent = clientOf(standby.cluster.bootstrapServers, silentAddress);
  const waiting = new Producer({ ...halfSilent, platform: { ...halfSilent.platform!, logger }, maxBlockMs: 20_000 });
  const producers = Array.from({ length: 6 }, () => new Producer(bothSites()));
  const inDrill = new Producer(clientOf(standby.cluster.bootstrapServers));
  const operator = new Admin(halfSilent);

  await Promise.all(producers.map((producer) => producer.send({ topic: 'real', value: 'real' })));
  await inDrill.send({ topic: 'real', value: 'drill' });
  await expect(waiting.send({ topic: 'real', value: 'lost' })).rejects.toThrow();

  expect(await valuesOf(primary, 'real')).toEqual(producers.map(() => 'real'));
  expect(await valuesOf(standby, 'real')).toEqual(['drill']);
  expect(warnings).toContain('client.primary.unreachable');
  await expect(operator.createTopics([{ name: 'discarded' }])).rejects.toThrow(/in a drill.*may be at nowhere:9093/);
  expect((await operator.listTopics()).map(({ name }) => name)).not.toContain('discarded');
  await standby.admin.createTopics([{ name: 'tried' }]);
  expect(await operator.standby.endDrill()).toMatchObject({ phase: 'following' });
  await Promise.all([...producers, inDrill, waiting, operator].map((client) => client.close()));
});

story('no client writes to an empty cluster that has the id and the addresses of the lost primary', async () => {
  // The replacement of the first primary has the id under which the data began.
  if (primary.name !== 'east') await switchSites();
  await create('kept');
  const running = new Producer(bothSites());
  const idle = new Coordination(bothSites());
  await running.send({ topic: 'kept', value: 'before' });
  await idle.put('/kept/before', '');
  await nextPoint();
  const [replacement, successor] = [primary, standby];
  replacement.expectsErrors = true;
  successor.expectsErrors = true;
  replacement.wipe();
  await successor.admin.standby.promote();
  await successor.admin.standby.unpair();
  await replacement.cluster.up();
  const started = Array.from({ length: 6 }, () => new Producer(bothSites()));

  await Promise.all(started.map((producer) => producer.send({ topic: 'kept', value: 'new' })));
  const resume = successor.cluster.stall(successor.cluster.hosts.map((host) => ['client', host]));
  const writes = Promise.all([running.send({ topic: 'kept', value: 'after' }), idle.put('/kept/after', '')]);
  await control.pause(10_000);
  resume();
  await writes;

  expect(sorted(await valuesOf(successor, 'kept'))).toEqual(['after', 'before', ...started.map(() => 'new')]);
  expect([replacement.image.topics.size, replacement.image.coordination.keys.size]).toEqual([0, 0]);
  [primary, standby] = [successor, replacement];
  await standby.follow(primary);
  await switchSites();
  await running.send({ topic: 'kept', value: 'back' });
  await primary.admin.standby.unpair();
  await idle.put('/kept/unpaired', '');

  expect(await valuesOf(replacement, 'kept')).toContain('back');
  expect(replacement.image.coordination.keys.has('/kept/unpaired')).toBe(true);
  await Promise.all([...started, running, idle].map((client) => client.close()));
});

story('a client stays with one of two sites that have both been unpaired, and warns', async () => {
  if (primary.image.standby !== undefined) {
    await nextPoint();
    await primary.admin.standby.unpair();
  }
  await standby.admin.standby.promote({ force: true });
  await standby.admin.standby.unpair();
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (event: string) => void warnings.push(event) };
  const options = bothSites();
  const admin = new Admin({ ...options, requestTimeoutMs: 2000, platform: { ...options.platform!, logger } });
  const { clusterId } = await admin.describeCluster();
  await control.pause(2000);
  const { cluster } = clusterId === primary.name ? primary : standby;

  // Each silent node makes the client try its next address, and at last those of the other site.
  for (const host of [...cluster.hosts, ...cluster.hosts]) {
    const resume = cluster.stall([['client', host]]);
    const result = await admin.describeCluster().catch(() => admin.describeCluster());
    expect(result.clusterId).toBe(clusterId);
    resume();
    await control.pause(2000);
  }

  expect(warnings).toContain('client.clusters.differ');
  await admin.close();
});
