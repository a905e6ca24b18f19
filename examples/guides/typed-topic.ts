import { readFileSync } from 'node:fs';
import { connect } from 'ottla';
import { avro, defineTopic, SchemaRegistry } from 'ottla/schemas';

const client = await connect();
const sales = defineTopic('sales', {
  registry: new SchemaRegistry({ client }),
  value: avro<{ id: bigint; total: string }>(readFileSync('examples/schemas/order.avsc', 'utf8')),
});

const producer = sales.producer({ client });
await producer.send({ value: { id: 2n, total: '5.00' }, partition: 0 });

const consumer = sales.consumer({ client, groupId: 'ledger' });
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => client.close());
await consumer.run({ eachRecord: ({ value }) => console.log(value?.total) });
