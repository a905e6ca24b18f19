/** An invalid argument fails its call immediately, without any other effect. */
import { type ClientPlatform, defaultClientPlatform } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { Consumer } from '../src/index.ts';

/** A platform on which every connection fails the test. */
function unconnected(): ClientPlatform {
  const refuse = (): never => {
    throw new Error('a request was made');
  };
  return { ...defaultClientPlatform(), rpc: { listen: refuse, channel: refuse } };
}

const topicPartition = { topic: 't', partition: 0 };
const calls: readonly (readonly [string, (consumer: Consumer) => unknown])[] = [
  ['assign without a topic', (consumer) => consumer.assign([{ partition: 0 } as never])],
  ['assign without a partition', (consumer) => consumer.assign([{ topic: 't' } as never])],
  ['assign of a topic', (consumer) => consumer.assign('t' as never)],
  ['partitionsFor without a topic', (consumer) => consumer.partitionsFor(undefined as never)],
  [
    'lookUp at an unknown position',
    (consumer) => Promise.all(consumer.lookUp([topicPartition], { at: 'last' as never })),
  ],
  [
    'a time that is a date',
    (consumer) => consumer.offsetsForTimes([{ ...topicPartition, timestamp: new Date(0) as never }]),
  ],
  ['endOffsets without a partition', (consumer) => consumer.endOffsets([{ topic: 't' } as never])],
];

test.each(calls)('%s is an InvalidOptionError', async (_name, call) => {
  const consumer = new Consumer({ platform: unconnected() });
  await expect((async () => call(consumer))()).rejects.toMatchObject({ code: 'invalidOption' });
  expect(consumer.assignment()).toEqual([]);
  await consumer.close();
});

test('options are checked', () => {
  for (const options of [{ valueDeserializer: JSON.parse }, { autoOffsetReset: 'first' }, { checkCrcs: 'no' }])
    expect(() => new Consumer(options as never)).toThrow(expect.objectContaining({ code: 'invalidOption' }));
});
