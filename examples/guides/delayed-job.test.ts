import { startCluster } from 'ottla';
import { expect, test } from 'vitest';

test('a reminder is sent after a day', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const { clock } = cluster;
  const client = await cluster.connect();
  const reminders = await client.queue<string>('reminders');
  const sent: string[] = [];
  reminders.work((job) => sent.push(job.data));
  await clock.settle(reminders.add('water the plants', { delay: '1d' }));

  await clock.jump(23 * 3_600_000);
  expect(sent).toEqual([]);
  await clock.jump(3_600_000);

  expect(sent).toEqual(['water the plants']);
});
