import { Producer, serdes } from 'ottla/producer';

const producer = new Producer<string, unknown>({ bootstrapServers: '127.0.0.1:9093', valueSerializer: serdes.json });
const { partition, offset } = await producer.send({
  topic: 'invoices',
  key: 'alice',
  value: { total: 42 },
  headers: { source: 'shop' },
});
console.log(`stored at ${partition}/${offset}`);
await producer.close();
