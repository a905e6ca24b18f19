import { Consumer, serdes } from 'ottla/consumer';

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  groupId: 'bookkeeping',
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  valueDeserializer: serdes.string,
});
consumer.subscribe(['payments']);
for (const { value } of await consumer.poll(30_000)) console.log('book', value);
await consumer.commit();
await consumer.close();
