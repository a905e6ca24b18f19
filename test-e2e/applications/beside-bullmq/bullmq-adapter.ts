import type { loadBullMq } from '../../support/programs/bullmq.ts';
import type { AddOptions, Attempt, JobStatus, OpenQueue } from './adapter.ts';

type Untyped = Awaited<ReturnType<typeof loadBullMq>>;

const priorities = { urgent: 1, high: 2, normal: 3, low: 4, background: 5 };
const states = { ready: ['waiting', 'prioritized'], active: ['active'], delayed: ['delayed'], dead: ['failed'] };
/** The field with the value of each event. */
const eventValues = { completed: 'returnvalue', failed: 'failedReason', progress: 'data' };

export function bullMqAdapter(bullmq: Untyped, port: number): OpenQueue {
  const connection = { host: '127.0.0.1', port };
  return (queueName, rateLimit) => {
    const queue = new bullmq.Queue(queueName, { connection });
    // The queue is new. Reading from its first event leaves no gap while the connection opens.
    const events = new bullmq.QueueEvents(queueName, { connection, lastEventId: '0' });
    const limiter = rateLimit && { max: rateLimit.max, duration: rateLimit.per };
    const workers: Untyped[] = [];
    return {
      add: async (data, { name = 'job', priority, debounce, ...options } = {}) =>
        (
          await queue.add(name, data, {
            ...options,
            ...debounceOptions(debounce),
            priority: priority && priorities[priority],
          })
        ).id,
      get: async (id) => statusOf(await queue.getJob(id)),
      list: async (state) => (await queue.getJobs(states[state], 0, -1, true)).map((job: Untyped) => job.data),
      cancel: async (id) => (await queue.remove(id)) === 1,
      promote: async (id) => (await queue.getJob(id)).promote(),
      drain: (delayed) => queue.drain(delayed),
      redrive: async (id) => (await queue.getJob(id)).retry(),
      result: async (id) => (await queue.getJob(id)).waitUntilFinished(events),
      listen: (listener) => {
        for (const [type, field] of Object.entries(eventValues))
          events.on(type, (event: Untyped) => listener(type, event.jobId, event[field]));
        return events.waitUntilReady();
      },
      work: (handler, concurrency = 1) => {
        const processor = async (job: Untyped, token: string) => handler(attemptOf(bullmq, job, token));
        workers.push(new bullmq.Worker(queueName, processor, { connection, concurrency, limiter }));
        return workers.at(-1);
      },
      close: () =>
        Promise.all(
          [...workers, events, queue].map((client) => client.waitUntilReady().then(() => client.close(true))),
        ),
    };
  };
}

function debounceOptions(debounce: AddOptions['debounce']): object {
  if (debounce === undefined) return {};
  return { delay: debounce.ms, deduplication: { id: debounce.id, ttl: debounce.ms, extend: true, replace: true } };
}

async function statusOf(job: Untyped): Promise<JobStatus | undefined> {
  if (job === undefined) return undefined;
  const state = await job.getState();
  return {
    data: job.data,
    state: Object.entries(states).find(([, names]) => names.includes(state))?.[0] ?? state,
    attempts: job.attemptsMade,
    error: job.failedReason,
    progress: job.progress,
    dueMs: Number(job.timestamp) + Number(job.delay),
  };
}

function attemptOf(bullmq: Untyped, job: Untyped, token: string): Attempt {
  return {
    data: job.data,
    name: job.name,
    attempt: Number(job.attemptsMade) + 1,
    progress: (value) => job.updateProgress(value),
    retryLater: async (delayMs) => {
      await job.moveToDelayed(Date.now() + delayMs, token);
      throw new bullmq.DelayedError();
    },
    reject: async (message) => {
      throw new bullmq.UnrecoverableError(message);
    },
  };
}
