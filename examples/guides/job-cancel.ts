import { connect } from 'ottla';

const client = await connect();
const backups = await client.queue<string>('photo-backups', {
  keep: { completed: '1h' },
});
const id = await backups.add('album 7', { delay: '1h' });
console.log((await backups.getJob(id))?.state);

await backups.cancel(id);
console.log((await backups.getJob(id))?.state);
await client.close();
