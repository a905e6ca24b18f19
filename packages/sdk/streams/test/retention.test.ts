/** The topics whose records an application needs for longer than the default retention. */
import { expect, onTestFinished, test } from 'vitest';
import { liveMap, Topology } from '../src/index.ts';
import {
  admin,
  client,
  committedOffset,
  create,
  fewPartitions,
  instance,
  pause,
  producer,
  readAll,
  sendKeys,
  settle,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster({ ...fewPartitions, 'log.roll.ms': 60_000 });

const set = (topic: string, name: string, value: string) =>
  settle(admin.alterConfigs({ type: 'topic', name: topic }, [{ name, operation: 'set', value }]));

async function keysOf(topic: string): Promise<string[]> {
  const map = await settle(liveMap(topic, client));
  const keys = [...map].map(([key]) => key);
  await settle(map.close());
  return keys;
}

test('a live map on a topic that a producer has created turns off its retention', async () => {
  await sendKeys('prices', 'apple');

  expect(await keysOf('prices')).toEqual(['apple']);

  const [described] = await settle(admin.describeTopics(['prices']));
  expect(Object.fromEntries(described?.configs ?? [])).toEqual({ 'retention.ms': '-1', 'retention.bytes': '-1' });
});

test("a live map does not lift the operator's retention for all topics", async () => {
  const change = (operation: 'set' | 'delete') =>
    settle(admin.alterConfigs({ type: 'broker', name: '' }, [{ name: 'log.retention.ms', operation, value: '60000' }]));
  await change('set');
  onTestFinished(() => change('delete'));
  await sendKeys('limited', 'apple');

  await expect(keysOf('limited')).rejects.toThrow('ottla config set topic limited cleanup.policy=compact');
});

test('a global table refuses a topic whose rows are gone, until the advice is followed', async () => {
  await sendKeys('expired', 'apple');
  await settle(admin.deleteRecords({ topic: 'expired', partition: 0 }, 1));
  const topology = new Topology();
  topology.globalTable('expired');

  const refused = settle(instance(topology, 'expired').run());

  await expect(refused).rejects.toThrow('ottla config set topic expired cleanup.policy=compact');
  await set('expired', 'cleanup.policy', 'compact');
  await sendKeys('expired', 'apple');
  expect(await keysOf('expired')).toEqual(['apple']);
});

test('a retention that was chosen for the topic stays', async () => {
  await sendKeys('offers', 'apple');
  await set('offers', 'retention.ms', '30000');
  await keysOf('offers');

  await pause(200_000);

  expect(await keysOf('offers')).toEqual([]);
});

test('a record that is too large for a dead letter is not committed, and its letter is whole after the advice', async () => {
  await create(1, 'scans');
  const value = 'x'.repeat(2 ** 20 - 200);
  await settle(producer.send({ topic: 'scans', key: 'k', value }));
  const failing = (): Topology => {
    const topology = new Topology();
    topology.stream('scans').peek(() => {
      throw new Error('down');
    });
    return topology;
  };
  const onError = { deadLetterTopic: 'scans.dead' };

  const failure = await settle(instance(failing(), 'scans', { onError }).run().catch(String));
  const committed = await committedOffset('scans');
  const maxRequestSize = Number(/maxRequestSize option to (\d+)/.exec(failure ?? '')?.[1]);
  await started(failing(), 'scans', { onError, maxRequestSize });
  await pause(200_000);

  expect(committed).toBe(0);
  expect((await readAll('scans.dead')).map((letter) => letter === `k=${value}`)).toEqual([true]);
});

test('a new table refuses a topic whose rows have expired, and one that has read them starts', async () => {
  const tableOf = (): Topology => {
    const topology = new Topology();
    topology.table('rows');
    return topology;
  };
  await sendKeys('rows', 'apple');
  await settle((await started(tableOf(), 'early')).close());
  await settle(admin.deleteRecords({ topic: 'rows', partition: 0 }, 1));

  await expect(settle(instance(tableOf(), 'late').start())).rejects.toThrow('its table may lack rows');

  await started(tableOf(), 'early');
  await set('rows', 'cleanup.policy', 'compact');
  await started(tableOf(), 'late');
});

test('an application without stores continues past deleted input', async () => {
  const copying = (): Topology => {
    const topology = new Topology();
    topology.stream('passing').to('passing-out');
    return topology;
  };
  await create(1, 'passing', 'passing-out');
  await sendKeys('passing', 'a');
  await settle((await started(copying(), 'passing')).close());
  await sendKeys('passing', 'b c');
  await settle(admin.deleteRecords({ topic: 'passing', partition: 0 }, 2));

  expect((await started(copying(), 'passing')).metrics().missed).toBe(1);
});
