/** A consumer books the paid orders in batches, and a job with steps ships each of them. */
import { type Client, headerText, type KeyedTopic, RejectJobError, serdes } from 'ottla';
import type pg from 'pg';
import { inTransaction } from './database.ts';

export type OrderEvent = 'placed' | 'paid' | 'receipt sent' | 'shipped';

interface Sale {
  readonly id: string;
  readonly country: string;
}

/** The worker and the consumer run until the client is closed. */
export async function startShipping(client: Client, orders: KeyedTopic<OrderEvent>, pool?: pg.Pool): Promise<void> {
  const shipments = await client.queue<Sale>('shop.shipments', { steps: true });
  shipments.work(
    async (job) => {
      // A real shop buys the label from its carrier, which gets the key against duplicates.
      const label = await job.step('label', ({ idempotencyKey }) => `${job.data.country}-${idempotencyKey}`);
      await job.sleep('pack', '2s');
      await job.step('ship', async ({ idempotencyKey }) => {
        await orders.update(job.data.id, () => [{ value: 'shipped', headers: { label } }], { id: idempotencyKey });
      });
    },
    { concurrency: 50 },
  );

  // A batch can come again after a crash. Only new rows get a job, which commits with them through the outbox.
  async function book(sales: Sale[]): Promise<void> {
    if (pool === undefined) {
      await shipments.addMany(sales.map((data) => ({ data, customId: data.id, deduplicateFor: '1d' })));
      return;
    }
    await inTransaction(pool, async (db) => {
      const { rows } = await db.query<Sale>(
        'insert into sales select * from json_populate_recordset(null::sales, $1) on conflict do nothing returning *',
        [JSON.stringify(sales)],
      );
      await shipments.addMany(
        rows.map((data) => ({ data })),
        { db },
      );
    });
  }

  const consumer = await client.consumer({
    groupId: 'shop.sales',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.json,
  });
  consumer.subscribe(['shop.orders']);
  void consumer.runInBatches(
    async (events) => {
      const sales = events
        .filter(({ value }) => value === 'paid')
        .map((event) => ({ id: String(event.key), country: headerText(event, 'country') ?? '' }));
      const bad = sales.find(({ country }) => !/^[A-Z]{2}$/.test(country));
      if (bad !== undefined) throw new RejectJobError(`"${bad.country}" is not the code of a country`);
      if (sales.length > 0) await book(sales);
    },
    { size: 1000, deadLetterTopic: 'shop.orders.dead' },
  );
}
