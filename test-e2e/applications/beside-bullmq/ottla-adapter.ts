import { type Job, Queue, type QueueOptions, RejectJobError, RetryLaterError } from '@ottla/queue';
import type { Attempt, OpenQueue } from './adapter.ts';
import { crashWorker, lockMs } from './crash-worker.ts';

const endings: Pick<Attempt, 'retryLater' | 'reject'> = {
  retryLater: (delayMs) => Promise.reject(new RetryLaterError(delayMs)),
  reject: (message) => Promise.reject(new RejectJobError(message)),
};

export function ottlaAdapter(bootstrapServers: string): OpenQueue {
  return (name, { rateLimit, keep, maxStalls, backoffMs } = {}) => {
    const queueOptions: QueueOptions = {
      bootstrapServers,
      keep: keep
        ? { completed: { count: keep.completed }, dead: keep.dead > 0 && { count: keep.dead } }
        : { completed: '1h' },
      rateLimit,
      ...(maxStalls !== undefined && { maxStalls, lockDuration: lockMs }),
    };
    const queue = new Queue<string>(name, queueOptions);
    const workerEvents: string[] = [];
    return {
      workerEvents,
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
      newest: async (states, limit) =>
        (await queue.listJobs(states, { newestFirst: true, limit })).jobs.map(({ data, startedAt, finishedAt }) => ({
          data,
          startedMs: startedAt?.getTime(),
          finishedMs: finishedAt?.getTime(),
        })),
      cancel: (id) => queue.cancel(id),
      promote: (id) => queue.promote(id),
      drain: (delayed) => queue.drain({ delayed }),
      clean: (state) => queue.drain({ state }),
      promoteAll: () => queue.promote({ state: 'delayed' }),
      freeId: (id) => queue.freeId(id),
      setMaxActive: (count) => queue.setMaxActive(count),
      redrive: (id) => queue.redrive(id),
      result: (id) => queue.result(id),
      listen: (listener) =>
        queue.listen(
          (event) =>
            event.type !== 'missed' && listener(event.type, event.id, event.progress ?? event.result ?? event.error),
        ),
      work: (handler, concurrency = 1) =>
        queue.work((job) => handler(attemptOf(job)), {
          concurrency,
          backoffStrategy: backoffMs,
          onError: (_error, job) => job && workerEvents.push(`failed ${job.data}`),
          onStalled: maxStalls === undefined ? undefined : ({ id }) => workerEvents.push(`stalled ${id}`),
        }),
      crashWorker: () =>
        crashWorker(
          `import('@ottla/queue').then(({ Queue }) => new Queue('${name}', ${JSON.stringify(queueOptions)}).work(die))`,
        ),
      close: () => queue.close(0),
    };
  };
}

function attemptOf(job: Job<string>): Attempt {
  const { name, attempt, progress, checkpoint = job.data } = job;
  return { data: checkpoint as string, name, attempt, progress, save: (data) => job.saveCheckpoint(data), ...endings };
}
