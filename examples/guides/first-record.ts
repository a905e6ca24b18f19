import { connect, serdes } from 'ottla';

const client = await connect();
const producer = await client.producer();
await producer.send({ topic: 'greetings', key: 'alice', value: 'hello' });

const consumer = await client.consumer({
  groupId: 'readers',
  valueDeserializer: serdes.string,
});
consumer.subscribe(['greetings']);
for await (const record of consumer) {
  console.log(record.offset, record.value);
  break;
}
await consumer.commit();
await client.close();
