import { Consumer, serdes } from 'ottla/consumer';

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  groupId: 'archive',
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  valueDeserializer: serdes.string,
});
consumer.subscribe(['parcels']);
const records = await consumer.poll(30_000);
console.log(records.map(({ value }) => value));
await consumer.commit();
await consumer.close();
