/** `deduplicateFor` and `debounce` on whole nodes. */
import { queueRisks } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import { RejectJobError, RetryLaterError } from '../src/index.ts';
import {
  admin,
  advance,
  cluster,
  collect,
  connection,
  kept,
  nowMs,
  queueOf,
  settle,
  sleep,
  start,
  stop,
} from './virtual-queues.ts';

afterEach(stop);

test('an id stays taken, and a debounced job is replaced, after the leader has died', async () => {
  await start(3);
  const queue = queueOf({ partitions: 1, keepResults: '1h' });
  const seen = collect(queue, ({ data }) => data);
  const hook = { customId: 'event-7', key: 'ada', deduplicateFor: '40s' } as const;
  const draft = { customId: 'draft-7', key: 'bob', debounce: '30s' } as const;
  const first = await settle(queue.add('hook', hook));
  const replaced = await settle(queue.add('old draft', draft));
  await settle(queue.result(first));

  const [topic] = await settle(admin.describeTopics(['jobs']));
  await settle(cluster.kill(Number(topic?.partitions[0]?.leaderId) - 1));

  expect(await settle(queue.addUnique('redelivered', hook))).toMatchObject({ duplicateOf: first });
  await settle(queue.add('new draft', draft));
  await advance(40_000);
  expect(await settle(queue.result(replaced))).toBe('new draft');
  await settle(queue.result(await settle(queue.add('after the period', hook))));
  expect(seen).toEqual(['hook#1', 'new draft#1', 'after the period#1']);
});

test('each debounced job restarts the delay, and one that comes during a run waits for it', async () => {
  await start();
  const queue = queueOf({ partitions: 3 });
  const seen = collect(queue, () => sleep(5_000), 2);
  const burst = async (...texts: string[]): Promise<void> => {
    for (const text of texts) {
      await settle(queue.add(text, { customId: 'draft', debounce: '1s' }));
      await advance(700);
    }
    await advance(700);
  };

  await burst('a', 'b', 'c');
  await burst('d', 'e');
  expect(seen).toEqual(['c#1']);
  await advance(9_000);

  expect(seen).toEqual(['c#1', 'e#1']);
});

test.each([
  ['fails', new Error('no')],
  ['asks for a later attempt', new RetryLaterError('1m')],
])('a debounced job replaces its running predecessor, which then %s', async (_, error) => {
  await start();
  const queue = queueOf({ keepResults: '1h' });
  const seen = collect(queue, ({ data }) => (data === 'old' ? sleep(3_000).then(() => Promise.reject(error)) : data));
  const old = await settle(queue.add('old', { customId: 'draft', debounce: '1s' }));
  await advance(2_000);

  await settle(queue.add('new', { customId: 'draft', debounce: '1s' }));
  await advance(20_000);

  expect(seen).toEqual(['old#1', 'new#1']);
  expect(await settle(queue.result(old))).toBe('new');
});

test('with maxWait, a steady stream of debounced jobs runs in intervals, also after the leader has died', async () => {
  await start(3);
  const queue = queueOf({ partitions: 1 });
  const seen = collect(queue);
  const add = (data: string) => settle(queue.add(data, { customId: 'draft', debounce: '40s', maxWait: '1m' }));
  await add('a');
  const deadlineMs = (await settle(queue.getJob('draft')))!.addedAt!.getTime() + 60_000;
  await advance(5_000);
  await add('b');
  await settle(queue.getJob('draft'));

  const [topic] = await settle(admin.describeTopics(['jobs']));
  await settle(cluster.kill(Number(topic?.partitions[0]?.leaderId) - 1));
  await advance(20_000);
  await add('c');
  expect(await settle(queue.getJob('draft'))).toMatchObject({ data: 'c', until: new Date(deadlineMs) });
  await advance(deadlineMs + 1_000 - nowMs());
  expect(seen).toEqual(['c#1']);
  await add('d');
  await advance(30_000);

  expect(seen).toEqual(['c#1']);
});

