/** A queue on three nodes, while nodes and workers are killed and frozen. The rules are those of the simulator. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Queue } from '@ottla/queue';
import { type Attempt, type JobData, QueueHistory } from '@ottla/simulator';
import { expect } from 'vitest';
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { endWithUs } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';

type WorkerEvent = Pick<Attempt, 'data' | 'key' | 'offset' | 'attempt'> & {
  readonly event: string;
  readonly id: string;
  readonly atMs: number;
};

const everyMs = 1_000;
/** Longer than the locks of `worker.ts`. */
const frozenMs = 8_000;

class WorkerProcess {
  readonly #child: ChildProcess;
  readonly #attempts = new Map<string, Attempt>();
  readonly #ended: Promise<unknown>;

  constructor(bootstrap: string, history: QueueHistory) {
    const program = [compiled(new URL('worker.ts', import.meta.url)), bootstrap];
    const child = spawn(process.execPath, program, { cwd: root, stdio: ['pipe', 'pipe', 'inherit'] });
    endWithUs(child);
    this.#child = child;
    this.#ended = once(child, 'close');
    createInterface({ input: child.stdout }).on('line', (line) => this.#note(JSON.parse(line) as WorkerEvent, history));
  }

  get attempts(): number {
    return this.#attempts.size;
  }

  /** The process cannot report the acceptances that were not confirmed any more. */
  async kill(): Promise<void> {
    const killedMs = Date.now();
    this.#child.kill('SIGKILL');
    await this.#ended;
    for (const one of this.#attempts.values()) {
      if (one.result === 'returned' && killedMs - one.endedMs < 15_000) one.result = 'doubtful';
      one.endedMs = Math.min(one.endedMs, Math.max(killedMs, one.beganMs));
    }
  }

  /** A frozen handler does nothing, so its attempt ends here. It learns that from its signal when it runs again. */
  async freeze(ms: number): Promise<void> {
    this.#child.kill('SIGSTOP');
    const frozenMs = Date.now();
    await sleep(ms);
    for (const one of this.#attempts.values()) one.endedMs = Math.min(one.endedMs, Math.max(frozenMs, one.beganMs));
    this.#child.kill('SIGCONT');
  }

  async stop(): Promise<void> {
    this.#child.stdin?.end();
    await this.#ended;
  }

  #note({ event, id, atMs, ...job }: WorkerEvent, history: QueueHistory): void {
    const name = `${id} ${job.attempt}`;
    const one = this.#attempts.get(name);
    if (event === 'began') {
      const begun: Attempt = {
        ...job,
        worker: String(this.#child.pid),
        beganMs: atMs,
        endedMs: Infinity,
        result: 'running',
      };
      this.#attempts.set(name, begun);
      history.attempts.push(begun);
    } else if (event === 'doubted' && one?.result === 'returned') one.result = 'doubtful';
    else if (event !== 'doubted' && one?.result === 'running')
      Object.assign(one, { endedMs: Math.min(one.endedMs, atMs), result: event });
  }
}

test('jobs and a schedule keep their rules while nodes and workers are killed and frozen', async ({ startCluster }) => {
  const cluster = await startCluster();
  const bootstrapServers = cluster.bootstrap();
  const history = new QueueHistory();
  const jobs = new Queue<JobData>('jobs', { bootstrapServers, partitions: 3 });
  const letters = new Queue<JobData>('dlq.jobs', { bootstrapServers, deadLetterTopic: false });
  const runs = new Queue<null>('runs', { bootstrapServers, deadLetterTopic: false });
  try {
    await runs.schedule('tick', { every: everyMs }, null);
    await jobs.addMany([]);
    const workers = [0, 1, 2].map(() => new WorkerProcess(bootstrapServers, history));
    const state = { isOver: false };
    const adding = addJobs(jobs, history, state);
    await until('all workers have jobs', () => workers.every(({ attempts }) => attempts > 0));
    for (let round = 0; round < sized(6, 1); round += 1) {
      await workers.shift()?.kill();
      workers.push(new WorkerProcess(bootstrapServers, history));
      await Promise.all([disturb(cluster, round), workers[0]?.freeze(frozenMs)]);
    }
    state.isOver = true;
    await adding;
    const healedMs = Date.now();
    await untilEmpty(jobs);
    await Promise.all(workers.map((worker) => worker.stop()));
    letters.work(({ data }) => history.dead.add(data.name));
    runs.work(({ id, headers }) =>
      history.runs.set(id, {
        plannedMs: Number(headers['ottla-planned-at']),
        missed: Number(headers['ottla-missed-runs']),
      }),
    );
    await until('the schedule still runs', () => history.hasRunSince(healedMs));
    await runs.unschedule('tick');
    await Promise.all([untilEmpty(letters), untilEmpty(runs)]);
    console.log(
      `${history.added.size} jobs, ${history.attempts.length} attempts, ${history.dead.size} dead, ${history.runs.size} runs`,
    );
    console.log(await cluster.mustCli('queue', 'list'));
    history.attempts.sort((one, other) => one.beganMs - other.beganMs);
    expect(history.check({ attemptsMax: 4, everyMs }).slice(0, 20)).toEqual([]);
  } finally {
    await Promise.all([jobs, letters, runs].map((queue) => queue.close(0)));
  }
});

/** Each node in turn is frozen or killed, for longer than its session. */
async function disturb(cluster: RealCluster, round: number): Promise<void> {
  const member = cluster.members[round % cluster.members.length]!;
  if (round % 2 === 0) {
    const resume = cluster.pause(member);
    await sleep(10_000);
    resume();
  } else {
    await cluster.kill(member);
    await sleep(10_000);
    await cluster.start(member);
  }
  await sleep(2_000);
}

async function addJobs(
  queue: Queue<JobData>,
  history: QueueHistory,
  state: { readonly isOver: boolean },
): Promise<void> {
  for (let serial = 0; !state.isOver;) {
    const batch = Array.from({ length: 4 }, () => {
      serial += 1;
      const at = serial % 9 === 0 ? Date.now() + (serial % 2_000) : undefined;
      return {
        data: { name: String(serial), dueMs: at ?? 0 },
        at,
        key: serial % 2 === 0 ? `key ${serial % 46}` : undefined,
      };
    });
    await queue.addMany(batch);
    for (const { data } of batch) history.added.add(data.name);
    await sleep(100);
  }
}

function untilEmpty(queue: Pick<Queue, 'name' | 'describe'>): Promise<unknown> {
  return until(`queue ${queue.name} is empty`, async () => {
    const described = await queue.describe().catch(() => undefined);
    return (
      described?.partitions.every(
        (one) => one.error === undefined && one.ready + one.active + one.delayed + one.blocked + one.dying === 0,
      ) === true
    );
  });
}
