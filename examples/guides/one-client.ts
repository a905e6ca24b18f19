import { connect } from 'ottla/client';

const client = await connect();
const producer = await client.producer();
const labels = await client.queue<string>('labels');

await client.transaction(async (transaction) => {
  await transaction.send({ topic: 'shipments', value: 'parcel 7 is packed' });
  await labels.add('parcel 7', { transaction });
});

labels.work(async ({ data }) => {
  void client.close(); // ends this sample; a service calls it on SIGTERM
  await producer.send({ topic: 'shipments', value: `${data} has its label` });
  console.log(`printed the label of ${data}`);
});
