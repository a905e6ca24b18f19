import { jsonTopic, TestDriver, Topology } from 'ottla/streams';

const invoices = jsonTopic<{ customer: string; cents: number }>('invoices');
const topology = new Topology();
topology
  .table(invoices)
  .join(topology.table('customers'), ({ cents }, name) => `${name} owes ${cents}`, {
    name: 'named-invoices',
    foreignKey: ({ customer }) => customer,
  })
  .toStream()
  .to('reminders');

const driver = new TestDriver(topology);
driver.write(invoices, { key: 'i1', value: { customer: 'c1', cents: 500 } });
driver.write('customers', { key: 'c1', value: 'Ann' });
driver.write('customers', { key: 'c1', value: 'Ann Lee' });
driver.write('customers', { key: 'c1', value: null });
for (const { key, value } of driver.read('reminders')) console.log(key, value);
