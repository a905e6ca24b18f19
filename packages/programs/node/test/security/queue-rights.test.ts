/** The rights that the guide to queues names are enough, and each is needed. */
import { Admin, type NewAcl } from '@ottla/admin';
import { Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import { startNode } from '../../src/index.ts';

test('one user sets a queue up, a second one adds jobs, and a third one works', async () => {
  await using node = await startNode({
    memory: true,
    security: true,
    settings: { 'offsets.topic.num.partitions': '1' },
  });
  const options = { bootstrapServers: node.grpcBootstrap, ...node.security?.clientOptions };
  const admin = new Admin(options);
  const queueOf = async (username: string, rights: readonly string[]): Promise<Queue<string>> => {
    const sasl = { username, password: `the password of ${username}` };
    await admin.users.create(username, sasl.password);
    const acls = rights.map((right) => right.split(' '));
    await admin.acls.create(
      acls.map(
        ([operation, resourceType, resourceName]) =>
          ({ principal: username, operation, resourceType, resourceName }) as NewAcl,
      ),
    );
    return new Queue<string>('jobs', { ...options, sasl });
  };
  const working = ['read topic jobs', 'read group jobs'];
  const creating = [
    'create topic jobs',
    'describeConfigs topic jobs',
    'create topic dlq.jobs',
    'describeConfigs group jobs',
    'alterConfigs group jobs',
  ];
  await using owner = await queueOf('owner', [...working, ...creating]);
  await using adder = await queueOf('adder', ['write topic jobs']);
  await using worker = await queueOf('worker', working);
  await admin.close();
  const first = owner.work(() => undefined);
  await expect.poll(() => owner.describe().catch(() => undefined)).toMatchObject({ workers: 1 });
  await first.close();

  await adder.add('now');

  expect(await new Promise((resolve) => worker.work(({ data }) => resolve(data)))).toBe('now');
  await expect(adder.add('later', { delay: '1h' })).rejects.toThrow('needs the right describeConfigs');
  await expect(new Promise((_, onError) => adder.work(() => undefined, { onError }))).rejects.toThrow('group');
  await expect(worker.add('mine')).rejects.toThrow('topic');
  await expect(worker.schedule('mine', { every: '1h' }, 'mine')).rejects.toThrow('topic');
  await expect(worker.pause()).rejects.toThrow('group');
});
