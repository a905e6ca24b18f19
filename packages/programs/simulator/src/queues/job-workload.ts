/**
 * A queue with priorities, ids, limits and results. Its jobs are added in transactions, cancelled, promoted and redriven, while
 * connections are reset, the wall clock jumps, and retention deletes each second what the group has finished.
 */
import { Admin } from '@ottla/admin';
import { messageOf, wait } from '@ottla/base';
import type { Queue, QueueEvent } from '@ottla/queue';
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { recoveryCheckMs } from '../limits.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { JobAdder, JobOperator, JobRunner, type JobSetting, jobsTopic, workOn } from './job-clients.ts';
import { JobHistory, keyRateLimit, rateLimit, type TrackedJob } from './job-history.ts';
import { clientOptionsOf, queueOf } from './queue-clients.ts';
import { QueueWorkload } from './workload.ts';

const retention = { 'retention.keep.unfinished': 'true', 'retention.ms': '1000', 'segment.ms': '1000' };
const burstKey = 'burst';

export class JobWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([[jobsTopic, 2]]);
  readonly #keyConcurrency: number;
  readonly #setting: JobSetting;
  #context: Context | undefined;
  /** Listens from before the first job until the first final read. */
  #listening: Promise<Queue<string>> | undefined;
  #finalReads = 0;

  /** A `keyConcurrency` of 1 means order by key. */
  constructor(keyConcurrency: number) {
    this.#keyConcurrency = keyConcurrency;
    const limits = { keyConcurrency, orderByKey: keyConcurrency === 1, keyRateLimit, rateLimit };
    this.#setting = {
      history: new JobHistory(),
      isReady: false,
      options: { ...limits, backoff: { delay: 50 }, keepResults: '7d' },
    };
  }

  /** Overrides the drawn configuration as `QueueWorkload` does, but keeps the clock jumps and adds connection resets. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    const { settings, ...usual } = new QueueWorkload({ orderByKey: true }).swarm(drawn);
    return {
      ...usual,
      settings: { ...settings, 'transaction.state.log.num.partitions': '1', 'log.retention.check.interval.ms': '1000' },
      faults: [...new Set([...drawn.faults, 'reset' as const])],
    };
  }

  /** Starts the event listener, two clients that add jobs, one that cancels, promotes and redrives them, and two workers. */
  start(clients: Clients, context: Context): void {
    context.catalog.hide(`dlq.${jobsTopic}`);
    this.#context = context;
    this.#listening = this.#listen(context);
    clients.add(2, 'adder', (name, own) => new JobAdder(name, own, this.#setting));
    clients.add(1, 'operator', (name, own) => new JobOperator(name, own, this.#setting));
    clients.add(2, 'worker', (name, own) => new JobRunner(name, own, this.#setting));
  }

  /** Tracks the highest wall time so far. The clock can jump back, so a delayed job is early only if it precedes this time. */
  step(): void {
    const { history } = this.#setting;
    history.highestWallMs = Math.max(history.highestWallMs, this.#context?.clock.wallMs() ?? 0);
  }

  /** Finishes all jobs, and records each one's status. It is called before and after all nodes lose power, and both must agree. */
  async readAll(context: Context): Promise<void> {
    const { history, options } = this.#setting;
    this.#finalReads += 1;
    const listener = await this.#listening;
    const queue = queueOf<string>(jobsTopic, `drainer-${this.#finalReads}`, context, options);
    workOn(queue, context, history, ({ key }) => (key === burstKey ? wait(context.timers, 30) : Promise.resolve()));
    await this.#finishAll(context, queue);
    if (this.#finalReads === 1) await this.#runBursts(context, queue);
    const jobs = [...history.jobs.values()].filter(({ id }) => id !== undefined);
    for (let from = 0; from < jobs.length; from += 50)
      await Promise.all(
        jobs
          .slice(from, from + 50)
          .map(async (job) => job.ends.push(await retryForever(context, () => queue.getJob(job.id as string)))),
      );
    // Give the listener up to ten seconds to see each job's last event: one of its calls may still wait for its timeout.
    const isBehind = (): boolean =>
      jobs.some(
        ({ id = '', ends: [end] }) =>
          history.events.get(id)?.at(-1)?.type !== (end?.state === 'dead' ? 'failed' : end?.state),
      );
    for (let waits = 0; waits < 20 && this.#finalReads === 1 && isBehind(); waits += 1) await wait(context.timers, 500);
    await Promise.all([queue.close(), listener?.close()]);
    for (const {
      ends: [end],
    } of this.#finalReads === 1 ? jobs : []) {
      context.history.tally.add(`job ${end?.state}`);
      if (end?.addedAt === undefined) context.history.tally.add('job deleted by retention');
    }
  }

  /** Returns the first ten violations of the rules in `job-history.ts`. A simulation without any attempt fails too. */
  check(): readonly Violation[] {
    const { history } = this.#setting;
    if (history.attempts.length === 0) return [{ invariant: 'queue-traffic', message: 'no job was attempted' }];
    return history.check(this.#keyConcurrency).slice(0, 10);
  }

  /** Sets the topic's retention, and starts to record the queue's events. No job is added before that. */
  async #listen(context: Context): Promise<Queue<string>> {
    const { history, options } = this.#setting;
    const admin = new Admin(clientOptionsOf('listener', 'admin', context));
    const changes = Object.entries(retention).map(([name, value]) => ({ name, value, operation: 'set' as const }));
    await retryForever(context, () => admin.alterConfigs({ type: 'topic', name: jobsTopic }, changes));
    await admin.close();
    const queue = queueOf<string>(jobsTopic, 'listener', context, options);
    const note = (event: QueueEvent): void => {
      if (event.type === 'missed') history.violations.push({ invariant: 'job-events', message: 'events were missed' });
      else if (event.type !== 'progress')
        history.events.set(event.id, [
          ...(history.events.get(event.id) ?? []),
          { ...event, seenMs: context.clock.monotonicMs() },
        ]);
    };
    await retryForever(context, () => queue.listen(note));
    this.#setting.isReady = true;
    return queue;
  }

  /** Tests priorities and rate limits with bursts of jobs. During the faults, the workers are too slow to exceed a rate by much. */
  async #runBursts(context: Context, queue: Queue<string>): Promise<void> {
    const { history } = this.#setting;
    const [normal, urgent] = (await this.#runBurst(context, queue, burstKey, 12)).slice(-2);
    const isLate = Number(urgent?.attempts[0]?.beganMs) >= Number(normal?.attempts[0]?.beganMs);
    // With order by key, the rule `key-order` demands the opposite.
    if (this.#keyConcurrency > 1 && isLate)
      history.violations.push({
        invariant: 'job-priority',
        message: `the urgent job ${urgent?.id} has not passed its backlog`,
      });
    await this.#runBurst(context, queue, undefined, 50);
  }

  /** Adds `length` jobs at once, of which the last is urgent, and waits until all have ended. A job whose `add` fails has no id. */
  async #runBurst(
    context: Context,
    queue: Queue<string>,
    key: string | undefined,
    length: number,
  ): Promise<TrackedJob[]> {
    const sentMs = context.clock.monotonicMs();
    const jobs = Array.from({ length }, (_, index) => {
      const priority = index === length - 1 ? 'urgent' : 'normal';
      return this.#setting.history.track({ key, priority, attempts: 2, at: undefined }, sentMs);
    });
    await Promise.allSettled(
      jobs.map(async (job) => {
        job.id = await queue.add(job.options.data, job.options);
      }),
    );
    await this.#finishAll(context, queue);
    return jobs;
  }

  async #finishAll(context: Context, queue: Queue<string>): Promise<void> {
    while (!(await retryForever(context, () => this.#promoteAll(queue)))) await wait(context.timers, 250);
  }

  /** Makes delayed jobs due now, because the clock may have gone back an hour. Resolves with whether all jobs have ended. */
  async #promoteAll(queue: Queue<string>): Promise<boolean> {
    for (const { id, data = '' } of (await queue.listJobs('delayed')).jobs) {
      this.#setting.history.jobs.get(data)?.requested.add('promote');
      await queue.promote(id);
    }
    const { partitions, ready, active, delayed, blocked, dying, uncommitted } = await queue.describe();
    return (
      partitions.every(({ error }) => error === undefined) &&
      ready + active + delayed + blocked + dying + uncommitted === 0
    );
  }
}

/** Repeats a call until it succeeds. It needs no limit, because the simulator ends a run whose cluster does not recover. */
async function retryForever<Result>(context: Context, call: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      context.timeline.note('jobs', `trouble: ${messageOf(error)}`);
      await wait(context.timers, recoveryCheckMs);
    }
  }
}
