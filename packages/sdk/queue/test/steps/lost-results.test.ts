/** Results that the journal cannot hold in full. */
import { serdes } from '@ottla/client-core';
import { KeyedTopic } from '@ottla/keys';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { longStringsCharsMax } from '../../src/limits.ts';
import { runIdOf } from '../../src/records/step-values.ts';
import { admin, connection, kept, queueOf, settle, stop } from '../virtual-queues.ts';
import { begin, range, run, startWithSteps, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

const text = 'x'.repeat(1_000_000);

test.each<[string, unknown, (result: object) => unknown]>([
  ['Array.isArray', [text], (rows) => (Array.isArray(rows) ? rows : []).length],
  ['Object.hasOwn', { text }, (result) => Object.hasOwn(result, 'text')],
  ['instanceof', new Map([[1, 2]]), (result) => result instanceof Map],
])('%s gives no wrong result for a value that was not stored', async (_, result, use) => {
  let calls = 0;
  const { queue } = working(async (job) => use((await job.step('load', () => ++calls && result)) as object));

  await expect(run(queue, '')).rejects.toThrow(/step load (that )?was not stored/);
  expect(calls).toBe(1);
});

test('many undefined items come back, and unused results fail nothing', async () => {
  const { queue } = working(async (job) => {
    const sent = await job.step('mail', () => range(10_000).map(() => undefined));
    await job.step('responses', () => range(300).map(() => new Response()));
    await job.step('rows', () => [text]);
    await job.step('page', () => text);
    await job.sleep('replay', '1s');
    return sent.filter((one) => one === undefined).length;
  });

  expect(await run(queue, '')).toBe(10_000);
});

test('a handler may return the result of a step that was not stored', async () => {
  const { queue } = working((job) => job.step('fetch', () => new Response()));

  await run(queue, '').catch(() => undefined);

  expect(await settle(queue.getJob('0-0'))).toMatchObject({ state: 'completed' });
});

/** Its slices end inside a surrogate pair, and have characters that need six bytes in JSON. */
const page = `a${'😀'.repeat(100_000)}${'\u0000'.repeat(300_000)}\ud800`;

test('a string above the limit comes back whole, also in a replay', async () => {
  let calls = 0;
  const seen: boolean[] = [];
  const { queue } = working(async (job) => {
    seen.push((await job.step('render', () => ++calls && page)) === page);
    await job.sleep('replay', '1s');
  });

  await run(queue, '');

  expect([calls, seen]).toEqual([1, [true, true]]);
  expect((await settle(queue.getJob('0-0')))?.steps[0]?.error).toContain('a string of 500002 characters');
});

test('such strings of children come back too, each to its own child', async () => {
  const parts = queueOf();
  const texts = [page, `${page}!`, text];
  parts.work((job) => texts[Number(job.data)], { concurrency: 3 });
  const { queue } = working(async (job) => {
    const results = await job.children(
      'pages',
      parts,
      range(3).map((index) => ({ data: String(index) })),
    );
    return results.map((result, index) => result === texts[index]);
  });

  expect(await run(queue, '')).toEqual([true, true, true]);
});

test('a string whose first slice is lost kills its job, and the step is not repeated', async () => {
  let calls = 0;
  const { queue } = working((job) => job.step('render', () => ++calls && text).then(() => job.sleep('replay', '5s')));
  const id = await begin(queue, '');

  await settle(admin.deleteRecords({ topic: 'runs.steps', partition: 0 }, 1));

  await expect(settle(queue.result(id))).rejects.toThrow('Its work is done, and is not repeated');
  expect(calls).toBe(1);
});

test('the long strings of all steps share one limit, and no catch sees it', async () => {
  let name = 'second';
  const { queue } = working(async (job) => {
    await job.step('first', () => text);
    await job.sleep('replay', '5s');
    return job.step(name, () => 'address').catch(() => 'caught');
  });
  const id = await begin(queue, '');
  // The entry claims a string that is just within the limit. Storing one would take too long.
  const lost = [{ path: [], reason: 'too large', string: { id: 'a', chars: longStringsCharsMax } }];
  const entry = { type: 'done', name: 'second', kind: 'step', startedMs: 0, finishedMs: 0, version: 0, lost };
  const journal = kept(new KeyedTopic('runs.steps', { ...connection(), serde: serdes.string }));
  const runId = runIdOf(await settle(admin.queues.jobs('runs', 'runs').life()), id);
  const expected = (await settle(journal.last(runId)))?.position ?? null;

  await settle(journal.append(runId, [{ value: JSON.stringify(entry) }], { expected }));

  await expect(settle(queue.result(id))).rejects.toThrow(/step second is refused: .* 256000000 characters together/);
  name = 'third';
  await settle(queue.redrive(id));
  expect(await settle(queue.result(id))).toBe('address');
});
