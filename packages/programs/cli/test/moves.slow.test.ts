/** Replicas of partitions with records are moved, as an operator does it. */
import { Admin, type PartitionDescription } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { leaveThrottle } from './interrupted-move.ts';
import { ottla } from './typed.ts';

const values = Array.from({ length: 300 }, (_, index) => `value ${index}`);

let cluster: Cluster;
let admin: Admin;
let server: string;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 4 });
  // The last node stops during the tests.
  server = cluster.nodes[0]?.grpcBootstrap ?? '';
  process.env['OTTLA_BOOTSTRAP_SERVER'] = server;
  admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([{ name: 'orders', partitions: 4, replicationFactor: 1 }]);
  const producer = new Producer({ bootstrapServers: server });
  await producer.sendMany(values.map((value, index) => ({ topic: 'orders', partition: index % 4, value })));
  await producer.close();
}, 120_000);

afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

async function partitions(): Promise<readonly PartitionDescription[]> {
  const [topic] = await admin.describeTopics(['orders'], { sizes: false });
  return topic?.partitions ?? [];
}

async function readAll(): Promise<readonly (string | null)[]> {
  const consumer = new Consumer({
    bootstrapServers: server,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.string,
  });
  consumer.assign([0, 1, 2, 3].map((partition) => ({ topic: 'orders', partition })));
  const read: (string | null)[] = [];
  while (read.length < values.length) for (const record of await consumer.poll(1000)) read.push(record.value);
  await consumer.close();
  return read;
}

/** The values that are set for the throttle of replication: the rates of all brokers, and the replicas of the topic. */
async function throttle(topicName = 'orders'): Promise<readonly (string | undefined)[]> {
  const brokers = await admin.describeConfigs({ type: 'broker', name: '' });
  const topic = await admin.describeConfigs({ type: 'topic', name: topicName });
  return [...brokers, ...topic]
    .filter(({ name, source }) => name.includes('throttled') && source !== 'default')
    .map(({ name, value }) => `${name}=${value}`);
}

test('a topic with one replica gets three with a throttle, which ends when each has all records', async () => {
  const own = { name: 'leader.replication.throttled.rate', operation: 'set', value: '5000000' } as const;
  await admin.alterConfigs({ type: 'broker', name: '' }, [own]);
  const min = ['--config', 'min.insync.replicas=2'];
  const altered = await ottla('topic', 'alter', 'orders', '--replication-factor', '3', ...min, '--throttle', '10MiB');

  expect(await throttle()).toEqual(['leader.replication.throttled.rate=5000000']);
  expect(altered).toMatchObject({ code: 0, out: 'altered topic orders\n' });
  for (const { replicaIds, inSyncReplicaIds } of await partitions()) {
    expect(replicaIds).toHaveLength(3);
    expect([...inSyncReplicaIds].sort()).toEqual([...replicaIds].sort());
  }
}, 60_000);

test('a misspelled topic is an error at once', async () => {
  const misspelled = await ottla('topic', 'alter', 'ordres', '--replication-factor', '3');

  expect(misspelled).toMatchObject({ code: 1, out: '' });
  expect(misspelled.err.trim().split('\n')).toEqual([expect.stringContaining('There is no topic ordres')]);
}, 30_000);

test('a repeated command restores the settings from before the one that was interrupted', async () => {
  const coordination = new Coordination({ bootstrapServers: server });
  await leaveThrottle(admin, 'orders', 2);
  const whileThrottled = await throttle();
  const repeated = await ottla('cluster', 'rebalance', '--execute', '--throttle', '10MiB');

  expect(whileThrottled).toHaveLength(4);
  expect(repeated.code).toBe(0);
  expect(await throttle()).toEqual(['leader.replication.throttled.rate=5000000']);
  expect(await coordination.count('/ottla/')).toBe(0);
  await coordination.close();
}, 60_000);

