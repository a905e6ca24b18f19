/** Each part of a client keeps the content of a value, or refuses it with the path of the field. */
import { serdes } from '@ottla/client-core';
import { jsonOf } from '@ottla/coordination';
import { loadSteps } from '@ottla/queue';
import { expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

const id = 2n ** 53n + 1n;
const lossy = { tags: new Set(['a']) };
const keep = { completed: '1h' } as const;
const refusal = (root: string): object => ({
  name: 'SerializationError',
  message: expect.stringContaining(`${root}.tags is an instance of Set`),
});

test('serdes.json and the value of a coordination key keep 64-bit integers', () => {
  const bytes = new TextEncoder().encode('{"id":9007199254740993,"min":-9223372036854775808,"n":1.5,"name":"Žofie"}');

  const value = serdes.json.deserialize(bytes, 't');

  expect(value).toEqual({ id, min: -(2n ** 63n), n: 1.5, name: 'Žofie' });
  expect(serdes.json.serialize(value, 't')).toEqual(bytes);
  expect(jsonOf({ value: bytes })).toEqual(value);
});

test("a job's data, a schedule, a signal and a keyed event are refused", async () => {
  await loadSteps();
  const client = kept(new Client(online()));
  const queue = await client.queue('refusing', { steps: true });
  const admin = await client.admin();
  await settle(admin.createTopics([{ name: 'events', configs: { 'key.index.enable': 'true' } }]));
  const events = await client.keyedTopic('events');
  const jobId = await settle(queue.add(1));

  await expect(settle(queue.add(lossy))).rejects.toMatchObject(refusal('value'));
  await expect(settle(queue.schedule('s', { cron: '0 0 * * *' }, lossy))).rejects.toMatchObject(refusal('value'));
  await expect(settle(queue.signal(jobId, 'go', lossy))).rejects.toMatchObject(refusal('value'));
  await expect(settle(events.update('k', () => [{ value: lossy }]))).rejects.toMatchObject(refusal('value'));
});

test('a checkpoint is refused or exact, and so are data and results', async () => {
  const queue = await kept(new Client(online())).queue<{ id: bigint }>('exact', { keep, backoff: { delay: 1 } });
  const refusals: unknown[] = [];
  queue.work(
    async (job) => {
      if (job.attempt > 1) return [job.data, job.checkpoint];
      await job.saveCheckpoint(lossy).catch((error: unknown) => refusals.push(error));
      await job.saveCheckpoint({ id });
      throw new Error('again');
    },
    { onError: () => undefined },
  );

  expect(await settle(queue.add({ id }).then((jobId) => queue.result(jobId)))).toEqual([{ id }, { id }]);
  expect(refusals).toMatchObject([refusal('checkpoint')]);
});

test('a result or a progress that JSON cannot hold fails no job, and only the reader of the result', async () => {
  const queue = await kept(new Client(online())).queue('unused', { keep });
  const errors: unknown[] = [];
  let runs = 0;
  queue.work(
    (job) => {
      runs++;
      job.progress({ percent: Number.NaN });
      return lossy;
    },
    { onError: (error) => void errors.push(error) },
  );
  const jobId = await settle(queue.add(1));

  await expect(settle(queue.result(jobId))).rejects.toThrow(/is completed, but .*result\.tags is an instance of Set/);
  expect([runs, errors]).toEqual([1, []]);
});

test('the unused results of steps and children fail nothing, and their other parts survive a replay', async () => {
  await loadSteps();
  const client = kept(new Client(online()));
  const parts = await client.queue('pings');
  const runs = await client.queue('calls', { steps: true, keep });
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;
  let calls = 0;
  parts.work(() => new Response('child'));
  runs.work(async (job) => {
    await job.step('fetch', () => new Response(String(++calls)));
    await job.step('cycle', () => cycle);
    await job.step('large', () => ['x'.repeat(1_000_000)]);
    const mixed = await job.step('mixed', () => ({ id, mean: Number.NaN, ...lossy }));
    await job.children('ping', parts, [{ data: 1 }]);
    const signal = await job.waitFor('go');
    return [mixed.id, Number.isNaN(mixed.mean), signal.value];
  });
  const jobId = await settle(runs.add(1));
  await settle(runs.signal(jobId, 'go', [id, 1e20]));

  expect(await settle(runs.result(jobId))).toEqual([id, true, [id, 1e20]]);
  expect(calls).toBe(1);
});

test.each<[string, unknown, (result: never) => unknown]>([
  ['result.tags is an instance of Set', lossy, ({ tags }: typeof lossy) => [...tags]],
  ['result is an instance of Map', new Map([[1, 2]]), (map: Map<number, number>) => Object.keys(map)],
  ['result[1] is an instance of Error', [1, new Error('lost')], (list: unknown[]) => JSON.stringify(list)],
])('a handler that reads a lost part fails, and repeats no step: %s', async (reason, result, use) => {
  await loadSteps();
  const runs = await kept(new Client(online())).queue(`reads-${reason.length}`, { steps: true, keep });
  let calls = 0;
  const produce = (): unknown => {
    calls++;
    return result;
  };
  runs.work(async (job) => use((await job.step('load', produce)) as never), { onError: () => undefined });
  const jobId = await settle(runs.add(1));

  await expect(settle(runs.result(jobId))).rejects.toThrow(`step load that was not stored: ${reason}`);
  expect(calls).toBe(1);
});
