/** Jobs with steps, while their worker processes are killed, and frozen beyond their locks. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StepQueue } from '@ottla/queue';
import { expect } from 'vitest';
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import { endWithUs } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';
import type { StepEvent } from './step-worker.ts';

/** Longer than the locks of `step-worker.ts`. */
const frozenMs = 6_000;

test('no run is lost, no stored step runs again and no child is added twice while workers are killed and frozen', async ({
  startNode,
  folder,
}) => {
  const bootstrapServers = (await startNode()).bootstrap();
  const file = join(folder, 'events');
  writeFileSync(file, '');
  await using runs = new StepQueue<number>('runs', { bootstrapServers, keep: { completed: '1h' } });
  const startWorker = (): ChildProcess => {
    const program = [compiled(new URL('step-worker.ts', import.meta.url)), bootstrapServers, file];
    const child = spawn(process.execPath, program, { cwd: root, stdio: ['pipe', 'inherit', 'inherit'] });
    endWithUs(child);
    return child;
  };
  const workers = [startWorker(), startWorker(), startWorker()];
  const state = { isOver: false };
  const adding = addRuns(runs, state);
  try {
    for (let round = 0; round < sized(6, 1); round += 1) {
      await until('all workers run steps', () => {
        const pids = new Set(eventsIn(file).map(({ pid }) => pid));
        return workers.every(({ pid = 0 }) => pids.has(pid));
      });
      const [killed, frozen] = workers;
      killed?.kill('SIGKILL');
      workers.shift();
      workers.push(startWorker());
      frozen?.stdin?.write('freeze\n');
      await until('a worker is frozen', () => readFileSync(`/proc/${frozen?.pid}/stat`, 'utf8').includes(') T '));
      await sleep(frozenMs);
      frozen?.kill('SIGCONT');
      await sleep(1_000);
    }
    state.isOver = true;
    // A job that has missed its signal checks only after an hour.
    const results = await Promise.all((await adding).map((id) => runs.result(id, { timeout: '2m' })));

    const { steps, repeats, children, problems } = review(eventsIn(file));
    console.log(`${results.length} runs, ${steps} steps, ${repeats} repeated before their result was stored`);
    expect(results).toEqual(results.map((_, run) => [run, `child a of ${run}`, `child b of ${run}`]));
    expect(problems.slice(0, 20)).toEqual([]);
    expect({ steps, children }).toEqual({ steps: 4 * results.length, children: 2 * results.length });
    expect(repeats, 'the faults have interrupted steps').toBeGreaterThan(0);
  } finally {
    state.isOver = true;
    await Promise.all(workers.filter((worker) => worker.kill('SIGKILL')).map((worker) => once(worker, 'close')));
  }
});

/** Each run gets its signal up to 1.5 s after it was added, so before or after it has begun to wait. Resolves with the ids. */
async function addRuns(runs: StepQueue<number>, state: { readonly isOver: boolean }): Promise<string[]> {
  const begun: Promise<string>[] = [];
  const begin = async (run: number): Promise<string> => {
    const id = await runs.add(run);
    await sleep((run * 379) % 1_500);
    await runs.signal(id, 'go', run);
    return id;
  };
  while (!state.isOver) {
    begun.push(begin(begun.length));
    await sleep(50);
  }
  return Promise.all(begun);
}

function eventsIn(file: string): StepEvent[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as StepEvent);
}

function review(
  events: readonly StepEvent[],
): Record<'steps' | 'repeats' | 'children', number> & { problems: string[] } {
  const stored = new Map<string, string>();
  const children = new Map<string, string>();
  const problems: string[] = [];
  let executions = 0;
  for (const { event, name, token } of events) {
    if (event === 'ran') {
      executions += 1;
      if (stored.has(name)) problems.push(`step ${name} has run after it was stored`);
      continue;
    }
    const tokens = event === 'got' ? stored : children;
    if ((tokens.get(name) ?? token) !== token)
      problems.push(event === 'got' ? `step ${name} has two results` : `${name} was added twice`);
    tokens.set(name, token);
  }
  return { steps: stored.size, repeats: executions - stored.size, children: children.size, problems };
}
