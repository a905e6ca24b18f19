/** The clients of `JobWorkload`. */
import { messageOf } from '@ottla/base';
import { Producer } from '@ottla/producer';
import { type Job, type Priority, type Queue, type QueueOptions, RejectJobError, RetryLaterError } from '@ottla/queue';
import { BaseActor } from '../workload/actor.ts';
import type { Context } from '../workload/surroundings.ts';
import type { JobAttempt, JobHistory, TrackedJob } from './job-history.ts';
import { clientOptionsOf, queueOf } from './queue-clients.ts';

export const jobsTopic = 'tasks';

export interface JobSetting {
  readonly history: JobHistory;
  readonly options: QueueOptions;
  /** Whether the group has its configs, and the listener runs. */
  isReady: boolean;
}

const priorities: readonly Priority[] = ['urgent', 'high', 'normal', 'low', 'background'];
const unfinished: readonly unknown[] = ['ready', 'active', 'delayed', 'blocked'];

abstract class JobClient extends BaseActor {
  readonly setting: JobSetting;
  readonly queue: Queue<string>;

  constructor(name: string, context: Context, setting: JobSetting) {
    super(name, context);
    this.setting = setting;
    this.queue = queueOf(jobsTopic, name, context, setting.options);
  }

  override closeSdk(timeoutMs: number): Promise<void> {
    return this.queue.close(timeoutMs);
  }
}

/** Adds jobs with options, some of them in transactions. */
export class JobAdder extends JobClient {
  readonly #producer = new Producer({
    ...clientOptionsOf(this.name, 'transactions', this.context),
    transactionalId: this.name,
    transactionTimeoutMs: 3_000,
  });
  override acknowledged = 0;
  /** Until the first abort, half of the steps use a transaction, so that even a short run has an aborted job. */
  #hasAborted = false;

  override async run(): Promise<void> {
    await super.run();
    await this.#producer.close(3_000);
  }

  async step(): Promise<void> {
    if (!this.isWorking() || !this.setting.isReady) return;
    if (this.random.chance(this.#hasAborted ? 0.1 : 0.5)) await this.#addInTransaction(this.#draw());
    else await Promise.all(Array.from({ length: this.random.between(1, 4) }, () => this.#add(this.#draw())));
    this.acknowledged += 1;
    await this.pause(120);
  }

  async #add(job: TrackedJob): Promise<void> {
    job.id = await this.queue.add(job.options.data, job.options);
  }

  async #addInTransaction(job: TrackedJob): Promise<void> {
    job.isAborted = !this.#hasAborted || this.random.chance(0.4);
    job.id = await this.#producer.transaction(async (transaction) => {
      const id = await this.queue.add(job.options.data, { ...job.options, transaction });
      if (job.isAborted !== true) return id;
      this.#hasAborted = true;
      this.context.history.tally.add('job aborted');
      throw new Error('aborted on purpose');
    });
    this.context.history.tally.add('job committed');
  }

  #draw(): TrackedJob {
    const { random, context } = this;
    const key = random.chance(0.6) ? random.pick(['a', 'a', 'b', 'c']) : undefined;
    const customId = random.chance(0.4) ? `of ${key}` : undefined;
    const options = {
      key,
      customId,
      keepOneMore: customId !== undefined && random.chance(0.5),
      priority: random.pick(priorities),
      attempts: random.between(1, 4),
      backoff: random.chance(0.3) ? { delay: 200 } : undefined,
      at: random.chance(0.15) ? Math.ceil(context.clock.wallMs()) + random.between(1, 2_000) : undefined,
    };
    return this.setting.history.track(options, context.clock.monotonicMs());
  }
}

