/** Topics that are deleted and created again. The suite `combinations` has restores and a deleted changelog. */
import { type LogFields, silentLogger } from '@ottla/base';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { liveMap, resetApplication, Topology } from '../src/index.ts';
import { readManifest, writeManifest } from '../src/runtime/manifest.ts';
import {
  admin,
  client,
  counting,
  countsOf,
  create,
  pause,
  producer,
  send,
  settle,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster();

async function createAgain(topic: string): Promise<void> {
  await settle(admin.deleteTopics([topic]));
  await create(1, topic);
}

test('a deleted repartition topic stops the application, and the advice brings all counts back', async () => {
  const name = 'repartition';
  await create(1, name);
  await send(name, 'a b');
  const ended = (await started(counting(name), name)).run().catch(String);

  await settle(admin.deleteTopics([`${name}-counts-${name}`]));
  await send(name, 'a');

  expect(await settle(ended)).toMatch(/internal topic .* was deleted.*streams reset/);
  await expect(started(counting(name), name)).rejects.toThrow(/was deleted.*streams reset/);
  await settle(resetApplication(name, client));
  expect(countsOf(await started(counting(name), name))).toEqual({ a: 2, b: 1 });
});

test('a manifest without ids continues, but not with a changelog that a producer has created', async () => {
  const forgetIds = async (): Promise<void> =>
    writeManifest(client, 'old', { ...(await readManifest(client, 'old')), topicIds: {} });
  await create(1, 'old');
  await send('old', 'a');
  await settle((await started(counting('old'), 'old')).close());
  await settle(forgetIds());
  const second = await started(counting('old'), 'old');
  expect(countsOf(second)).toEqual({ a: 1 });
  await settle(second.close().then(forgetIds));

  await createAgain('old-counts-changelog');

  await expect(started(counting('old'), 'old')).rejects.toThrow(/may have lost state; run "ottla streams reset/);
});

test('state continues with a new input topic only if its id is accepted', async () => {
  await create(1, 'input');
  await send('input', 'a a');
  await settle((await started(counting('input'), 'input')).close());
  await createAgain('input');
  await send('input', 'a');

  const refusal = await started(counting('input'), 'input').then(() => '', String);

  const acceptedTopicIds = /acceptedTopicIds: \['(\w+)'/.exec(refusal)?.slice(1) ?? [];
  expect(refusal).toContain('input topic input was deleted and created again');
  expect(countsOf(await started(counting('input'), 'input', { acceptedTopicIds }))).toEqual({ a: 3 });
});

test('an output that its first record creates is declared, and its loss is named', async () => {
  const warnings: string[] = [];
  const logger = {
    ...silentLogger,
    warn: (_: string, fields?: LogFields) => void warnings.push(String(fields?.['reason'])),
  };
  await create(1, 'lost');
  await send('lost', 'a');
  const streams = await started(counting('lost'), 'lost', { logger });
  await pause(6_000);

  await createAgain('lost-out');
  await pause(6_000);

  expect(warnings).toContainEqual(expect.stringContaining('output topic lost-out was restored or created again'));
  expect((await settle(admin.uses.list(['lost', 'lost-out', 'lost-counts-changelog']))).uses).toHaveLength(3);
  await settle(streams.close().then(() => resetApplication('lost', client)));
  expect((await settle(admin.uses.list(['lost', 'lost-out']))).uses).toEqual([]);
});

test('a run that ends before the first periodic check declares the output that it has created', async () => {
  await create(1, 'short');
  await send('short', 'a');

  await settle((await started(counting('short'), 'short')).close());

  expect((await settle(admin.uses.list(['short-out']))).uses).toMatchObject([{ name: 'short', role: 'writes' }]);
});

test('a reset names an input that has lost records, also when the group has no offsets', async () => {
  await create(1, 'cut');
  await send('cut', 'a a b');
  await settle((await started(counting('cut'), 'cut')).close());
  const cutInputs = async (preview: boolean) =>
    (await settle(resetApplication('cut', { ...client, preview }))).cutInputs;
  expect(await cutInputs(true)).toEqual([]);

  await settle(admin.deleteRecords({ topic: 'cut', partition: 0 }, 2));

  expect(await cutInputs(true)).toEqual([{ topic: 'cut', deletedOffsets: 2 }]);
  await settle(admin.deleteGroups(['cut']));
  expect(await cutInputs(false)).toEqual([{ topic: 'cut', deletedOffsets: 2 }]);
});

test('a live map loads a new topic of the same name from its beginning', async () => {
  await create(1, 'rates');
  await settle(producer.send({ topic: 'rates', key: 'old', value: '1' }));
  const map = await settle(liveMap('rates', client));

  await createAgain('rates');
  await settle(producer.send({ topic: 'rates', key: 'new', value: '2' }));
  await pause(7_000);

  expect([...map]).toEqual([['new', '2']]);
  await settle(map.close());
});

test('the manifest is found before a marker', async () => {
  await create(1, 'marked-topology');
  const writer = new Producer({ ...client, transactionalId: 'marked' });
  const topics = { t: { name: 't', shape: 'count' } };
  await settle(writer.initTransactions());
  const transaction = await settle(writer.beginTransaction());
  await settle(writer.send({ topic: 'marked-topology', value: JSON.stringify({ topics }) }));
  await settle(transaction.commit().then(() => writer.close()));
  await pause(500);

  expect(await settle(readManifest(client, 'marked'))).toEqual({ topics, topicIds: {} });
});

test('a store that has run without a grace keeps that, and a new one gets the default', async () => {
  await create(1, 'graceless');
  const counting = (grace: { graceMs?: number }, ...names: string[]): Topology => {
    const topology = new Topology();
    for (const name of names) {
      const emit = name === 'final' ? 'final' : 'updates';
      topology
        .stream('graceless')
        .groupByKey()
        .windowedBy({ sizeMs: 10, emit, ...grace })
        .count(name);
    }
    return topology;
  };
  const write = (...times: number[]) =>
    settle(producer.sendMany(times.map((timestamp) => ({ topic: 'graceless', key: 'a', value: 'x', timestamp }))));
  await write(5, 15);
  await settle((await started(counting({ graceMs: 0 }, 'final', 'updates'), 'graceless')).close());

  for (let run = 0; run < 2; run += 1) {
    await write(16, 6);
    const streams = await started(counting({}, 'final', 'updates', 'added'), 'graceless');
    await settle(streams.close());

    expect(streams.metrics().late).toBe(2);
  }
});