test('a rebalance gives a new broker its share of a topic, and reports "evenly" only with the leaders elected', async () => {
  const cordon = { type: 'broker', name: '4' } as const;
  await admin.alterConfigs(cordon, [{ name: 'cordoned.log.dirs', operation: 'set', value: '*' }]);
  await admin.createTopics([
    { name: 'idle', partitions: 24 },
    { name: 'busy', partitions: 12 },
  ]);
  await admin.alterConfigs(cordon, [{ name: 'cordoned.log.dirs', operation: 'delete' }]);

  const moved = await ottla('cluster', 'rebalance', '--execute');
  const [busy] = await admin.describeTopics(['busy'], { sizes: false });
  // The first replicas stay evenly distributed, but two of them do not lead.
  const lists = busy?.partitions ?? [];
  const [one, other] = lists.flatMap((first) =>
    lists
      .filter(({ leaderId, replicaIds }) => leaderId !== first.leaderId && replicaIds.includes(first.leaderId))
      .filter(({ leaderId }) => first.replicaIds.includes(leaderId))
      .flatMap((second) => [first, second]),
  ) as [PartitionDescription, PartitionDescription];
  await admin.reassignPartitions([
    { topic: 'busy', partition: one.partition, replicaIds: [...new Set([other.leaderId, ...one.replicaIds])] },
    { topic: 'busy', partition: other.partition, replicaIds: [...new Set([one.leaderId, ...other.replicaIds])] },
  ]);
  const unelected = await ottla('cluster', 'rebalance');
  await admin.deleteTopics(['idle', 'busy']);

  expect(moved).toMatchObject({ code: 0, out: 'replicas and leaders are distributed evenly\n' });
  expect(lists.filter(({ leaderId }) => leaderId === 4)).toHaveLength(3);
  expect(unelected.out).toMatch(/^nothing to move: the distribution is uneven: .*first replica: 2 partitions/);
}, 60_000);

test('a rebalance that has begun gives nothing more to a broker that is cordoned meanwhile', async () => {
  const cordon = (value: string): Promise<void> =>
    admin.alterConfigs({ type: 'broker', name: '4' }, [{ name: 'cordoned.log.dirs', operation: 'set', value }]);
  await cordon('*');
  await admin.createTopics([{ name: 'wide', partitions: 60 }]);
  await cordon('');
  let cordoned: Promise<void> | undefined;

  const { moved } = await admin.moves.run({ kind: 'rebalance' }, { onEvent: () => void (cordoned ??= cordon('*')) });
  const [wide] = await admin.describeTopics(['wide'], { sizes: false });
  await cordoned;
  await cordon('');
  await admin.deleteTopics(['wide']);

  expect(moved).toBeGreaterThanOrEqual(45);
  expect(wide?.partitions.filter(({ replicaIds }) => replicaIds.includes(4)).length).toBeLessThan(45);
}, 60_000);

test('other moves leave the throttle of a move alone, while its call runs and after it was aborted', async () => {
  await admin.createTopics(['slow', 'quick'].map((name) => ({ name, replicationFactor: 1 })));
  const producer = new Producer({ bootstrapServers: server });
  for (let batch = 0; batch < 20; batch += 1) await producer.send({ topic: 'slow', value: new Uint8Array(500_000) });
  await producer.close();
  const interruption = new AbortController();
  let copying = (): void => undefined;
  const begun = new Promise<void>((resolve) => (copying = resolve));
  const slow = admin.moves.run(
    { kind: 'replicationFactor', topic: 'slow', replicationFactor: 2 },
    {
      throttleBytesPerSecond: 1_000,
      signal: interruption.signal,
      onEvent: (event) => event.kind === 'progress' && event.copying > 0 && copying(),
    },
  );
  await begun;
  const states: (readonly (string | undefined)[])[] = [];
  const moveQuick = async (...flags: readonly string[]): Promise<void> => {
    expect((await ottla('topic', 'alter', 'quick', '--replication-factor', ...flags)).code).toBe(0);
    states.push([...(await throttle('slow')), ...(await throttle('quick')).slice(2)]);
  };

  await moveQuick('2');
  await moveQuick('1', '--throttle', '10MiB');
  interruption.abort();
  await expect(slow).rejects.toMatchObject({ name: 'AbortError' });
  await moveQuick('2');
  const repeated = await ottla('topic', 'alter', 'slow', '--replication-factor', '2');

  const throttled = ['leader', 'follower'].flatMap((side) => [
    `${side}.replication.throttled.rate=1000`,
    `${side}.replication.throttled.replicas=*`,
  ]);
  expect(states.map((state) => state.toSorted())).toEqual([1, 2, 3].map(() => throttled.toSorted()));
  expect(repeated.code).toBe(0);
  expect(await throttle('slow')).toEqual(['leader.replication.throttled.rate=5000000']);
  await admin.deleteTopics(['slow', 'quick']);
}, 60_000);

