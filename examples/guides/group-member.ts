import { Consumer, serdes } from 'ottla/consumer';

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  groupId: 'shipping',
  autoOffsetReset: 'earliest',
  valueDeserializer: serdes.string,
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void consumer.close());

consumer.subscribe(['parcels']);
await consumer.run({
  concurrency: 10,
  orderBy: 'key',
  eachRecord: (record) => console.log(record.offset, record.value),
});
