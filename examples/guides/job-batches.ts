import { connect, RejectJobError } from 'ottla';

const client = await connect();
const readings = await client.queue<number>('temperature-readings', { partitions: 1 });
await readings.addMany([{ data: 21.5 }, { data: -300 }, { data: 22 }]);

const worker = readings.workInBatches(
  (jobs) => {
    const rows: number[] = [];
    for (const job of jobs) {
      if (job.data < -273) job.fail(new RejectJobError(`${job.data} is too cold`));
      else rows.push(job.data);
    }
    console.log(`inserting ${rows.join(', ')}`);
  },
  { size: 100, maxWait: '1s', onError: (error) => console.log(String(error)) },
);

await worker.untilEmpty();
await client.close();
