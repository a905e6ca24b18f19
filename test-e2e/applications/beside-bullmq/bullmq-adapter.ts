import { installBullMq, type loadBullMq } from '../../support/programs/bullmq.ts';
import type { AddOptions, Attempt, JobStatus, OpenQueue } from './adapter.ts';
import { crashWorker, lockMs } from './crash-worker.ts';

type Untyped = Awaited<ReturnType<typeof loadBullMq>>;

const priorities = { urgent: 1, high: 2, normal: 3, low: 4, background: 5 };
const states = {
  ready: ['waiting', 'prioritized'],
  active: ['active'],
  delayed: ['delayed'],
  dead: ['failed'],
  completed: ['completed'],
};
/** The field with the value of each event. */
const eventValues = { completed: 'returnvalue', failed: 'failedReason', progress: 'data' };

export function bullMqAdapter(bullmq: Untyped, port: number): OpenQueue {
  const connection = { host: '127.0.0.1', port };
  return (queueName, { rateLimit, keep, maxStalls, backoffMs } = {}) => {
    const defaultJobOptions = {
      ...(keep && { removeOnComplete: keep.completed, removeOnFail: keep.dead }),
      ...(backoffMs && { backoff: { type: 'custom' } }),
    };
    const queue = new bullmq.Queue(queueName, { connection, defaultJobOptions });
    // The queue is new. Reading from its first event leaves no gap while the connection opens.
    const events = new bullmq.QueueEvents(queueName, { connection, lastEventId: '0' });
    const limiter = rateLimit && { max: rateLimit.max, duration: rateLimit.per };
    const stalls =
      maxStalls === undefined ? {} : { maxStalledCount: maxStalls, lockDuration: lockMs, stalledInterval: 500 };
    const settings = backoffMs && {
      backoffStrategy: (attempt: number, _type: string, error: Error) => backoffMs(attempt, error),
    };
    const workers: Untyped[] = [];
    const workerEvents: string[] = [];
    return {
      workerEvents,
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
      newest: async (listed, limit) =>
        (
          await queue.getJobs(
            listed.flatMap((state) => states[state]),
            0,
            limit - 1,
          )
        ).map((job: Untyped) => ({
          data: job.data,
          startedMs: job.processedOn,
          finishedMs: job.finishedOn,
        })),
      cancel: async (id) => (await queue.remove(id)) === 1,
      promote: async (id) => (await queue.getJob(id)).promote(),
      drain: (delayed) => queue.drain(delayed),
      clean: async (state) => (await queue.clean(0, 0, states[state][0])).length,
      promoteAll: () => queue.promoteJobs(),
      freeId: async (id) => (await queue.removeDeduplicationKey(id)) === 1,
      setMaxActive: (count) => queue.setGlobalConcurrency(count),
      redrive: async (id) => (await queue.getJob(id)).retry(),
      result: async (id) => (await queue.getJob(id)).waitUntilFinished(events),
      listen: (listener) => {
        for (const [type, field] of Object.entries(eventValues))
          events.on(type, (event: Untyped) => listener(type, event.jobId, event[field]));
        return events.waitUntilReady();
      },
      work: (handler, concurrency = 1) => {
        const processor = async (job: Untyped, token: string) => handler(attemptOf(bullmq, job, token));
        const worker = new bullmq.Worker(queueName, processor, {
          connection,
          concurrency,
          limiter,
          settings,
          ...stalls,
        });
        worker.on('stalled', (id: string) => workerEvents.push(`stalled ${id}`));
        worker.on('failed', (job: Untyped) => workerEvents.push(`failed ${job?.data}`));
        workers.push(worker);
        return worker;
      },
      crashWorker: async () => {
        const path = JSON.stringify(`${await installBullMq()}/node_modules/bullmq`);
        await crashWorker(
          `new (require(${path}).Worker)('${queueName}', die, ${JSON.stringify({ connection, ...stalls })})`,
        );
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
    save: (data) => job.updateData(data),
    retryLater: async (delayMs) => {
      await job.moveToDelayed(Date.now() + delayMs, token);
      throw new bullmq.DelayedError();
    },
    reject: async (message) => {
      throw new bullmq.UnrecoverableError(message);
    },
  };
}
