/** Every write takes headers as every read gives them. */
import { TestDriver, Topology } from '@ottla/streams';
import { expect, test } from 'vitest';
import { type AnyHeaders, Client, headerText } from '../src/index.ts';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const stored = [
  { key: 'step', value: text('first') },
  { key: 'binary', value: Uint8Array.of(0xff, 0) },
  { key: 'none', value: null },
  { key: 'step', value: text('zwölf') },
];
const plain = (headers: typeof stored | readonly (typeof stored)[number][]): unknown[] =>
  headers.filter(({ key }) => !key.startsWith('ottla-')).map(({ key, value }) => [key, value && [...value]]);

test('the headers of a consumed record pass unchanged through each kind of write', async () => {
  const client = kept(new Client(online()));
  const producer = await client.producer();
  const consumer = await client.consumer({ autoOffsetReset: 'earliest' });
  const keyed = await client.keyedTopic<string>('orders');
  const queue = await client.queue('jobs', { partitions: 1 });
  const read = async (topic: string, count: number) => {
    consumer.assign([{ topic, partition: 0 }]);
    const records = [...(await consumer.poll('1s'))];
    while (records.length < count) records.push(...(await consumer.poll('1s')));
    return records;
  };
  await settle(producer.send({ topic: 'unsent', value: 'a', headers: stored.map(({ key, value }) => [key, value]) }));
  const headers = (await settle(read('unsent', 1)))[0]?.headers ?? [];
  const record = { topic: 'orders', key: 'k', value: '1', headers };

  await settle(producer.send(record));
  await settle(producer.sendMany([record]));
  await settle(client.transaction((transaction) => transaction.send(record)));
  await settle(keyed.append('other', [{ value: 'a', headers }], { expected: null }));
  await settle(queue.add('a', { headers }));
  await settle(queue.addMany([{ data: 'b', headers }], { headers: { step: 'replaced' } }));

  const copies = [...(await settle(read('orders', 4))), ...(await settle(read('jobs', 2)))];
  expect(copies.map((copy) => plain(copy.headers))).toEqual(Array.from({ length: 6 }, () => plain(stored)));
});

test('the test driver takes a list that mixes read headers, pairs, and those of the REST API', () => {
  const topology = new Topology();
  topology.stream('in').to('out');
  const driver = new TestDriver(topology);
  const ofRest = { key: 'binary', value: '/wA=', valueEncoding: 'base64' };

  driver.write('in', { value: 'a', headers: [['step', 'first'], ofRest, ...stored.slice(2)] });

  expect(plain(driver.read('out')[0]?.headers ?? [])).toEqual(plain(stored));
});

test.each<[string, AnyHeaders | undefined, string | undefined]>([
  ['the last of its name', stored, 'zwölf'],
  ['that of a job', { step: 'one' }, 'one'],
  ['an empty one', [{ key: 'step', value: text('') }], ''],
  ['undefined if the last one is null', [...stored, { key: 'step', value: null }], undefined],
  ['undefined without headers', undefined, undefined],
])('headerText gives %s', (_, headers, expected) => {
  expect(headerText({ headers }, 'step')).toBe(expected);
});
