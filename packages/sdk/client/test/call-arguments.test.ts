/** A call reads its records, jobs, offsets and options at once, and also if they are the getters of a class. */

import { Admin } from '@ottla/admin';
import { serdes } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { Producer, type SendOptions, type Transaction } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { defineTopic } from '@ottla/schemas';
import { expect, test } from 'vitest';
import { connect } from '../src/index.ts';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

/** As with a class, a spread of the result is empty. */
function behindGetters<Fields extends object>(fields: Fields): Fields {
  const getters = Object.entries(fields).map(([name, value]) => [name, { get: (): unknown => value }] as const);
  return Object.create(Object.defineProperties({}, Object.fromEntries(getters))) as Fields;
}

const loading = { ...serdes.string, loadToSerialize: () => Promise.resolve() };

test('addUnique has the data and the id of its call', async () => {
  const queue = kept(new Queue('unique', { ...online(), partitions: 1, keepResults: '1h' }));
  const [data, options] = [{ count: 0 }, { customId: '' }];

  const calls = [1, 2].map((count) =>
    queue.addUnique(Object.assign(data, { count }), Object.assign(options, { customId: `job${count}` })),
  );
  await settle(Promise.all(calls));

  const jobs = await settle(Promise.all(['job1', 'job2'].map((id) => queue.getJob(id))));
  expect(jobs.map((job) => job?.data)).toEqual([{ count: 1 }, { count: 2 }]);
});

test('a job stays in the transaction of its call', async () => {
  const queue = kept(new Queue('aborted', { ...online(), partitions: 1 }));
  const transaction = await settle(kept(new Producer({ ...online(), transactionalId: 'jobs' })).beginTransaction());
  const consumer = kept(
    new Consumer({
      ...online(),
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      valueDeserializer: serdes.json,
    }),
  );
  const options: { transaction?: Transaction } = { transaction };

  const calls = Promise.all([queue.add(1, options), queue.addMany([{ data: 2 }], options)]);
  delete options.transaction;
  await settle(calls);
  await settle(transaction.abort());
  await settle(queue.add(3));

  consumer.assign([{ topic: queue.name, partition: 0 }]);
  expect(await settle(consumer.poll(10_000))).toMatchObject([{ value: 3 }]);
});

test('a call that waits for a schema keeps its db', async () => {
  const producer = kept(new Producer({ ...online(), valueSerializer: loading }));
  const queue = kept(new Queue({ name: 'with-db', key: loading, value: loading }, online()));
  const record = { topic: 'with-db', value: 'a' };
  const options: { db?: object } & Omit<SendOptions, 'db'> = { db: {} };

  const calls = [
    producer.send(record, options),
    producer.sendMany([record], options),
    queue.addMany([{ data: 'a' }], options),
  ];
  delete options.db;

  expect(await settle(Promise.all(calls.map((call) => call.catch(String))))).toEqual(
    calls.map((): unknown => expect.stringContaining('needs an outbox')),
  );
});

test.each(['commit', 'sendOffsets', 'setGroupOffsets', 'resetOffsets'] as const)(
  '%s has the offsets of its call',
  async (groupId) => {
    const topicPartition = { topic: groupId, partition: 0 };
    await settle(kept(new Producer(online())).sendMany(['a', 'b'].map((value) => ({ ...topicPartition, value }))));
    const admin = kept(new Admin(online()));
    const consumer = kept(new Consumer({ ...online(), groupId, enableAutoCommit: false, autoOffsetReset: 'earliest' }));
    consumer.assign([topicPartition]);
    await settle(consumer.poll(10_000));
    const transaction = await settle(kept(new Producer({ ...online(), transactionalId: groupId })).beginTransaction());
    const offset = { ...topicPartition, offset: 1 };
    const calls = {
      commit: () => consumer.commit([offset]),
      sendOffsets: () => transaction.sendOffsets(consumer, [offset]),
      setGroupOffsets: () => admin.setGroupOffsets(groupId, [offset]),
      resetOffsets: () => admin.resetOffsets(groupId, { offsets: [offset] }),
    };

    const call = calls[groupId]();
    offset.offset = 2;
    await settle<unknown>(call);
    await settle(transaction.commit());

    expect(await settle(consumer.committed([topicPartition]))).toMatchObject([{ offset: 1 }]);
  },
);

