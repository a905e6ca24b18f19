/** The programs of the demo's shop: a checkout that writes orders, a stream application, queues of emails and refunds, and a group that is too slow. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '@ottla/admin';
import { messageOf, silentLogger } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { avro, defineTopic, SchemaRegistry } from '@ottla/schemas';
import { jsonTopic, Streams, Topology } from '@ottla/streams';
import { notice } from '../output/print.ts';
import { createEmails, type Emails } from './emails.ts';
import { createRefunds } from './refunds.ts';

/** Registers what ends a part. */
export type Defer = (undo: () => Promise<unknown>) => void;

interface Client {
  readonly bootstrapServers: string;
}

interface Order {
  readonly id: number;
  readonly customer: string;
  readonly product: string;
  readonly quantity: number;
  readonly total: number;
  readonly city: string;
}

const firstFields = [
  { name: 'id', type: 'int' },
  { name: 'customer', type: 'string' },
  { name: 'product', type: 'string' },
  { name: 'quantity', type: 'int' },
  { name: 'total', type: 'double' },
];
const firstSchema = { type: 'record', name: 'Order', namespace: 'shop', fields: firstFields };
const orderSchema = { ...firstSchema, fields: [...firstFields, { name: 'city', type: 'string', default: '' }] };

const customers = ['ada', 'bruno', 'chen', 'dana', 'emeka', 'farah', 'gita', 'hugo', 'ines', 'jonas', 'kaito', 'lena'];
const cities = ['Lisbon', 'Oslo', 'Nairobi', 'Osaka', 'Toronto', 'São Paulo', 'Kraków'];
const prices = Object.entries({ kettle: 39.9, teapot: 24.5, 'green tea': 7.8, cup: 9, grinder: 89, scale: 19.95 });
const tickMs = 250;
const invoiceMs = 80;

const ordersIn = (registry: string): ReturnType<typeof defineTopic<ReturnType<typeof avro<Order>>>> =>
  defineTopic('orders', { value: avro<Order>(orderSchema), registry });

export async function openShop(client: Client, registry: string, defer: Defer): Promise<void> {
  const admin = new Admin(client);
  const configs = { 'retention.ms': '86400000' };
  await admin
    .createTopics([
      {
        name: 'orders',
        partitions: 3,
        configs: { ...configs, 'remote.storage.enable': 'true', 'key.index.enable': 'true' },
      },
      { name: 'orders-dead-letters', configs },
      { name: 'revenue-by-customer', partitions: 3, configs: { 'cleanup.policy': 'compact' } },
    ])
    .finally(() => admin.close());
  await new SchemaRegistry({ url: registry, logger: silentLogger }).register('orders-value', {
    type: 'AVRO',
    schema: JSON.stringify(firstSchema),
  });
  const emails = createEmails(client);
  defer(() => emails.close());
  const refunds = createRefunds(client, emails);
  defer(() => refunds.close());
  await startCheckout(client, registry, emails, defer);
  await Promise.all([
    startRevenue(client, registry, defer),
    startInvoices(client, defer),
    emails.start(),
    refunds.start(),
  ]);
}

/** About twenty orders a second, in waves. */
async function startCheckout(client: Client, registry: string, emails: Emails, defer: Defer): Promise<void> {
  const producer = ordersIn(registry).producer({ ...client, clientId: 'checkout' });
  let id = 1000;
  const write = (count: number): Promise<unknown> => {
    const orders = Array.from({ length: count }, () => orderOf(++id));
    const sent = orders.map((value) =>
      producer.send({ key: value.customer, value, headers: { source: pick(['web', 'app']) } }),
    );
    // The orders go on if the user deletes the topic of the queue. The next call creates it again.
    return Promise.all([...sent, emails.confirm(orders).catch(() => undefined)]);
  };
  const stop = new AbortController();
  defer(() => {
    stop.abort();
    return producer.close(0);
  });
  await write(200);
  const run = async (): Promise<void> => {
    for (let tick = 0; ; tick += 1) {
      await sleep(tickMs, undefined, { signal: stop.signal });
      await write(Math.round(5 + 3 * Math.sin(tick / 16) + Math.random() * 2));
    }
  };
  run().catch((error: unknown) => stop.signal.aborted || stopped('checkout', error));
}

const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(Math.random() * items.length)] as Item;

/** Now and then an order has no items, which makes it a dead letter. */
function orderOf(id: number): Order {
  const [product, price] = pick(prices);
  const quantity = id % 97 === 0 ? 0 : pick([1, 1, 2, 3]);
  return { id, customer: pick(customers), product, quantity, total: cents(price * quantity), city: pick(cities) };
}

const cents = (amount: number): number => Math.round(amount * 100) / 100;

async function startRevenue(client: Client, registry: string, defer: Defer): Promise<void> {
  const topology = new Topology();
  topology
    .stream(ordersIn(registry))
    .dropNulls()
    .groupByKey()
    .aggregate(
      () => ({ orders: 0, revenue: 0 }),
      (_customer, order, sum) => {
        if (order.quantity === 0) throw new Error(`order ${order.id} has no items`);
        return { orders: sum.orders + 1, revenue: cents(sum.revenue + order.total) };
      },
      'totals',
    )
    .toStream()
    .to(jsonTopic<{ orders: number; revenue: number }>('revenue-by-customer'));
  const onError = { deadLetterTopic: 'orders-dead-letters' };
  // The dead letters are intended, so they cause no warnings.
  const streams = new Streams(topology, {
    ...client,
    applicationId: 'revenue',
    commitIntervalMs: 1_000,
    onError,
    logger: silentLogger,
  });
  defer(() => streams.close());
  await streams.start();
}

/** It holds a lock and an election too, so that these pages of the console have something to show. */
async function startInvoices(client: Client, defer: Defer): Promise<void> {
  const coordination = new Coordination({ ...client, clientId: 'invoices' });
  defer(() => coordination.close());
  await coordination.put('/shop/settings', JSON.stringify({ currency: 'EUR', freeShippingFrom: 50 }));
  const session = await coordination.openSession();
  await Promise.all([session.lock('invoice-numbers'), session.campaign('daily-report', 'invoices-1')]);
  const consumer = new Consumer({
    ...client,
    clientId: 'invoices-1',
    groupId: 'invoices',
    autoOffsetReset: 'earliest',
    maxPollRecords: 20,
  });
  defer(() => consumer.close());
  consumer.subscribe(['orders']);
  consumer
    .run({ eachRecord: () => sleep(invoiceMs), concurrency: 1 })
    .catch((error: unknown) => stopped('invoices', error));
}

function stopped(name: string, error: unknown): void {
  notice(`the program ${name} of the demo has stopped: ${messageOf(error)}`);
}
