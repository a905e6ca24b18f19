import { Queue, RejectJobError, RetryLaterError } from '@ottla/queue';
import type { Attempt, OpenQueue } from './adapter.ts';

const endings: Pick<Attempt, 'retryLater' | 'reject'> = {
  retryLater: (delayMs) => Promise.reject(new RetryLaterError(delayMs)),
  reject: (message) => Promise.reject(new RejectJobError(message)),
};

export function ottlaAdapter(bootstrapServers: string): OpenQueue {
  return (name, rateLimit) => {
    const queue = new Queue<string>(name, {
      bootstrapServers,

      keepResults: '1h',
      rateLimit: rateLimit ?? false,
    });
    return {
      add: (data, { jobId, deduplication, debounce, ...options } = {}) =>
        queue.add(data, {
          ...options,
          customId: jobId ?? deduplication?.id ?? debounce?.id,
          deduplicateFor: deduplication?.ttl,
          debounce: debounce?.ms,
          keepOneMore: deduplication?.keepLastIfActive,
        }),
      get: async (id) => {
        const job = await queue.getJob(id);
        return job && { ...job, dueMs: job.until?.getTime() };
      },
      list: async (state) => (await queue.listJobs(state)).jobs.map(({ data }) => data),
      cancel: (id) => queue.cancel(id),
      promote: (id) => queue.promote(id),
      drain: (delayed) => queue.drain({ delayed }),
      redrive: (id) => queue.redrive(id),
      result: (id) => queue.result(id),
      listen: (listener) =>
        queue.listen(
          (event) =>
            event.type !== 'missed' && listener(event.type, event.id, event.progress ?? event.result ?? event.error),
        ),
      work: (handler, concurrency = 1) =>
        queue.work((job) => handler({ ...job, name: job.name, ...endings }), { concurrency, onError: () => undefined }),
      close: () => queue.close(0),
    };
  };
}
