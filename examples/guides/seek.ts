import { Consumer, serdes } from 'ottla/consumer';

const consumer = new Consumer({ bootstrapServers: '127.0.0.1:9093', valueDeserializer: serdes.string });
const partition = { topic: 'parcels', partition: 0 };
consumer.assign([partition]);
consumer.seek(partition, 1);
for (const record of await consumer.poll(30_000)) console.log(record.offset, record.value);
await consumer.close();
