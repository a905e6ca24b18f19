/** A producer names the cause if the partition of its records has disappeared. */
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { failureOf, kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

async function afterDeletion(topic: string) {
  const admin = kept(new Admin(online()));
  const partitioner = { partition: ({ partitionCount }: { partitionCount: number }) => partitionCount - 1 };
  const timeouts = { requestTimeoutMs: 1000, deliveryTimeoutMs: 3000 };
  const producer = kept(new Producer({ ...online(), ...timeouts, partitioner, allowAutoTopicCreation: false }));
  const send = () => settle(producer.send({ topic, value: 'x' }));
  await settle(admin.createTopics([{ name: topic, partitions: 3 }]));
  await send();
  await settle(admin.deleteTopics([topic]));
  return { admin, send };
}

test('a record for a partition that the new topic lacks is refused, and can be sent again', async () => {
  const { admin, send } = await afterDeletion('smaller');
  await settle(admin.createTopics([{ name: 'smaller', partitions: 2 }]));

  expect(await failureOf(send())).toMatchObject({
    message: expect.stringContaining('has only the partitions 0 to 1'),
    retriable: true,
    outcome: 'definitelyFailed',
  });
  expect(await send()).toMatchObject({ partition: 1, offset: 0 });
});

test('the timeout of a record names its cause', async () => {
  const { send } = await afterDeletion('gone');

  expect(String(await failureOf(send()))).toContain('deliveryTimeoutMs (3000 ms): topic gone');
});
