import { serdes, startNode } from 'ottla';

const node = await startNode({ dataDir: 'app-data' });
const client = await node.connect();

// An event stays in its topic, for every consumer group.
const producer = await client.producer();
await producer.send({ topic: 'signups', value: 'ada@example.com' });

const consumer = await client.consumer({
  groupId: 'crm',
  valueDeserializer: serdes.string,
});
consumer.subscribe(['signups']);
for await (const { value } of consumer) {
  console.log(value, 'signed up');
  await consumer.commit();
  break;
}

// A job goes to one worker.
const emails = await client.queue<{ to: string }>('emails', { keep: { completed: '1h' } });
emails.work((job) => `sent to ${job.data.to}`);

const id = await emails.add({ to: 'ada@example.com' }, { delay: '1s' });
console.log(await emails.result(id));
await node.stop();
