import { connect, serdes, TransactionFailedError } from 'ottla';

const client = await connect();
const producer = await client.producer({ transactionalId: 'receipts-1' });
await producer.initTransactions();
const consumer = await client.consumer({
  groupId: 'receipts',
  enableAutoCommit: false,
  valueDeserializer: serdes.string,
});
consumer.subscribe(['payments']);

// A service would loop forever.
for (let copied = 0; copied === 0;) {
  const records = await consumer.poll(1_000);
  if (records.length === 0) continue;
  try {
    await producer.transaction(async (tx) => {
      await tx.sendOffsets(consumer);
      await tx.sendMany(records.map(({ value }) => ({ topic: 'receipts', value: `paid: ${value ?? ''}` })));
    });
    copied += records.length;
  } catch (error) {
    if (!(error instanceof TransactionFailedError && error.retriable)) throw error;
  }
}
await client.close();
