/** Each size option takes text, and stays a number for programs that read it. */
import { Admin, type MirrorOptions, type MirrorStatus, type MoveOptions } from '@ottla/admin';
import { type ByteLimits, Consumer, type ConsumerOptions, resolveConsumerOptions } from '@ottla/consumer';
import { type ProducerOptions, resolveProducerOptions } from '@ottla/producer';
import { Streams, type StreamsOptions } from '@ottla/streams';
import { expect, expectTypeOf, test } from 'vitest';
import { resolveStreamsOptions } from '../../streams/src/options.ts';
import { type ConnectOptions, connect, type Duration } from '../src/index.ts';
import { failureOf, kept, online, settle, topologyOf, useCluster } from './contract-rig.ts';

useCluster();

const { bufferMemory: twoMegabytes } = resolveProducerOptions({ bufferMemory: '2MB' });

test.each([
  'fetchMinBytes',
  'fetchMaxBytes',
  'maxPartitionFetchBytes',
  'maxPollBytes',
  'prefetchBytes',
  'maxDecompressedBatchBytes',
] as const)("a consumer's %s can be text", (name) => {
  expect(resolveConsumerOptions({ [name]: '2MB' })[name]).toBe(twoMegabytes);
  expect(() => resolveConsumerOptions({ [name]: '2s' })).toThrow(new RegExp(`${name} is .*2s.*'6MB'`));
});

test('setByteLimits takes text within the bounds of the option', () => {
  const consumer = kept(new Consumer({ ...online(), fetchMinBytes: '0KB' }));

  consumer.setByteLimits({ fetchMaxBytes: '2MB', maxPollBytes: Infinity });

  expect(() => consumer.setByteLimits({ fetchMaxBytes: '1TB' })).toThrow(/fetchMaxBytes is .*1TB/);
});

test('batchSize can be text, also for the transactions of a client', async () => {
  const client = kept(await settle(connect({ ...online(), env: {}, transactions: { batchSize: '16KB' } })));

  await settle(client.transaction((transaction) => transaction.send({ topic: 'sized', value: 'a' })));

  expect(resolveProducerOptions({ batchSize: '2MB' }).batchSize).toBe(twoMegabytes);
});

test('the sizes of a stream application can be text', () => {
  const options = { ...online(), applicationId: 'app', cacheBytes: '4GiB', maxDecompressedBatchBytes: '2MB' };

  kept(new Streams(topologyOf('sized'), options));
  const { cacheBytes, reader } = resolveStreamsOptions(options);

  expect([cacheBytes, reader.maxDecompressedBatchBytes]).toEqual([2 ** 32, twoMegabytes]);
});

test('the rates of moves and mirrors can be text', async () => {
  const { moves, mirrors } = kept(new Admin(online()));

  const done = await settle(moves.run({ kind: 'rebalance' }, { throttleBytesPerSecond: '50MB' }));
  const update = async () => String(await settle(failureOf(mirrors.update('missing', { bytesPerSecond: '50MB' }))));

  expect(done).toEqual({ moved: 0 });
  // The node loads its code for mirrors in real time, so the first call can reach its virtual timeout.
  await expect.poll(update).toContain('missing');
});

test('the types of options have numbers unless a program asks for text', () => {
  type Bytes = number | undefined;

  expectTypeOf<ProducerOptions<string, string, Duration>['batchSize']>().toExtend<Bytes>();
  expectTypeOf<ConsumerOptions<string, string, Duration>['fetchMaxBytes']>().toExtend<Bytes>();
  expectTypeOf<ByteLimits['prefetchBytes']>().toExtend<Bytes>();
  expectTypeOf<StreamsOptions<Duration>['cacheBytes']>().toExtend<Bytes>();
  expectTypeOf<NonNullable<ConnectOptions['transactions']>['batchSize']>().toExtend<Bytes>();
  expectTypeOf<MirrorOptions<Duration>['bytesPerSecond']>().toExtend<Bytes>();
  expectTypeOf<MirrorStatus['options']['bytesPerSecond']>().toExtend<Bytes>();
  expectTypeOf<MoveOptions['throttleBytesPerSecond']>().toExtend<Bytes>();
});

test('a quota of bytes can be text, and one of requests cannot', async () => {
  const admin = kept(new Admin(online()));

  await settle(admin.alterQuota({ user: 'ada' }, [{ name: 'producer_byte_rate', value: '2MB' }]));
  const error = await settle(failureOf(admin.alterQuota({ user: 'ada' }, [{ name: 'request_rate', value: '2MB' }])));

  expect((await settle(admin.listQuotas()))[0]?.limits).toEqual(new Map([['producer_byte_rate', twoMegabytes]]));
  expect(String(error)).toContain('it must be a number');
});
