import { readFileSync } from 'node:fs';
import { avro, defineTopic } from 'ottla/schemas';

const sales = defineTopic('sales', {
  registry: 'http://127.0.0.1:9095',
  value: avro<{ id: bigint; total: string }>(readFileSync('examples/schemas/order.avsc', 'utf8')),
});
const client = { bootstrapServers: '127.0.0.1:9093' };

const producer = sales.producer(client);
await producer.send({ value: { id: 2n, total: '5.00' }, partition: 0 });
await producer.close();

const consumer = sales.consumer({ ...client, groupId: 'ledger', autoOffsetReset: 'earliest' });
await consumer.run({ eachRecord: ({ value }) => console.log(value?.total) });
