/** An accepted option has its effect. One that cannot have any is reported, or rejected if the call would change too much. */
import { Admin } from '@ottla/admin';
import { serdes } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Coordination, present, textOf } from '@ottla/coordination';
import { KeyedTopic } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import { defineTopic, importSchemas } from '@ottla/schemas';
import { TestDriver, Topology } from '@ottla/streams';
import { expect, test } from 'vitest';
import { failureOf, kept, logged, logger, online, settle, useCluster } from './contract-rig.ts';

useCluster();

const rejectionOf = async (call: Promise<unknown>): Promise<string> => String(await settle(failureOf(call)));

test('headers and configs may be a Map', async () => {
  const admin = kept(new Admin(online()));
  const headers = new Map([['tenant', 'ada']]);
  const configs = new Map([['key.index.enable', 'true']]) as never;
  const keyed = kept(new KeyedTopic('maps', online()));

  await settle(admin.createTopics([{ name: 'maps', partitions: 1, configs }]));
  await settle(kept(new Producer(online())).send({ topic: 'maps', key: 'sent', value: '1', headers }));
  await settle(keyed.append('appended', [{ value: 1, headers }], { expected: null }));
  await settle(admin.schedules.put({ topic: 'maps', name: 'daily', everyMs: '1d', headers: headers as never }));

  for (const key of ['sent', 'appended']) expect((await settle(keyed.last(key)))?.headers[0]?.key).toBe('tenant');
  expect((await settle(admin.schedules.list('maps')))[0]?.headers).toEqual({ tenant: 'ada' });
});

test('a field that would silently get its default is reported', async () => {
  const admin = kept(new Admin(online()));

  await settle(admin.createTopics([{ name: 'fields', numPartitions: 3 } as never]));
  await settle(admin.schedules.put({ topic: 'fields', name: 'a', cron: '0 9 * * *', timezone: 'Asia/Tokyo' } as never));
  kept(new Consumer({ ...online(), enableAutoCommit: true })).setByteLimits({ maxPollRecords: 1 } as never);

  expect(JSON.stringify(logged)).toMatch(/numPartitions.*timezone.*enableAutoCommit.*maxPollRecords/);
});

test('an option of a client that has nothing to act on is reported', () => {
  const typed = defineTopic('typed', { value: serdes.json });
  const producing = { ...online(), valueSerializer: serdes.string, transactionTimeoutMs: 5_000 };
  const consuming = { ...online(), keyDeserializer: serdes.string, sessionTimeoutMs: 5_000 };

  kept(typed.producer(producing));
  kept(typed.consumer(consuming));

  expect(logged.join()).toMatch(/valueSerializer.*transactionTimeoutMs.*keyDeserializer.*sessionTimeoutMs/);
});

test('an option of a topology that has nothing to act on is reported', () => {
  const topology = new Topology();
  const stream = topology.stream('clicks');
  const untyped: { globalTable(topic: string, options: object): unknown } = topology;
  untyped.globalTable('prices', { ttlMs: 5 });
  stream.join(topology.table('users'), (click) => click, { idleTimeoutMs: 5 });
  stream.process({ name: 'ticker', tickMs: 5, record: () => undefined });
  const store = { name: 'counts', merge: () => 0 };
  stream.groupByKey().windowedBy({ sizeMs: 5 }).count(store);

  expect(() => new TestDriver(topology, { logger })).not.toThrow();

  expect(logged.join()).toMatch(/ttlMs.*idleTimeoutMs.*tickMs.*merge/);
});

test('a misnamed restriction changes nothing', async () => {
  const admin = kept(new Admin(online()));
  const coordination = kept(new Coordination(online()));
  const reset = (fields: object): Promise<unknown> => admin.resetOffsets('shop', { to: 'earliest', ...fields });
  const write = { condition: [present('/stock')], operations: [{ kind: 'put', path: '/stock', value: '' }] } as const;

  expect(await rejectionOf(reset({ topic: 'orders' }))).toMatch(/done nothing; use the option topics/);
  expect(await rejectionOf(reset({ topics: [] }))).toMatch(/topics is empty/);
  expect(await rejectionOf(reset({ offsets: [{ topic: 'a', partition: 0, offset: 1 }] }))).toMatch(/leave out to/);
  expect(await rejectionOf(admin.changeMembers({ remove: [7], dryRun: true } as object))).toMatch(/done nothing/);
  const site = { servers: '127.0.0.1:7', ssl: {} };
  expect(await rejectionOf(admin.standby.pair(admin.standby, { primary: site, standby: site }))).toMatch(/option tls/);
  expect(await rejectionOf(importSchemas({} as never, {} as never, { subject: 'a' } as object))).toMatch(
    /mean subjects\?/,
  );
  expect(await rejectionOf(reset({ dryRun: true }))).toMatch(/use previewOffsetReset/);
  expect(await rejectionOf(reset({ topics: [{ topic: 'orders', partition: 1 }] }))).toMatch(/all partitions/);
  expect(await rejectionOf(admin.createTopics([{ name: 'a', validateOnly: true } as never]))).toMatch(/done nothing/);
  expect(await rejectionOf(admin.alterQuota({ user: 'a', clientID: 'b' } as never, []))).toMatch(/option clientId/);
  expect(await rejectionOf(coordination.transaction(write))).toMatch(/did you mean conditions/);
  expect(await settle(coordination.get('/stock'))).toBeUndefined();
});

test('a request with a signal and a path does not redirect a put', async () => {
  const coordination = kept(new Coordination(online()));
  const request = { signal: new AbortController().signal, path: '/checkout', value: 'other' };

  const key = await settle(coordination.put('/wanted', 'own', request));

  expect([key.path, textOf(key)]).toEqual(['/wanted', 'own']);
});

test('ifNotExists skips a topic that exists, and no other failure', async () => {
  const admin = kept(new Admin(online()));
  const topics = [{ name: 'orders', partitions: 5 }, { name: 'fresh' }];

  const created = await settle(admin.createTopics(topics, { ifNotExists: true }));

  expect(created.map(({ name }) => name)).toEqual(['fresh']);
  expect((await settle(admin.describeTopics(['orders'])))[0]?.partitions).toHaveLength(1);
  expect(await rejectionOf(admin.createTopics(topics))).toContain('already exists');
  expect(await rejectionOf(admin.createTopics([{ name: 'a b' }], { ifNotExists: true }))).toContain('a b');
});
