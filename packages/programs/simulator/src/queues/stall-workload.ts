/** A queue with `maxStalls` and `maxActive`. Its jobs save checkpoints, and some of them crash their workers. */
import { messageOf, type RpcNetwork } from '@ottla/base';
import { type Job, type Queue, type QueueOptions, RejectJobError } from '@ottla/queue';
import { queuesService, type WorkRequest, WorkVerdict } from '@ottla/rpc';
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { changedChannels } from '../plants/rewrite-calls.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { clientOptionsOf, drain, queueOf } from './queue-clients.ts';
import { type JobStart, maxActive, maxStalls, partitions, StallHistory } from './stall-history.ts';
import { QueueWorkload } from './workload.ts';

const topic = 'imports';
const options: QueueOptions = {
  maxStalls,
  maxActive,
  attempts: 3,
  backoff: { delay: 50 },
  lockDuration: 2_000,
  deadLetterTopic: false,
};

/** The data of a job. */
type Kind = 'plain' | 'crashing';

export class StallWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([[topic, partitions]]);
  readonly #history = new StallHistory();
  #finalReads = 0;

  /** Overrides the drawn configuration with a longer run: about four locks must expire in turn before a job exceeds `maxStalls`. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    return { ...new QueueWorkload({ orderByKey: true }).swarm(drawn), safetyMs: drawn.safetyMs + 14_000 };
  }

  /** Starts one client that adds jobs, and three workers. */
  start(clients: Clients): void {
    clients.add(1, 'adder', (name, context) => new Adder(name, context));
    clients.add(3, 'worker', (name, context) => new CrashingWorker(name, context, this.#history));
  }

  /** Finishes the remaining jobs with a worker that never crashes. The first call also counts the starts and stalls for the report. */
  async readAll(context: Context): Promise<void> {
    const history = this.#history;
    this.#finalReads += 1;
    await drain(
      new WorkerProcess(`drainer-${this.#finalReads}`, context, history, () => Promise.resolve()).queue,
      context,
    );
    if (this.#finalReads > 1) return;
    for (const { hasCrashed } of history.starts) context.history.tally.add(hasCrashed ? 'job stalled' : 'job started');
    for (const _ of history.deaths) context.history.tally.add('job dead of stalls');
  }

  /** Returns the first ten violations of the rules in `stall-history.ts`. A simulation without any attempt fails too. */
  check(): readonly Violation[] {
    if (this.#history.starts.length === 0) return [{ invariant: 'queue-traffic', message: 'no job was attempted' }];
    return this.#history.check().slice(0, 10);
  }
}

/** A worker from its start to its crash. */
class WorkerProcess {
  readonly queue: Queue<Kind>;
  hasCrashed = false;
  readonly #context: Context;
  readonly #history: StallHistory;
  readonly #running = new Set<JobStart>();

  constructor(
    name: string,
    context: Context,
    history: StallHistory,
    handle: (job: Job<Kind>, start: JobStart) => Promise<void>,
  ) {
    this.#context = context;
    this.#history = history;
    // Each process needs its own random numbers, because its worker id is one of them.
    const { platform } = clientOptionsOf(name, `process of ${context.clock.monotonicMs()}`, context);
    const rpc = filteringRequests(platform.rpc, (one) => this.#observeRequest(one));
    this.queue = queueOf(topic, name, context, { ...options, platform: { ...platform, rpc } });
    const onError = (error: unknown, job: Job<Kind> | undefined): void => {
      context.timeline.note(name, `${job?.id ?? 'problem'}: ${messageOf(error)}`);
      if (job !== undefined && error instanceof RejectJobError) history.deaths.set(job.id, job.stalls);
    };
    this.queue.work((job) => this.#run(job, handle), { concurrency: 5, onError });
  }

  /** No further message of the worker leaves the process. */
  crash(): void {
    this.hasCrashed = true;
    for (const start of this.#running) {
      start.hasCrashed = true;
      this.#end(start);
    }
    void this.queue.close(0);
  }

  async #run(job: Job<Kind>, handle: (job: Job<Kind>, start: JobStart) => Promise<void>): Promise<void> {
    if (this.hasCrashed) return;
    const { id, partition, attempt, stalls } = job;
    const checkpoint = Number(job.checkpoint ?? 0);
    const start: JobStart = {
      id,
      partition,
      attempt,
      stalls,
      checkpoint,
      announced: this.#history.announcements.get(id) ?? 0,
      beganMs: this.#context.clock.monotonicMs(),
      endedMs: Infinity,
      hasCrashed: false,
      savedCheckpoint: checkpoint,
    };
    this.#history.starts.push(start);
    this.#running.add(start);
    this.#context.timeline.note('jobs', `attempt ${attempt} of ${id}, after ${stalls} stalls`);
    job.signal.addEventListener('abort', () => this.#end(start));
    await handle(job, start).finally(() => this.#end(start));
  }

  #end(start: JobStart): void {
    if (this.#running.delete(start)) start.endedMs = this.#context.clock.monotonicMs();
  }

  /** Counts how often the worker tells the broker that it begins each job. Returns false after a crash, which drops the request. */
  #observeRequest({ outcomes }: WorkRequest): boolean {
    if (this.hasCrashed) return false;
    const { announcements } = this.#history;
    for (const { verdict, partition, startOffset, endOffset } of outcomes)
      for (let offset = startOffset; offset < endOffset && verdict === WorkVerdict.begin; offset += 1)
        announcements.set(`${partition}-${offset}`, (announcements.get(`${partition}-${offset}`) ?? 0) + 1);
    return true;
  }
}

/** Drops the requests of workers that do not pass the test. */
function filteringRequests(rpc: RpcNetwork, passes: (request: WorkRequest) => boolean): RpcNetwork {
  return changedChannels(rpc, (real) => ({
    open: (method, handler, call) => {
      const stream = real.open(method, handler, call);
      if (method.path !== queuesService.work.path) return stream;
      const write = stream.write.bind(stream);
      stream.write = (request) => !passes(request as WorkRequest) || write(request);
      return stream;
    },
  }));
}

/** Starts a new process after each crash. */
class CrashingWorker extends BaseActor {
  readonly #history: StallHistory;
  #process: WorkerProcess;

  constructor(name: string, context: Context, history: StallHistory) {
    super(name, context);
    this.#history = history;
    this.#process = this.#start();
  }

  override kill(): void {
    super.kill();
    this.#process.crash();
  }

  override async run(): Promise<void> {
    await super.run();
    await this.#process.queue.close(100);
  }

  step(): Promise<void> {
    if (this.#process.hasCrashed) this.#process = this.#start();
    return this.pause(200);
  }

  #start(): WorkerProcess {
    const { random } = this;
    const started: WorkerProcess = new WorkerProcess(this.name, this.context, this.#history, async (job, start) => {
      // A crashing job gets stuck at its first step, because a new checkpoint resets the stalls.
      const checkpoint = job.data === 'crashing' ? 1 : start.checkpoint + 1;
      await job.saveCheckpoint(checkpoint);
      start.savedCheckpoint = checkpoint;
      await this.pause(
        job.data === 'plain' && random.chance(0.2) ? random.between(1_000, 4_000) : random.between(0, 150),
      );
      if (job.data === 'crashing' && this.isWorking()) started.crash();
      if (random.chance(0.1)) throw new Error('failed');
    });
    return started;
  }
}

class Adder extends BaseActor {
  readonly #queue: Queue<Kind> = queueOf(topic, this.name, this.context, options);
  override acknowledged = 0;

  override async run(): Promise<void> {
    await super.run();
    await this.#queue.close();
  }

  async step(): Promise<void> {
    if (!this.isWorking()) return;
    const kinds = Array.from({ length: 3 }, (): Kind => (this.random.chance(0.06) ? 'crashing' : 'plain'));
    await this.#queue.addMany(kinds.map((data) => ({ data })));
    this.acknowledged += 1;
    await this.pause(150);
  }
}
