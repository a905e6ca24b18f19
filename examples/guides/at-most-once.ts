import { Consumer, serdes } from 'ottla/consumer';

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  groupId: 'notifications',
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  valueDeserializer: serdes.string,
});
consumer.subscribe(['payments']);
const records = await consumer.poll(30_000);
await consumer.commit();
for (const { value } of records) console.log('notify', value);
await consumer.close();
