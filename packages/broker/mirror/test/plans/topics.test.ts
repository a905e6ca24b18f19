import type { BrokerId, TopicId } from '@ottla/base';
import { ConfigResourceType, ConfigSource, configOf, topicByName } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { changedChoice, chosenTopics, defaultChoice, matching } from '../../src/plans/choice.ts';
import { planTopics, type SourceTopic, type TopicsPlan } from '../../src/plans/plan-topics.ts';
import { Target } from './target.ts';

const node = { brokerId: 1 as BrokerId, texts: new Map([['log.retention.ms', '1000']]) };
const noPlan = { create: [], grow: [], alter: [], notices: [] };
const config = (name: string, value: string, source: keyof typeof ConfigSource = 'dynamicTopic') => ({
  name,
  value,
  configSource: ConfigSource[source],
});
const configsOf = ({ image }: Target) =>
  Object.fromEntries(configOf(image, { type: ConfigResourceType.topic, name: 't' }));

function sync(target: Target, topic: Partial<SourceTopic> = {}): TopicsPlan {
  const source = { name: 't', topicId: 'a'.repeat(32) as TopicId, partitions: 2, configs: [], ...topic };
  const plan = planTopics(target.image, target.mirror, [source], node);
  target.run({ kind: 'createTopics', topics: plan.create, validateOnly: false });
  target.run({ kind: 'createPartitions', topics: plan.grow, validateOnly: false, link: 'old' });
  target.run({ kind: 'incrementalAlterConfigs', resources: plan.alter, validateOnly: false });
  return plan;
}

test("M9: a topic begins with the source's values in effect, also those of its brokers and of Kafka's defaults", () => {
  const target = new Target();
  const configs = [
    config('cleanup.policy', 'compact', 'staticBroker'),
    config('retention.ms', '604800000', 'default'),
    config('max.compaction.lag.ms', '9223372036854775807', 'default'),
    config('segment.bytes', '100000', 'staticBroker'),
    config('min.insync.replicas', '1'),
  ];

  sync(target, { configs });

  expect(configsOf(target)).toEqual({
    'cleanup.policy': 'compact',
    'retention.ms': '604800000',
    'min.insync.replicas': '2',
  });
  expect(sync(target, { configs })).toEqual(noPlan);
});

test.each([['no right'], [[config('cleanup.policy', 'archive')]]])(
  'M9: no topic is created with the configs %j',
  (configs) => {
    const { create, notices } = sync(new Target(), { configs });

    expect([create, notices[0]]).toMatchObject([[], { kind: 'topic', blocks: true }]);
  },
);

test('below feature level 12, a topic is mirrored without batch.validation, and the config is named', () => {
  const { image, mirror } = new Target();
  const older = { ...image, cluster: { ...image.cluster, metadataLevel: 11 } };
  const configs = [config('batch.validation', 'relaxed')];
  const source = { name: 't', topicId: 'a'.repeat(32) as TopicId, partitions: 2, configs };

  const { create, notices } = planTopics(older, mirror, [source], node);

  expect(create.map((topic) => topic.configs.has('batch.validation'))).toEqual([false]);
  expect(notices).toMatchObject([{ name: 'batch.validation', blocks: false }]);
  expect(planTopics(image, mirror, [source], node).create[0]?.configs.get('batch.validation')).toBe('relaxed');
});

test('a config that is removed at the source is removed here, and one that cannot move is named', () => {
  const target = new Target({ replicationFactor: 1 });
  sync(target, { configs: [config('max.message.bytes', '5')] });
  const skipped = [
    config('confluent.tier.enable', 'true'),
    config('remote.storage.enable', 'true'),
    config('min.insync.replicas', '2'),
  ];

  const { notices } = sync(target, {
    configs: [
      config('max.message.bytes', '1048588', 'default'),
      config('message.format.version', '3.0', 'default'),
      ...skipped,
    ],
  });

  expect(configsOf(target)).toEqual({});
  expect(notices).toMatchObject(skipped.map(({ name }) => ({ name, blocks: false })));
});

test('M13: partitions and topics that are missing here are created, whichever side has changed', () => {
  const target = new Target();
  sync(target);

  sync(target, { partitions: 5 });
  expect(topicByName(target.image, 't')?.partitions).toHaveLength(5);
  target.run({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] });

  expect(sync(target, { partitions: 5 }).create).toMatchObject([{ partitions: 5 }]);
});

test('M29: another topic with the same name changes nothing here', () => {
  const target = new Target();
  sync(target);

  expect(
    sync(target, { topicId: 'b'.repeat(32) as TopicId, partitions: 9, configs: [config('retention.ms', '1')] }),
  ).toEqual(noPlan);
});

test('M18: a promoted topic no longer follows, and does not return after its deletion', () => {
  const target = new Target();
  target.promote('t');

  expect(sync(target, { partitions: 9, configs: [config('retention.ms', '1')] })).toEqual(noPlan);
  target.run({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] });
  expect(sync(target)).toEqual(noPlan);
});

test("this cluster's own topic is never changed", () => {
  const target = new Target();
  target.createOwn('t');

  expect(sync(target, { partitions: 9 })).toMatchObject({ ...noPlan, notices: [{ blocks: true }] });
});

test('patterns match whole names, take lists, and choose internal topics only by name', () => {
  const names = ['a', 'aa', 'ab', 'b', '_schemas', '__consumer_offsets'];
  const chosen = (options: object) => [...chosenTopics(changedChoice(defaultChoice, options), names)];

  expect(chosen({ excludeTopics: 'a.' })).toEqual(['a', 'b']);
  expect(chosen({ topics: 'a{1,2}, _.*' })).toEqual(['a', 'aa', '_schemas']);
  expect([...matching('.*', ['büro 1'])]).toEqual(['büro 1']);
  expect([...matching('büro , 订单', ['büro', 'bäro', '订单', '支付'])]).toEqual(['büro', '订单']);
  expect(() => matching('[а-я]+', [])).toThrow('no ranges');
  expect(() => chosen({ topics: '*' })).toThrow('such as orders.*');
});

test.each(['topics', 'excludeTopics', 'groups', 'excludeSubjects'])(
  'a star as in a shell is refused in %s',
  (option) => {
    for (const pattern of ['orders*', 'orders-*,payments', 'ap*x', 'menü*'])
      expect(() => changedChoice(defaultChoice, { [option]: pattern })).toThrow('write .* for any text');
    for (const pattern of ['orders.*', 'order(s)*', String.raw`v\d*`, '[a-z*]*'])
      expect(changedChoice(defaultChoice, { [option]: pattern })).toMatchObject({ [option]: pattern });
  },
);
