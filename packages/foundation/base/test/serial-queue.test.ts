import { expect, test } from 'vitest';
import { SerialQueues } from '../src/index.ts';

test('tasks of one key run in order, also after a failure, and other keys do not wait', async () => {
  const queues = new SerialQueues<string>();
  let fail: (error: Error) => void = () => undefined;
  const begun: string[] = [];

  const first = queues.run('a', () => new Promise((_resolve, reject) => (fail = reject)));
  const second = queues.run('a', async () => begun.push('a'));
  await queues.run('b', async () => begun.push('b'));

  expect([begun, [...queues.keys()]]).toEqual([['b'], ['a']]);

  fail(new Error('failed'));
  await expect(first).rejects.toThrow('failed');
  await second;

  expect([begun, queues.has('a')]).toEqual([['b', 'a'], false]);
});
