import { connect } from 'ottla';

const client = await connect();
const thumbnails = await client.queue<{ width: number }>('thumbnails', {
  keep: { completed: '1h' },
});
await thumbnails.add({ width: 64 }, { customId: 'photo-7', priority: 'high', delay: '1d' });
const second = await thumbnails.add({ width: 128 }, { customId: 'photo-7' });

for (const id of ['photo-7', second]) {
  const job = await thumbnails.getJob(id);
  console.log(`job ${job?.id} is ${job?.state}`);
}

thumbnails.work(({ customId, data }) => `${customId}-${data.width}.webp`);
await thumbnails.promote('photo-7');
console.log(await thumbnails.result(second, { timeout: '30s' }));
await client.close();
