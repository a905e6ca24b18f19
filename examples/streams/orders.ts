/** The revenue of each country in each minute: orders are joined with their customers, and summed in windows of event time. */
import { jsonTopic, Topology } from 'ottla/streams';

export const orders = jsonTopic<{ customer: string; cents: number; placedAt: string }>('orders');
export const customers = jsonTopic<{ country: string }>('customers');
export const revenue = jsonTopic<{ minute: string; cents: number }>('revenue');

export const topology = new Topology();
topology
  .stream(orders, { timestamp: (order, { timestamp }) => (order === null ? timestamp : Date.parse(order.placedAt)) })
  .dropNulls()
  .selectKey((_id, order) => order.customer)
  .leftJoin(topology.table(customers), ({ cents }, customer) => ({ cents, country: customer?.country ?? 'unknown' }))
  .groupBy((_customer, { country }) => country)
  .windowedBy({
    sizeMs: 60_000,
    graceMs: 10_000,
    emit: 'final',
    idleTimeoutMs: 120_000,
    late: (sales) => sales.to('late-sales'),
  })
  .aggregate(
    () => 0,
    (_country, { cents }, sum) => sum + cents,
    'revenue',
  )
  .toStream()
  .map(({ key, start }, cents) => [key, { minute: new Date(start).toISOString(), cents: cents ?? 0 }])
  .to(revenue);
