/**
 * The workload of the `queues` scenario. Clients of `ottla/queue` add jobs with keys and delays, and workers finish or fail them. A
 * schedule also fires every second; each firing adds one job to the `runs` topic. `history.ts` has the rules that are checked.
 */
import { messageOf, wait } from '@ottla/base';
import { type Job, OttlaClientError, type Queue, type QueueOptions, RejectJobError } from '@ottla/queue';
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import { recoveryCheckMs } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { type Attempt, type JobData, QueueHistory } from './history.ts';
import { drain, queueOf } from './queue-clients.ts';

const topic = 'jobs';
const firingsTopic = 'runs';
const partitions = 2;
const attemptsMax = 4;
const everyMs = 1_000;
/** A lock duration that outlasts all faults of a simulation, so that no lock expires. */
const neverExpiringLockMs = 40_000;
const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

export class QueueWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [topic, partitions],
    [firingsTopic, 1],
  ]);
  readonly #history = new QueueHistory();
  readonly #jobOptions: QueueOptions;
  readonly #workersLive: boolean;
  #finalReads = 0;

  /** With `workersLive`, no worker dies or loses a lock, and half of the jobs have one attempt. */
  constructor({ orderByKey, workersLive = false }: { readonly orderByKey: boolean; readonly workersLive?: boolean }) {
    this.#workersLive = workersLive;
    this.#jobOptions = {
      attempts: attemptsMax,
      backoff: { delay: 50 },
      orderByKey,
      ...(workersLive && { lockDuration: neverExpiringLockMs }),
    };
  }

  /** Overrides the configuration drawn from the seed: a longer fault phase, and only one producer and consumer of the default clients. */
  swarm({ safetyMs, faults }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      settings: { 'offsets.topic.num.partitions': '2', 'default.replication.factor': '3', 'min.insync.replicas': '2' },
      safetyMs: safetyMs + 4_000,
      // Leave out jumps of the wall clock: if it went back an hour, delayed jobs would wait for that hour.
      faults: [...faults.filter((fault) => fault !== 'wall-jump'), ...(this.#workersLive ? ['reset' as const] : [])],
      resetsClients: this.#workersLive,
      flushPolicy: 'group',
      compacts: false,
      ...fewClients,
    };
  }

  /** Starts two clients that add jobs, and three workers. The default clients are kept away from the dead-letter topic. */
  start(clients: Clients, { catalog }: Context): void {
    catalog.hide(`dlq.${topic}`);
    clients.add(
      2,
      'adder',
      (name, context) => new Adder(name, context, this.#history, this.#jobOptions, this.#workersLive),
    );
    const Worker = this.#workersLive ? UnkillableWorker : JobWorker;
    clients.add(3, 'worker', (name, context) => new Worker(name, context, this.#history, this.#jobOptions));
  }

  /**
   * Finishes the remaining jobs, then records the dead letters and the schedule's firings in the history. It is called twice, before and
   * after all nodes lose power. If a finished job is delivered again in the second call, `check` reports it.
   */
  async readAll(context: Context): Promise<void> {
    const history = this.#history;
    this.#finalReads += 1;
    const client = `drainer-${this.#finalReads}`;
    const jobs = queueOf<JobData>(topic, client, context, this.#jobOptions);
    work(jobs, client, context, history, () => Promise.resolve());
    await drain(jobs, context);
    const deadLetters = queueOf<JobData>(`dlq.${topic}`, client, context, {
      deadLetterTopic: false,
      orderByKey: false,
    });
    deadLetters.work(({ data, headers }) => {
      history.dead.add(data.name);
      history.attemptsOfDead.set(data.name, Number(headers['__dlq.errors.delivery.count']));
    });
    await drain(deadLetters, context);
    const firings = queueOf<string>(firingsTopic, client, context, { deadLetterTopic: false });
    firings.work(({ id, headers }) =>
      history.runs.set(id, {
        plannedMs: Number(headers['ottla-planned-at']),
        missed: Number(headers['ottla-missed-runs']),
      }),
    );
    // Wait until the schedule fires once more, unless it was removed. If it is stuck, the timeout of the final read reports that.
    const sinceMs = context.clock.wallMs();
    while (!history.hasRunSince(sinceMs) && (await firings.schedules().catch(() => undefined))?.length !== 0)
      await wait(context.timers, recoveryCheckMs);
    while ((await firings.unschedule('tick').catch(() => undefined)) === undefined)
      await wait(context.timers, recoveryCheckMs);
    await drain(firings, context);
    const { tally } = context.history;
    if (this.#finalReads > 1) return;
    for (const _ of history.added) tally.add('job added');
    for (const _ of history.dead) tally.add('job dead');
    for (const _ of history.runs) tally.add('schedule run');
    for (const { result } of history.attempts) tally.add(`attempt ${result}`);
  }

  /** Returns the first ten violations of the queue's rules. A simulation in which no job was attempted fails too. */
  check(): readonly Violation[] {
    if (this.#history.attempts.length === 0) return [{ invariant: 'queue-traffic', message: 'no job was attempted' }];
    return this.#history
      .check({ ...this.#jobOptions, attemptsMax, everyMs, workersLive: this.#workersLive })
      .slice(0, 10);
  }
}

/** Starts a worker that calls `handle` for each job, and records the start, the end and the result of each attempt. */
function work(
  queue: Queue<JobData>,
  worker: string,
  context: Context,
  history: QueueHistory,
  handle: () => Promise<void>,
): void {
  const { clock, timeline } = context;
  const attempts = new WeakMap<Job<JobData>, Attempt>();
  const handler = async (job: Job<JobData>): Promise<void> => {
    const { data, key, offset, attempt, signal } = job;
    const one: Attempt = {
      worker,
      data,
      key,
      offset,
      attempt,
      beganMs: clock.wallMs(),
      endedMs: Infinity,
      result: 'running',
    };
    const end = (result: Attempt['result']): void => {
      one.endedMs = Math.min(one.endedMs, clock.wallMs());
      if (one.result === 'running') one.result = result;
    };
    history.attempts.push(one);
    attempts.set(job, one);
    timeline.note(worker, `attempt ${attempt} of ${data.name} (${job.id}, key ${key})`);
    signal.addEventListener('abort', () => {
      if (signal.reason instanceof OttlaClientError && signal.reason.code === 'closed') one.isUncounted = true;
      end('failed');
    });
    await handle().then(
      () => end('returned'),
      (error: unknown) => {
        end('failed');
        throw error;
      },
    );
  };
  const onError = (error: unknown, job: Job<JobData> | undefined): void => {
    timeline.note(worker, `${job?.id ?? 'problem'}: ${messageOf(error)}`);
    const one = job && attempts.get(job);
    if (one?.result === 'returned') one.result = 'doubtful';
  };
  queue.work(handler, { concurrency: 3, onError });
}

/** Creates the schedule, then adds batches of jobs. Some jobs have a key or a delay. */
class Adder extends BaseActor {
  readonly #history: QueueHistory;
  readonly #jobs: Queue<JobData>;
  readonly #firings: Queue<string>;
  readonly #addsSingleAttempts: boolean;
  #hasSchedule = false;
  #serial = 0;
  override acknowledged = 0;

  constructor(
    name: string,
    context: Context,
    history: QueueHistory,
    options: QueueOptions,
    addsSingleAttempts: boolean,
  ) {
    super(name, context);
    this.#addsSingleAttempts = addsSingleAttempts;
    this.#history = history;
    // An adder stores its options too, so another `lockDuration` here would replace that of the workers.
    this.#jobs = queueOf(topic, name, context, options);
    this.#firings = queueOf(firingsTopic, name, context);
  }

  override async run(): Promise<void> {
    await super.run();
    await Promise.all([this.#jobs.close(), this.#firings.close()]);
  }

  async step(): Promise<void> {
    if (!this.isWorking()) return;
    if (!this.#hasSchedule) await this.#firings.schedule('tick', { every: everyMs }, 'tick');
    this.#hasSchedule = true;
    const { random, context } = this;
    const jobs = Array.from({ length: random.between(1, 8) }, () => {
      const at = random.chance(0.2) ? Math.ceil(context.clock.wallMs()) + random.between(1, 3_000) : undefined;
      return {
        data: { name: `${this.name}:${this.#serial++}`, dueMs: at ?? 0 },
        at,
        attempts: this.#addsSingleAttempts && random.chance(0.5) ? 1 : undefined,
        key: random.chance(0.5) ? random.pick(keys) : undefined,
      };
    });
    await this.#jobs.addMany(jobs);
    for (const { data } of jobs) this.#history.added.add(data.name);
    this.acknowledged += 1;
    await this.pause(50);
  }
}

/** A worker that sometimes takes seconds for a job, and fails or rejects a fifth of its attempts. */
class JobWorker extends BaseActor {
  protected readonly queue: Queue<JobData>;

  constructor(name: string, context: Context, history: QueueHistory, options: QueueOptions) {
    super(name, context);
    this.queue = queueOf(topic, name, context, options);
    work(this.queue, name, context, history, async () => {
      const { random } = this;
      await this.pause(random.chance(0.02) ? random.between(1_000, 5_000) : random.between(0, 20));
      if (random.chance(0.2)) throw random.chance(0.15) ? new RejectJobError('rejected') : new Error('failed');
    });
  }

  override closeSdk(timeoutMs: number): Promise<void> {
    return this.queue.close(timeoutMs);
  }

  step(): Promise<void> {
    return this.pause(200);
  }
}

/** A worker that ignores the `client-kill` fault. It keeps its jobs, and runs beside the worker that was meant to replace it. */
class UnkillableWorker extends JobWorker {
  override kill(): void {
    this.note('continues beside its replacement');
  }

  /** INV-QUEUE-2 holds while the worker lives. So it stays until a leader could ask it about each job that was lost on its way. */
  override closeSdk(): Promise<void> {
    return drain(this.queue, this.context);
  }
}
