import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { startCluster } from '@ottla/node';
import { expect, test } from 'vitest';
import { confirmedReadsKey, KeyedTopic } from '../src/index.ts';

test('a confirmed read does not come from a leader that is cut off, while a plain one does', async () => {
  await using cluster = await startCluster({ brokers: 3, clock: 'virtual' });
  const { clock, grpcBootstrap, clientPlatform } = cluster;
  const connection = { bootstrapServers: grpcBootstrap, platform: clientPlatform, logger: silentLogger };
  const admin = new Admin(connection);
  const plain = new KeyedTopic('keys', connection);
  const confirmed = new KeyedTopic('keys', { ...connection, ...{ [confirmedReadsKey]: true } });
  const topic = { name: 'keys', partitions: 1, replicationFactor: 3, configs: { 'key.index.enable': 'true' } };
  await clock.settle(admin.createTopics([topic]));
  await clock.settle(plain.append('a', [{ value: 'first' }], { expected: null }));
  await clock.settle(confirmed.last('a'));
  const [described] = await clock.settle(admin.describeTopics(['keys']));
  const leaderId = described?.partitions[0]?.leaderId;

  cluster.partition([Number(leaderId) - 1]);
  let hasResponded = false;
  const reading = confirmed.last('a').finally(() => (hasResponded = true));
  expect(await clock.settle(plain.last('a'))).toMatchObject({ value: 'first' });
  await clock.advance(500);

  expect(hasResponded).toBe(false);
  expect(await clock.settle(reading)).toMatchObject({ value: 'first' });
  await clock.settle(Promise.all([admin, plain, confirmed].map((client) => client.close(0))));
});
