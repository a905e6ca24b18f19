/** The dead letters of `run` and `runInBatches`, on a whole node. */
import { randomBytes } from 'node:crypto';
import { type ConsumerOptions, type ConsumerRecord, RejectJobError, RetryLaterError, serdes } from '@ottla/consumer';
import { fromRegistry, SchemaRegistry } from '@ottla/schemas';
import { beforeAll, expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { broken, cluster, failureOf, kept, logged, online, settle, useCluster, wrongPort } from './contract-rig.ts';

useCluster();
// Virtual time would run on while this file is read.
beforeAll(() => import('@ottla/producer'));

const text = (bytes: Uint8Array | null): string | null => (bytes === null ? null : Buffer.from(bytes).toString());
const advance = (ms: number): Promise<void> => cluster.clock.advance(ms);

/** A topic with these values, and a consumer of JSON in a group of the same name. */
async function shopOf(
  topic: string,
  values: readonly (string | Uint8Array)[],
  options: ConsumerOptions<unknown, unknown> = {},
) {
  const client = kept(new Client(online()));
  const [admin, producer] = await Promise.all([client.admin(), client.producer()]);
  const deadLetterTopic = `${topic}.dead`;
  await settle(admin.createTopics([{ name: topic, partitions: 1 }]));
  await settle(
    producer.sendMany(values.map((value, index) => ({ topic, key: `k${index}`, value, headers: { from: 'shop' } }))),
  );
  const consumer = await client.consumer({
    groupId: topic,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.json,
    ...options,
  });
  consumer.subscribe([topic]);
  const letters = async () => {
    const reader = await client.consumer({ autoOffsetReset: 'earliest' });
    reader.assign(await settle(reader.partitionsFor(deadLetterTopic)));
    return (await settle(reader.poll('2s'))).map(({ key, value, headers }) => ({
      key: text(key),
      value: text(value),
      headers: Object.fromEntries(headers.map((header) => [header.key, text(header.value)])),
    }));
  };
  const committed = async () => (await settle(consumer.committed([{ topic, partition: 0 }])))[0]?.offset;
  logged.length = 0;
  return { client, admin, consumer, deadLetterTopic, letters, committed };
}

test('a record without attempts left keeps its bytes and headers, and the later ones are processed', async () => {
  const { consumer, deadLetterTopic, letters, committed } = await shopOf('invoices', ['1', '{ "cents":  1.0 }', '3']);
  const calls: number[] = [];

  void consumer.run({
    deadLetterTopic,
    eachRecord: ({ offset, value }) => {
      calls.push(offset);
      if (typeof value === 'object')
        throw new TypeError('no total', { cause: Object.assign(value ?? {}, { cents: 2 }) });
    },
  });
  await advance(30_000);

  expect(calls).toEqual([0, 1, 1, 1, 1, 1, 2]);
  expect(await letters()).toEqual([
    {
      key: 'k1',
      value: '{ "cents":  1.0 }',
      headers: {
        from: 'shop',
        'kafka_dlt-original-topic': 'invoices',
        'kafka_dlt-original-consumer-group': 'invoices',
        'kafka_dlt-exception-fqcn': 'TypeError',
        'kafka_dlt-exception-message': 'no total: Object',
        'kafka_dlt-exception-stacktrace': expect.stringContaining('dead-letters.test.ts') as string,
        'ottla.consumer.partition': '0',
        'ottla.consumer.offset': '1',
        'ottla.consumer.timestamp': expect.stringMatching(/^\d{13}$/) as string,
        'ottla.consumer.attempts': '5',
      },
    },
  ]);
  expect(await committed()).toBe(3);
  expect(consumer.metrics()).toMatchObject({ processed: 2, failed: 5, retries: 4, deadLetters: 1 });
  expect(logged.at(-1)).toMatch(/^consumer.record.dead .*"offset":1,.*no total/);
});

test('of a batch that keeps failing, only the bad and the unreadable records become dead letters', async () => {
  const values = Array.from({ length: 300 }, (_, offset) => (offset === 200 ? 'no JSON' : String(offset)));
  const { consumer, deadLetterTopic, letters, committed } = await shopOf('clicks', values);
  const stored: unknown[] = [];
  const dead: string[] = [];

  void consumer.runInBatches(
    (records) => {
      if (records.some(({ value }) => value === 17 || value === 18)) throw new RejectJobError('a bad row');
      stored.push(...records.map(({ value }) => value));
    },
    {
      deadLetterTopic,
      onError: (error, { isDead, offset, attempt, records }) =>
        isDead && dead.push(`${offset} ${attempt} ${records.length} ${(error as Error).name}`),
    },
  );
  await advance(6000);

  expect(stored).toEqual([...values.keys()].filter((offset) => ![17, 18, 200].includes(offset)));
  expect((await letters()).map(({ value }) => value)).toEqual(['17', '18', 'no JSON']);
  expect(dead).toEqual(['17 1 1 RejectJobError', '18 1 1 RejectJobError', '200 0 0 DeserializationError']);
  expect(await committed()).toBe(300);
});

test('a dead letter that cannot be stored yet holds up the commits of its partition, and no other topic', async () => {
  const { client, admin, consumer, deadLetterTopic, letters, committed } = await shopOf('refunds', ['1', '2', '3']);
  consumer.subscribe(['refunds', 'orders'], { assigned: () => consumer.pause([{ topic: 'refunds', partition: 0 }]) });
  const createsTopics = (value: string) =>
    settle(
      admin.alterConfigs({ type: 'broker', name: '' }, [
        { name: 'auto.create.topics.enable', operation: 'set', value },
      ]),
    );
  await createsTopics('false');
  let calls = 0;

  void consumer.run({
    deadLetterTopic,
    attempts: 1,
    eachRecord: ({ value }) => (value === 2 && ++calls > 0 ? broken() : undefined),
  });
  await advance(5000);
  await settle(admin.deleteTopics([deadLetterTopic]));
  consumer.resume([{ topic: 'refunds', partition: 0 }]);
  await advance(5000);
  await settle((await client.producer()).send({ topic: 'orders', value: '4' }));
  await advance(100);
  expect(consumer.metrics().processed).toBe(2);
  await advance(100_000);
  const meanwhile = await committed();
  await settle(admin.createTopics([{ name: deadLetterTopic }]));
  await createsTopics('true');
  await advance(10_000);

  expect([meanwhile, await committed(), calls]).toEqual([1, 3, 1]);
  expect(await letters()).toMatchObject([{ value: '2' }]);
  expect(logged[0]).toContain('consumer.dead_letter.failed');
});

test('a dead letter that is too large for its topic ends the run without a commit, until the advice is followed', async () => {
  const value = `"${randomBytes(30_000).toString('base64')}"`;
  const { admin, consumer, deadLetterTopic, letters, committed } = await shopOf('scans', [value]);
  await settle(admin.createTopics([{ name: deadLetterTopic, configs: { 'max.message.bytes': '20000' } }]));
  const run = () => consumer.run({ deadLetterTopic, attempts: 1, eachRecord: broken });

  const failure = String(await settle(failureOf(run())));
  const before = [await letters(), (await committed()) ?? 0];
  const advised = /ottla config set topic scans.dead max.message.bytes=(\d+)/.exec(failure)?.[1] ?? '';
  const change = { name: 'max.message.bytes', operation: 'set', value: advised } as const;
  await settle(admin.alterConfigs({ type: 'topic', name: deadLetterTopic }, [change]));
  void run();
  await advance(10_000);

  expect(before).toEqual([[], 0]);
  expect([await letters(), await committed()]).toMatchObject([[{ key: 'k0', value }], 1]);
});

test.each([
  ['nearly-full', randomBytes(2 ** 20 - 200), 'none'],
  ['compressed', Buffer.alloc(5_000_000, 'x'), 'gzip'],
] as const)('the dead letter of a %s record is whole, and does not expire', async (topic, value, compressionType) => {
  const { client, admin, consumer, deadLetterTopic } = await shopOf(topic, []);
  const producer = await client.producer({ compressionType, maxRequestSize: '8MB' });
  await settle(producer.send({ topic, value }));

  void consumer.run({ deadLetterTopic, eachRecord: broken });
  await expect.poll(() => advance(100).then(() => consumer.metrics().deadLetters), { timeout: 30_000 }).toBe(1);

  const reader = await client.consumer({ autoOffsetReset: 'earliest' });
  reader.assign([{ topic: deadLetterTopic, partition: 0 }]);
  const [letter] = await settle(reader.poll('2s'));
  expect(value.equals(letter?.value ?? Buffer.of())).toBe(true);
  const [described] = await settle(admin.describeTopics([deadLetterTopic]));
  expect(described?.configs.get('retention.ms')).toBe('-1');
});

test('a record is no dead letter while its schema cannot be loaded', async () => {
  let requests = 0;
  const address = await wrongPort((socket) => {
    requests += 1;
    socket.destroy();
  });
  const valueDeserializer = fromRegistry({ registry: new SchemaRegistry({ url: `http://${address}`, retries: 0 }) });
  const { consumer, deadLetterTopic } = await shopOf('typed', [Uint8Array.of(0, 0, 0, 0, 1, 2)], { valueDeserializer });

  void consumer.run({ deadLetterTopic, eachRecord: () => undefined });
  await expect
    .poll(() => advance(1000).then(() => logged.join()), { timeout: 60_000 })
    .toContain('consumer.deserializer.waiting');

  expect(requests).toBeGreaterThan(0);
  expect(consumer.metrics()).toMatchObject({ isRunning: true, deadLetters: 0, partitions: [{ unfinished: 1 }] });
});

test.each([
  ['returns', 'no spaces', 'the deadLetterTopic no spaces'],
  ['loops', 'loops.dead', 'reads its own deadLetterTopic'],
])('a group of /%s.*/ cannot run with the deadLetterTopic "%s"', async (topic, deadLetterTopic, message) => {
  const { consumer } = await shopOf(topic, ['1']);
  consumer.subscribe(new RegExp(`${topic}.*`));

  await expect(settle(consumer.run({ deadLetterTopic, eachRecord: () => undefined }))).rejects.toThrow(message);
});

test('after a RetryLaterError, a batch lacks the records that a transaction has committed', async () => {
  const { client, consumer } = await shopOf('partly', ['0', '1', '2'], { enableAutoCommit: false });
  const producer = await client.producer({ transactionalId: 'partly' });
  const batches: unknown[][] = [];

  void consumer.runInBatches(async (records) => {
    if (batches.push(records.map(({ value }) => value)) > 1) return;
    await producer.transaction((transaction) =>
      transaction.sendOffsets(consumer, [{ topic: 'partly', partition: 0, offset: 1 }]),
    );
    throw new RetryLaterError('1s');
  });
  await advance(10_000);

  expect(batches).toEqual([
    [0, 1, 2],
    [1, 2],
  ]);
});

test('sendOffsets ends a run with retries, and makes no dead letter', async () => {
  const { client, consumer, deadLetterTopic } = await shopOf('copies', ['1'], { enableAutoCommit: false });
  const producer = await client.producer({ transactionalId: 'copies' });

  const failure = await settle(
    failureOf(
      consumer.run({
        deadLetterTopic,
        attempts: 1,
        eachRecord: () => producer.transaction((transaction) => transaction.sendOffsets(consumer)),
      }),
    ),
  );

  expect(String(failure)).toContain('cannot commit its offsets in a transaction');
  expect(consumer.metrics().deadLetters).toBe(0);
});

const kinds = ['key', 'eachRecord', 'eachBatch', 'runInBatches'] as const;

test.each(kinds)('by %s, each record is handled in order or is dead, while members come and go', async (kind) => {
  const topic = `busy-${kind}`;
  const deadLetterTopic = `${topic}.dead`;
  const client = kept(new Client(online()));
  const [admin, producer] = await Promise.all([client.admin(), client.producer()]);
  await settle(
    admin.createTopics([
      { name: topic, partitions: 4 },
      { name: deadLetterTopic, partitions: 1 },
    ]),
  );
  const { timers, randomness } = cluster.clientPlatform;
  const draw = (below: number): number => randomness.uint32() % below;
  const isBad = (number: number): boolean => number % 53 === 0;
  const handled = new Set<number>();
  const early: number[] = [];
  const handle = async (records: readonly ConsumerRecord<unknown, string | null>[]): Promise<void> => {
    await new Promise<void>((resolve) => void timers.after(draw(40), resolve));
    const numbers = records.map(({ value }) => Number(value));
    if (draw(15) === 0) throw new RetryLaterError(draw(500));
    if (numbers.some(isBad) || draw(10) === 0) broken();
    for (const number of numbers) {
      // Ten keys take turns.
      if (number >= 10 && !handled.has(number - 10) && !dead.has(number - 10)) early.push(number);
      handled.add(number);
    }
  };
  const dead = new Set<number>();
  const join = async () => {
    const consumer = await client.consumer({
      groupId: topic,
      autoOffsetReset: 'earliest',
      valueDeserializer: serdes.string,
    });
    consumer.subscribe([topic]);
    const options = {
      concurrency: 3,
      attempts: 3,
      backoff: { delay: 200 },
      deadLetterTopic,
      onError: (_error: unknown, { isDead, records }: { isDead: boolean; records: readonly { value: unknown }[] }) =>
        isDead && dead.add(Number(records[0]?.value)),
    };
    const running =
      kind === 'runInBatches'
        ? consumer.runInBatches(handle, { ...options, size: 20 })
        : kind === 'eachBatch'
          ? consumer.run({ ...options, eachBatch: ({ records }) => handle(records) })
          : consumer.run({
              ...options,
              orderBy: kind === 'key' ? 'key' : 'partition',
              eachRecord: (one) => handle([one]),
            });
    return () => settle(Promise.all([consumer.close(), running]));
  };
  const members = [await join()];

  for (let round = 0; round < 12; round += 1) {
    const numbers = Array.from({ length: 50 }, (_, index) => round * 50 + index);
    await settle(
      producer.sendMany(numbers.map((number) => ({ topic, key: `k${number % 10}`, value: String(number) }))),
    );
    members.push(await join());
    await advance(draw(1500));
    if (members.length > 2) await members.splice(draw(3), 1)[0]?.();
  }
  await advance(60_000);
  for (const leave of members) await leave();

  const reader = await client.consumer({ autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
  reader.assign([{ topic: deadLetterTopic, partition: 0 }]);
  const letters = new Set((await settle(reader.poll('2s'))).map(({ value }) => Number(value)));
  const all = Array.from({ length: 600 }, (_, number) => number);
  expect(all.filter((number) => !handled.has(number) && !letters.has(number))).toEqual([]);
  expect(all.filter((number) => isBad(number) && !letters.has(number))).toEqual([]);
  expect(letters.size).toBeLessThan(20);
  expect(early).toEqual([]);
});

test('a run that starts while the cluster is down creates a topic that keeps its letters', async () => {
  const { admin, consumer, deadLetterTopic, committed } = await shopOf('early', ['1']);
  await settle(cluster.kill(0));
  void consumer.run({ deadLetterTopic, eachRecord: broken });
  await advance(120_000);

  await settle(cluster.restart(0));
  await advance(60_000);

  const [described] = await settle(admin.describeTopics([deadLetterTopic]));
  expect([await committed(), described?.configs.get('retention.ms')]).toEqual([1, '-1']);
});
