/** An exception in a timer or an event of a client rejects the calls that wait. Vitest fails the run if one escapes. */
import { Admin } from '@ottla/admin';
import { type Compression, CompressionError, type RpcNetwork } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import {
  cluster,
  expectClientError,
  failureOf,
  kept,
  logged,
  online,
  record,
  settle,
  useCluster,
} from './contract-rig.ts';

useCluster();

/** The codecs of a machine whose native modules cannot be loaded until `isInstalled`. */
function withoutModules(isInstalled: () => boolean = () => false) {
  const real = cluster.clientPlatform.compression;
  const load = (): Compression => {
    if (isInstalled()) return real;
    throw new CompressionError('unsupported', 'the module snappy cannot be loaded', { cause: new Error('no binary') });
  };
  const compression: Compression = {
    compress: (...given) => load().compress(...given),
    decompress: (...given) => load().decompress(...given),
  };
  return { ...online(), platform: { ...cluster.clientPlatform, compression } };
}

test('a codec that cannot be loaded rejects the sends, and the producer works after the repair', async () => {
  let isInstalled = false;
  const producer = kept(new Producer({ ...withoutModules(() => isInstalled), compressionType: 'snappy' }));

  const errors = await settle(
    Promise.all(['orders', 'unsent'].map((topic) => failureOf(producer.send({ ...record, topic })))),
  );
  isInstalled = true;
  const { offset } = await settle(producer.send({ ...record, topic: 'unsent' }));

  for (const error of errors) {
    expectClientError(error);
    expect(error).toMatchObject({
      outcome: 'definitelyFailed',
      message: expect.stringContaining('snappy cannot be loaded'),
    });
  }
  expect(offset).toBe(0);
  expect(logged.join()).toContain('client.background.failed');
});

test('a codec that cannot be loaded fails a transaction', async () => {
  const producer = kept(new Producer({ ...withoutModules(), compressionType: 'snappy', transactionalId: 'one' }));

  const error = await settle(failureOf(producer.transaction((transaction) => transaction.send(record))));

  expectClientError(error);
  expect(String(error)).toContain('snappy cannot be loaded');
});

test('a consumer does not take a batch for damaged because its codec cannot be loaded', async () => {
  const writer = kept(new Producer({ ...online(), compressionType: 'snappy' }));
  await settle(writer.send({ topic: 'trimmed', value: 'a'.repeat(1_000) }));
  let isInstalled = false;
  const consumer = kept(new Consumer({ ...withoutModules(() => isInstalled), autoOffsetReset: 'earliest' }));
  consumer.assign([{ topic: 'trimmed', partition: 0 }]);

  const error = await settle(failureOf(consumer.poll('10s')));
  isInstalled = true;

  expect(error).toMatchObject({ code: 'invalidState', message: expect.stringContaining('snappy cannot be loaded') });
  expect(await settle(consumer.poll('10s'))).toHaveLength(1);
});

/** A network whose streams deliver messages that no handler can read. */
function withUnreadableMessages() {
  const { rpc: real } = cluster.clientPlatform;
  const rpc: RpcNetwork = {
    ...real,
    channel: (options) => {
      const channel = real.channel(options);
      return {
        unary: (...given) => channel.unary(...given),
        close: () => channel.close(),
        open: (method, handler, callOptions) =>
          channel.open(method, { ...handler, message: () => handler.message(null as never) }, callOptions),
      };
    },
  };
  return { ...online(), platform: { ...cluster.clientPlatform, rpc } };
}

test('an exception in the handler of a stream rejects a send, and each later poll', async () => {
  const producer = kept(new Producer(withUnreadableMessages()));
  const consumer = kept(new Consumer({ ...withUnreadableMessages(), autoOffsetReset: 'earliest' }));
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  consumer.seek({ topic: 'orders', partition: 0 }, 0);

  const errors = [
    await settle(failureOf(producer.send(record))),
    await settle(failureOf(consumer.poll('1h'))),
    await settle(failureOf(consumer.poll('1h'))),
  ];

  for (const error of errors) expect(error).toMatchObject({ code: 'invalidState', cause: expect.any(TypeError) });
  expect(errors[0]).toMatchObject({ outcome: 'unknown' });
});

test('an exception in a timer rejects the calls in flight of its own client only', async () => {
  const { clientPlatform } = cluster;
  const logger = { ...clientPlatform.logger, warn: () => expect.unreachable('the logger of the platform') };
  // The warning about the missing node comes from a timer, and only the option `logger` has a fallback.
  const broken = kept(
    new Admin({
      bootstrapServers: '127.0.0.1:7',
      retryBackoffMs: '1m',
      retryBackoffMaxMs: '1m',
      platform: { ...clientPlatform, logger },
    }),
  );

  const error = await settle(failureOf(broken.listTopics()));

  expect(error).toMatchObject({ code: 'invalidState', message: expect.stringContaining('the logger of the platform') });
  expect(await settle(kept(new Admin(online())).listTopics())).toHaveLength(3);
});

test('a worker whose codec cannot be loaded uses no attempt of the job', async () => {
  let isInstalled = false;
  const queue = kept(new Queue('packed', { ...withoutModules(() => isInstalled), attempts: 1, keepResults: '1h' }));
  const errors: string[] = [];
  queue.work(({ attempt }) => attempt, { onError: (error) => errors.push(String(error)) });
  await settle(queue.result(await settle(queue.add('plain'))));
  const writer = kept(new Producer({ ...online(), compressionType: 'snappy' }));
  const { partition, offset } = await settle(writer.send({ topic: 'packed', value: `"${'a'.repeat(1_000)}"` }));

  await cluster.clock.advance(12_000);
  isInstalled = true;

  expect(errors[0]).toContain('snappy cannot be loaded');
  expect(await settle(queue.result(`${partition}-${offset}`))).toBe(1);
});
