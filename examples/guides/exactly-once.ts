import { Consumer, serdes } from 'ottla/consumer';
import { Producer, TransactionFailedError } from 'ottla/producer';

const bootstrapServers = '127.0.0.1:9093';
const producer = new Producer({ bootstrapServers, transactionalId: 'receipts-1' });
await producer.initTransactions();
const consumer = new Consumer({
  bootstrapServers,
  groupId: 'receipts',
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  isolationLevel: 'read_committed',
  valueDeserializer: serdes.string,
});
consumer.subscribe(['payments']);

// A service would loop forever.
for (let copied = 0; copied === 0; ) {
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
await Promise.all([consumer.close(), producer.close()]);
