import { connect } from 'ottla';

const client = await connect();
const texts = await client.queue<string>('text-messages', {
  rateLimit: { max: 2, per: '1s' },
  keep: { completed: '1h' },
});
texts.work((job) => console.log(`texting ${job.data}`));

const jobs = ['ada', 'bob', 'eve'].map((data) => ({ data }));
const ids = await texts.addMany(jobs, { ids: true });
await Promise.all(ids.map((id) => texts.result(id)));
await client.close();
