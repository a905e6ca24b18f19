import { TestDriver, Topology } from 'ottla/streams';

// The key of an order and of a payment is the order. The value of an order is its customer.
const topology = new Topology();
topology
  .stream('orders')
  .leftJoin(topology.stream('payments'), (customer, payment, order) => ({ customer, order, payment }), {
    name: 'paid-orders',
    withinMs: 60_000,
  })
  .selectKey((_order, { customer }) => customer)
  .join(topology.table('customers'), ({ order, payment }, name) => `${order} of ${name}: ${payment ?? 'unpaid'}`)
  .to('order-states');

const driver = new TestDriver(topology);
driver.write('customers', { key: 'c1', value: 'Ann', timestamp: 0 });
driver.write('orders', { key: 'o1', value: 'c1', timestamp: 1_000 });
driver.write('orders', { key: 'o2', value: 'c1', timestamp: 2_000 });
driver.write('payments', { key: 'o1', value: 'card', timestamp: 30_000 });
driver.write('orders', { key: 'o3', value: 'c1', timestamp: 90_000 });
for (const { value } of driver.read('order-states')) console.log(value);
