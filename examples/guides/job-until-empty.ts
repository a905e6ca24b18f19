import { connect } from 'ottla';

const client = await connect();
const reports = await client.queue<string>('nightly-reports', { partitions: 1 });
await reports.addMany([{ data: 'sales' }, { data: 'stock' }]);

const worker = reports.work((job) => console.log(`building ${job.data}`));
console.log(await worker.untilEmpty({ timeLimit: '50s' }));
await client.close();
