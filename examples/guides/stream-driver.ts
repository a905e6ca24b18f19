import { deepEqual } from 'node:assert/strict';
import { jsonTopic, TestDriver, Topology } from 'ottla/streams';

const sales = jsonTopic<{ shop: string; cents: number }>('sales');
const topology = new Topology();
const totals = topology
  .stream(sales)
  .dropNulls()
  .groupBy((_id, { shop }) => shop)
  .aggregate(
    () => 0,
    (_shop, { cents }, sum) => sum + cents,
    'totals',
  );

const driver = new TestDriver(topology, { partitions: 3, onError: { deadLetterTopic: 'bad-sales' } });
driver.write(sales, { key: 's1', value: { shop: 'north', cents: 500 } });
driver.write('sales', { key: 's2', value: '{not JSON' });
driver.restart();
driver.write(sales, { key: 's3', value: { shop: 'north', cents: 250 } });

deepEqual(driver.view(totals).get('north'), 750);
console.log(driver.read('bad-sales').map(({ key }) => key));
