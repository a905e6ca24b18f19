import { expect, test } from 'vitest';
import { checkReplication } from '../src/doctor/check-replication.ts';
import type { OngoingReassignment, TopicDescription } from '../src/index.ts';

type Configs = Readonly<Record<string, string>>;

const defaults: Configs = {
  'default.replication.factor': '1',
  'offsets.topic.replication.factor': '-1',
  'min.insync.replicas': '1',
  'message.max.bytes': '1000',
  'socket.request.max.bytes': '5000',
  'cordoned.log.dirs': '',
};

function topic(name: string, replicas: number, configs: Configs = {}): TopicDescription {
  const partitions = [{ replicaIds: [1, 2, 3].slice(0, replicas) }];
  return { name, partitions, configs: new Map(Object.entries(configs)) } as unknown as TopicDescription;
}

/** Each broker has the defaults with its changes. */
function found(brokers: readonly Configs[], ...topics: readonly TopicDescription[]): readonly string[] {
  const configs = brokers.map((own, index) => [index + 1, new Map(Object.entries({ ...defaults, ...own }))] as const);
  const findings = checkReplication(
    configs.map(([id]) => ({ id })),
    topics,
    new Map(configs),
  );
  return findings.filter(({ level }) => level !== 'ok').map((finding) => `${finding.level}: ${finding.found}`);
}

test('a topic with one replica is reported from two brokers on', () => {
  expect(found([{}], topic('a', 1))).toEqual([]);
  expect(found([{}, {}], topic('a', 1))).toEqual(['warning: only one for topic a, with 2 brokers']);
  expect(found([{}, {}], topic('a', 2))).toEqual([]);
  expect(found([{}, {}, {}], topic('a', 1), topic('b', 2))).toEqual(['warning: only one for topic a']);
});

test('three replicas with min.insync.replicas=1 are reported, unless the topic has chosen that', () => {
  const two = { 'min.insync.replicas': '2' };

  expect(found([two, two, {}], topic('a', 3), topic('b', 3, { 'min.insync.replicas': '1' }))).toEqual([
    expect.stringContaining('warning: min.insync.replicas=1 for topic a:'),
  ]);
  expect(found([two, two, two], topic('a', 3))).toEqual([]);
});

test('three brokers on one host cannot have three replicas', () => {
  const configs = new Map([[1, new Map([['default.replication.factor', '3']])]]);

  const findings = checkReplication([{ id: 1 }, { id: 2, hostId: 1 }, { id: 3, hostId: 1 }], [topic('a', 1)], configs);

  expect(findings).toMatchObject([
    { level: 'ok', found: 'only one for topic a, with 1 host' },
    { level: 'problem', remedy: 'add hosts, or lower or unset default.replication.factor' },
  ]);
});

test('a replication factor above the brokers that can get replicas is a problem', () => {
  const three = { 'default.replication.factor': '3' };

  expect(found([three, three, three])).toEqual([]);
  expect(found([three, {}, { 'cordoned.log.dirs': '*' }])).toEqual([
    'problem: default.replication.factor=3 on node 1, with 2 brokers for replicas: no topic can be created with the defaults',
    expect.stringContaining('warning: cordons leave 2 brokers'),
  ]);
});

test('a cordon is reported if it leaves too few brokers for the three replicas of a new topic (FAULT-913)', () => {
  const cordoned = { 'cordoned.log.dirs': '*' };
  const two = { 'default.replication.factor': '2' };

  expect(found([{}, {}, cordoned])).toEqual([
    'warning: cordons leave 2 brokers for replicas: without default.replication.factor, no topic can be created with the defaults',
  ]);
  expect(found([{}, {}, {}, cordoned])).toEqual([]);
  expect(found([{}, cordoned])).toEqual([]);
  expect(found([two, two, { ...two, ...cordoned }])).toEqual([]);
});

test('the replication factor of an internal topic matters only until the topic exists', () => {
  const brokers = [{ 'offsets.topic.replication.factor': '3' }];

  expect(found(brokers)).toEqual([expect.stringMatching(/^problem: .*no consumer group can start$/)]);
  expect(found(brokers, topic('__consumer_offsets', 1))).toEqual([]);
});

test('min.insync.replicas above the brokers or above the replicas of a topic is a warning', () => {
  const two = { 'min.insync.replicas': '2' };

  expect(found([two])).toEqual([expect.stringMatching(/^warning: min.insync.replicas=2 on node 1, with 1 broker/)]);
  expect(found([two, two], topic('a', 1), topic('b', 2), topic('c', 1, { 'min.insync.replicas': '1' }))).toEqual([
    'warning: only one for topics a, c, with 2 brokers',
    expect.stringContaining('above the replicas of topic a:'),
  ]);
  expect(found([{}], topic('a', 1, two))).toEqual([expect.stringContaining('above the replicas of topic a:')]);
});

test('a limit for batches above the limit for requests is a warning', () => {
  expect(found([{ 'message.max.bytes': '6000' }], topic('a', 1, { 'max.message.bytes': '7000' }))).toEqual([
    expect.stringContaining('message.max.bytes=6000 on node 1 is above socket.request.max.bytes=5000'),
    expect.stringContaining('max.message.bytes of topic a is above'),
  ]);
});

test('a topic that lists three replicas is reported until their copies are complete', () => {
  const replicaIds = [1, 2, 3];
  const grown = { ...topic('a', 3), partitions: [{ partition: 0, replicaIds }] } as unknown as TopicDescription;
  const move = { topic: 'a', partition: 0, replicaIds, addingReplicaIds: [2, 3], removingReplicaIds: [] };
  const brokers = replicaIds.map((id) => ({ id }));

  const [during] = checkReplication(brokers, [grown], new Map(), [move as unknown as OngoingReassignment]);
  const [after] = checkReplication(brokers, [grown], new Map(), []);

  expect(during).toMatchObject({ level: 'warning', found: 'copies are incomplete for 1 partition of topic a' });
  expect(after).toMatchObject({ level: 'ok' });
});
