/**
 * A worker for jobs with steps as a process: `step-worker.ts BOOTSTRAP FILE`. All workers append their events to that file, which gives them
 * one order. After a line on its input, the process freezes itself in its next step.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@ottla/client';
import type { StepJob } from '@ottla/queue';

export interface StepEvent {
  /** `ran`: the function of a step has begun. `got`: a handler has got its result. `child`: a child has begun. */
  readonly event: 'ran' | 'got' | 'child';
  readonly name: string;
  /** Unique for each execution of a step. For a child: the id of its job. */
  readonly token: string;
  readonly pid: number;
}

const [bootstrapServers = '', file = ''] = process.argv.slice(2);
let isToFreeze = false;

function tell(event: StepEvent['event'], name: string, token: string): void {
  appendFileSync(file, `${JSON.stringify({ event, name, token, pid: process.pid })}\n`);
}

async function step(job: StepJob<number>, name: string): Promise<void> {
  const stored = await job.step(name, async () => {
    const token = randomUUID();
    tell('ran', `${name} of ${job.data}`, token);
    if (isToFreeze) process.kill(process.pid, 'SIGSTOP');
    isToFreeze = false;
    await sleep(job.data % 200);
    return token;
  });
  tell('got', `${name} of ${job.data}`, stored);
}

async function work(): Promise<void> {
  const client = await connect({ bootstrapServers });
  const options = { lockDuration: '2s', maxStalls: 25, keep: { completed: '1h' } } as const;
  const runs = await client.queue<number>('runs', { ...options, steps: true });
  const children = await client.queue<string>('children', options);
  const settings = { concurrency: 20, onError: () => undefined, onStalled: () => undefined };
  children.work(({ id, data }) => {
    tell('child', data, id);
    return data;
  }, settings);
  runs.work(async (job) => {
    await step(job, 'first');
    await step(job, 'second');
    await job.sleep('nap', 200);
    const signal = await job.waitFor('go');
    const jobs = ['a', 'b'].map((child) => ({ data: `child ${child} of ${job.data}` }));
    const outcomes = await job.children('children', children, jobs);
    await Promise.all([step(job, 'left'), step(job, 'right')]);
    return [signal.value, ...outcomes];
  }, settings);
}

process.stdin.on('data', () => (isToFreeze = true)).once('end', () => process.exit());
void work();
