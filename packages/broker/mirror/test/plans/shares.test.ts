import { ConfigSource } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { concerns } from '../../src/admin/promotion-notices.ts';
import { streamsGroupNotice } from '../../src/plans/left-behind.ts';
import { planShare, type SourceShare } from '../../src/plans/plan-shares.ts';

const reset = 'share.auto.offset.reset';
const partitions = [
  { topic: 't', partition: 0, offset: 5, startOffset: 2, endOffset: 9 },
  { topic: 't', partition: 1, offset: -1, startOffset: 4, endOffset: 4 },
  { topic: 't', partition: 2, offset: -1, startOffset: 2, endOffset: 9 },
].map((one) => ({ ...one, isDrained: false }));

function plan(configs: SourceShare['configs'], own: Record<string, string> = {}): [number[], string] {
  const { offsets, notices } = planShare({ groupId: 'g', configs, partitions }, new Map(Object.entries(own)));
  return [offsets.map(({ offset }) => offset), notices.flatMap(({ warns, message }) => (warns ? message : [])).join()];
}

test('a partition without a position gets one, and records before it are named', () => {
  const configs = [{ name: reset, value: 'latest', configSource: ConfigSource.default }];

  expect(plan(configs)).toEqual([[5, 4, 9], expect.stringContaining('no record of t-2,')]);
  expect(plan(configs, { [reset]: 'earliest' })).toEqual([[5, 4, 2], '']);
});

test('a drained partition continues at its end', () => {
  const drained = { groupId: 'g', configs: [], partitions: [{ ...partitions[0]!, isDrained: true }] };

  expect(planShare(drained, new Map()).offsets).toMatchObject([{ offset: 9 }]);
});

test('no position skips records if the configs of the group are hidden', () => {
  expect(plan(undefined)).toEqual([[5, 4, -1], expect.stringContaining('DescribeConfigs')]);
});

test('a config of the group is named until it is set here', () => {
  const configs = [{ name: reset, value: 'earliest', configSource: ConfigSource.dynamicGroup }];

  expect(plan(configs)).toEqual([[5, 4, 2], expect.stringContaining(`"ottla config set group g ${reset}=earliest"`)]);
  expect(plan(configs, { [reset]: 'earliest' })[1]).toBe('');
});

test('the warning about a group concerns only promotions of its topics', () => {
  const notice = { ...streamsGroupNotice('app'), topics: ['t'] };

  expect([[], ['t'], ['other']].map((topics) => concerns({ topics, force: false }, notice))).toEqual([
    true,
    true,
    false,
  ]);
});
