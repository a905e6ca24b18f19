/** A mirror copies its source offset by offset, and takes no other writes. */
import { ErrorCode } from '@ottla/base';
import { type BrokerServices, nodeCaller, type ProduceResult, topicNamed } from '@ottla/broker';
import type { Partition } from '@ottla/partitions';
import { setBatchLeaderEpoch } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { appendAtOffsets, appendMarker, appendRecords } from '../../src/mirror/batches.ts';
import {
  atStart,
  batchAt,
  compacted,
  compactSource,
  contents,
  control,
  copied,
  create,
  deleteBefore,
  failOver,
  leader,
  machineOf,
  mirror,
  nowMs,
  pause,
  promote,
  services,
  settle,
  source,
  startsAt,
  status,
  stopped,
  target,
  until,
  useTwoSites,
  write,
} from './two-sites.ts';

useTwoSites();

test('a node loads mirroring only when the cluster has a mirror', () => {
  expect([atStart.hadLoadedMirroring, target.hasLoadedMirroring]).toEqual([false, true]);
});

test('M2, M8: records and markers keep their offsets across an election on the source, under the epoch of the mirror', async () => {
  await mirror();
  await write(['a', 'b'], { producerId: 1, transactional: true });
  await failOver(source);
  appendMarker(leader(source), 1, 'abort', nowMs());
  await write(['c']);

  await copied();

  expect(await contents(target)).toEqual(await contents(source));
  expect([leader(source).log.lastEpoch > 0, leader(target).log.lastEpoch]).toEqual([true, 0]);
});

test('a mirror refuses records, deletions and markers of clients', async () => {
  await mirror();
  const topicPartition = { topic: topicNamed('t'), partition: 0 };
  const request = {
    acks: 'all',
    timeoutMs: 1000,
    transactionalId: undefined,
    partitions: [{ ...topicPartition, batches: batchAt(0) }],
  } as const;
  const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, commit: false, hasNextEpoch: false };

  const [produced] = await new Promise<readonly ProduceResult[]>(
    (resolve) => void services().produce.produce(nodeCaller, request, resolve),
  );
  const [deleted] = await services().offsets.deleteRecords(nodeCaller, [{ ...topicPartition, beforeOffset: 0 }]);
  const [marked] = await services().transactionAdmin.writeMarkers(nodeCaller, {
    ...marker,
    partitions: [{ topic: 't', partition: 0, leaderEpoch: -1 }],
  });

  expect(new Set([produced?.error, deleted?.error, marked])).toEqual(new Set([ErrorCode.POLICY_VIOLATION]));
  expect(produced?.message).toContain('ottla mirror promote');
  expect(appendMarker(leader(target), 1, 'abort', nowMs()).kind).toBe('refused');
});

test('a transaction that has only named a mirror can end, and leaves no marker there', async () => {
  await mirror();
  const transactionalId = 'early';
  await settle(services().transactions.findCoordinator(nodeCaller, transactionalId));
  await control.pass(1000);
  const coordinator = machineOf(target, target.leader('__transaction_state')?.state.leader);
  const { transactions } = coordinator.node?.broker.services as BrokerServices;
  const fresh = { transactionalId, producerId: -1, producerEpoch: -1, timeoutMs: 60_000 };
  const { producerId, producerEpoch } = await settle(transactions.init(nodeCaller, fresh));
  const producer = { transactionalId, producerId, producerEpoch };
  await settle(
    transactions.addPartitions(nodeCaller, { ...producer, verifyOnly: false }, [{ topic: 't', partition: 0 }]),
  );

  await settle(transactions.end(nodeCaller, { ...producer, commit: false, raisesEpoch: false }));
  await control.pass(200);

  expect(await settle(transactions.init(nodeCaller, fresh))).toMatchObject({ producerEpoch: producerEpoch + 1 });
  expect(leader(target).log.endOffset).toBe(0);
});

