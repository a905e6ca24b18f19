import { connect, serdes } from 'ottla';

const client = await connect();
const consumer = await client.consumer({
  groupId: 'bookkeeping',
  enableAutoCommit: false,
  valueDeserializer: serdes.string,
});
consumer.subscribe(['payments']);
for (const { value } of await consumer.poll(30_000)) console.log('book', value);
await consumer.commit();
await client.close();
