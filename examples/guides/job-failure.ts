import { connect } from 'ottla';

const client = await connect({ clientId: 'shop' });
const notes = await client.queue<{ total?: number }>('credit-notes', {
  attempts: 2,
  backoff: { delay: '100ms' },
  keep: { completed: '1h' },
});
notes.work(({ data }) => {
  if (data.total === undefined) throw new TypeError('the order has no total');
});
const id = await notes.add({});
await notes.result(id).catch(() => console.log('the job has failed'));

const job = await notes.getJob(id);
for (const { attempt, at, worker, error } of job?.failures ?? [])
  console.log(`attempt ${attempt} at ${at.toISOString()} on ${worker}: ${error}`);
console.log(job?.stack?.split('\n', 2).join('\n'));
await client.close();