/** Looks jobs up, waits for their results, and cancels, promotes and redrives them. */
export class JobOperator extends JobClient {
  async step(): Promise<void> {
    const { random, queue } = this;
    const addedJobs = [...this.setting.history.jobs.values()].filter(({ id }) => id !== undefined);
    await this.pause(100);
    if (!this.isWorking() || addedJobs.length === 0) return;
    if (random.chance(0.2)) await this.#cancelRunning();
    const job = random.pick(addedJobs.slice(-12));
    const id = job.id as string;
    const { state } = (await queue.getJob(id)) ?? {};
    if (unfinished.includes(state)) await this.#checkNoUnfinishedDuplicate(job, addedJobs);
    if (state === 'dead' && job.options.customId === undefined && !job.requested.has('redrive')) {
      job.requested.add('redrive');
      if ((await queue.redrive(id)) > 0) this.context.history.tally.add('job redriven');
    } else if (random.chance(0.3)) {
      job.requested.add('cancel');
      if (await queue.cancel(id)) job.cancelledMs ??= this.context.clock.monotonicMs();
    } else if (state === 'delayed') {
      job.requested.add('promote');
      await queue.promote(id);
    } else job.awaited = await queue.result(id, { timeout: 300 });
  }

  async #cancelRunning(): Promise<void> {
    const job = this.setting.history.attempts.findLast(({ endedMs }) => endedMs === Infinity)?.job;
    if (job?.id === undefined) return;
    job.requested.add('cancel');
    if (!(await this.queue.cancel(job.id, { active: true }))) return;
    job.abortedMs ??= this.context.clock.monotonicMs();
    this.context.history.tally.add('running job cancelled');
  }

  /** This job is unfinished, so the previous job with the same custom id must have ended. */
  async #checkNoUnfinishedDuplicate({ id, options }: TrackedJob, addedJobs: readonly TrackedJob[]): Promise<void> {
    const offsetOf = (jobId = ''): number => Number(jobId.split('-')[1]);
    if (options.customId === undefined || options.keepOneMore === true) return;
    const twin = addedJobs.findLast(
      (other) => other.options.customId === options.customId && offsetOf(other.id) < offsetOf(id),
    );
    // A job behind an open transaction is not decided yet.
    const job = await this.queue.getJob(id as string);
    if (twin?.id === undefined || !unfinished.includes(job?.state) || job?.waitsFor === 'transaction') return;
    const earlier = await this.queue.getJob(twin.id);
    // A cancelled job stays active until its handler has stopped, and a new one with its id waits for that (docs/reference/queues.md).
    if (earlier?.waitsFor === 'cancellation' && job?.state !== 'active') return;
    if (unfinished.includes(earlier?.state))
      this.setting.history.violations.push({
        invariant: 'kept-duplicate',
        message: `jobs ${twin.id} and ${id} are both unfinished`,
      });
  }
}

/** Fails, rejects and postpones jobs, and changes its concurrency. */
export class JobRunner extends JobClient {
  readonly #worker = workOn(this.queue, this.context, this.setting.history, async (job) => {
    const { random } = this;
    if (random.chance(0.2)) job.progress(job.attempt);
    await this.pause(random.chance(0.02) ? random.between(1_000, 5_000) : random.between(0, 150));
    if (random.chance(0.3))
      throw random.pick<Error>([new RejectJobError('rejected'), new RetryLaterError(100), new Error('failed')]);
  });

  async step(): Promise<void> {
    this.#worker.concurrency = this.random.between(1, 4);
    if (this.random.chance(0.1)) void this.#worker.pause();
    await this.pause(400);
    this.#worker.resume();
  }
}

export function workOn(
  queue: Queue<string>,
  { clock, timeline }: Context,
  history: JobHistory,
  handle: (job: Job<string>) => Promise<void>,
): ReturnType<Queue['work']> {
  const handler = async (held: Job<string>): Promise<string> => {
    const { data, offset, attempt, signal } = held;
    const job = history.jobs.get(data) as TrackedJob;
    const wallMs = Math.max(history.highestWallMs, clock.wallMs());
    const one: JobAttempt = { job, offset, attempt, beganMs: clock.monotonicMs(), wallMs, endedMs: Infinity };
    const end = (): void => {
      one.endedMs = Math.min(one.endedMs, clock.monotonicMs());
    };
    const result = `result ${history.attempts.push(one)}`;
    job.attempts.push(one);
    timeline.note('jobs', `attempt ${attempt} of ${data} (${held.id})`);
    signal.addEventListener('abort', end);
    await handle(held).finally(end);
    one.result = result;
    return result;
  };
  const onError = (error: unknown, job: Job<string> | undefined): void =>
    timeline.note('jobs', `${job?.id ?? 'problem'}: ${messageOf(error)}`);
  return queue.work(handler, { concurrency: 3, timeout: 4_000, onError });
}
