/** The SDKs against a running node: JSON values, a header, and reading everything from the beginning. */
import { connect, serdes } from 'ottla';

interface Order {
  readonly fruit: string;
  readonly count: number;
}

const topic = 'example-orders';

const client = await connect(process.argv[2] === undefined ? {} : { bootstrapServers: process.argv[2] });
const producer = await client.producer<string, unknown>({ valueSerializer: serdes.json });
const orders: Order[] = [
  { fruit: 'apple', count: 2 },
  { fruit: 'pear', count: 1 },
];
for (const order of orders) {
  const stored = await producer.send({ topic, key: order.fruit, value: order, headers: { source: 'example' } });
  console.log(`${order.fruit} is stored at ${stored.partition}/${stored.offset}`);
}

const consumer = await client.consumer({
  keyDeserializer: serdes.string,
  valueDeserializer: serdes.json,
});
const partitions = await consumer.partitionsFor(topic);
consumer.assign(partitions);
const ends = await consumer.endOffsets(partitions);
let left = ends.reduce((sum, { offset }) => sum + offset, 0);
for await (const record of consumer) {
  console.log(`${record.partition}/${record.offset}`, record.key, record.value);
  left -= 1;
  if (left === 0) break;
}
await client.close();
