/** Outputs, state and offsets are committed together, through crashes, aborts and rebalances. The clock is virtual. */
import { wait } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { LossyNetwork } from '../../producer/test/lossy-network.ts';
import { Topology } from '../src/index.ts';
import { purgeIntervalMs } from '../src/limits.ts';
import {
  admin,
  cluster,
  committedOffset,
  counting,
  countingKeys,
  countsOf,
  create,
  fewPartitions,
  instance,
  openTransaction,
  pause,
  rareCommits,
  readAll,
  send,
  sendKeys,
  settle,
  shortTimeouts,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster(fewPartitions);

async function committedOf(name: string): Promise<{ offset: number; outputs: number; changes: number }> {
  return {
    offset: await committedOffset(name),
    outputs: (await readAll(`${name}-out`)).length,
    changes: (await readAll(`${name}-counts-changelog`)).length,
  };
}

test.each([
  ['records', 'before the broker has its records', 'request', /Produce|Publish/, 0],
  ['commit', 'before the coordinator has its commit', 'request', /"end"/, 0],
  ['outcome', 'before it learns that it has committed', 'response', /"end"/, 1],
])('%s: a record counts once if the instance crashes %s', async (name, _when, direction, lastMessage, committed) => {
  await create(1, name, `${name}-out`);
  const network = new LossyNetwork(cluster.clientPlatform);
  const first = await started(countingKeys(name), name, { ...shortTimeouts, platform: network.platform });
  network.loses = ({ path, content }) => {
    if (!lastMessage.test(path + JSON.stringify(content))) return false;
    network.loses = () => true;
    return direction === 'request';
  };

  await sendKeys(name, 'a');
  await pause(300);
  expect(countsOf(first)).toEqual({});
  await settle(first.close(0));
  expect(await committedOf(name)).toEqual({ offset: committed, outputs: committed, changes: committed });
  await sendKeys(name, 'a');
  const second = await started(countingKeys(name), name);

  expect(countsOf(second)).toEqual({ a: 2 });
  expect(await readAll(`${name}-out`)).toEqual(['a=1', 'a=2']);
});

test('after an aborted commit, the instance repeats the records on its committed state', async () => {
  await create(1, 'abort', 'abort-out');
  await sendKeys('abort', 'a');
  const streams = await started(countingKeys('abort'), 'abort');

  await sendKeys('abort', 'a');
  cluster.failNext('Produce', 'INVALID_TXN_STATE');
  await settle(streams.waitFor());

  expect(countsOf(streams)).toEqual({ a: 2 });
  expect(await readAll('abort-out')).toEqual(['a=1', 'a=2']);
  expect(streams.metrics()).toMatchObject({ rejoins: 1, processed: 3, written: 3, restored: 0 });
});

test('a record that stops the application commits nothing', async () => {
  await create(1, 'poison', 'poison-out');
  const topology = new Topology();
  const counts = topology.stream('poison').groupByKey().count('counts').toStream();
  counts.peek((key) => expect(key).not.toBe('bad')).to('poison-out');
  await sendKeys('poison', 'a bad');

  await expect(settle(instance(topology, 'poison').run())).rejects.toMatchObject({ code: 'recordFailed' });

  expect(await committedOf('poison')).toEqual({ offset: 0, outputs: 0, changes: 0 });
});

test('with atLeastOnce, an offset is committed only after its results are stored', async () => {
  await create(1, 'least', 'least-out');
  await sendKeys('least', 'a');
  const streams = await started(countingKeys('least'), 'least', { guarantee: 'atLeastOnce' });
  expect(await committedOf('least')).toEqual({ offset: 1, outputs: 1, changes: 1 });
  // A transaction would have added a marker.
  expect(await settle(admin.listOffsets([{ topic: 'least-out', partition: 0 }], 'latest'))).toMatchObject([
    { offset: 1 },
  ]);

  await sendKeys('least', 'a');
  cluster.failNext('Produce', 'TOPIC_AUTHORIZATION_FAILED');

  await expect(settle(streams.run())).rejects.toMatchObject({ kafkaError: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await committedOffset('least')).toBe(1);
});

test('a commit comes one interval after the first record, and an idle instance makes none', async () => {
  await create(1, 'interval', 'interval-out');
  await sendKeys('interval', 'a');
  const streams = await started(countingKeys('interval'), 'interval', { commitIntervalMs: 500 });
  await pause(1_200);
  expect(streams.metrics().commits).toBe(1);

  await sendKeys('interval', 'a');
  await pause(350);
  await sendKeys('interval', 'a');
  expect(countsOf(streams)).toEqual({ a: 1 });
  await pause(250);

  expect(countsOf(streams)).toEqual({ a: 3 });
});

test('an instance commits before it hands a task over, and when it closes', async () => {
  await create(2, 'move', 'move-out');
  const first = instance(countingKeys('move'), 'move', rareCommits);
  const second = instance(countingKeys('move'), 'move', rareCommits);
  const countEachKey = () => sendKeys('move', 'a d').then(() => pause(200));

  await settle(first.start());
  await countEachKey();
  await settle(second.start());
  expect([first, second].map((one) => Object.values(countsOf(one)))).toEqual([[1], [1]]);
  await countEachKey();
  await settle(second.close());
  await settle(first.start());
  await countEachKey();
  await settle(first.close());

  expect((await readAll('move-out')).sort()).toEqual(['a=1', 'a=2', 'a=3', 'd=1', 'd=2', 'd=3']);
  expect(first.metrics()).toMatchObject({ processed: 5, rejoins: 0 });
  expect(second.metrics()).toMatchObject({ processed: 1, rejoins: 0 });
});

test('an instance whose task has moved cannot commit the results of a tick, although no offset has changed', async () => {
  await create(1, 'zombie', 'zombie-out');
  const due: string[] = [];
  const ticking = (values: string[]): Topology => {
    const topology = new Topology();
    topology
      .stream('zombie')
      .process({
        name: 'ticks',
        record: () => undefined,
        tickMs: 100,
        tick: (_wallMs, context) => {
          for (const value of values.splice(0)) context.forward('tick', value);
        },
      })
      .to('zombie-out');
    return topology;
  };
  const network = new LossyNetwork(cluster.clientPlatform);
  const zombie = await started(ticking(due), 'zombie', {
    sessionTimeoutMs: 1_000,
    requestTimeoutMs: 2_000,
    platform: network.platform,
  });
  await pause(300);
  due.push('in time');
  await pause(400);

  network.loses = ({ path }) => !/Produce|Publish/.test(path);
  due.push('too late');
  await pause(1_500);
  expect((await started(ticking([]), 'zombie')).metrics().tasks).toHaveLength(1);
  network.heal();
  await pause(3_000);

  expect(zombie.metrics()).toMatchObject({ written: 2, rejoins: 1 });
  expect(await readAll('zombie-out')).toEqual(['tick=in time']);
});

test('an instance that was cut off drops its uncommitted work, and continues with the state of its successor', async () => {
  await create(1, 'lost', 'lost-out');
  const network = new LossyNetwork(cluster.clientPlatform);
  const first = instance(countingKeys('lost'), 'lost', {
    ...shortTimeouts,
    ...rareCommits,
    platform: network.platform,
  });
  await settle(first.start());
  await sendKeys('lost', 'a');
  await pause(100);

  network.loses = () => true;
  await sendKeys('lost', 'a');
  await settle((await started(countingKeys('lost'), 'lost')).close());
  network.heal();
  await settle(first.start());
  await sendKeys('lost', 'a');
  await pause(200);
  await settle(first.close());

  expect(await readAll('lost-out')).toEqual(['a=1', 'a=2', 'a=3']);
});

test('the last commit waits for running calls, and leaves out the records that wait behind them', async () => {
  await create(1, 'calls', 'calls-out');
  await send('calls', 'a b c d e f g h i j k l');
  const topology = new Topology();
  topology
    .stream('calls')
    .mapAsync((word) => wait(cluster.clientPlatform.timers, 100).then(() => word), { concurrency: 1 })
    .to('calls-out');
  const streams = instance(topology, 'calls');

  await settle(streams.start());
  await pause(100);
  await settle(streams.close());

  const offset = await committedOffset('calls');
  expect(offset).toBeGreaterThan(0);
  expect(offset).toBeLessThan(12);
  expect(await readAll('calls-out')).toHaveLength(offset);
});

test('aborted input is not processed, and the committed offset moves past it', async () => {
  await create(1, 'aborted', 'aborted-out');
  await sendKeys('aborted', 'a');
  const streams = await started(countingKeys('aborted'), 'aborted');

  await settle((await openTransaction({ topic: 'aborted', key: 'a', value: 'x' })).abort());
  await pause(500);

  expect(countsOf(streams)).toEqual({ a: 1 });
  expect(await committedOffset('aborted')).toBe(3);
});

test('input that was deleted before it was read stops the application, or is counted', async () => {
  await create(1, 'missed', 'missed-out');
  await sendKeys('missed', 'a');
  await settle((await started(countingKeys('missed'), 'missed')).close());
  await sendKeys('missed', 'a a a');
  await settle(Promise.all(admin.deleteRecordsEach([{ topic: 'missed', partition: 0, beforeOffset: 3 }])));

  const strict = instance(countingKeys('missed'), 'missed');
  await expect(settle(strict.run())).rejects.toMatchObject({ code: 'inputMissed' });
  const lenient = await started(countingKeys('missed'), 'missed', { onMissedInput: 'warn' });

  expect(countsOf(lenient)).toEqual({ a: 2 });
  expect(lenient.metrics().missed).toBe(2);
});

test('only the committed records of repartition topics are deleted', async () => {
  await create(1, 'purge', 'purge-out');
  const partitions = ['purge', 'purge-counts-repartition'].map((topic) => ({ topic, partition: 0 }));
  await send('purge', 'a');
  const streams = instance(counting('purge'), 'purge', { ...rareCommits, commitIntervalMs: 0.4 * purgeIntervalMs });
  await settle(streams.start());

  // The first commit writes `a` to the repartition topic. The second one counts it, and writes `b`.
  await pause(0.5 * purgeIntervalMs);
  await send('purge', 'b');
  await pause(0.55 * purgeIntervalMs);

  expect(streams.metrics().processed).toBe(4);
  expect(await settle(admin.listOffsets(partitions, 'earliest'))).toMatchObject([{ offset: 0 }, { offset: 2 }]);
});
