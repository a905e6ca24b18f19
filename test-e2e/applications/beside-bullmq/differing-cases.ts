/** The known differences. Each stands in docs/guides/from-bullmq.md, under "Differences from BullMQ". */
import { type Case, collect, failAttempt, fixedBackoff, hold, hourMs, untilLength, untilState } from './steps.ts';

export const differingCases: Readonly<Record<string, Case>> = {
  'a job without a priority': {
    run: async (queue, other) => {
      await queue.add('none');
      await queue.add('urgent', { priority: 'urgent' });
      const begun = collect(other);
      await untilLength(begun, 2);
      return begun;
    },
    outcome: ['urgent', 'none'],
    outcomeOfBullMq: ['none', 'urgent'],
  },

  'the default of attempts, and the attempts after a redrive': {
    run: async (queue, other) => {
      const id = await queue.add('a', { backoff: fixedBackoff(1) });
      const attempts: number[] = [];
      other.work((attempt) => {
        attempts.push(attempt.attempt);
        return failAttempt(attempt);
      });
      await untilState(queue, id, 'dead');
      await queue.redrive(id);
      await untilState(queue, id, 'dead');
      return attempts;
    },
    outcome: [1, 2, 3, 4, 5, 1, 2, 3, 4, 5],
    outcomeOfBullMq: [1, 2],
  },

  'the own id of a completed job is used again': {
    run: async (queue, other) => {
      other.work(({ data }) => data);
      await queue.result(await queue.add('first', { jobId: 'mine' }));
      return queue.result(await queue.add('second', { jobId: 'mine' }));
    },
    outcome: 'second',
    outcomeOfBullMq: 'first',
  },

  'add returns the id of the twin for a duplicate': {
    run: async (queue) => {
      const options = { deduplication: { id: 'twin' } };
      return (await queue.add('first', options)) === (await queue.add('second', options));
    },
    outcome: false,
    outcomeOfBullMq: true,
  },

  'the period of an id ends while its job is unfinished': {
    run: async (queue, other) => {
      const options = { delay: hourMs, deduplication: { id: 'twin', ttl: 50 } };
      await queue.add('first', options);
      collect(other);
      await queue.result(await queue.add('passes the time', { delay: 200 }));
      await queue.add('second', options);
      return queue.list('delayed');
    },
    outcome: ['first'],
    outcomeOfBullMq: ['first', 'second'],
  },

  'a debounced job is added while its twin is ready': {
    run: async (queue) => {
      const options = { debounce: { id: 'twin', ms: hourMs } };
      await queue.promote(await queue.add('first', options));
      await queue.add('second', options);
      return [await queue.list('ready'), await queue.list('delayed')];
    },
    outcome: [[], ['second']],
    outcomeOfBullMq: [['first'], []],
  },

  'a ready job is promoted, and a cancelled one is looked up': {
    run: async (queue) => {
      const id = await queue.add('a');
      const promoted = await queue.promote(id).catch(() => 'throws');
      await queue.cancel(id);
      return [promoted, (await queue.get(id))?.state];
    },
    outcome: [false, 'cancelled'],
    outcomeOfBullMq: ['throws', undefined],
  },

  'the attempts of an active job, and cancelling a completed one': {
    run: async (queue, other) => {
      const id = await queue.add('a');
      const { release } = hold(other);
      const { attempts } = await untilState(queue, id, 'active');
      release();
      await queue.result(id);
      return [attempts, await queue.cancel(id)];
    },
    outcome: [1, false],
    outcomeOfBullMq: [0, true],
  },
};
