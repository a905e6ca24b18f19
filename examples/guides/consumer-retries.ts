import { connect, RejectJobError, serdes } from 'ottla';

const client = await connect();
const consumer = await client.consumer({
  groupId: 'weighing',
  valueDeserializer: serdes.json,
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => client.close());

consumer.subscribe(['weights']);
await consumer.run({
  attempts: 3,
  backoff: { delay: '100ms' },
  deadLetterTopic: 'weights.dead',
  eachRecord: ({ value }) => {
    if (Number(value) < 0) throw new RejectJobError('the weight is negative');
    console.log('label for', value, 'g');
  },
  onError: (error, { isDead }) => console.log(isDead ? 'dead:' : 'failed:', (error as Error).name),
});
