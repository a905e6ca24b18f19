import { startCluster } from 'ottla';
import { Queue } from 'ottla/queue';
import { expect, test } from 'vitest';

test('a reminder is sent after a day', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const { clock, clientPlatform: platform, grpcBootstrap: bootstrapServers } = cluster;
  const reminders = new Queue<string>('reminders', { bootstrapServers, platform });
  const sent: string[] = [];
  reminders.work((job) => sent.push(job.data));
  await clock.settle(reminders.add('water the plants', { delay: '1d' }));

  await clock.jump(23 * 3_600_000);
  expect(sent).toEqual([]);
  await clock.jump(3_600_000);

  expect(sent).toEqual(['water the plants']);
  await clock.settle(reminders.close());
});
