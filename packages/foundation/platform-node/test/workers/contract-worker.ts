/** The program of the workers in the tests: the tasks of the contract, and one that ends its thread. */
import type { WorkerTask } from '@ottla/base';
import { contractTasks } from '../../../testing/src/contracts/worker-tasks.ts';
import { serveTasks } from '../../src/workers/serve-tasks.ts';

const endThread: WorkerTask<object, object> = { name: 'test.end-thread', run: () => process.exit(3) };

/** Never ends. With `hoards`, it also keeps more and more memory. */
async function endless({ hoards }: { readonly hoards: boolean }): Promise<object> {
  const kept: unknown[] = [];
  for (;;) if (hoards) kept.push(new Array(100_000).fill(0));
}

serveTasks([...contractTasks, endThread], [{ name: 'test.endless', load: async () => endless }]);
