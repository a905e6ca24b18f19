import { expect, test } from 'vitest';
import { workerTaskBytesWaitingMax } from '../../src/limits.ts';
import type { WorkerTask } from '../../src/ports/worker-pool.ts';
import { TaskQueue } from '../../src/workers/task-queue.ts';

interface Bytes {
  readonly bytes: Uint8Array;
}
const task: WorkerTask<Bytes, Bytes> = { name: 'same', run: (input) => input };
const nothing = (): void => undefined;

test('tasks wait for a worker until their inputs reach the limit in bytes; the next one is refused', async () => {
  const queue = new TaskQueue();
  // The same memory counts each time, because each task keeps its input.
  const bytes = new Uint8Array(workerTaskBytesWaitingMax / 2);
  const add = (): Promise<unknown> => queue.add(task, { bytes }, nothing);
  add().catch(nothing);
  add().catch(nothing);

  await expect(add()).rejects.toMatchObject({ code: 'overloaded' });
  queue.next();
  const added = add();
  queue.close();

  await expect(added).rejects.toMatchObject({ code: 'closed' });
});

test('a task above the limit waits if no other one does', async () => {
  const queue = new TaskQueue();
  const added = queue.add(task, { bytes: new Uint8Array(workerTaskBytesWaitingMax + 1) }, nothing);

  expect(queue.next()?.task.name).toBe('same');
  expect(queue.first).toBeUndefined();
  await expect(Promise.race([added, Promise.resolve('waits')])).resolves.toBe('waits');
});
