/** Topics without a replication factor in the request. */
import { expect, test } from 'vitest';
import { type MetadataImage, type NewTopic, replay, topicByName } from '../../src/index.ts';
import { withReplication } from '../../src/topics/default-replication.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const three = clusterOf([undefined, undefined, undefined]);
const resolve = (image: MetadataImage, more: Partial<NewTopic> = {}, texts: [string, string][] = []) => {
  const topic = newTopic('t', { replicationFactor: -1, ...more });
  const { replicationFactor, configs } = withReplication(image, topic, context(new Map(texts)));
  return [replicationFactor, configs.get('min.insync.replicas')];
};
const ofAllBrokers = { type: 4, name: '' } as const;

test('with three brokers a topic gets three replicas, and writes need two of them', () => {
  expect(resolve(three)).toEqual([3, '2']);
});

test('with fewer brokers, or below level 4, a topic gets one replica', () => {
  expect(resolve(clusterOf([undefined, undefined]))).toEqual([1, undefined]);
  expect(resolve({ ...three, cluster: { clusterId: 'tests', metadataLevel: 3 } })).toEqual([1, undefined]);
});

test('a topic that is created while a broker is away gets a replica there, which is not in sync', () => {
  const [first] = three.brokers.values();
  const fenced = replay(three, { kind: 'brokerRegistered', broker: { ...first!, fenced: true } });

  const { image } = run(fenced, createTopics(newTopic('t', { partitions: 6, replicationFactor: -1 })));
  const partitions = topicByName(image, 't')?.partitions ?? [];

  expect(resolve(fenced)).toEqual([3, '2']);
  expect(partitions).toHaveLength(6);
  for (const { replicas, isr, leader } of partitions) {
    expect([...replicas].sort()).toEqual([...three.brokers.keys()].sort());
    expect(replicas.at(-1)).toBe(first!.id);
    expect([isr.length, isr.includes(first!.id), isr.includes(leader)]).toEqual([2, false, true]);
  }
});

test('the replication factor of the request has precedence', () => {
  expect(resolve(three, { replicationFactor: 1 })).toEqual([1, undefined]);
  expect(resolve(three, { replicationFactor: 2 })).toEqual([2, undefined]);
});

test('default.replication.factor has precedence where it is set, also to 1', () => {
  const setForAll = replay(three, {
    kind: 'configSet',
    resource: ofAllBrokers,
    name: 'default.replication.factor',
    value: '2',
  });

  expect(resolve(three, {}, [['default.replication.factor', '1']])).toEqual([1, undefined]);
  expect(resolve(setForAll)).toEqual([2, undefined]);
});

test('min.insync.replicas of the request or of the brokers has precedence', () => {
  expect(resolve(three, { configs: new Map([['min.insync.replicas', '1']]) })).toEqual([3, '1']);
  expect(resolve(three, {}, [['min.insync.replicas', '3']])).toEqual([3, undefined]);
});

test('with one of three brokers cordoned, a topic is refused instead of getting a single replica (FAULT-913)', () => {
  const resource = { type: 4, name: '2' } as const;
  const cordoned = replay(three, { kind: 'configSet', resource, name: 'cordoned.log.dirs', value: '*' });

  const { reply } = run(cordoned, createTopics(newTopic('t', { replicationFactor: -1 })));

  expect(resolve(cordoned)).toEqual([3, '2']);
  expect(reply.topics[0]?.outcome.message).toMatch(/only 2 brokers .* "ottla config unset broker 2 cordoned.log.dirs"/);
});

test('the refusal names the default of all brokers if the cordon comes from there', () => {
  const cordoned = replay(three, { kind: 'configSet', resource: ofAllBrokers, name: 'cordoned.log.dirs', value: '*' });

  const { reply } = run(cordoned, createTopics(newTopic('t', { replicationFactor: -1 })));

  expect(reply.topics[0]?.outcome.message).toContain('"ottla config unset broker all cordoned.log.dirs"');
});
