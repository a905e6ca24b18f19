import { Consumer, serdes } from 'ottla/consumer';
import { Producer } from 'ottla/producer';

const producer = new Producer({ bootstrapServers: '127.0.0.1:9093' });
await producer.send({ topic: 'greetings', key: 'alice', value: 'hello' });
await producer.close();

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  groupId: 'readers',
  autoOffsetReset: 'earliest',
  valueDeserializer: serdes.string,
});
consumer.subscribe(['greetings']);
for await (const record of consumer) {
  console.log(record.offset, record.value);
  break;
}
await consumer.commit();
await consumer.close();