test.each([3, 4])(
  'records that the source deletes up to %i before the copy are counted, and leave no transaction open',
  async (start) => {
    await mirror();
    await write(['a'], { producerId: 1, transactional: true });
    await copied();
    await pause(true);
    appendMarker(leader(source), 1, 'abort', nowMs());
    await write(['b', 'c']);
    await deleteBefore(start);

    await pause(false);
    await startsAt(start);

    expect(await contents(target)).toEqual(await contents(source));
    await failOver(target);
    expect(await status()).toMatchObject({ skippedOffsets: start - 1, openTransactions: 0 });
  },
);

test('the first records of a partition are counted too if the source deletes them before the copy', async () => {
  await mirror();
  await control.pass(1500);
  await pause(true);
  await write(['a', 'b']);
  await deleteBefore(2);

  await pause(false);
  await startsAt(2);
  await promote();

  expect(await status()).toMatchObject({ skippedOffsets: 2 });
});

test('a new leader stops a copy that may have missed tombstones, and the next one knows of the resume', async () => {
  await mirror(compacted, compacted);
  await write(['a']);
  await copied();
  await pause(true);
  await write(['missed']);
  await compactSource(1);
  control.time.jumpWall(2 * 3_600_000);
  await failOver(target);

  await pause(false);
  await stopped();
  expect(target.topic('t')?.mirror?.reason).toContain('may have removed tombstones');

  await failOver(target);
  await pause(false);
  await copied();
});

test('a mirror can begin at an offset above 32 bits, and keeps it through a power loss', async () => {
  const sourceTopicId = await create(source);
  const batch = batchAt(2 ** 40);
  setBatchLeaderEpoch(batch, 0, leader(source).leaderEpoch);
  appendAtOffsets(leader(source), batch, nowMs());
  await write(['b']);
  await deleteBefore(2 ** 40);

  await create(target, {}, { sourceTopicId });
  await copied();
  for (const { machine } of target.cluster.members) machine.powerLoss();
  await settle(target.cluster.up());
  await copied();
  await startsAt(2 ** 40);

  expect(await contents(target)).toEqual(await contents(source));
});

test('a marker that the source has removed before the copy stops the mirror', async () => {
  await mirror({}, compacted);
  await write(['a'], { producerId: 1, transactional: true });
  await copied();
  await pause(true);
  appendMarker(leader(source), 1, 'abort', nowMs());
  for (let round = 0; round < 10; round += 1) {
    await write(['b'], { producerId: 1 });
    if (round > 4) await control.pass(1100);
  }

  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('removed its marker');
});

test('the rate of a mirror limits the copy, and the lag shows it', async () => {
  await pause(true);
  await mirror();
  for (let batch = 0; batch < 40; batch += 1) await write(['.'.repeat(930)]);

  await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 10_000 } }));
  await control.pass(2000);

  const { lagRecords, lagMs } = await status();
  expect(lagRecords).toBeGreaterThan(14);
  expect(lagRecords).toBeLessThan(22);
  expect(lagMs).toBeGreaterThan(2000);
});

test.each([1, 3])(
  'three leaders together copy at the rate of the mirror if %i of them have a backlog',
  async (busy) => {
    const indexes = [0, 1, 2];
    const copiedBatches = (): number =>
      indexes.reduce((sum, index) => sum + (target.leader('t', index)?.highWatermark ?? 0), 0);
    await pause(true);
    await create(target, {}, { partitions: 3, sourceTopicId: await create(source, {}, { partitions: 3 }) });
    await until(() => indexes.every((index) => source.leader('t', index) !== undefined));
    expect(new Set(target.topic('t')?.partitions.map((state) => state.leader)).size).toBe(3);
    for (let batch = 0; batch < 120; batch += 1)
      appendRecords(source.leader('t', batch % busy) as Partition, {
        records: [['key', '.'.repeat(930)]],
        timestampMs: nowMs(),
      });
    await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 10_000 } }));
    await control.pass(3000);
    const before = copiedBatches();

    await control.pass(4000);

    expect(copiedBatches() - before).toBeGreaterThan(34);
    expect(copiedBatches() - before).toBeLessThan(45);
  },
);
