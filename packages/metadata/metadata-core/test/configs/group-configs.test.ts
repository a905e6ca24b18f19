/** When the metadata accepts configs of consumer groups. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { ConfigResourceType, levelOf, type MetadataImage } from '../../src/index.ts';
import { configuredGroupsMax } from '../../src/limits.ts';
import { clusterOf, run } from '../cluster-of-tests.ts';

function set(image: MetadataImage, ...groups: string[]) {
  const changes = [{ name: 'consumer.session.timeout.ms', operation: 'set', value: '50000' }] as const;
  const resources = groups.map((name) => ({ type: ConfigResourceType.group, name, changes }));
  const { reply } = run(image, { kind: 'incrementalAlterConfigs', resources, validateOnly: false });
  return reply.resources.map(({ outcome }) => outcome.code);
}

test('they are refused until the cluster has their level, because older nodes cannot read their records', () => {
  const image = clusterOf([undefined]);
  const older = { ...image, cluster: { ...image.cluster, metadataLevel: levelOf('groupConfigs') - 1 } };

  expect([set(older, 'g'), set(image, 'g')]).toEqual([[ErrorCode.UNSUPPORTED_VERSION], [ErrorCode.NONE]]);
});

test('the number of groups with configs is limited, and these groups can still be changed', () => {
  const image = clusterOf([undefined]);
  const values = new Map([['consumer.session.timeout.ms', '46000']]);
  let { configs } = image;
  for (let index = 1; index < configuredGroupsMax; index += 1) configs = configs.set(`32:g${index}`, values);

  expect(set({ ...image, configs }, 'a', 'b', 'g1')).toEqual([
    ErrorCode.NONE,
    ErrorCode.POLICY_VIOLATION,
    ErrorCode.NONE,
  ]);
});
