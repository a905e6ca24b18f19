/** The process of one system's application. It starts runs, works on them, and checks each result. */
import { equal } from 'node:assert/strict';
import { serve } from '../lib/serve.ts';
import { median } from '../lib/statistics.ts';
import { concurrency, type Workflows, workflowsOf } from './workflows.ts';

export interface Load {
  readonly system: keyof typeof workflowsOf;
  readonly port: number;
  readonly workflow: keyof Workflows;
  /** The steps or the children of a run. */
  readonly size: number;
  /** Whether each of `concurrency` callers awaits one run after the other, instead of a single caller. */
  readonly isConcurrent: boolean;
  /** No run begins later than this. */
  readonly durationMs: number;
}

export interface LoadOutcome {
  readonly runsPerSecond: number;
  readonly medianMs: number;
}

let workflows: Workflows | undefined;

serve(async ({ system, port, workflow, size, isConcurrent, durationMs }: Load): Promise<LoadOutcome> => {
  workflows ??= await workflowsOf[system](port);
  const run = workflows[workflow];
  const timesMs: number[] = [];
  const beganMs = performance.now();
  const call = async (): Promise<void> => {
    for (let startMs = beganMs; startMs < beganMs + durationMs; startMs = performance.now()) {
      equal((await run(size))?.count, size);
      timesMs.push(performance.now() - startMs);
    }
  };
  await Promise.all(Array.from({ length: isConcurrent ? concurrency : 1 }, call));
  return { runsPerSecond: (1_000 * timesMs.length) / (performance.now() - beganMs), medianMs: median(timesMs) };
});
