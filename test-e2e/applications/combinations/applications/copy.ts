import { Consumer, serdes } from '@ottla/consumer';
import { Producer, TransactionFailedError } from '@ottla/producer';
import { type Application, type Process, restart } from '../application.ts';
import { groupRemedies } from './group.ts';

const topic = 'payments';
const output = 'receipts';

export const copy: Application = {
  name: 'copy',
  description:
    'Copies one topic to another in transactions that also commit its offsets. Each input record must appear in the output exactly once.',
  topic,
  setUp: [`topic create ${topic} --partitions 2`, `topic create ${output} --config retention.ms=-1`],
  install: ({ ledger, read }) => ({
    remedies: { ...groupRemedies(ledger), 'expired id': restart },
    open: (process) => {
      const producer = process.own(new Producer(process.client));
      return {
        write: ({ id, key }) => producer.send({ topic, key, value: String(id) }),
        start: () => process.background(runCopier(process)),
        check: async () =>
          ledger.expectOnce(
            'copied',
            (await read(output)).map(({ value }) => Number(value)),
            'cluster',
          ),
      };
    },
  }),
};

async function runCopier({ client, own, signal }: Process): Promise<void> {
  const producer = own(new Producer({ ...client, transactionalId: 'receipts-1' }));
  const consumer = own(
    new Consumer({
      ...client,
      groupId: 'receipts',
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      isolationLevel: 'read_committed',
      valueDeserializer: serdes.string,
    }),
  );
  await producer.initTransactions();
  consumer.subscribe([topic]);
  while (!signal.aborted) {
    const records = await consumer.poll(1_000);
    if (records.length === 0) continue;
    try {
      await producer.transaction(async (transaction) => {
        await transaction.sendOffsets(consumer);
        await transaction.sendMany(records.map(({ value }) => ({ topic: output, value })));
      });
    } catch (error) {
      if (!(error instanceof TransactionFailedError && error.retriable)) throw error;
    }
  }
}