test('a decommission shows the plan, moves all replicas from the node with --execute, and loses nothing', async () => {
  const plan = await ottla('cluster', 'decommission', '4');
  const before = await partitions();
  const moved = await ottla('cluster', 'decommission', '4', '--execute');

  expect(plan.out).toMatch(/^topic +partition +replicas now +replicas then\n/);
  expect(before.some(({ replicaIds }) => replicaIds.includes(4))).toBe(true);
  expect(moved).toMatchObject({ code: 0, out: 'node 4 has no replicas\n' });
  expect(moved.err).toContain('ottla config unset broker 4 cordoned.log.dirs');
  for (const { replicaIds, leaderId } of await partitions()) {
    expect(replicaIds).toHaveLength(3);
    expect([...replicaIds, leaderId]).not.toContain(4);
  }
  await admin.createTopics([{ name: 'later', partitions: 8, replicationFactor: 1 }]);
  const [later] = await admin.describeTopics(['later'], { sizes: false });
  expect(later?.partitions.flatMap(({ replicaIds }) => replicaIds)).not.toContain(4);
  await admin.deleteTopics(['later']);
  const rebalanced = await ottla('cluster', 'rebalance');
  expect(rebalanced.err).toContain('to use it again, run "ottla config unset broker 4 cordoned.log.dirs"');
  await cluster.nodes[3]?.stop();
  expect([...(await readAll())].sort()).toEqual([...values].sort());
}, 120_000);

test('a decommission that leaves too few nodes for the replicas is refused', async () => {
  const refused = await ottla('cluster', 'decommission', '3', '--execute');

  expect(refused).toMatchObject({ code: 1, out: '' });
  expect(refused.err).toContain('The topic orders has 3 replicas');
});

test.each([
  ['moves', '--cancel'],
  ['rebalance', '--execute'],
])(
  'cluster %s %s ends the throttle of an interrupted command',
  async (...command) => {
    await leaveThrottle(admin, 'orders', 2);
    const shown = await ottla('cluster', 'moves');
    const ended = await ottla('cluster', ...command);

    expect(shown.err).toContain('moves are throttled');
    expect(ended.code).toBe(0);
    expect(await throttle()).toEqual(['leader.replication.throttled.rate=5000000']);
    expect((await ottla('cluster', 'moves')).err).toBe('');
  },
  60_000,
);

test('a move that ends before it is cancelled is no error', async () => {
  await expect(admin.moves.cancel([{ topic: 'orders', partition: 0 }])).resolves.toMatchObject({ cancelled: 0 });
  await expect(admin.moves.cancel([{ topic: 'ordres', partition: 0 }])).rejects.toThrow('ordres');
});

test('the configs of a broker are shown also if the command is connected to another one', async () => {
  const shown = await ottla('config', 'describe', 'broker', '2');

  expect(shown.code).toBe(0);
  expect(shown.out).toMatch(/^node\.id +2 /m);
});

test('fewer replicas than a topic needs for writes are reported with the remedy', async () => {
  const altered = await ottla(
    'topic',
    'alter',
    'orders',
    '--replication-factor',
    '2',
    '--config',
    'min.insync.replicas=2',
  );

  expect(altered.err).toContain('min.insync.replicas=2 and 2 replicas');
  expect(altered.err).toContain('--config min.insync.replicas=1');
});
