/** How an instance feeds its tasks: from several topics, from a backlog, and from topics that change. The clock is virtual. */
import { wait } from '@ottla/client-core';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { serdes, Topology } from '../src/index.ts';
import { pollRecordsMax } from '../src/limits.ts';
import {
  admin,
  client,
  cluster,
  countingKeys,
  create,
  fewPartitions,
  instance,
  openTransaction,
  pause,
  producer,
  readAll,
  send,
  sendKeys,
  settle,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster(fewPartitions);

test('a task with two inputs gives each its own records, and commits the progress of either', async () => {
  await create(1, 'left', 'merged');
  await create(2, 'right');
  const topology = new Topology();
  const marked = (topic: string) => topology.stream(topic).mapValues(() => topic);
  marked('left').merge(marked('right')).to('merged');
  await sendKeys('left', 'b');
  await sendKeys('right', 'a d');
  const streams = await started(topology, 'merged');

  await settle((await openTransaction({ topic: 'left', value: 'aborted' })).abort());
  await settle(streams.waitFor());

  expect((await readAll('merged')).sort()).toEqual(['a=right', 'b=left', 'd=right']);
});

test('a payment in the backlog of a restart cancels its overdue timer', async () => {
  await create(1, 'orders', 'unpaid');
  const topology = new Topology();
  const deadlineMs = cluster.clock.wallMs() + 60_000;
  topology
    .stream('orders')
    .process<string, string>({
      name: 'deadlines',
      record: (key, value, context) => {
        if (key === null) return;
        if (value === 'paid') context.cancelWallTimer(key, deadlineMs);
        else context.setWallTimer(key, deadlineMs);
      },
      wallTimer: (key, context) => context.forward(key, 'unpaid'),
    })
    .to('unpaid');
  await sendKeys('orders', 'a b');
  await settle((await started(topology, 'orders')).close());
  await send('orders', 'viewed '.repeat(pollRecordsMax));
  await settle(producer.send({ topic: 'orders', key: 'a', value: 'paid' }));
  await cluster.clock.jump(60_000);

  await started(topology, 'orders');
  await pause(500);

  expect(await readAll('unpaid')).toEqual(['b=unpaid']);
});

test('an idle timeout commits the last window after each burst, and nothing more', async () => {
  await create(1, 'bursts', 'bursts-out');
  const topology = new Topology();
  const windows = topology
    .stream('bursts')
    .groupByKey()
    .windowedBy({ sizeMs: 10, graceMs: 0, emit: 'final', idleTimeoutMs: 200 });
  windows
    .count('counts')
    .toStream()
    .selectKey(({ start }) => String(start))
    .to('bursts-out');
  const streams = await started(topology, 'bursts');

  for (const timestamp of [10, 50]) {
    await settle(producer.send({ topic: 'bursts', key: 'k', value: 'x', timestamp }));
    await pause(800);
  }
  const { commits } = streams.metrics();

  expect(await readAll('bursts-out')).toEqual(['10=1', '50=1']);
  expect(streams.metrics().commits).toBe(commits);
});

test('a call may take longer than a transaction, and one that hangs does not block close', async () => {
  await create(1, 'calls', 'calls-out');
  const topology = new Topology();
  topology
    .stream('calls')
    .mapAsync((delayMs) => wait(cluster.clientPlatform.timers, Number(delayMs)).then(() => delayMs))
    .to('calls-out');
  await send('calls', '1 3000');
  const streams = await started(topology, 'calls', { transactionTimeoutMs: 1_000 });

  await send('calls', '86400000');
  await pause(200);
  await settle(streams.close());

  expect(await readAll('calls-out')).toEqual(['null=1', 'null=3000']);
});

test('the records of inputs and global tables wait for their schemas', async () => {
  await create(1, 'typed', 'typed-table', 'typed-out');
  const typed = (name: string) => {
    let schema = 'missing';
    const load = () => wait(cluster.clientPlatform.timers, 5).then(() => void (schema = 'loaded'));
    const value = {
      ...serdes.string,
      loadToDeserialize: () => (schema === 'loaded' ? undefined : load()),
      deserialize: () => schema,
    };
    return { name, key: serdes.string, value };
  };
  const topology = new Topology();
  topology
    .stream(typed('typed'))
    .join(topology.globalTable(typed('typed-table')), (value, row) => `${value} ${row}`)
    .to('typed-out');
  for (const topic of ['typed', 'typed-table']) await sendKeys(topic, 'a');

  await started(topology, 'typed');

  expect(await readAll('typed-out')).toEqual(['a=loaded loaded']);
});

test('an application without state reads a partition that is added', async () => {
  await create(1, 'grown', 'grown-out');
  const topology = new Topology();
  topology.stream('grown').to('grown-out');
  const streams = await started(topology, 'grown');

  await settle(admin.createPartitions('grown', 2));
  const added = await settle(producer.send({ topic: 'grown', partition: 1, value: 'added' }));
  await settle(streams.waitFor(added));

  expect(await readAll('grown-out')).toEqual(['null=added']);
});

test('the records of a replaced input are not added to the state of the old one', async () => {
  await create(1, 'replaced', 'replaced-out');
  await sendKeys('replaced', 'a');
  const streams = await started(countingKeys('replaced'), 'replaced');
  const failure = streams.run().catch((thrown: unknown) => thrown);

  await settle(admin.deleteTopics(['replaced']));
  await create(1, 'replaced');
  await sendKeys('replaced', 'a');

  expect(await settle(failure)).toMatchObject({ code: 'incompatibleTopology' });
  expect(await readAll('replaced-out')).toEqual(['a=1']);
});

test.each(['stream', 'globalTable'] as const)('a batch that a %s cannot read stops the application', async (kind) => {
  await create(1, kind, `${kind}-out`);
  const topology = new Topology();
  if (kind === 'stream') topology.stream(kind).to(`${kind}-out`);
  else topology.globalTable(kind);
  const compressing = new Producer({ ...client, compressionType: 'snappy' });
  await settle(compressing.send({ topic: kind, key: 'a', value: 'x'.repeat(20_000) }).then(() => compressing.close()));

  const running = instance(topology, kind, { maxDecompressedBatchBytes: 10_000 }).run();

  await expect(settle(running)).rejects.toThrow(/maxDecompressedBatchBytes/);
});

test('each record of a backlog finds its repartitioned row, without a wait for idle partitions', async () => {
  await create(3, 'racing', 'racing-rows', 'racing-out');
  const ids = Array.from({ length: 30 }, (_, id) => String(id));
  await settle(producer.sendMany(ids.map((id) => ({ topic: 'racing-rows', key: `{"id":${id}}`, value: id }))));
  await settle(producer.sendMany(ids.map((id) => ({ topic: 'racing', key: id, value: 'x' }))));
  const topology = new Topology();
  const rows = topology
    .stream('racing-rows')
    .selectKey((_key, id) => id)
    .toTable('rows');
  topology
    .stream('racing')
    .join(rows, (_value, row) => row)
    .to('racing-out');

  const streams = await started(topology, 'racing', { partitionIdleMs: Infinity });

  expect((await readAll('racing-out')).sort()).toEqual(ids.map((id) => `${id}=${id}`).sort());
  expect(streams.metrics()).toMatchObject({ unmatched: 0, late: 0 });
});

test('a count repartitions no values, and reads those that an earlier version has left', async () => {
  await create(1, 'slim');
  const topology = new Topology();
  const words = topology.stream('slim').groupBy(() => 'all');
  words.count('plain');
  words.windowedBy({ sizeMs: '1d' }).count('daily');
  words.windowedBy({ sizeMs: '1d', late: () => undefined }).count('with-late');
  await settle(producer.sendMany(['word', null].map((value) => ({ topic: 'slim', value }))));
  const streams = await started(topology, 'slim');

  await settle(producer.send({ topic: 'slim-plain-repartition', key: 'all', value: '{"page":"/home"}' }));
  await pause(500);

  expect(await readAll('slim-plain-repartition')).toEqual(['all=1', 'all=null', 'all={"page":"/home"}']);
  expect(await readAll('slim-daily-repartition')).toEqual(['all=1', 'all=null']);
  expect(await readAll('slim-with-late-repartition')).toEqual(['all="word"', 'all=null']);
  expect(streams.view('plain').get('all')).toBe(2);
});
