/** What a consumer without options gets, and what each call of its handler gets, on a whole node. */
import { type Consumer, type ConsumerRecord, type FailureOptions, RetryLaterError, serdes } from '@ottla/consumer';
import { beforeAll, expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { broken, cluster, failureOf, kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();
// Virtual time would run on while this file is read.
beforeAll(() => import('@ottla/producer'));

async function shopOf(topic: string) {
  const client = kept(new Client(online()));
  const [admin, producer] = await Promise.all([client.admin(), client.producer()]);
  await settle(admin.createTopics([{ name: topic, partitions: 1 }]));
  return { client, admin, producer };
}

test('a consumer does not get the records of a transaction that has thrown', async () => {
  const topic = 'payments';
  const { client, producer } = await shopOf(topic);
  const consumer = await client.consumer({ valueDeserializer: serdes.string });
  consumer.assign([{ topic, partition: 0 }]);
  consumer.seekToBeginning();

  await settle(
    failureOf(client.transaction((transaction) => transaction.send({ topic, value: 'aborted' }).then(broken))),
  );
  await settle(producer.send({ topic, value: 'paid' }));

  expect((await settle(consumer.poll('5s'))).map(({ value }) => value)).toEqual(['paid']);
});

test('a group that has fallen behind the start of the log gets all stored records', async () => {
  const partition = { topic: 'behind', partition: 0 };
  const { client, admin, producer } = await shopOf(partition.topic);
  await settle(producer.sendMany(Array.from({ length: 1000 }, () => ({ ...partition, value: 'v' }))));
  await settle(admin.setGroupOffsets('behind', [{ ...partition, offset: 0 }]));
  await settle(admin.deleteRecords(partition, 10));
  const consumer = await client.consumer({ groupId: 'behind' });
  consumer.subscribe([partition.topic]);

  void consumer.run({ eachRecord: () => undefined });
  await cluster.clock.advance(10_000);

  expect(consumer.metrics().processed).toBe(990);
});

type Payment = ConsumerRecord<Uint8Array | null, unknown>;
type Handler = (records: readonly Payment[]) => void;
type Options = FailureOptions<Uint8Array | null, unknown>;

const modes: Record<
  string,
  (consumer: Consumer<Uint8Array | null, unknown>, handle: Handler, options: Options) => Promise<void>
> = {
  eachRecord: (consumer, handle, options) => consumer.run({ ...options, eachRecord: (one) => handle([one]) }),
  byKey: (consumer, handle, options) =>
    consumer.run({ ...options, orderBy: 'key', eachRecord: (one) => handle([one]) }),
  eachBatch: (consumer, handle, options) => consumer.run({ ...options, eachBatch: ({ records }) => handle(records) }),
  runInBatches: (consumer, handle, options) => consumer.runInBatches(handle, options),
};

const textOf = ({ topic, key, value, headers }: Payment): string =>
  JSON.stringify([topic, [...(key ?? [])], value, headers.map((header) => [header.key, ...(header.value ?? [])])]);

test.each(Object.keys(modes))('with %s, each call and the dead letter start from the stored bytes', async (topic) => {
  const { client, producer } = await shopOf(topic);
  const payment = { topic, key: Uint8Array.of(1), value: '{"amount":5}', headers: { from: Uint8Array.of(2) } };
  await settle(producer.sendMany(Array.from({ length: 5 }, () => payment)));
  const consumer = await client.consumer({
    groupId: topic,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.json,
  });
  consumer.subscribe([topic]);
  const seen: string[] = [];
  const handle: Handler = (records) => {
    const isFirst = seen.length === 0;
    for (const record of records) {
      seen.push(textOf(record));
      (record.value as { amount: number }).amount *= 100;
      record.key?.fill(9);
      record.headers[0]?.value?.fill(9);
      (record.headers as unknown[]).push({ key: 'seen', value: null });
      Object.assign(record, { topic: 'forwarded' });
    }
    if (isFirst) throw new RetryLaterError(100);
    if (records.some(({ offset }) => offset === 3)) broken();
  };

  void modes[topic]!(consumer, handle, { attempts: 3, deadLetterTopic: `${topic}.dead` });
  await cluster.clock.advance(20_000);

  expect(seen.length).toBeGreaterThanOrEqual(8);
  expect(new Set(seen)).toEqual(new Set([JSON.stringify([topic, [1], { amount: 5 }, [['from', 2]]])]));
  const reader = await client.consumer({ autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
  reader.assign([{ topic: `${topic}.dead`, partition: 0 }]);
  const letters = await settle(reader.poll('2s'));
  expect(letters.map(({ key, value, headers }) => [key, value, headers[0]?.value])).toEqual([
    [payment.key, payment.value, payment.headers.from],
  ]);
});
