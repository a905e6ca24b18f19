/** Serializers that load something first, and that write headers. */
import { ConnectionFailedError, RequestFailedError, type Serializer, serdes, wait } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { Producer } from '../src/index.ts';
import { prepare } from '../src/prepare.ts';
import { VirtualLeader } from './virtual-leader.ts';

/** Each load takes 50 ms, and the first ones fail with these errors. */
async function start(failures: Error[]) {
  const leader = new VirtualLeader(1);
  await leader.listen();
  const { time } = leader.platform;
  const loads = { count: 0, isDone: false };
  const load = async (): Promise<void> => {
    loads.count += 1;
    await wait(time.timers, 50);
    const failure = failures.shift();
    if (failure !== undefined) throw failure;
    loads.isDone = true;
  };
  const valueSerializer: Serializer<{ text: string }> = {
    loadToSerialize: () => (loads.isDone ? undefined : load()),
    serialize: ({ text }, topic) => serdes.string.serialize(loads.isDone ? text : 'too early', topic),
  };
  const options = { bootstrapServers: `n:${leader.port}`, platform: leader.platform, maxBlockMs: 5000 };
  return { leader, time, loads, producer: new Producer({ ...options, valueSerializer }) };
}

const record = (text: string) => ({ topic: 't', value: { text } });
const down = (count: number): Error[] => Array.from({ length: count }, () => new ConnectionFailedError('it is down'));

test('records wait for one load through failures, and keep their order and the values that they had at the call', async () => {
  const { leader, time, loads, producer } = await start(down(2));
  const reused = record('a');

  void producer.send(reused);
  reused.value.text = 'b';
  void producer.sendMany([reused, record('c')]);
  void producer.send(record('d'));
  await time.settle(producer.flush());
  await time.settle(producer.send(record('e')));

  expect(leader.logs[0]).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(loads.count).toBe(3);
  await time.settle(producer.close());
});

test('a load that keeps failing ends at maxBlockMs with its reason, and is not repeated afterwards', async () => {
  const { time, loads, producer } = await start(down(100));

  await expect(time.settle(producer.send(record('a')))).rejects.toMatchObject({
    code: 'timedOut',
    retriable: true,
    message: expect.stringMatching(/maxBlockMs \(5000 ms\): it is down/),
  });

  const { count } = loads;
  await time.advance(10_000);
  expect(loads.count).toBe(count);
  await time.settle(producer.close());
});

test('a refusal rejects the waiting records, and the next record tries again', async () => {
  const { leader, time, producer } = await start([new RequestFailedError('incompatible')]);

  await expect(time.settle(producer.send(record('a')))).rejects.toThrow('incompatible');
  await time.settle(producer.send(record('b')));

  expect(leader.logs[0]).toEqual(['b']);
  await time.settle(producer.close());
});

test('close rejects the records that still wait', async () => {
  const { time, producer } = await start(down(100));
  const sent = producer.send(record('a')).catch((error: unknown) => error);

  await time.settle(producer.close(100));

  expect(await sent).toMatchObject({ code: 'closed', outcome: 'definitelyFailed' });
});

test('serializeWith adds headers, and serialize gets two arguments', () => {
  const keySerializer = { serialize: (...all: unknown[]) => Uint8Array.of(all.length) };
  const valueSerializer: Serializer<string> = {
    serialize: () => null,
    serializeWith: (_value, _topic, { part, headers }) => Uint8Array.of(headers.push({ key: part, value: null })),
  };
  const input = { topic: 't', key: 'k', value: 'v', headers: { own: null } };

  const prepared = prepare(input, 0, { keySerializer, valueSerializer, recordBytesMax: 1000 }).record;

  expect(prepared.key).toEqual(Uint8Array.of(2));
  expect(prepared.headers?.map(({ key }) => key)).toEqual(['own', 'value']);
});
