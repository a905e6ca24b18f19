/** The offsets of a group stay while a stream application or a connector owns it. */
import { Admin } from '@ottla/admin';
import { Coordination } from '@ottla/coordination';
import { expect, test } from 'vitest';
import { startCluster } from '../src/index.ts';

const settings = {
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 1000,
  'offsets.topic.num.partitions': 1,
};

test('offsets stay while their owner exists, and expire one retention time after it', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual', settings });
  const { clock } = cluster;
  const options = { bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform };
  const admin = new Admin(options);
  const keys = new Coordination(options);
  const groupsAfter = async (delayMs: number): Promise<string[]> => {
    await clock.advance(delayMs);
    return (await clock.settle(admin.listGroups())).groups.map(({ groupId }) => groupId).sort();
  };
  const owners = [
    { kind: 'streams', name: 'totals' },
    { kind: 'connector', name: 'connect/hook' },
    { kind: 'connector', name: 'connect/renamed' },
    { kind: 'connector', name: 'connect/renamed', groupId: 'custom' },
  ] as const;
  const stored = {
    '/connect/connect/configs/a%2Fb': JSON.stringify({ kind: 'sink', config: {} }),
    '/connect/connect/configs/c': JSON.stringify({ kind: 'sink', config: { 'consumer.override.group.id': 'stored' } }),
    '/connect/connect/configs/foreign': 'no JSON',
  };
  const owned = ['connect-a/b', 'connect-hook', 'custom', 'stored', 'totals'];
  await clock.settle(admin.createTopics([{ name: 'orders' }]));
  for (const owner of owners)
    await clock.settle(admin.uses.declare({ ...owner, topics: [{ topic: 'orders', role: 'reads' }] }));
  for (const [path, value] of Object.entries(stored)) await clock.settle(keys.put(path, value));
  for (const group of [...owned, 'abandoned', 'connect-renamed'])
    await clock.settle(admin.setGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 0 }]));

  const withOwners = await groupsAfter(65_000);
  for (const owner of owners) await clock.settle(admin.uses.withdraw(owner));
  for (const path of Object.keys(stored)) await clock.settle(keys.delete(path));
  const withoutOwners = [await groupsAfter(50_000), await groupsAfter(15_000)];

  await clock.settle(Promise.all([admin.close(), keys.close()]));
  expect([withOwners, ...withoutOwners]).toEqual([owned, owned, []]);
});
