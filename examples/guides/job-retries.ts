import { Queue, RejectJobError } from 'ottla/queue';

const charges = new Queue<{ cents: number }>('charges', {
  bootstrapServers: '127.0.0.1:9093',
  attempts: 3,
  backoff: { delay: '100ms' },
});
await charges.add({ cents: 500 }, { key: 'alice' });
await charges.add({ cents: -1 }, { key: 'alice' });
await charges.add({ cents: 900 }, { key: 'alice' });

await new Promise<void>((done) => {
  charges.work(
    ({ data, attempt }) => {
      if (data.cents < 0) throw new RejectJobError('the amount is negative');
      if (data.cents === 500 && attempt === 1) throw new Error('the bank does not answer');
      console.log(`charged ${data.cents} in attempt ${attempt}`);
      if (data.cents === 900) done();
    },
    { concurrency: 10, onError: (error, job) => console.log(`job ${job?.id}: ${String(error)}`) },
  );
});
await charges.close();
