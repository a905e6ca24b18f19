/** Options and patterns without an effect, and records that a close leaves unfinished, cause a warning that names the remedy. */
import { expect, test } from 'vitest';
import { type LoggedEvent, loggerInto } from './events.ts';
import { VirtualCoordinator } from './groups/virtual-coordinator.ts';

async function logging(options: object = {}, values: string[] = []) {
  const coordinator = await VirtualCoordinator.start([values], values.length > 0 ? [0] : []);
  const events: LoggedEvent[] = [];
  const consumer = coordinator.consumer({ ...options, logger: loggerInto(events) });
  const advice = async (): Promise<unknown[]> => {
    await coordinator.time.advance(100);
    await coordinator.time.settle(consumer.close());
    return events.flatMap(([, fields]) => fields?.['advice'] ?? []);
  };
  return { coordinator, consumer, advice };
}

test('the options of KafkaJS are mapped to ours, in the constructor, in subscribe and in run', async () => {
  const { consumer, advice } = await logging({ autoCommit: true });

  consumer.subscribe(['t'], { fromBeginning: true } as never);
  const run = async (options: object): Promise<void> => await consumer.run({ eachRecord: () => undefined, ...options });
  await expect(run({ autoCommit: false })).rejects.toThrow('use the option enableAutoCommit of new Consumer');
  void run({ partitionsConsumedConcurrently: 3 });

  expect(() => consumer.subscribe({ topic: 't' } as never)).toThrow("subscribe(['orders'])");
  expect(await advice()).toEqual([
    'new Consumer ignores this option; use the option enableAutoCommit',
    "the listener of subscribe ignores this option; a new group starts at the first record, unless new Consumer gets autoOffsetReset: 'latest'",
    'run ignores this option; use the option concurrency',
  ]);
});

test.each([
  [/payments/, ['no topic matches; the group reads such topics as soon as they exist']],
  [/^orders/, [expect.stringContaining('matches only a part of orders-eu')]],
  [/orders-.*/, []],
])('the pattern %s gets the advice %j', async (pattern, expected) => {
  const { coordinator, consumer, advice } = await logging();
  coordinator.nodes.topics = ['orders-eu'];

  consumer.subscribe(pattern);

  expect(await advice()).toEqual(expected);
});

test('a pattern in an array is refused, and one as text gets the advice for a missing topic', async () => {
  const coordinator = await VirtualCoordinator.start([], []);
  const events: LoggedEvent[] = [];
  const consumer = coordinator.consumer({ logger: loggerInto(events) });

  expect(() => consumer.subscribe([/orders-.*/] as never)).toThrow('without an array: subscribe(/orders-.*/)');
  consumer.subscribe(['orders-.*']);
  await coordinator.time.advance(100);

  expect(events.find(([event]) => event === 'consumer.topics.missing')?.[1]?.['advice']).toContain('pass a RegExp');
  await coordinator.time.settle(consumer.close());
});

test.each([
  ['no commit', [expect.stringContaining('await commit() before close()')]],
  ['a commit', []],
  ['a commit of offsets', []],
  ['automatic commits turned off', []],
])('a close after a poll with %s warns only of an unexpected repetition', async (kind, expected) => {
  const { coordinator, consumer, advice } = await logging({ enableAutoCommit: !kind.endsWith('off') }, ['a']);
  consumer.subscribe(['t']);
  await coordinator.time.settle(consumer.poll(5000));

  const offsets = kind.endsWith('offsets') ? [{ topic: 't', partition: 0, offset: 1 }] : undefined;
  if (kind.startsWith('a commit')) await coordinator.time.settle(consumer.commit(offsets));

  expect(await advice()).toEqual(expected);
});

test('a handler that awaits close is named when close gives it up', async () => {
  const { consumer, advice } = await logging({}, ['a']);
  consumer.subscribe(['t']);

  void consumer.run({ eachRecord: () => consumer.close(1000) });

  expect(await advice()).toEqual([expect.stringContaining('has not ended within 1000 ms')]);
});

test.each([
  ['does nothing', [expect.stringContaining('await commit() in the listener assigned')]],
  ['commits', []],
  ['seeks', []],
])('a start at the end with manual commits is named unless it is safe: the listener %s', async (kind, expected) => {
  const { consumer, advice } = await logging({ enableAutoCommit: false, autoOffsetReset: 'latest' }, ['a']);

  consumer.subscribe(['t'], {
    assigned: async () => {
      if (kind === 'commits') await consumer.commit();
      if (kind === 'seeks') consumer.seek({ topic: 't', partition: 0 }, 1);
    },
  });

  expect(await advice()).toEqual(expected);
});

test.each([
  ['in a timer is named, because it skips a retry', [expect.stringContaining('only resume in the timer')], [1]],
  ['in the handler repeats both records', [], [0, 1]],
])('the seek of two handlers %s', async (kind, expected, repeated) => {
  const { coordinator, consumer, advice } = await logging({}, ['a', 'b']);
  const seen: number[] = [];
  const timers: (() => void)[] = [];
  consumer.subscribe(['t']);
  void consumer.run({
    concurrency: 2,
    orderBy: 'key',
    eachRecord: async (record) => {
      if (seen.push(record.offset) > 2) return;
      await Promise.resolve();
      const seek = (): void => consumer.seek(record, record.offset);
      if (kind.startsWith('in a timer')) timers.push(seek);
      else {
        seek();
        consumer.pause([record]);
        timers.push(() => consumer.resume([record]));
      }
    },
  });
  await coordinator.time.advance(6000);

  for (const timer of timers) timer();

  expect(await advice()).toEqual(expected);
  expect(seen.slice(2)).toEqual(repeated);
});
