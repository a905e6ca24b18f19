/** Queues with steps as parts of a client. The queue package has the other tests. */
import { loadSteps, type Queue, type StepQueue } from '@ottla/queue';
import { expect, expectTypeOf, test } from 'vitest';
import { Client } from '../src/index.ts';
import { Destinations } from '../src/outbox/destinations.ts';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

test('children are added with the transactional ids of the client', async () => {
  await loadSteps();
  const client = kept(new Client({ ...online(), transactions: { transactionalIdPrefix: 'shop-' } }));
  const [parts, admin] = [await client.queue<number>('parts'), await client.admin()];
  const runs = await client.queue<number>('runs', { steps: true, keep: { completed: '1h' } });
  parts.work((job) => job.data + 1);
  runs.work((job) => job.children('parts', parts, [{ data: job.data }]));

  expect(await settle(runs.add(1).then((id) => runs.result(id)))).toEqual([2]);
  expect(JSON.stringify(await settle(admin.transactions.list()))).toContain('"shop-');
});

test('the relay of an outbox sets up a queue with steps', async () => {
  const client = kept(new Client(online()));
  const destinations = new Destinations({ client });
  const options = JSON.stringify({ queue: { steps: true }, timestamp: 0, headers: [] });

  await settle(
    destinations.recordsOf([{ topic: 'relayed', key: null, value: null, options, seq: '1', id: 'a', error: null }]),
  );

  await settle(destinations.close());
  const admin = await client.admin();
  expect(await settle(admin.queues.describeTopic('relayed', 'relayed'))).toMatchObject({ hasSteps: true });
});

test('only steps: true gives the type with steps, and a mock of queue needs none', () => {
  expectTypeOf(async (client: Client) => {
    expectTypeOf(await client.queue<number>('a', { steps: true })).toEqualTypeOf<StepQueue<number>>();
    expectTypeOf(await client.queue('a', { steps: true })).toEqualTypeOf<StepQueue>();
    expectTypeOf(await client.queue<number>('a', { attempts: 1 })).toEqualTypeOf<Queue<number>>();
  }).toBeFunction();
});
