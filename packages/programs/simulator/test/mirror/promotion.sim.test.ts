/** A promotion seals the copy, and opens it for writes. */
import { ErrorCode, type Offset, type ProducerId } from '@ottla/base';
import { nodeCaller, topicNamed } from '@ottla/broker';
import { resetProducerId } from '@ottla/log';
import type { Partition } from '@ottla/partitions';
import { nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch, setBatchLeaderEpoch, sliceBatch } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { appendAtOffsets, appendMarker, appendRecords } from '../../src/mirror/batches.ts';
import { tieredConfigs } from '../../src/mirror/site.ts';
import {
  compacted,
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
  remove,
  services,
  settle,
  source,
  startsAt,
  status,
  target,
  until,
  useTwoSites,
  write,
} from './two-sites.ts';

useTwoSites();

test('M1, M3, M16: a promotion aborts open transactions, and a new producer with an id of the source loses nothing', async () => {
  await mirror();
  await write(['theirs'], { producerId: 0 });
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  expect(await status()).toMatchObject({
    openTransactions: 1,
    isWritable: false,
    lagRecords: 0,
    lagMs: 0,
    problem: '',
  });
  expect(services().transactionAdmin.listOpen(nodeCaller)).toEqual([]);

  await promote();
  await failOver(target);
  await write(['ours'], { producerId: 0, baseSequence: 0 }, target);

  expect(await status()).toMatchObject({ isWritable: true });
  expect(target.topic('t')?.mirror?.ends.get(0)).toEqual({
    endOffset: 2,
    sourceEndOffset: 2,
    abortedTransactions: 1,
    isSealed: true,
  });
  expect([...(await contents(target)).visible]).toEqual([0, 4]);
});

/** An abort marker of producer 5, of which compaction has left the header. */
function emptiedMarkerAt(baseOffset: number): Uint8Array {
  const marker = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { producerId: 5 as ProducerId, producerEpoch: 0 },
    { timestampMs: nowMs(), crc32c: nodeCrc32c, baseOffset: baseOffset as Offset },
  );
  setBatchLeaderEpoch(marker, 0, leader(source).leaderEpoch);
  return sliceBatch(marker, 0, [], nodeCrc32c);
}

test.each<{ further: string; extend: () => unknown; endOffset: number; abortedTransactions: number }>([
  { further: 'record', extend: () => write(['b']), endOffset: 2, abortedTransactions: 1 },
  {
    further: 'commit',
    extend: () => appendMarker(leader(source), 0, 'commit', nowMs()),
    endOffset: 2,
    abortedTransactions: 0,
  },
  {
    further: 'emptied marker',
    extend: () => appendAtOffsets(leader(source), emptiedMarkerAt(1), nowMs()),
    endOffset: 2,
    abortedTransactions: 1,
  },
  {
    further: 'skip',
    extend: async () => {
      appendMarker(leader(source), 0, 'commit', nowMs());
      await write(['b', 'c']);
      await deleteBefore(4);
    },
    endOffset: 4,
    abortedTransactions: 0,
  },
])(
  'FAULT-919: a promotion corrects its end if a replica with a further $further leads later',
  async ({ extend, endOffset, abortedTransactions }) => {
    await create(target, {}, { replicationFactor: 2, sourceTopicId: await create(source) });
    await write(['a'], { producerId: 0, transactional: true });
    await until(() => target.replicas('t').every(({ highWatermark }) => highWatermark === 1));
    const longer = leader(target);
    const { hosts } = target.cluster;
    const isolate = ({ state }: Partition): (() => void) => {
      const own = hosts[state.leader - 1] as string;
      return target.cluster.stall(hosts.flatMap((host) => [[own, host] as const, [host, own] as const]));
    };
    await pause(true);
    await extend();
    void target.change({ kind: 'update', definition: { isPaused: false } });
    await control.time.runUntil(() => longer.log.endOffset === endOffset, 30_000);
    const reconnect = isolate(longer);
    await until(() => leader(target) !== longer);
    expect(leader(target).log.endOffset).toBe(1);

    await settle(target.change({ kind: 'promote', topicIds: [longer.topicId] }));
    await control.pass(2000);
    machineOf(target).kill();
    reconnect();
    await until(() => leader(target) === longer && longer.leaderEpoch > 1);
    await settle(target.cluster.up());
    await until(() => leader(target).mode.kind === 'open');

    expect(target.topic('t')?.mirror?.ends.get(0)).toMatchObject({ endOffset, abortedTransactions });
    expect(leader(target).log.producers.describe()).toEqual([]);
  },
);

test('compaction keeps the marker that resets the producers', async () => {
  await mirror(compacted);
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  await promote();

  for (let round = 0; round < 5; round += 1) {
    await write(['ours'], {}, target);
    await control.pass(1100);
  }

  expect([...(await contents(target)).values][0]).toEqual([2, 'abort']);
});

test('M10: limits on timestamps and sizes do not apply to copies, and retention begins with the promotion', async () => {
  await mirror({ 'message.timestamp.before.max.ms': '1', 'max.message.bytes': '100', 'retention.ms': '1' });
  await write(['old'.repeat(100)], { timestampMs: nowMs() - 60_000 });
  await copied();
  await control.pass(2500);
  expect((await contents(target)).values.size).toBe(1);

  await promote();

  await startsAt(1);
});

test('M11: the start follows an idle source into a batch, also in the bucket, and no longer after the promotion', async () => {
  await mirror(tieredConfigs);
  await write(['a', 'b', 'c']);
  await until(() => target.replicas('t').every(({ log }) => log.startOffset === 3));
  await failOver(target);

  await deleteBefore(1);
  await startsAt(1);
  await promote();
  await deleteBefore(3);
  await control.pass(1500);

  // Just after a failover, the promotion may append a marker (FAULT-905).
  expect([...(await contents(target)).values.values()].filter((value) => value !== 'abort')).toEqual(['b', 'c']);
});

test('neither a client nor a coordinator can use the producer id of the reset', async () => {
  await create(source);
  const batch = {
    records: [['key', 'a']],
    timestampMs: nowMs(),
    producerId: resetProducerId,
    transactional: true,
  } as const;

  for (const outcome of [
    appendRecords(leader(source), batch),
    appendMarker(leader(source), resetProducerId, 'abort', nowMs()),
  ])
    expect(outcome).toMatchObject({ kind: 'refused', message: 'this producer id is reserved' });
});

test('the way back copies the markers of a promotion, and can be promoted again', async () => {
  await mirror();
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  await promote();
  await write(['second'], { producerId: 1 }, target);
  await remove(source);

  const topicId = await create(source, {}, { sourceTopicId: leader(target).topicId });
  await until(() => leader(source).highWatermark === 4);
  expect(await contents(source)).toEqual(await contents(target));
  await settle(source.change({ kind: 'promote', topicIds: [topicId] }));
  await until(() => leader(source).mode.kind === 'open');
  await write(['third'], { producerId: 1, baseSequence: 0 });

  expect([...(await contents(source)).visible]).toEqual([3, 5]);
});

test('a consumer with a leader epoch of the source finds no truncation after the promotion', async () => {
  await mirror();
  await write(['a', 'b']);
  await copied();
  await promote();
  const { leaderEpoch } = leader(target);
  const asked = { topic: topicNamed('t'), partition: 0, currentLeaderEpoch: -1, leaderEpoch: leaderEpoch + 1 };

  expect(services().offsets.epochEnds(nodeCaller, [asked])).toEqual([
    { error: ErrorCode.NONE, leaderEpoch, endOffset: 2 },
  ]);
});
