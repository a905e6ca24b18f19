/** An event and its job commit together, however the application handles the promise of `add`. */
import * as producer from '@ottla/producer';
import { expect, test } from 'vitest';
import { LossyNetwork } from '../../producer/test/lossy-network.ts';
import * as single from '../src/index.ts';
import { cluster, failureOf, kept, online, record, settle, useCluster } from './contract-rig.ts';

useCluster();

async function shopOf(name: string) {
  const client = kept(new single.Client(online()));
  const orders = await client.keyedTopic<string>('orders');
  const jobs = await client.queue(name, { partitions: 1 });
  const pay = (transaction: producer.Transaction) =>
    orders.append(name, [{ value: 'paid' }], { expected: null, transaction });
  const pool = kept(new producer.TransactionPool({ client }));
  return { pool, orders, jobs, pay };
}

test('a commit waits for a job that nobody awaits, also at the first use of its queue', async () => {
  const { pool, jobs, pay } = await shopOf('unawaited');

  await settle(
    pool.transaction((transaction) => {
      void pay(transaction);
      void jobs.add('receipt', { transaction });
    }),
  );

  expect(await settle(new Promise((resolve) => void jobs.work(({ data }) => resolve(data))))).toBe('receipt');
});

test('the caught failure of a job prevents the commit of an event, but not that of a dead letter', async () => {
  const { pool, orders, jobs, pay } = await shopOf('caught');
  const withBadJob = (write: (transaction: producer.Transaction) => Promise<unknown>) =>
    settle(
      failureOf(
        pool.transaction((transaction) => jobs.add(Number.NaN, { transaction }).catch(() => write(transaction))),
      ),
    );

  expect(await withBadJob(pay)).toBeInstanceOf(producer.SerializationError);
  expect(await settle(orders.last('caught'))).toBeUndefined();
  expect(await withBadJob((transaction) => transaction.send(record))).toBe('no failure');
});

test('the job of an aborted transaction does not enter the next one', async () => {
  const { jobs } = await shopOf('aborted');
  const writer = kept(new producer.Producer({ ...online(), transactionalId: 'jobs' }));
  const transaction = await settle(writer.beginTransaction());
  const adding = failureOf(jobs.add('receipt', { transaction }));

  const failure = await settle(transaction.abort().then(() => writer.transaction(() => adding)));

  expect(failure).toBeInstanceOf(producer.TransactionFailedError);
});

test('a repeated command commits alone, but not with a second job', async () => {
  const { pool, orders, jobs } = await shopOf('repeated');
  const payWith = (...receipts: string[]) =>
    pool.transaction(async (transaction) => {
      await orders.append('repeated', [{ value: 'paid' }], { expected: null, id: 'pay', transaction });
      for (const receipt of receipts) await jobs.add(receipt, { transaction });
    });
  await settle(payWith('first'));

  expect(await settle(failureOf(payWith()))).toBe('no failure');
  expect(await settle(failureOf(payWith('second')))).toMatchObject({ code: 'repeatedCommand' });
});

test('a transaction reports the conflict of its event, rather than the failure of the job after it', async () => {
  const { pool, jobs, pay } = await shopOf('conflict');
  await settle(pool.transaction(pay));

  const payingAgain = pool.transaction((transaction) =>
    pay(transaction).catch(() => jobs.add('receipt', { transaction })),
  );

  expect(await settle(failureOf(payingAgain))).toMatchObject({ code: 'conflict' });
});

test('without awaitVisibility, only a commit with an event waits until readers see it', async () => {
  const { jobs, pay } = await shopOf('visible');
  const network = new LossyNetwork(cluster.clientPlatform);
  const writer = kept(
    new producer.Producer({
      ...online(),
      platform: network.platform,
      transactionalId: 'visible',
      awaitVisibility: false,
    }),
  );
  let waitingCommits = 0;
  network.loses = ({ content }) => {
    if (JSON.stringify(content).includes('"awaitMarkers":true')) waitingCommits += 1;
    return false;
  };

  await settle(writer.transaction((transaction) => jobs.add('receipt', { transaction })));
  expect(waitingCommits).toBe(0);
  await settle(writer.transaction(pay));
  expect(waitingCommits).toBe(1);
});
