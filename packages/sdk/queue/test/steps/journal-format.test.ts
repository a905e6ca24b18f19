/** What a journal costs, and what the workers of 0.10.0 find in it. */
import { serdes } from '@ottla/client-core';
import { KeyedTopic } from '@ottla/keys';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Entry, Message } from '../../src/journal/entries.ts';
import { runIdOf } from '../../src/records/step-values.ts';
import { admin, advance, connection, kept, queueOf, settle, stop } from '../virtual-queues.ts';
import { begin, range, run, startWithSteps, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

async function recordsOf(id: string, suffix = ''): Promise<string[]> {
  const topic = kept(new KeyedTopic('runs.steps', { ...connection(), serde: serdes.string }));
  const key = runIdOf(await admin.queues.jobs('runs', 'runs').life(), id) + suffix;
  const values: string[] = [];
  for await (const { value } of topic.history(key)) values.push(String(value));
  return values;
}

const entriesOf = async (id: string): Promise<Entry[]> =>
  (await settle(recordsOf(id))).map((value) => JSON.parse(value) as Entry);

test('only a step with its own attempts is stored before it starts', async () => {
  const { queue } = working((job) => job.step('a', () => 1).then(() => job.step('b', () => 2, { attempts: 3 })));

  await run(queue, '');

  expect(await entriesOf('0-0')).toMatchObject([{ type: 'done' }, { type: 'begun', name: 'b' }, { type: 'done' }]);
});

test('many parallel waits store their subjects once, and each signal still wakes the job', async () => {
  const { queue } = working((job) => Promise.all(range(30).map((index) => job.waitFor(`part ${index}`))));
  const id = await begin(queue, '');

  for (const index of [29, 7, 0]) await settle(queue.signal(id, `part ${index}`)).then(() => advance(300));

  const entries = await entriesOf(id);
  expect(entries.flatMap((entry) => (entry.type === 'parked' ? entry.subjects.length : []))).toEqual([30, 0, 0, 0]);
  expect(entries.filter(({ type }) => type === 'done')).toHaveLength(3);
});

test('a worker of 0.10.0 never reads null for a part of a result that was not stored', async () => {
  const parts = queueOf();
  parts.work(() => ({ map: new Map([[1, 2]]), count: 1 }));
  const { queue } = working(async (job) => {
    if (job.data === 'child')
      return (await job.children('a', parts.withResult<{ count: number }>(), [{ data: '' }]))[0]?.count;
    return (await job.step('a', () => [1, job.data === 'map' ? new Map([[1, 2]]) : undefined]))[0];
  });

  const results = [await run(queue, 'plain'), await run(queue, 'map'), await run(queue, 'child')];

  // Such a worker leaves a job alone that has an entry with a higher version than its own, and takes a child with an error for failed.
  const isLeftAlone = async (id: string): Promise<boolean> =>
    (await entriesOf(id)).some(({ version }) => version > Number.MAX_SAFE_INTEGER);
  expect([results, await isLeftAlone('0-0'), await isLeftAlone('0-1'), await isLeftAlone('0-2')]).toEqual([
    [1, 1, 1],
    false,
    true,
    true,
  ]);
  const [messages = '[]'] = await settle(recordsOf('0-2', '/inbox'));
  expect((JSON.parse(messages) as Message[])[0]?.error).toContain('its result cannot be stored');
  expect((await settle(queue.getJob('0-1')))?.version).toBe(1);
});
