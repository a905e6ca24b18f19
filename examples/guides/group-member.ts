import { connect, serdes } from 'ottla';

const client = await connect();
const consumer = await client.consumer({
  groupId: 'shipping',
  valueDeserializer: serdes.string,
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => client.close());

consumer.subscribe(['parcels']);
await consumer.run({
  concurrency: 10,
  orderBy: 'key',
  eachRecord: (record) => console.log(record.offset, record.value),
});
