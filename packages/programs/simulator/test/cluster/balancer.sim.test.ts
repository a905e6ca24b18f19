/** The balancer on whole nodes. The long test over many seeds is `npm run simulate -- --scenario balancer`. */
import type { BrokerId, Offset, PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { balancer } from '../../src/scenarios/cluster-scenarios.ts';
import { startScripted } from './scripted-cluster.ts';

const values = Array.from({ length: 20 }, (_, index) => `${index} `.padEnd(2000, '.'));

/** Nodes 1, 2 and 4 have the topic, and node 4 is down. The copy of its 40 kB takes more than ten seconds. */
async function withLostNode() {
  const settings = {
    'balancer.mode': 'repair',
    'balancer.broker.away.ms': '5000',
    'balancer.interval.ms': '500',
    'balancer.bytes.per.second': '2048',
  };
  const cluster = await startScripted(1, { spares: { running: 2, later: 0 }, settings });
  await cluster.start(4, 5);
  const topicId = await cluster.createTopic('t', { replicas: [1, 2, 4] });
  await cluster.produce('t', values);
  const changes = [{ name: 'cordoned.log.dirs', operation: 'set', value: '*' } as const];
  const cordon = (id: number, value: string) => {
    const resources = [{ type: 4, name: String(id), changes: changes.map((change) => ({ ...change, value })) }];
    return cluster.submit({ kind: 'incrementalAlterConfigs', resources, validateOnly: false });
  };
  await cordon(3, '*');
  cluster.machine(4).powerLoss();
  return { cluster, topicId, cordon, nowMs: () => cluster.control.time.elapsedMs };
}

test('a change of the metadata leader neither delays a repair nor ends its throttle (FAULT-303, FAULT-308)', async () => {
  const { cluster, topicId, nowMs } = await withLostNode();
  const transfer = async (): Promise<void> => {
    const { quorum } = cluster.node(1).metadata;
    await cluster.settle(quorum.transferLeadership((quorum.local().leaderId % 3) + 1));
  };
  await cluster.until(() => !cluster.state(topicId).isr.includes(4 as BrokerId));
  const awayMs = nowMs();

  await cluster.control.pass(4000);
  await transfer();
  await cluster.until(() => cluster.state(topicId).reassignment !== undefined);
  const begunMs = nowMs();
  await transfer();
  await cluster.until(() => cluster.state(topicId).reassignment === undefined);

  expect(Math.floor((begunMs - awayMs) / 1000)).toBe(5);
  expect(nowMs() - begunMs).toBeGreaterThan(10_000);
  expect([cluster.state(topicId).isr.toSorted(), cluster.events('balancer.move_begun').length]).toEqual([[1, 2, 5], 1]);
  expect(await cluster.consume('t', values.length)).toEqual(values);
});

test('the files of a cancelled move and of a replaced replica go when their nodes return (FAULT-310)', async () => {
  const { cluster, topicId, cordon } = await withLostNode();
  await cluster.until(() => cluster.node(5).logs.sizeBytes > 0);

  cluster.machine(5).kill();
  await cordon(3, '');
  await cluster.until(() => cluster.state(topicId).replicas.join() === '1,2,3');
  const before = [await cluster.list(4, topicId), await cluster.list(5, topicId)];
  await cluster.start(4, 5);
  await cluster.control.pass(1000);

  expect([before, cluster.events('balancer.move_cancelled').length]).toEqual([[['0'], ['0']], 1]);
  expect([await cluster.list(4, topicId), await cluster.list(5, topicId)]).toEqual([[], []]);
});

test.each([
  { replicas: [1], to: [2] },
  { replicas: [1, 3], to: [2, 3] },
])('a move of the leader of $replicas loses no record that was acknowledged with acks=1', async ({ replicas, to }) => {
  const cluster = await startScripted(1, { syncMs: [2, 20], wireMs: [5, 20], settings: { 'balancer.mode': 'repair' } });
  // So the new leader learns of the end of the move before the old one.
  await cluster.settle(cluster.node(1).metadata.quorum.transferLeadership(2));
  const topicId = await cluster.createTopic('t', { replicas });
  const producers = Array.from({ length: 10 }, () => cluster.producer({ acks: 1 }));
  const acknowledged: string[] = [];
  const writing = producers.map(async (producer, number) => {
    for (let count = 0; count < 300 && cluster.state(topicId).leader !== 2; count += 1) {
      await producer.send({ topic: 't', partition: 0, value: `${number}-${count}` });
      acknowledged.push(`${number}-${count}`);
    }
    await producer.close();
  });
  await cluster.until(() => acknowledged.length > 10);

  const partitions = [{ topic: 't', partition: 0, replicas: to as BrokerId[], reason: 'disk' as const }];
  await cluster.submit({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: false });
  await cluster.until(() => cluster.state(topicId).leader === 2);
  const duringMove = acknowledged.length;
  await cluster.settle(Promise.all(writing));

  const stored = await cluster.consume('t', 4000);
  expect(duringMove).toBeLessThan(3000);
  expect(acknowledged.filter((value) => !stored.includes(value))).toEqual([]);
});

test.each([
  ['moves a replica off a volume that its records fill', 0, 1],
  ['moves nothing for deleted segments that wait for their removal (FAULT-917)', values.length, 0],
])('the balancer %s', async (_, startOffset, moves) => {
  const cluster = await startScripted(1, { settings: { 'balancer.mode': 'repair', 'balancer.interval.ms': '500' } });
  const topicId = await cluster.createTopic('t', { replicas: [1], configs: { 'segment.ms': '500' } });
  const partitions = [{ topic: 't', partition: 0, replicas: [1] as BrokerId[] }];
  await cluster.submit({
    kind: 'reassignPartitions',
    partitions,
    allowReplicationFactorChange: false,
    placement: 'automatic',
  });
  await cluster.produce('t', values);
  await cluster.control.pass(1000);
  await cluster.produce('t', values);
  const log = cluster.node(1).logs.get(topicId, 0 as PartitionIndex)!;
  await cluster.settle(log.deleteRecordsBefore(startOffset as Offset));

  const { disk } = cluster.machine(1);
  disk.capacityBytes = Math.ceil(disk.usedBytes / 0.86);
  await cluster.control.pass(5000);

  expect(cluster.events('balancer.move_begun')).toHaveLength(moves);
});

test('a move by hand ends while producers write faster than its throttle', async () => {
  const cluster = await startScripted(1, { wireMs: [5, 20] });
  const topicId = await cluster.createTopic('t', { replicas: [1] });
  const set = (type: number, name: string, config: string, value: string) => {
    const changes = [{ name: `leader.replication.throttled.${config}`, operation: 'set', value } as const];
    return cluster.submit({
      kind: 'incrementalAlterConfigs',
      resources: [{ type, name, changes }],
      validateOnly: false,
    });
  };
  await set(4, '', 'rate', '1000');
  await set(2, 't', 'replicas', '*');
  await cluster.produce('t', values);
  const producer = cluster.producer({ acks: 1 });

  const partitions = [{ topic: 't', partition: 0, replicas: [1, 2] as BrokerId[] }];
  await cluster.submit({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true });
  // At this rate, the backlog of 40 kB needs 40 seconds.
  const { time } = cluster.control;
  const deadlineMs = time.elapsedMs + 45_000;
  while (time.elapsedMs < deadlineMs && cluster.state(topicId).isr.length < 2)
    await cluster.settle(producer.send({ topic: 't', partition: 0, value: '.'.repeat(5000) }));

  expect(cluster.state(topicId).isr).toEqual([1, 2]);
  await cluster.settle(producer.close());
}, 120_000);

test('a run of the scenario repairs, and finds nothing wrong', async () => {
  const { violations, summary } = await balancer.run(1, {});

  expect(violations).toEqual([]);
  expect(summary).toContain('move for repair');
  expect(balancer.plants.filter(({ seed }) => seed === undefined)).toEqual([]);
}, 120_000);
