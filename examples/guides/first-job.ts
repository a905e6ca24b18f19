import { connect } from 'ottla/client';

const client = await connect();
const emails = await client.queue<{ to: string }>('emails');
await emails.add({ to: 'ada@example.com' }, { key: 'ada', delay: '1s' });

emails.work(
  (job) => {
    console.log(`sent to ${job.data.to} in attempt ${job.attempt}`);
    void client.close(); // ends this sample; no await, because close waits for this handler
  },
  { concurrency: 10 },
);
