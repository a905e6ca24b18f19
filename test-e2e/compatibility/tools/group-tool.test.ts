/** `kafka-consumer-groups.sh` of Apache Kafka with a node: it lists, describes, resets and deletes a group. */

import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { runToEnd } from '../../support/processes.ts';
import { lightJava } from '../../support/programs/java.ts';
import { findKafka } from '../../support/programs/kafka-distribution.ts';
import { test } from '../../support/test.ts';

const topic = 'group-tool';
const group = 'group-tool-jobs';
/** The program that the script starts. */
const tool = 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand';

interface Step {
  readonly call: readonly string[];
  readonly prints: RegExp;
  /** The offsets of the group afterwards. After a reset, the tool prints what it has asked for, whatever the node has stored. */
  readonly leaves: readonly number[];
}

const steps: readonly Step[] = [
  { call: ['--list'], prints: new RegExp(`^${group}$`, 'm'), leaves: [2] },
  { call: ['--describe', '--group', group], prints: new RegExp(`^${group} +${topic} +0 +2 +3 +1 `, 'm'), leaves: [2] },
  {
    call: ['--reset-offsets', '--group', group, '--topic', topic, '--to-earliest', '--execute'],
    prints: new RegExp(`^${group} +${topic} +0 +0\\s*$`, 'm'),
    leaves: [0],
  },
  { call: ['--delete', '--group', group], prints: /was successful/, leaves: [] },
];

test('the tool lists, describes, resets and deletes a group', async ({ need, startNode }) => {
  const classPath = need(await findKafka(console.log));
  const node = await startNode();
  await using producer = new Producer({ bootstrapServers: node.bootstrap() });
  await node.admin.createTopics([{ name: topic, partitions: 1 }]);
  await producer.sendMany(['a', 'b', 'c'].map((value) => ({ topic, partition: 0, value })));
  await node.admin.setGroupOffsets(group, [{ topic, partition: 0, offset: 2 }]);

  for (const { call, prints, leaves } of steps) {
    const command = [...lightJava, '-cp', classPath, tool, '--bootstrap-server', node.kafkaBootstrap(), ...call];
    const { code, stdout, stderr } = await runToEnd(command, { timeoutMs: 120_000 });
    expect.soft(code, `${call.join(' ')}: ${(stdout + stderr).trim().slice(-1_500)}`).toBe(0);
    expect.soft(stdout, call.join(' ')).toMatch(prints);
    const { groups } = await node.admin.listGroups();
    const described = groups.length === 0 ? [] : await node.admin.describeGroups([group]);
    const stored = described.flatMap(({ offsets }) => offsets.map(({ offset }) => offset));
    expect.soft(stored, `the offsets after ${call.join(' ')}`).toEqual(leaves);
  }
});
