/** An attempt counts only if its handler may have started. */
import { WorkVerdict } from '@ottla/rpc';
import { afterEach, expect, test } from 'vitest';
import { RetryLaterError } from '../src/index.ts';
import { cutting, has, type Message } from './cut-streams.ts';
import { advance, cluster, collect, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

const jobsOf = (length: number): { data: string }[] => Array.from({ length }, (_, index) => ({ data: String(index) }));
const forever = (): Promise<void> => new Promise(() => undefined);

afterEach(stop);

test.each([1, 5])('with %i attempts, jobs run once and without errors, whichever message is lost', async (attempts) => {
  await start();
  let messages = 0;
  let gap = 2;
  const isCut = (): boolean => {
    messages += 1;
    if (messages < gap) return false;
    messages = 0;
    gap += 1;
    return true;
  };
  const queue = queueOf({ attempts, ...cutting(isCut) });
  await settle(queue.addMany(jobsOf(200)));
  const seen: string[] = [];
  const errors: unknown[] = [];

  queue.work(({ data, attempt }) => sleep(seen.push(`${data}#${attempt}`) % 30), {
    concurrency: 3,
    onError: (error) => errors.push(error),
  });
  await advance(25_000);

  expect(gap).toBeGreaterThan(15);
  expect(seen.sort()).toEqual(
    jobsOf(200)
      .map(({ data }) => `${data}#1`)
      .sort(),
  );
  expect(errors).toEqual([]);
  expect(await settle(queue.describe())).toMatchObject({ active: 0, dead: 0 });
});

test.each([
  { attempts: 5, concurrency: 10 },
  { attempts: 1, concurrency: 200 },
])(
  'with $attempts attempts, large results outlast no lock if a proxy resets each stream after 1 MiB',
  async ({ attempts, concurrency }) => {
    await start();
    let bytes = 0;
    const isCut = (message: Message): boolean => {
      if (message.start !== undefined) bytes = 0;
      for (const { value = '' } of message.outcomes ?? []) bytes += value.length;
      return bytes > 2 ** 20;
    };
    const queue = queueOf({ attempts, lockDuration: '2s', keepResults: '1h', ...cutting(isCut) });
    await settle(queue.addMany(jobsOf(300)));
    const result = 'x'.repeat(60_000);
    const seen: number[] = [];
    const errors: unknown[] = [];

    const worker = queue.work(({ attempt }) => seen.push(attempt) && result, {
      concurrency,
      onError: (error) => errors.push(error),
    });
    const reason = await settle(worker.untilEmpty({ timeLimit: '30s' }));

    expect([errors.length, reason]).toEqual([0, 'empty']);
    expect(seen).toEqual(Array(300).fill(1));
    expect(await settle(queue.describe())).toMatchObject({ active: 0, dead: 0 });
  },
);

test('a job that crashes its worker dies alone, although others were fetched with it', async () => {
  await start();
  let hasCrashed = false;
  const crashing = queueOf({ lockDuration: '2s', ...cutting(() => hasCrashed) });
  await settle(crashing.addMany(jobsOf(40).map((job, index) => (index < 20 ? job : { ...job, attempts: 1 }))));
  const before = collect(crashing, ({ data }) => {
    hasCrashed = data === '20';
    return hasCrashed && forever();
  });
  await advance(1_000);
  expect((await settle(crashing.describe())).active).toBeGreaterThan(1);

  const after = collect(queueOf());
  await advance(6_000);

  expect([...before, ...after].sort()).toEqual(
    jobsOf(40)
      .map(({ data }) => `${data}#1`)
      .sort(),
  );
  expect(await settle(crashing.describe())).toMatchObject({ active: 0, dead: 1 });
});

test('a job whose outcome was given up in a long outage does not run again', async () => {
  await start();
  const queue = queueOf({ attempts: 1, lockDuration: '2s' });
  await settle(queue.add('once'));
  const seen = collect(queue, () => sleep(1_500));
  await advance(1_000);

  await cluster.kill(0);
  await advance(10_000);
  await cluster.restart(0);
  await advance(15_000);

  expect(seen).toEqual(['once#1']);
  expect(await settle(queue.describe())).toMatchObject({ active: 0, dead: 1 });
});

test('a postponement that is lost keeps its delay and uses no attempt', async () => {
  await start();
  let cuts = 0;
  const queue = queueOf({ attempts: 1, ...cutting((one) => has(WorkVerdict.postpone)(one) && cuts++ === 0) });
  await settle(queue.add('later'));

  const seen = collect(queue, () => cuts === 0 && Promise.reject(new RetryLaterError('5s')));
  await advance(4_000);
  expect(seen).toEqual(['later#1']);
  await advance(4_000);

  expect(seen).toEqual(['later#1', 'later#1']);
});

test('an only attempt that close interrupts is not repeated', async () => {
  await start();
  const closing = queueOf({ attempts: 1 });
  const id = await settle(closing.add('long'));
  collect(closing, forever);
  await advance(500);

  await settle(closing.close(100));
  await advance(1_000);

  expect(await settle(queueOf().getJob(id))).toMatchObject({
    state: 'dead',
    error: expect.stringContaining('was closed'),
  });
});

test.each([
  { handler: 'is cancelled before it', cancelMs: 500, runsMs: 9_000, blockedMs: 9_000, state: 'cancelled' },
  { handler: 'is cancelled after it', cancelMs: 2_000, runsMs: 9_000, blockedMs: 9_000, state: 'cancelled' },
  { handler: 'cleans up', cancelMs: 0, runsMs: 3_000, blockedMs: 3_000, state: 'dead' },
  { handler: 'hangs, for one lock', cancelMs: 0, runsMs: 1e6, blockedMs: 4_000, state: 'dead' },
])('after a timeout, a key waits for a handler that $handler', async ({ cancelMs, runsMs, blockedMs, state }) => {
  await start();
  const queue = queueOf({ attempts: 1, lockDuration: '3s' });
  const id = await settle(queue.add('slow', { key: 'k', timeout: '1s' }));
  await settle(queue.addMany([{ data: 'next', key: 'k' }, { data: 'other' }]));
  const seen = collect(queue, ({ data }) => data === 'slow' && sleep(runsMs));

  await advance(cancelMs);
  if (cancelMs > 0) await settle(queue.cancel(id, { active: true }));
  await advance(blockedMs - cancelMs - 200);
  expect(seen).toEqual(['slow#1', 'other#1']);
  await advance(1_000);

  expect(seen).toEqual(['slow#1', 'other#1', 'next#1']);
  expect((await settle(queue.describe())).dead).toBe(Number(state === 'dead'));
});
