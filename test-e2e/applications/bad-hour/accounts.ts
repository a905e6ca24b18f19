/** Follows each acknowledged order through the topics and the tables. */
import { type Client, connect, serdes } from '@ottla/client';
import { expect } from 'vitest';
import { until } from '../../support/wait.ts';
import { badCountry, type Order } from './buyers.ts';
import type { Stage } from './stage.ts';
import type { ReportRow, Watch } from './watch.ts';

/** The sleep of a shipment, which is no delay. */
const packingMs = 2_000;
const drainMsMax = 60_000;

export const legs = ['response', 'receipt', 'shipment', 'report'] as const;

/** How long each leg of an order took, counted from the arrival of its buyer. A leg that the order has not finished is missing. */
export interface Journey {
  readonly beganMs: number;
  readonly delaysMs: Readonly<Partial<Record<(typeof legs)[number], number>>>;
}

interface Event {
  readonly value: unknown;
  readonly atMs: number;
}

/** Waits for the work that is under way, checks the results, and prints the counts. */
export async function settleAccounts(stage: Stage, orders: readonly Order[], watch: Watch): Promise<Journey[]> {
  const { cluster, postgres, profile } = stage;
  await using client = await connect({ profile, bootstrapServers: cluster.bootstrap() });
  const queues = [await client.queue('shop.receipts'), await client.queue('shop.shipments')];
  const acknowledged = orders.filter(({ paidMs }) => paidMs !== undefined);
  const due = acknowledged.filter(({ country }) => country !== badCountry).length;
  const openJobs = async (): Promise<number> =>
    (await Promise.all(queues.map((queue) => queue.counts()))).reduce(
      (sum, { ready, active, delayed, blocked }) => sum + ready + active + delayed + blocked,
      0,
    );
  const isDrained = async (): Promise<boolean> =>
    [...watch.reportedMs.values()].reduce((sum, times) => sum + times.length, 0) >= due &&
    (await postgres.query('select from ottla.outbox')).length === 0 &&
    (await openJobs()) === 0;
  await until('all work is done', isDrained, drainMsMax).catch((error: unknown) => expect.soft(error).toBeUndefined());

  const histories = await eventsOf(client, 'shop.orders');
  const letters = await eventsOf(client, 'shop.orders.dead');
  const receiptJobs = [...(await eventsOf(client, 'shop.receipts')).values()].flat();
  const rows = await postgres.query<{ id: string; country: string }>('select * from sales');
  const sales = new Map(rows.map(({ id, country }) => [id, country]));
  const eventOf = (id: string, value: string): Event | undefined =>
    histories.get(id)?.find((one) => one.value === value);
  // A payment may be stored although its buyer has seen only errors. It must then be handled like any other.
  const paid = orders.filter(({ id, paidMs }) => paidMs !== undefined || eventOf(id, 'paid') !== undefined);
  const paidIds = new Set(paid.map(({ id }) => id));
  const good = paid.filter(({ country }) => country !== badCountry);

  const wrong = orders.flatMap(({ id, country }) => {
    const isBad = paidIds.has(id) && country === badCountry;
    const isGood = paidIds.has(id) && !isBad;
    const events = ['placed', ...(paidIds.has(id) ? ['paid', 'receipt sent'] : []), ...(isGood ? ['shipped'] : [])];
    const expected = { events: events.sort(), sale: isGood ? country : undefined, isDead: isBad };
    const found = {
      events: histories
        .get(id)
        ?.map(({ value }) => String(value))
        .sort(),
      sale: sales.get(id),
      isDead: letters.has(id),
    };
    return JSON.stringify(found) === JSON.stringify(expected) ? [] : { id, expected, found };
  });
  const report = await postgres.query<ReportRow>('select * from report');
  const counts: Record<string, number> = {};
  for (const { country } of good) counts[country] = (counts[country] ?? 0) + 1;
  const all = [...histories.values()].flat();
  const countOf = (value: string): number => all.filter((event) => event.value === value).length;
  console.table({
    'acknowledged orders': orders.length,
    'acknowledged payments': acknowledged.length,
    'stored payments': countOf('paid'),
    receipts: countOf('receipt sent'),
    'bad orders': paid.length - good.length,
    'dead letters': [...letters.values()].flat().length,
    'rows in sales': sales.size,
    shipments: countOf('shipped'),
    'sum of the report': report.reduce((sum, row) => sum + Number(row.sales), 0),
    'orders with a wrong result': wrong.length,
  });
  expect.soft(paid.length - good.length, 'the bad orders').toBeGreaterThan(0);
  expect.soft(wrong.slice(0, 10), `the first of ${wrong.length} orders with a wrong result`).toEqual([]);
  // The event of a receipt has an id, so a second job would leave no trace in the history.
  expect.soft(receiptJobs.length, 'the jobs for receipts').toBe(paid.length);
  expect.soft(sales.size, 'the rows in sales').toBe(good.length);
  expect.soft(letters.size, 'the orders with a dead letter').toBe(paid.length - good.length);
  expect.soft(Object.fromEntries(report.map((row) => [row.country, Number(row.sales)])), 'the report').toEqual(counts);
  for (const queue of queues) expect.soft((await queue.counts()).dead, `the dead jobs of ${queue.name}`).toBe(0);

  // The report has no ids. So its nth sale of a country stands for the nth order to that country.
  const ranks = new Map<string, number>();
  return paid
    .sort((one, other) => one.beganMs - other.beganMs)
    .map(({ id, country, beganMs, paidMs }) => {
      const rank = ranks.get(country) ?? 0;
      ranks.set(country, rank + 1);
      const shippedMs = eventOf(id, 'shipped')?.atMs;
      const endsMs = {
        response: paidMs,
        receipt: eventOf(id, 'receipt sent')?.atMs,
        shipment: shippedMs === undefined ? undefined : shippedMs - packingMs,
        report: watch.reportedMs.get(country)?.[rank],
      };
      const delays = Object.entries(endsMs).flatMap(([leg, endMs]) =>
        endMs === undefined ? [] : [[leg, endMs - beganMs]],
      );
      return { beganMs, delaysMs: Object.fromEntries(delays) as Journey['delaysMs'] };
    });
}

/** The committed records of a topic, by key. */
async function eventsOf(client: Client, topic: string): Promise<Map<string, Event[]>> {
  const events = new Map<string, Event[]>();
  await using consumer = await client.consumer({
    isolationLevel: 'read_committed',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.json,
  });
  const partitions = await consumer.partitionsFor(topic);
  consumer.assign(partitions);
  consumer.seekToBeginning();
  do {
    for (const { key, value, timestamp } of await consumer.poll(500))
      events.set(String(key), [...(events.get(String(key)) ?? []), { value, atMs: timestamp }]);
  } while (partitions.some((partition) => consumer.currentLag(partition) !== 0));
  return events;
}
