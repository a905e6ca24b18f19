import { connect } from 'ottla';

const client = await connect();
const producer = await client.producer();
const labels = await client.queue<string>('labels', { keep: { completed: '1h' } });
labels.work(async ({ data }) => {
  await producer.send({ topic: 'shipments', value: `${data} has its label` });
  return `printed the label of ${data}`;
});

const id = await client.transaction(async (transaction) => {
  await transaction.send({ topic: 'shipments', value: 'parcel 7 is packed' });
  return labels.add('parcel 7', { transaction });
});

console.log(await labels.result(id));
await client.close();
