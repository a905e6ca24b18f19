/** The cases with one outcome on both systems. Times are only lower bounds, which a busy machine cannot break. */
import { type Case, collect, failAttempt, fixedBackoff, hold, hourMs, untilLength, untilState } from './steps.ts';

export const equalCases: Readonly<Record<string, Case>> = {
  'higher priorities run first, and equal ones in their order': {
    run: async (queue, other) => {
      for (const [index, priority] of (['background', 'normal', 'low', 'urgent', 'normal', 'high'] as const).entries())
        await queue.add(`${priority} ${index}`, { priority });
      const begun = collect(other);
      await untilLength(begun, 6);
      return begun;
    },
    outcome: ['urgent 3', 'high 5', 'normal 1', 'normal 4', 'low 2', 'background 0'],
  },

  'a delayed job is found by its own id, has its due time and name, and is promoted': {
    run: async (queue, other) => {
      const beforeMs = Date.now();
      await queue.add('a', { jobId: 'mine', name: 'mail', delay: hourMs });
      const { state, data, attempts, dueMs = 0 } = (await other.get('mine'))!;
      const isDueInAnHour = dueMs >= beforeMs + hourMs && dueMs <= Date.now() + hourMs;
      queue.work(({ name }) => name);
      await other.promote('mine');
      return [state, data, attempts, isDueInAnHour, await other.result('mine'), await other.get('unknown')];
    },
    outcome: ['delayed', 'a', 0, true, 'mail', undefined],
  },

  'a job has its attempts and last error in its back-off, and when it is dead': {
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 2, backoff: fixedBackoff(hourMs) });
      other.work(failAttempt);
      const delayed = await untilState(queue, id, 'delayed');
      await queue.promote(id);
      const dead = await untilState(queue, id, 'dead');
      return [delayed.attempts, delayed.error, dead.attempts, dead.error, await queue.list('dead')];
    },
    outcome: [1, 'error 1', 2, 'error 2', ['a']],
  },

  'ready and delayed jobs are cancelled, and an active one is not': {
    run: async (queue, other) => {
      const ids = [await queue.add('active'), await queue.add('ready'), await queue.add('delayed', { delay: hourMs })];
      const { begun, release } = hold(other);
      await untilLength(begun, 1);
      const cancelled = await Promise.all(ids.map((id) => queue.cancel(id)));
      release();
      await queue.result(await queue.add('last'));
      return [cancelled, begun, await queue.list('delayed')];
    },
    outcome: [[false, true, true], ['active', 'last'], []],
  },

  'drain leaves active jobs, and delayed ones unless asked': {
    run: async (queue, other) => {
      const lists = async () =>
        (await Promise.all([queue.list('active'), queue.list('ready'), queue.list('delayed')])).join('|');
      for (const data of ['a', 'b', 'c']) await queue.add(data);
      await queue.add('d', { delay: hourMs });
      await untilLength(hold(other).begun, 1);
      return [await lists(), await queue.drain(false).then(lists), await queue.drain(true).then(lists)];
    },
    outcome: ['a|b,c|d', 'a||d', 'a||'],
  },

  'another client gets a result before and after the end, and the reason of a rejection': {
    run: async (queue, other) => {
      const good = await queue.add('good');
      const bad = await queue.add('bad', { attempts: 3 });
      const early = queue.result(good);
      other.work(({ data, reject }) => (data === 'bad' ? reject('no address') : { sizes: [1, null] }));
      const hasReason = await queue.result(bad).catch((error: unknown) => String(error).includes('no address'));
      const { attempts } = await untilState(queue, bad, 'dead');
      return [await early, await queue.result(good), (await queue.get(good))?.state, hasReason, attempts];
    },
    outcome: [{ sizes: [1, null] }, { sizes: [1, null] }, 'completed', true, 1],
  },

  'another client gets progress, completion, and only the last failure': {
    run: async (queue, other) => {
      const events: [string, string, unknown][] = [];
      await queue.listen((...event) => events.push(event));
      const good = await queue.add('good');
      const bad = await queue.add('bad', { attempts: 2, backoff: fixedBackoff(1) });
      other.work(async (attempt) => {
        if (attempt.data === 'bad') return failAttempt(attempt);
        await attempt.progress({ percent: 50 });
        await untilLength(events, 1);
        return { stored: (await queue.get(good))?.progress };
      });
      await untilLength(events, 3);
      return events.map(([type, id, value]) => [type, [good, bad].indexOf(id), value]);
    },
    outcome: [
      ['progress', 0, { percent: 50 }],
      ['completed', 0, { stored: { percent: 50 } }],
      ['failed', 1, 'error 2'],
    ],
  },

  'a duplicate is dropped while its twin is unfinished, and has its result': {
    run: async (queue, other) => {
      const options = { deduplication: { id: 'twin' } };
      await queue.add('first', options);
      await queue.add('while ready', options);
      const { begun, release } = hold(other, 2);
      await untilLength(begun, 1);
      const duplicate = await queue.add('while active', options);
      release();
      const result = await queue.result(duplicate);
      await queue.result(await queue.add('after the end', options));
      return [result, begun];
    },
    outcome: ['first', ['first', 'after the end']],
  },

  'of the duplicates of an active job, the last one is kept and runs after it': {
    run: async (queue, other) => {
      const options = { deduplication: { id: 'twin', keepLastIfActive: true } };
      await queue.add('first', options);
      await queue.add('while ready', options);
      const { begun, release } = hold(other, 3);
      await untilLength(begun, 1);
      for (const data of ['second', 'third']) await queue.add(data, options);
      await queue.add('unrelated');
      await untilLength(begun, 2);
      release();
      await untilLength(begun, 3);
      await queue.result(await queue.add('last'));
      return begun;
    },
    outcome: ['first', 'unrelated', 'third', 'last'],
  },

  'an id with a period stays taken after its job has completed or failed, but not after it was cancelled': {
    run: async (queue, other) => {
      const add = (data: string, id: string) => queue.add(data, { attempts: 1, deduplication: { id, ttl: hourMs } });
      await queue.cancel(await add('first', 'cancelled'));
      const begun: string[] = [];
      other.work((attempt) => (attempt.data === 'bad' ? failAttempt(attempt) : begun.push(attempt.data)));
      await queue.result(await add('good', 'completed'));
      await untilState(queue, await add('bad', 'failed'), 'dead');
      for (const id of ['completed', 'failed', 'cancelled']) await add(`${id} again`, id);
      await queue.result(await queue.add('last'));
      return begun;
    },
    outcome: ['good', 'cancelled again', 'last'],
  },

  'an id is free after its period': {
    run: async (queue, other) => {
      const options = { delay: 200, deduplication: { id: 'twin', ttl: 50 } };
      other.work(({ data }) => data);
      await queue.result(await queue.add('first', options));
      return queue.result(await queue.add('second', options));
    },
    outcome: 'second',
  },

  'debounce keeps the newest data, and restarts the delay': {
    run: async (queue) => {
      await queue.add('first', { debounce: { id: 'twin', ms: hourMs } });
      const dueMsMin = Date.now() + 2 * hourMs - 1_000;
      const id = await queue.add('second', { debounce: { id: 'twin', ms: 2 * hourMs } });
      return [await queue.list('delayed'), Number((await queue.get(id))?.dueMs) >= dueMsMin];
    },
    outcome: [['second'], true],
  },

  'a rate limit holds for two workers together': {
    settings: { rateLimit: { max: 2, per: 1_000 } },
    run: async (queue, other) => {
      for (const data of 'abcdef') await queue.add(data);
      const startMs = Date.now();
      const begunMs: number[] = [];
      for (const client of [queue, other]) client.work(() => begunMs.push(Date.now() - startMs), 5);
      await untilLength(begunMs, 6);
      return { early: begunMs.filter((ms, index) => ms < 1_000 * Math.floor(index / 2)) };
    },
    outcome: { early: [] },
  },

  'an exponential back-off of one job doubles': {
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 4, backoff: { type: 'exponential', delay: 200, jitter: 0 } });
      const begunMs: number[] = [];
      other.work((attempt) => {
        begunMs.push(Date.now());
        return failAttempt(attempt);
      });
      await untilState(queue, id, 'dead');
      return begunMs.slice(1).map((ms, index) => Math.min(ms - begunMs[index]!, 200 * 2 ** index));
    },
    outcome: [200, 400, 800],
  },

  'trying again later uses no attempt': {
    run: async (queue, other) => {
      const id = await queue.add('a', { attempts: 1 });
      const attempts: number[] = [];
      other.work(({ attempt, retryLater }) => (attempts.push(attempt) === 1 ? retryLater(hourMs) : 'done'));
      const delayed = await untilState(queue, id, 'delayed');
      await queue.promote(id);
      return [delayed.attempts, await queue.result(id), attempts];
    },
    outcome: [0, 'done', [1, 1]],
  },

  'a paused worker ends its job, and leaves the next one to others until it resumes': {
    run: async (queue, other) => {
      for (const data of 'ab') await queue.add(data);
      const first = hold(queue);
      await untilLength(first.begun, 1);
      const pausing = first.worker.pause();
      first.release();
      await pausing;
      const second = hold(other);
      await untilLength(second.begun, 1);
      await first.worker.resume();
      await queue.result(await queue.add('c'));
      return [first.begun, second.begun];
    },
    outcome: [['a', 'c'], ['b']],
  },

  'the concurrency of a worker is raised while it runs': {
    run: async (queue, other) => {
      for (const data of 'abcde') await queue.add(data);
      const endings: ((result: string) => void)[] = [];
      const worker = other.work(() => new Promise((resolve) => endings.push(resolve)));
      await untilLength(endings, 1);
      const before = await queue.list('active');
      worker.concurrency = 3;
      endings[0]!('done');
      await untilLength(endings, 4);
      // A round trip, in which a fifth handler would begin.
      await queue.list('ready');
      return [before, endings.length - 1];
    },
    outcome: [['a'], 3],
  },
};
