/** An invalid argument fails its call immediately, without a request. */
import { type ClientPlatform, defaultClientPlatform } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.ts';

/** A platform on which every connection fails the test. */
function unconnected(): ClientPlatform {
  const refuse = (): never => {
    throw new Error('a request was made');
  };
  return { ...defaultClientPlatform(), rpc: { listen: refuse, channel: refuse } };
}

const topic = { type: 'topic', name: 't' } as const;
const calls: readonly (readonly [string, (admin: Admin) => unknown])[] = [
  ['createTopics of text', (admin) => admin.createTopics('t' as never)],
  ['createTopics of names', (admin) => admin.createTopics(['t'] as never)],
  ['createTopics with text as partitions', (admin) => admin.createTopics([{ name: 't', partitions: '3' as never }])],
  ['a number as config', (admin) => admin.createTopics([{ name: 't', configs: { 'retention.ms': 5 as never } }])],
  ['deleteTopics of text', (admin) => admin.deleteTopics('orders' as never)],
  ['deleteTopics of undefined', (admin) => admin.deleteTopics([undefined as never])],
  ['describeTopics of text', (admin) => admin.describeTopics('orders' as never)],
  ['createPartitions without a count', (admin) => admin.createPartitions('t', undefined as never)],
  ['configs of an unknown type', (admin) => admin.describeConfigs({ type: 'topics' as never, name: 't' })],
  ['configs by text', (admin) => admin.describeConfigs(topic, 'retention.ms' as never)],
  ['an unknown operation', (admin) => admin.alterConfigs(topic, [{ name: 'a', operation: 'add' as never, value: '' }])],
  ['a config set to undefined', (admin) => admin.alterConfigs(topic, [{ name: 'a', operation: 'set' } as never])],
  ['a quota of null', (admin) => admin.alterQuota({ user: 'u' }, [{ name: 'request_rate', value: null as never }])],
  ['an unknown position', (admin) => admin.listOffsets([{ topic: 't', partition: 0 }], 'last' as never)],
  ['a topic without a partition', (admin) => admin.listOffsets([{ topic: 't' } as never], 'latest')],
  ['deleteRecords before -2', (admin) => admin.deleteRecords({ topic: 't', partition: 0 }, -2)],
  ['deleteRecords before undefined', (admin) => admin.deleteRecords({ topic: 't', partition: 0 }, undefined as never)],
  ['describeGroups of text', (admin) => admin.describeGroups('g' as never)],
  ['deleteGroups without an id', (admin) => admin.deleteGroups([''])],
  ['a negative offset of a group', (admin) => admin.setGroupOffsets('g', [{ topic: 't', partition: 0, offset: -1 }])],
  ['deleteGroupOffsets of a topic', (admin) => admin.deleteGroupOffsets('g', [{ topic: 't' } as never])],
  ['a member without an address', (admin) => admin.changeMembers({ add: [{ id: 2 } as never] })],
  ['text as node', (admin) => admin.transferLeader('2' as never)],
];

test.each(calls)('%s is an InvalidOptionError', async (_name, call) => {
  const admin = new Admin({ platform: unconnected() });
  await expect(call(admin)).rejects.toMatchObject({ code: 'invalidOption' });
  await admin.close();
});