test('freeId ends the period of an id for good, and leaves it to an unfinished job', async () => {
  await start(3);
  const queue = queueOf({ partitions: 1, keepResults: '1h' });
  const seen = collect(queue, ({ data }) => data === 'failed' && Promise.reject(new RejectJobError('no')));
  const add = (data: string, customId: string, delay = 0) =>
    settle(queue.addUnique(data, { customId, delay, deduplicateFor: '1d' }));
  const free = (customId: string) => settle(queue.freeId(customId));
  await add('failed', 'hook');
  const { id: delayed } = await add('delayed', 'other', 3_600_000);
  await advance(1_000);
  await settle(queue.add('dropped', { customId: 'hook' }));

  expect([await free('hook'), await free('hook'), await free('other')]).toEqual([true, false, true]);
  const [topic] = await settle(admin.describeTopics(['jobs']));
  await settle(cluster.kill(Number(topic?.partitions[0]?.leaderId) - 1));
  await settle(queue.result((await add('again', 'hook')).id));

  expect(await add('twin', 'other')).toMatchObject({ duplicateOf: delayed });
  expect(seen).toEqual(['failed#1', 'again#1']);
  await expect(free(delayed)).rejects.toThrow('freeId takes its customId');
});

test('the jobs of an aborted transaction take no id and replace no job', async () => {
  await start(1, { 'transaction.state.log.num.partitions': '1' });
  const queue = queueOf();
  const producer = kept(new Producer({ ...connection(), transactionalId: 'app' }));
  const seen = collect(queue);

  for (const [index, end] of (['abort', 'commit', 'commit', 'abort'] as const).entries()) {
    const transaction = await settle(producer.beginTransaction());
    await settle(queue.add(`hook ${index}`, { transaction, customId: 'hook', deduplicateFor: '1h' }));
    await settle(queue.addMany([{ data: `draft ${index}`, customId: 'draft' }], { transaction, debounce: '5s' }));
    await settle(transaction[end]());
    await advance(500);
  }
  await advance(6_000);

  expect(seen).toEqual(['hook 1#1', 'draft 2#1']);
});

test('options that contradict each other are rejected, and doctor warns before ids are freed early', async () => {
  await start();
  const queue = queueOf();

  await expect(queue.add('', { debounce: '1s' })).rejects.toThrow('debounce needs a customId');
  await expect(queue.add('', { deduplicateFor: '1s' })).rejects.toThrow('deduplicateFor needs a customId');
  await expect(queue.add('', { customId: 'a', debounce: 1, delay: 1 })).rejects.toThrow('leave out delay');
  await expect(queue.add('', { customId: 'a', debounce: 1, deduplicateFor: 1 })).rejects.toThrow('leave one out');
  await expect(queue.add('', { customId: 'a', deduplicateFor: '367d' })).rejects.toThrow('deduplicateFor');
  await expect(queue.add('', { customId: 'a', maxWait: '1s' })).rejects.toThrow('set both');
  await expect(queue.add('', { customId: 'a', debounce: '2s', maxWait: '1s' })).rejects.toThrow('at least as long');
  // These most likely mean seconds.
  for (const time of [0.5, 1.5, '30']) {
    for (const option of ['debounce', 'deduplicateFor'])
      await expect(settle(queue.add('', { customId: 'a', [option]: time }))).rejects.toThrow(`${option} is`);
    expect(() => queue.workInBatches(() => undefined, { size: 2, maxWait: time })).toThrow('maxWait is');
  }
  await settle(queue.add('', { customId: 'a', deduplicateFor: '366d' }));

  const described = await settle(queue.describe());
  expect([described.partitions[0]?.takenIdsPercent, queueRisks(described)]).toEqual([1, []]);
  const partitions = described.partitions.map((one) => ({ ...one, takenIdsPercent: 80 }));
  expect(queueRisks({ ...described, partitions })).toMatchObject([{ found: expect.stringContaining('80%') }]);
});
