/** Invalid records fail immediately, with an error of their own promise, and do not affect the producer (FAULT-165). */
import { expect, test } from 'vitest';
import { Producer, type ProducerOptions, type ProducerRecord } from '../src/index.ts';
import { VirtualLeader } from './virtual-leader.ts';

type AnyRecord = ProducerRecord<never, never>;

async function start(options: ProducerOptions<never, never> = {}) {
  const leader = new VirtualLeader(1);
  await leader.listen();
  const bootstrapServers = `n:${leader.port}`;
  const producer = new Producer<never, never>({ bootstrapServers, platform: leader.platform, ...options });
  return { leader, producer, time: leader.platform.time };
}

const wrong: readonly (readonly [string, unknown, RegExp])[] = [
  ['no record', undefined, /a record is undefined/],
  ['no topic', { value: 'a' }, /topic of a record is undefined/],
  ['an empty topic', { topic: '', value: 'a' }, /topic of a record is text ""/],
  ['a number as topic', { topic: 5, value: 'a' }, /topic of a record is number 5/],
  ['no value', { topic: 't' }, /value of a record for t .*undefined/],
  ['a number as value', { topic: 't', value: 5 }, /number 5/],
  ['a number as key', { topic: 't', key: 5, value: 'a' }, /key of a record for t .*number 5/],
  ['text as partition', { topic: 't', value: 'a', partition: '0' }, /partition .* text "0"/],
  ['a date as timestamp', { topic: 't', value: 'a', timestamp: new Date(0) }, /timestamp .* Date/],
  ['a header without a value', { topic: 't', value: 'a', headers: { trace: undefined } }, /header trace .* undefined/],
  ['a number as header', { topic: 't', value: 'a', headers: { tries: 3 } }, /header tries .* number 3/],
  ['a date as header', { topic: 't', value: 'a', headers: [['at', new Date(0)]] }, /header at .* Date/],
  ['an object as header', { topic: 't', value: 'a', headers: { a: {} } }, /header a .* Object/],
  [
    'an iterator of headers',
    { topic: 't', value: 'a', headers: new Map([['a', 'b']]).entries() },
    /headers .* a Map, or/,
  ],
  ['text as headers', { topic: 't', value: 'a', headers: 'a=b' }, /headers .* text "a=b"/],
  ['headers that are no pairs', { topic: 't', value: 'a', headers: [{ name: 'a', value: 'b' }] }, /no pair/],
];

test.each(wrong)(
  '%s is a SerializationError, also while the topic is not known yet',
  async (_name, record, message) => {
    const { leader, producer, time } = await start();

    const one = producer.send(record as AnyRecord);
    const many = producer.sendMany([{ topic: 't', value: 'a' } as unknown as AnyRecord, record as AnyRecord]);

    for (const promise of [one, many])
      await expect(promise).rejects.toMatchObject({ code: 'serialization', message: expect.stringMatching(message) });
    await time.settle(producer.flush());
    expect(leader.requests).toEqual([]);
    const { offset } = await time.settle(producer.send({ topic: 't', value: 'good' } as unknown as AnyRecord));
    expect(offset).toBe(0);
    expect(time.elapsedMs).toBeLessThan(1_000);
  },
);

test.each([
  ['text', 'bytes'],
  ['undefined', undefined],
  ['a promise', Promise.resolve(new Uint8Array(1))],
])('a serializer that returns %s fails the send, and nothing is stored', async (_name, returned) => {
  const serializer = { serialize: () => returned as never };
  const { leader, producer, time } = await start({ valueSerializer: serializer });

  await expect(producer.send({ topic: 't', value: 1 as never })).rejects.toMatchObject({
    code: 'serialization',
    message: expect.stringMatching(/the serializer returned/),
  });

  await time.settle(producer.flush());
  expect(leader.requests).toEqual([]);
});

test('a record is not lost if the partitioner fails for a full batch', async () => {
  const partitioner = {
    partition: () => 0,
    batchFull: () => {
      throw new Error('from the partitioner');
    },
  };
  const { leader, producer, time } = await start({ partitioner, batchSize: 100 });
  const values = ['a', 'b', 'c'].map((letter) => letter.repeat(60));

  const sent = values.map((value) => producer.send({ topic: 't', value: value as never }));

  const positions = await time.settle(Promise.all(sent));
  expect(positions.map(({ offset }) => offset)).toEqual([0, 1, 2]);
  expect(leader.logs[0]).toEqual(values);
});

test('sendMany needs an array, and options are checked', async () => {
  const { producer } = await start();
  await expect(producer.sendMany('ab' as never)).rejects.toMatchObject({ code: 'invalidOption' });
  await expect(producer.close(-1)).rejects.toMatchObject({ code: 'invalidOption' });
  const options = [
    '127.0.0.1:1',
    { bootstrapServers: [5] },
    { clientId: 5 },
    { valueSerializer: String },
    { partitioner: () => 0 },
    { enableIdempotence: 'false' },
    { lingerMs: '5' },
  ];
  for (const wrongOptions of options)
    expect(() => new Producer(wrongOptions as never)).toThrow(expect.objectContaining({ code: 'invalidOption' }));
});
