import { connect } from 'ottla';

const client = await connect();
const parcels = (await client.queue<string>('order-parcels')).withResult<string>();
const orders = await client.queue<string[]>('order-runs', { steps: true, keep: { completed: '1d' } });

parcels.work((job) => `${job.data} shipped`);
orders.work(async (job) => {
  await job.step('charge', () => console.log('charging the card'));
  const approval = await job.waitFor('approved', { timeout: '3d' });
  if (approval === undefined) return 'not approved';
  await job.sleep('cool-off', '1s');
  const jobs = job.data.map((data) => ({ data }));
  return job.children('ship', parcels, jobs);
});

const id = await orders.add(['tea', 'cups']);
await orders.signal(id, 'approved', { by: 'ada' });
console.log(await orders.result(id));
await client.close();
