/** A real node in this process, in memory and on free ports, as for tests. */

import { startNode } from 'ottla';

const node = await startNode({ memory: true });
const client = await node.connect();
const producer = await client.producer();
const { partition, offset } = await producer.send({ topic: 'greetings', key: 'first', value: 'hello' });
console.log(`stored at greetings/${partition}/${offset}`);

const consumer = await client.consumer();
consumer.assign([{ topic: 'greetings', partition }]);
const [record] = await consumer.poll(5000);
console.log(`read ${String(record?.value === null ? null : Buffer.from(record?.value ?? []).toString())}`);

await node.stop();
