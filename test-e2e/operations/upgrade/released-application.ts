/** An application on the SDK of a release. Each of its transactions writes a record, adds a job and appends to a key. */
import { join } from 'node:path';
import type * as sdk from '@ottla/client';
import { expect } from 'vitest';
import { until } from '../../support/wait.ts';

const doneMsMax = 180_000;

/** Runs the application during `change`. No call may fail, and each order must arrive in all three places. */
export async function withReleasedApplication(
  program: string,
  bootstrapServers: string,
  change: () => Promise<void>,
): Promise<void> {
  const { connect, serdes } = (await import(join(program, '../../../../../dist/client.js'))) as typeof sdk;
  await using client = await connect({ bootstrapServers });
  const admin = await client.admin();
  await admin.createTopics([{ name: 'payments' }, { name: 'accounts', configs: { 'key.index.enable': 'true' } }]);
  const receipts = await client.queue<number>('receipts', { keepResults: '1h' });
  const accounts = await client.keyedTopic<number>('accounts');
  const consumer = await client.consumer({
    groupId: 'shipping',
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  const stop = new AbortController();
  const orders: number[] = [];
  const problems: unknown[] = [];
  // By offset, because a group may get a record again.
  const shipped = new Map<number, number>();

  const placeOrder = async (order: number): Promise<void> => {
    const jobId = await client.transaction(async (transaction) => {
      await transaction.send({ topic: 'payments', partition: 0, value: String(order) });
      await accounts.update('shop', () => [{ value: order }], { transaction });
      return receipts.add(order, { transaction, delay: 100 });
    });
    expect(await receipts.result(jobId, { signal: AbortSignal.timeout(doneMsMax) })).toBe(`receipt ${order}`);
    orders.push(order);
  };
  const placeOrders = async (): Promise<void> => {
    while (!stop.signal.aborted) await placeOrder(orders.length);
  };
  const fail = (error: unknown): void => void problems.push(error);

  receipts.work(({ data }) => `receipt ${data}`);
  await placeOrder(0);
  consumer.subscribe(['payments']);
  consumer.run({ eachRecord: ({ offset, value }) => void shipped.set(offset, Number(value)) }).catch(fail);
  const placing = placeOrders().catch(fail);
  await change().finally(() => stop.abort());
  await placing;
  expect(problems, 'the errors of the released SDK').toEqual([]);
  await placeOrder(orders.length);

  await until('the released SDK has read all orders', () => shipped.size >= orders.length, doneMsMax);
  const booked: number[] = [];
  for await (const { value } of accounts.history('shop')) booked.push(value);
  expect({ shipped: [...shipped.values()], booked }).toEqual({ shipped: orders, booked: orders });
  console.log(`  the released SDK has completed ${orders.length} orders`);
}
