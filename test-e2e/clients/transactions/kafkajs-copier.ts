/**
 * KafkaJS as a copier; see copier-flags.ts. Its offset commits name no member, and it does not ask for stable offsets. So only the
 * transactional id protects the copy: the offsets are read once, after the predecessor is fenced, and each error ends the process.
 */
import kafkajs from 'kafkajs';
import { decide, flags, transactionRecordsMax } from './copier-flags.ts';

const { topic, group, transactionalId } = flags;
const kafka = new kafkajs.Kafka({
  brokers: flags.bootstrap.split(','),
  logLevel: kafkajs.logLevel.NOTHING,
  retry: { retries: 30, initialRetryTime: 50, maxRetryTime: 500 },
  connectionTimeout: 2_000,
  requestTimeout: 10_000,
});
const producer = kafka.producer({
  transactionalId,
  transactionTimeout: flags.timeoutMs,
  idempotent: true,
  maxInFlightRequests: 1,
});
await producer.connect();
// The first transaction takes the id.
await (await producer.transaction()).abort();

const admin = kafka.admin();
await admin.connect();
const [committed] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
await admin.disconnect();
const next = new Map(committed?.partitions.map(({ partition, offset }) => [partition, Math.max(0, Number(offset))]));

// KafkaJS reads only as a member. In a group of its own, it has all partitions.
const consumer = kafka.consumer({ groupId: `${group}-reader-${process.pid}`, maxWaitTimeInMs: 200 });
consumer.on(consumer.events.CRASH, ({ payload }) => end(payload.error));
await consumer.connect();
await consumer.subscribe({ topics: [topic], fromBeginning: true });
await consumer.run({ autoCommit: false, eachBatch: (payload) => copyBatch(payload).catch(end) });
for (const [partition, offset] of next) consumer.seek({ topic, partition, offset: String(offset) });

async function copyBatch({ batch: { partition, messages } }: kafkajs.EachBatchPayload): Promise<void> {
  const fresh = messages.filter(({ offset }) => Number(offset) >= (next.get(partition) ?? 0));
  for (let at = 0; at < fresh.length;)
    if (await copy(partition, fresh.slice(at, at + transactionRecordsMax))) at += transactionRecordsMax;
}

/** One partition for each `send`: KafkaJS repeats a send by broker, which loses or doubles records if their leaders have changed. */
async function copy(partition: number, records: readonly kafkajs.KafkaMessage[]): Promise<boolean> {
  const end = Number(records.at(-1)?.offset) + 1;
  const messages = records.map(({ key, value, headers }) => {
    return { partition, key, value, headers: { ...headers, copier: group } };
  });
  const transaction = await producer.transaction();
  await transaction.send({ topic: flags.output, messages });
  const partitions = [{ partition, offset: String(end) }];
  await transaction.sendOffsets({ consumerGroupId: group, topics: [{ topic, partitions }] });
  if (!(await decide())) {
    await transaction.abort();
    return false;
  }
  await transaction.commit();
  next.set(partition, end);
  console.log('record', partition, end - 1);
  return true;
}

function end(error: unknown): never {
  console.error(String(error));
  process.exit(1);
}
