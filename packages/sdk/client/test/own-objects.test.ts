/** A function of the application may change what it gets. That must not reach a later attempt, or another receiver. */
import { KeyedTopic, serdes } from '@ottla/keys';
import { Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

test('two withdrawals of 70 from 100 do not both succeed if update folds into the first event', async () => {
  const accounts = kept(new KeyedTopic<{ balance: number }>('orders', online()));
  await settle(accounts.append('ada', [{ value: { balance: 0 } }, { value: { balance: 100 } }], { expected: null }));
  const seen: number[] = [];
  const withdraw = () =>
    accounts.update('ada', ([opened, ...later]) => {
      const state = opened!.value;
      for (const { value } of later) state.balance += value.balance;
      seen.push(state.balance);
      return state.balance >= 70 ? [{ value: { balance: -70 } }] : [];
    });

  const results = await settle(Promise.all([withdraw(), withdraw()]));

  expect(seen).toEqual([100, 100, 30]);
  expect(results.filter((result) => result !== undefined)).toHaveLength(1);
});

test('the retry of an update gets the stored bytes, headers and positions', async () => {
  const topic = kept(new KeyedTopic('orders', { ...online(), serde: serdes.bytes }));
  await settle(
    topic.append('bytes', [{ value: Uint8Array.of(1), headers: { h: Uint8Array.of(2) } }], { expected: null }),
  );
  const seen: unknown[] = [];
  const update = () =>
    topic.update('bytes', ([first]) => {
      const { value, headers, position } = first!;
      seen.push([value![0], headers[0]!.value![0], position]);
      value!.fill(9);
      headers[0]!.value!.fill(9);
      Object.assign(first!, { position: 999 });
      return [{ value: Uint8Array.of(3) }];
    });

  await settle(Promise.all([update(), update()]));

  expect(seen).toEqual([seen[0], seen[0], seen[0]]);
});

test('each attempt of a job gets its own data, and each receiver of the result its own value', async () => {
  const options = { ...online(), partitions: 1, keepResults: '1m', backoff: { delay: 0 } } as const;
  const queue = kept(new Queue<number[]>('own', options));
  const heard: unknown[] = [];
  const listen = () =>
    queue.listen((event) => event.type === 'completed' && heard.push((event.result as number[]).splice(0)));
  await settle(Promise.all([listen(), listen()]));
  const id = await settle(queue.add([1], { delay: '1s' }));
  const take = async () => ((await queue.result(id)) as number[]).splice(0);
  queue.work(({ data, attempt }) => {
    data.push(attempt);
    if (attempt === 1) throw new Error('once');
    return data;
  });

  const results = await settle(Promise.all([take(), take()]));

  expect([...results, ...heard]).toEqual(Array.from({ length: 4 }, () => [1, 2]));
});
