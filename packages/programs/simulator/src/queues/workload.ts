/** Clients of `ottla/queue`: they add jobs with keys and delays, work on them and fail, while a schedule adds further ones. */
import { messageOf } from '@ottla/base';
import { type Job, OttlaClientError, type Queue, type QueueOptions, RejectJobError } from '@ottla/queue';
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { partitionKey } from '../history/history.ts';
import { recoveryCheckMs } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { type Attempt, type JobData, QueueHistory } from './history.ts';
import { drain, pause, queueOf } from './queue-clients.ts';

const topic = 'jobs';
const runsTopic = 'runs';
const partitions = 2;
const attemptsMax = 4;
const everyMs = 1_000;
/** Longer than all faults of a run. */
const lastingLockMs = 40_000;
const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

export class QueueWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [topic, partitions],
    [runsTopic, 1],
  ]);
  readonly keys: ClusterExtension['keys'] = [
    partitionKey(topic, 0),
    partitionKey(topic, 1),
    partitionKey(runsTopic, 0),
  ];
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
      ...(workersLive && { lockDuration: lastingLockMs }),
    };
  }

  /** Of the other clients, only one producer and one consumer remain. */
  swarm({ safetyMs, faults }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      settings: { 'offsets.topic.num.partitions': '2', 'default.replication.factor': '3', 'min.insync.replicas': '2' },
      safetyMs: safetyMs + 4_000,
      // A clock that goes back an hour makes delayed jobs wait for that hour.
      faults: [...faults.filter((fault) => fault !== 'wall-jump'), ...(this.#workersLive ? ['reset' as const] : [])],
      resetsClients: this.#workersLive,
      flushPolicy: 'group',
      compacts: false,
      partitions: 1,
      idempotentProducers: 1,
      plainProducers: 0,
      sdkProducers: 0,
      sdkConsumers: 0,
      administrators: 0,
      topicRecreators: 0,
      groupConsumers: 0,
      classicMembers: 0,
      assignedMembers: 0,
    };
  }

  start(clients: Clients, { catalog }: Context): void {
    catalog.hide(`dlq.${topic}`);
    clients.add(2, 'adder', (name, context) => new Adder(name, context, this.#history, this.#workersLive));
    const Worker = this.#workersLive ? LastingWorker : JobWorker;
    clients.add(3, 'worker', (name, context) => new Worker(name, context, this.#history, this.#jobOptions));
  }

  healed(): void {
    // No rule depends on that time.
  }

  /** Finishes all jobs, and reads the dead letters and the runs. After the loss of power, nothing may come again. */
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
    const runs = queueOf<string>(runsTopic, client, context, { deadLetterTopic: false });
    runs.work(({ id, headers }) =>
      history.runs.set(id, {
        plannedMs: Number(headers['ottla-planned-at']),
        missed: Number(headers['ottla-missed-runs']),
      }),
    );
    // Wait for one more run of the schedule. If it has stopped, this loop never ends, and the final read fails by its timeout.
    const sinceMs = context.clock.wallMs();
    while (!history.hasRunSince(sinceMs) && (await runs.schedules().catch(() => undefined))?.length !== 0)
      await pause(context, recoveryCheckMs);
    while ((await runs.unschedule('tick').catch(() => undefined)) === undefined) await pause(context, recoveryCheckMs);
    await drain(runs, context);
    const { tally } = context.history;
    if (this.#finalReads > 1) return;
    for (const _ of history.added) tally.add('job added');
    for (const _ of history.dead) tally.add('job dead');
    for (const _ of history.runs) tally.add('schedule run');
    for (const { result } of history.attempts) tally.add(`attempt ${result}`);
  }

  check(): readonly Violation[] {
    if (this.#history.attempts.length === 0) return [{ invariant: 'queue-traffic', message: 'no job was attempted' }];
    return this.#history
      .check({ ...this.#jobOptions, attemptsMax, everyMs, workersLive: this.#workersLive })
      .slice(0, 10);
  }
}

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

class Adder extends BaseActor {
  readonly #history: QueueHistory;
  readonly #jobs: Queue<JobData>;
  readonly #runs: Queue<string>;
  readonly #addsSingleAttempts: boolean;
  #hasSchedule = false;
  #serial = 0;
  #added = 0;

  constructor(name: string, context: Context, history: QueueHistory, addsSingleAttempts: boolean) {
    super(name, context);
    this.#addsSingleAttempts = addsSingleAttempts;
    this.#history = history;
    this.#jobs = queueOf(topic, name, context);
    this.#runs = queueOf(runsTopic, name, context);
  }

  override get acknowledged(): number {
    return this.#added;
  }

  override async run(): Promise<void> {
    await super.run();
    await Promise.all([this.#jobs.close(), this.#runs.close()]);
  }

  async step(): Promise<void> {
    if (!this.isWorking()) return;
    if (!this.#hasSchedule) await this.#runs.schedule('tick', { every: everyMs }, 'tick');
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
    this.#added += 1;
    await this.pause(50);
  }
}

class JobWorker extends BaseActor {
  readonly #queue: Queue<JobData>;

  constructor(name: string, context: Context, history: QueueHistory, options: QueueOptions) {
    super(name, context);
    this.#queue = queueOf(topic, name, context, options);
    work(this.#queue, name, context, history, async () => {
      const { random } = this;
      await this.pause(random.chance(0.02) ? random.between(1_000, 5_000) : random.between(0, 20));
      if (random.chance(0.2)) throw random.chance(0.15) ? new RejectJobError('rejected') : new Error('failed');
    });
  }

  override kill(): void {
    super.kill();
    void this.#queue.close(0);
  }

  override async run(): Promise<void> {
    await super.run();
    await this.#queue.close(100);
  }

  step(): Promise<void> {
    return this.pause(200);
  }
}

class LastingWorker extends JobWorker {
  override kill(): void {
    this.note('continues beside its replacement');
  }
}
