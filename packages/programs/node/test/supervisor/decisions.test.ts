import type { BrokerId, TopicId } from '@ottla/base';
import { createMemoryFileSystem } from '@ottla/platform-node';
import { writeFileAtomically } from '@ottla/raft-node';
import { expect, test } from 'vitest';
import { absentReplicasText, outOfSyncText } from '../../src/node/not-ready-text.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';
import { planDrain } from '../../src/supervisor/drain-plan.ts';
import { HostDirectory } from '../../src/supervisor/host-directory.ts';
import { failuresAfter } from '../../src/supervisor/kept-broker.ts';
import { mergedMetrics } from '../../src/supervisor/merged-metrics.ts';

/** Broker 3 leaves, and 1 and 2 stay. Each replica has 1 MiB. The first partitions are being moved. */
function drain(replicas: number[][], spareMebibytes = 100, moving = 0): ReturnType<typeof planDrain> {
  const partitions = replicas.map((ids, index) => ({
    replicas: ids as BrokerId[],
    partitionEpoch: 0,
    ...(index < moving && { reassignment: { adding: [], removing: [] } }),
  }));
  return planDrain({
    topics: [{ id: 'id' as TopicId, name: 'orders', partitions }],
    leaving: 3 as BrokerId,
    targets: [1, 2] as BrokerId[],
    bytesOf: () => 2 ** 20,
    spareBytes: spareMebibytes * 2 ** 20,
  });
}

test('a drain gives each replica to the emptiest broker, at the same index in the list', () => {
  const { moves } = drain([[1], [7, 3, 8], [3, 7], [3]]);

  expect(moves.map(({ replicas }) => replicas)).toEqual([[7, 2, 8], [1, 7], [2]]);
});

test('running moves count towards the number of moves and the free space', () => {
  const many = Array.from({ length: 50 }, () => [3]);

  expect(drain(many, 100, 5).moves).toHaveLength(15);
  expect(drain(many, 7, 5).moves.map(({ partition }) => partition)).toEqual([5, 6]);
  expect(drain(many, 0, 5)).toEqual({ moves: [], obstacle: undefined });
  expect(drain(many, 0).obstacle).toContain('lacks 1 MiB for a copy of partition 0 of orders');
});

test('the delay of a restart doubles up to 30 s, and begins anew after a steady run', () => {
  expect([0, 1, 9].map((failures) => failuresAfter(failures, 1000))).toEqual([1, 2, 10]);
  expect(failuresAfter(9, 60_000)).toBe(1);
});

test('merged metrics have each metric once, with the series of all brokers', () => {
  const text = '# HELP a A {b}.\n# TYPE a gauge\na 1\n\n# HELP h H.\n# TYPE h histogram\nh_sum{group="x {y"} 2\n';

  const merged = mergedMetrics([text, undefined, text].map((own, id) => ({ id, restarts: 0, text: own })));

  expect(merged).toContain('ottla_supervisor_broker_up{broker="0"} 1\nottla_supervisor_broker_up{broker="1"} 0\n');
  expect(merged.split('\n\n').slice(2)).toEqual([
    '# HELP a A {b}.\n# TYPE a gauge\na{broker="0"} 1\na{broker="2"} 1',
    '# HELP h H.\n# TYPE h histogram\nh_sum{broker="0",group="x {y"} 2\nh_sum{broker="2",group="x {y"} 2\n',
  ]);
});

test('the journal of a broker that was set aside outlives the next broker with its number', async () => {
  const files = createMemoryFileSystem();
  const texts = new Map(Object.entries({ 'data.dir': '/data', 'log.journal.dir': '/journal' }));
  const directory = new HostDirectory(files, resolveNodeSettings([{ name: 'test', texts }]));
  for (const root of ['/data', '/journal'])
    for (const index of [1, 2]) await files.makeDirectory(`${root}/brokers/${index}`);
  await directory.setAside(1);
  await files.makeDirectory('/data/brokers/1');

  for (const index of [1, 2]) await directory.delete(index);

  expect(await files.list('/journal/brokers')).toMatchObject([{ name: '1' }]);
});

test('a broker with nothing but set-aside metadata does not count as empty', async () => {
  const files = createMemoryFileSystem();
  const texts = new Map([['data.dir', '/data']]);
  const directory = new HostDirectory(files, resolveNodeSettings([{ name: 'test', texts }]));
  for (const index of [1, 2, 3]) await files.makeDirectory(`/data/brokers/${index}/logs/set-aside`);
  await writeFileAtomically(files, '/data/brokers/1/logs/set-aside', 'era-1.metadata.jsonl', new Uint8Array(1));
  await files.makeDirectory('/data/brokers/2/metadata/set-aside-1');

  expect(await Promise.all([1, 2, 3].map((index) => directory.segmentCount(index)))).toEqual([1, 1, 0]);
});

test('a host is in sync during a move within it, if the old replica is', () => {
  const textWith = (isr: number[]): string | undefined => {
    const topics = [{ partitions: [{ leader: 2, replicas: [2, 1, 11], isr }] }] as never;
    return outOfSyncText(topics, 1, (id) => (id % 10) as BrokerId);
  };

  expect(textWith([2, 11])).toBeUndefined();
  expect(textWith([2])).toContain('not in sync');
});

test('a host is not in sync while a broker that does not run has one of its replicas', () => {
  const textWith = (further: object | undefined, isr: number[]): string | undefined => {
    const brokers = new Map<number, object>([1, 2].map((id) => [id, { fenced: false }]));
    if (further !== undefined) brokers.set(100_001, further);
    const topics = [{ partitions: [{ replicas: [100_001, ...isr], isr }] }];
    return absentReplicasText({ brokers, topics } as never, 1);
  };

  expect(textWith({ hostId: 1, fenced: true }, [2])).toContain('ottla cluster remove 100001 --execute');
  expect(textWith(undefined, [2])).toContain('broker 100001 of this host has 1 replica');
  expect(textWith({ hostId: 1, fenced: true }, [2, 1])).toBeUndefined();
  expect(textWith({ hostId: 1, fenced: false }, [2])).toBeUndefined();
  expect(textWith({ fenced: true }, [2])).toBeUndefined();
});
