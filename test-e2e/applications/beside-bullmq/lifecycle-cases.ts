/** The cases about what a queue keeps, about workers that die, and about calls for the whole queue. */
import { until } from '../../support/wait.ts';
import type { ListedState, QueueAdapter } from './adapter.ts';
import { type Case, failAttempt, fixedBackoff, hold, hourMs, untilLength, untilState, waitMsMax } from './steps.ts';

/** Runs the jobs in their order. Those whose data starts with "bad" end as dead, and the last one must complete. */
async function runAll(queue: QueueAdapter, other: QueueAdapter, jobs: readonly string[]): Promise<void> {
  other.work(({ data, reject }) => (data.startsWith('bad') ? reject('no') : data));
  let id = '';
  for (const data of jobs) id = await queue.add(data);
  await queue.result(id);
}

async function untilListed(queue: QueueAdapter, state: ListedState, last: string, count: number): Promise<unknown[]> {
  const isListed = (jobs: readonly unknown[]): boolean => jobs.length === count && jobs.includes(last);
  await until(`${count} jobs are ${state}`, async () => isListed(await queue.list(state)), waitMsMax);
  return queue.list(state);
}

export const lifecycleCases: Readonly<Record<string, Case>> = {
  'keep: only the newest completed and dead jobs stay': {
    settings: { keep: { completed: 2, dead: 1 } },
    run: async (queue, other) => {
      await runAll(queue, other, ['a', 'bad 1', 'b', 'bad 2', 'c']);
      return [await untilListed(queue, 'completed', 'c', 2), await untilListed(queue, 'dead', 'bad 2', 1)];
    },
    outcome: [['b', 'c'], ['bad 2']],
  },

  'keep: a failed job is removed at once': {
    settings: { keep: { completed: 9, dead: 0 } },
    run: async (queue, other) => {
      await runAll(queue, other, ['bad', 'a']);
      return [await queue.list('completed'), await queue.list('dead')];
    },
    outcome: [['a'], []],
  },

  'stalls: the job of a dead worker runs again without using an attempt, and is reported': {
    settings: { maxStalls: 1 },
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 1, backoff: fixedBackoff(hourMs) });
      await other.crashWorker();
      queue.work(({ attempt }) => attempt);
      await untilLength(queue.workerEvents, 1);
      return [await queue.result(id), queue.workerEvents.map((event) => event.replace(id, 'ID'))];
    },
    outcome: [1, ['stalled ID']],
  },

  'stalls: a job above the limit fails although it has attempts left, and a worker reports that': {
    settings: { maxStalls: 0 },
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 3 });
      await other.crashWorker();
      const { begun } = hold(queue);
      await untilState(queue, id, 'dead');
      await untilLength(queue.workerEvents, 2);
      return [begun, queue.workerEvents.map((event) => event.replace(id, 'ID')).sort()];
    },
    outcome: [[], ['failed a', 'stalled ID']],
  },

  'newest: a list starts with the last job, and has the times of its start and end': {
    run: async (queue, other) => {
      const beforeMs = Date.now();
      await runAll(queue, other, ['a', 'b', 'bad', 'c']);
      await untilListed(queue, 'dead', 'bad', 1);
      const jobs = [...(await queue.newest(['completed'], 2)), ...(await queue.newest(['dead'], 2))];
      return jobs.map(({ data, startedMs = 0, finishedMs = 0 }) => [
        data,
        beforeMs <= startedMs && startedMs <= finishedMs && finishedMs <= Date.now(),
      ]);
    },
    outcome: [
      ['c', true],
      ['b', true],
      ['bad', true],
    ],
  },

  'newest: a list over several states': {
    run: async (queue, other) => {
      await runAll(queue, other, ['a', 'b', 'bad', 'c']);
      await untilListed(queue, 'dead', 'bad', 1);
      return (await queue.newest(['completed', 'dead'], 2)).map(({ data }) => data);
    },
    outcome: ['c', 'bad'],
    outcomeOfBullMq: ['c', 'b', 'bad'],
  },

  'global concurrency: it holds for two workers together, and is raised while they run': {
    run: async (queue, other) => {
      await queue.setMaxActive(2);
      for (const data of 'abcdef') await queue.add(data);
      const endings: ((result: string) => void)[] = [];
      for (const client of [queue, other]) client.work(() => new Promise((resolve) => endings.push(resolve)), 5);
      await untilLength(endings, 2);
      const before = await queue.list('ready');
      await other.setMaxActive(3);
      endings[0]!('done');
      await untilLength(endings, 4);
      return [before, await queue.list('ready')];
    },
    outcome: [
      ['c', 'd', 'e', 'f'],
      ['e', 'f'],
    ],
  },

  'clean: it removes the jobs of one state': {
    run: async (queue, other) => {
      await queue.add('later', { delay: hourMs });
      await runAll(queue, other, ['a', 'bad', 'b']);
      await untilListed(queue, 'dead', 'bad', 1);
      const states = ['completed', 'dead', 'delayed'] as const;
      const steps: unknown[] = [];
      for (const state of states)
        steps.push(await queue.clean(state), (await Promise.all(states.map((one) => queue.list(one)))).join('|'));
      return steps;
    },
    outcome: [2, '|bad|later', 1, '||later', 1, '||'],
  },

  'promote: all delayed jobs become ready': {
    run: async (queue) => {
      for (const data of 'abc') await queue.add(data, { delay: hourMs });
      await queue.promoteAll();
      return [await queue.list('delayed'), await queue.list('ready')];
    },
    outcome: [[], ['a', 'b', 'c']],
  },

  'checkpoint: each attempt continues from what the last one has saved': {
    run: async (queue, other) => {
      const id = await queue.add('>', { attempts: 3, backoff: fixedBackoff(1) });
      other.work(async (attempt) => {
        if (attempt.attempt === 3) return attempt.data;
        await attempt.save(`${attempt.data}${attempt.attempt}`);
        return failAttempt(attempt);
      });
      return queue.result(id);
    },
    outcome: '>12',
  },

  'backoff function: it gets the attempt and the error, and decides the wait': {
    settings: { backoffMs: (attempt, error) => (attempt === 2 && String(error).includes('error 2') ? hourMs : 1) },
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 3 });
      other.work(failAttempt);
      await until('the job has failed twice', async () => (await queue.get(id))?.error === 'error 2', waitMsMax);
      await queue.result(await queue.add('passes the time', { delay: 3_000, attempts: 1 })).catch(() => undefined);
      const { state, attempts } = (await queue.get(id))!;
      return [state, attempts];
    },
    outcome: ['delayed', 2],
  },

  'free id: the id of a finished job is accepted again within its period': {
    run: async (queue, other) => {
      const options = { deduplication: { id: 'twin', ttl: hourMs } };
      await runAll(queue, other, ['starts the worker']);
      await queue.result(await queue.add('first', options));
      const before = await queue.result(await queue.add('second', options));
      const freed = [await other.freeId('twin'), await other.freeId('twin')];
      return [before, freed, await queue.result(await queue.add('third', options))];
    },
    outcome: ['first', [true, false], 'third'],
  },

  'free id: its job is unfinished': {
    run: async (queue) => {
      const options = { deduplication: { id: 'twin', ttl: hourMs } };
      await queue.add('first', options);
      await queue.freeId('twin');
      await queue.add('second', options);
      return queue.list('ready');
    },
    outcome: ['first'],
    outcomeOfBullMq: ['first', 'second'],
  },
};