test('an admin call has the lists of its call', async () => {
  const admin = kept(new Admin(online()));
  await settle(admin.createTopics([{ name: 'listed', partitions: 1 }]));
  const partition = { topic: 'listed', partition: 0, beforeOffset: 0 };
  const names = ['retention.ms'];
  const topics = [{ topic: 'listed', partitions: [0] }];

  const calls = Promise.all([
    admin.listOffsets([partition], 'latest'),
    Promise.all(admin.deleteRecordsEach([partition])),
    admin.describeConfigs({ type: 'topic', name: 'listed' }, names),
    admin.previewOffsetReset('lists', { to: 'latest', topics }),
  ]);
  partition.topic = 'other';
  names.push('segment.ms');
  topics[0]?.partitions.push(7);

  expect(await settle(calls)).toMatchObject([
    [{ topic: 'listed' }],
    [0],
    [{ name: 'retention.ms' }],
    { offsets: [{ partition: 0 }] },
  ]);
});

test('drain has the options of its call', async () => {
  const queue = kept(new Queue('drained', { ...online(), partitions: 1 }));
  await settle(queue.add(1, { delay: '1h' }));
  const options = { delayed: false };

  const draining = queue.drain(options);
  options.delayed = true;

  expect(await settle(draining)).toBe(0);
});

test('a part of a client has the options of its call', async () => {
  const client = kept(await settle(connect(online())));
  const options = { group: 'first' };

  const opening = client.queue('parts', options);
  options.group = 'second';

  expect((await opening).group).toBe('first');
});

test('the producer of a typed topic reads the getters of a record', async () => {
  const topic = defineTopic('getters', { value: serdes.json });
  const producer = kept(topic.producer(online()));
  const consumer = kept(topic.consumer({ ...online(), autoOffsetReset: 'earliest' }));
  const fields = { key: 'a', value: 1, partition: 0 };

  await settle(
    Promise.all([
      producer.send(behindGetters({ ...fields, topic: 'source' })),
      producer.sendMany([behindGetters(fields)]),
    ]),
  );

  consumer.assign([{ topic: topic.name, partition: 0 }]);
  expect(await settle(consumer.poll(10_000))).toMatchObject([fields, fields]);
});

test('a coordination key belongs to the session of a getter', async () => {
  const coordination = kept(new Coordination(online()));
  const session = await settle(coordination.openSession());

  expect(await settle(coordination.put('/getter', 'a', behindGetters({ session })))).toMatchObject({
    sessionId: session.id,
  });
});

test('addMany with common options reads the getters of a job', async () => {
  const queue = kept(new Queue('getter-jobs', { ...online(), partitions: 1 }));

  const [id] = await settle(queue.addMany([behindGetters({ data: 1, key: 'a' })], { name: 'mail', ids: true }));

  expect(await settle(queue.getJob(id!))).toMatchObject({ data: 1, key: 'a', name: 'mail' });
});

test('add does not store an inherited option, such as a field of a Request', async () => {
  const queue = kept(new Queue('requests', { ...online(), partitions: 1 }));

  const id = await settle(queue.add(1, behindGetters({ name: 'request', signal: new AbortController().signal })));

  expect((await settle(queue.getJob(id)))?.name).toBeUndefined();
});

test.each([
  behindGetters({ validateOnly: true }),
  new Proxy({}, { get: (_, name) => (name === 'validateOnly' ? true : undefined) }),
  Object.defineProperty({}, 'validateOnly', { value: true }),
])('the copy of the options keeps a validateOnly that a spread would miss (%#)', async (options) => {
  const admin = kept(new Admin(online()));

  await settle(admin.createTopics([{ name: 'validated' }], options));

  await expect(settle(admin.describeTopics(['validated']))).rejects.toThrow(/validated/);
});

test('addUnique finds a duplicate whose id comes from a getter', async () => {
  const queue = kept(new Queue('unique-getter', { ...online(), partitions: 1, keepResults: '1h' }));
  const options = behindGetters({ customId: 'order' });

  const first = await settle(queue.addUnique(1, options));
  const second = await settle(queue.addUnique(2, options));

  expect(second.duplicateOf).toBe(first.id);
});
