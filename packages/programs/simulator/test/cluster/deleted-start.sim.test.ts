/** Replicas that have missed a DeleteRecords request. */
import { ErrorCode } from '@ottla/base';
import { nodeCaller, topicNamed } from '@ottla/broker';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { pointerOf, TieredCluster, tools } from '../tiers/tiered-cluster.ts';

function appendBatch(world: TieredCluster, records: number): void {
  const builder = new RecordBatchBuilder({ batchBytesMax: 1000 });
  const timestampMs = world.control.time.clock.wallMs();
  for (let left = records; left > 0; left -= 1) builder.tryAppend({ key: null, value: null, timestampMs, headers: [] });
  world.append(world.leader('t'), builder.build(tools.compression, tools.crc32c), 'client');
}

test.each([1, 3])(
  'a former leader with %i records of its own rejoins after a deletion inside a batch (FAULT-901)',
  async (own) => {
    const world = await TieredCluster.started();
    await world.create('t', {});
    await world.write('t', 2);
    const { leader } = world.leader('t').state;
    const others = world.cluster.members.filter(({ id }) => id !== leader);
    const heal = world.cluster.stall(others.map(({ host }) => [`n${leader}`, host]));
    for (let left = own; left > 0; left -= 1) appendBatch(world, 1);
    await world.pass(100);
    world.machine(leader).kill();
    await world.until(() => world.replicas('t').some(({ isLeader, state }) => isLeader && state.isr.length === 2));
    appendBatch(world, 5);
    await world.until(() => world.leader('t').highWatermark === 7);
    await world.deleteBefore('t', 3);

    heal();
    await world.settle(world.cluster.up());

    await world.until(() => world.leader('t').state.isr.length === 3);
    expect(world.replicas('t').map(({ log }) => [log.startOffset, log.endOffset])).toEqual(Array(3).fill([3, 7]));
  },
);

test('a new leader of a tiered partition reports no end below its start (FAULT-904)', async () => {
  const world = await TieredCluster.started();
  await world.create('t', { 'remote.storage.enable': 'true', 'min.insync.replicas': '3' });
  await world.write('t', 10);
  await world.until(() => pointerOf(world).endOffset === 10);
  const request = { topic: topicNamed('t'), partition: 0, beforeOffset: 8 };
  void world.services('t').offsets.deleteRecords(nodeCaller, [request]);
  await world.control.time.runUntil(() => pointerOf(world).startOffset === 8, 10_000);
  for (const { machine } of world.cluster.members) machine.kill();
  // One replica stays away, so the next leader cannot raise its high watermark.
  await world.settle(Promise.all(world.cluster.members.slice(1).map(({ supervisor }) => supervisor.up())));
  await world.pass(5000);

  const results = [
    ...(await world.fetch('t', [8], { maxWaitMs: 0 })),
    ...(await world.fetch('t', [0], { maxWaitMs: 0 })),
  ];

  expect(world.leader('t').highWatermark).toBeLessThan(8);
  const bounds = { logStartOffset: 8, lastStableOffset: 8, highWatermark: 8 };
  expect(results).toMatchObject([
    { error: ErrorCode.NONE, ...bounds },
    { error: ErrorCode.OFFSET_OUT_OF_RANGE, ...bounds },
  ]);
});
