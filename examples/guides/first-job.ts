import { connect } from 'ottla';

const client = await connect();
const emails = await client.queue<{ to: string }>('emails', { keep: { completed: '1h' } });
emails.work((job) => `sent to ${job.data.to} in attempt ${job.attempt}`, { concurrency: 10 });

const id = await emails.add({ to: 'ada@example.com' }, { key: 'ada', delay: '1s' });
console.log(await emails.result(id));
await client.close();
