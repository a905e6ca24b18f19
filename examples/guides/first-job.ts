import { Queue } from 'ottla/queue';

const emails = new Queue<{ to: string }>('emails', { bootstrapServers: '127.0.0.1:9093' });
await emails.add({ to: 'ada@example.com' }, { key: 'ada', delay: '1s' });

emails.work(
  (job) => {
    console.log(`sent to ${job.data.to} in attempt ${job.attempt}`);
    void emails.close(); // ends this sample; no await, because close waits for this handler
  },
  { concurrency: 10 },
);
